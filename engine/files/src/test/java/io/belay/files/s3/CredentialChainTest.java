package io.belay.files.s3;

import static io.belay.files.s3.FaultRig.assertRefused;
import static io.belay.files.s3.FaultRig.assertUnavailable;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CredentialChainTest
{
    private static final String ARN = "arn:aws:iam::000000000000:role/belay";
    private static final String ROLE = "role_arn = " + ARN + '\n';
    /** The SDK reads these from the process, whatever environment Belay is given. */
    private static final List<String> PROPERTIES =
        List.of("aws.containerCredentialsFullUri", "aws.ec2MetadataServiceEndpoint", "aws.defaultsMode");

    private final Map<String, String> settings = new HashMap<>();
    private Map<String, String> environment;
    private FakeAws aws;

    @TempDir
    private Path home;

    @BeforeEach
    void start() throws IOException
    {
        aws = new FakeAws(null);
        environment = aws.environment();
        environment.put("HOME", home.toString());
        Files.createDirectory(home.resolve(".aws"));
        System.setProperty(PROPERTIES.get(0), aws.endpoint() + "/container");
        System.setProperty(PROPERTIES.get(1), aws.endpoint());
        System.setProperty(PROPERTIES.get(2), "auto");
    }

    @AfterEach
    void stop()
    {
        PROPERTIES.forEach(System::clearProperty);
        aws.close();
    }

    private S3Store store()
    {
        return new S3Store(S3Config.of("s3://cold", settings, environment, new Limits(1, 30_000, 1 << 20, 1000)));
    }

    private void write(final String file, final String text) throws IOException
    {
        Files.writeString(home.resolve(".aws").resolve(file), text);
    }

    private static String keys(final String id)
    {
        return "aws_access_key_id = " + id + "\naws_secret_access_key = secret\n";
    }

    private void useWebIdentity() throws IOException
    {
        write("token", "first\n");
        environment.putAll(Map.of("AWS_ROLE_ARN", ARN, "AWS_WEB_IDENTITY_TOKEN_FILE", home.resolve(".aws/token").toString()));
    }

    private void assertInvalid(final String words)
    {
        final String message = assertThrows(IllegalArgumentException.class, this::store).getMessage();

        assertTrue(message.contains(words), message);
        assertEquals(List.of(), aws.signers());
    }

    private void assertSigners(final String... signers) throws IOException
    {
        aws.requests.clear();
        try (S3Store store = store())
        {
            store.init();
        }

        assertEquals(List.of(signers), aws.signers());
    }

    private void assertBody(final int request, final String part)
    {
        assertTrue(aws.requests.get(request).body().contains(part), aws.requests::toString);
    }

    @Test
    void shouldUseNoMetadataServiceUnlessTheSettingAllowsIt() throws IOException
    {
        assertInvalid("no S3 credentials are configured");

        write("config", "[default]\n" + ROLE + "credential_source = Ec2InstanceMetadata");
        assertInvalid("set belay.files.s3.role=instance");

        write("config", "[default]\n" + ROLE + "source_profile = b\n[profile b]\n" + ROLE + "credential_source = EcsContainer");
        assertInvalid("set belay.files.s3.role=container");
        settings.put(AwsEnvironment.ROLE, "instance");
        assertInvalid("set belay.files.s3.role=container");

        settings.put(AwsEnvironment.ROLE, "container");
        assertSigners("container:", "sts:MACHINE", "sts:ROLE1", "s3:ROLE2");
        write("config", "");
        assertSigners("container:", "s3:MACHINE");
    }

    @Test
    void shouldRespectThatTheEnvironmentDisablesTheInstanceRole()
    {
        assertEquals("true", System.getenv("AWS_EC2_METADATA_DISABLED"), "tests run with this variable");
        settings.put(AwsEnvironment.ROLE, "instance");

        assertRefused("cannot obtain the credentials of the instance role: IMDS credentials have been disabled", store()::init);
        assertEquals(List.of(), aws.signers());
    }

    @Test
    void shouldRefuseAnUnusableProfileRatherThanUseAnotherIdentity() throws IOException
    {
        write("credentials", "[default]\n" + keys("OTHER"));
        environment.put("AWS_PROFILE", "p");
        settings.put(AwsEnvironment.ROLE, "container");
        assertInvalid("the AWS profile p is not in");

        for (final Map.Entry<String, String> invalid : Map.of(
            ROLE + "source_profile = p", "remove the cycle",
            ROLE + "source_profile = q", "the AWS profile q is not in",
            ROLE, "either source_profile or credential_source",
            ROLE + "source_profile = default\nmfa_serial = m", "MFA",
            ROLE + "source_profile = default\nduration_seconds = 1h", "duration_seconds",
            "aws_access_key_id = ID", "lacks a key",
            "sso_session = s", "credential_process",
            "no equals sign", "cannot read the AWS profiles in " + home).entrySet())
        {
            write("config", "[profile p]\n" + invalid.getKey());
            assertInvalid(invalid.getValue());
        }
    }

    @Test
    void shouldPreserveStsErrorMessage() throws IOException
    {
        useWebIdentity();
        aws.failNext("sts", 400, "InvalidIdentityToken");
        assertRefused("the role " + ARN + ": STS returned 400 InvalidIdentityToken (the reason)", store()::init);

        for (int i = 0; i < 4; i++)
        {
            aws.failNext("sts", 400, "Throttling");
        }

        assertUnavailable("STS returned 400 Throttling", store()::init);

        Files.delete(home.resolve(".aws/token"));
        assertRefused("cannot read the web identity token in " + home, store()::init);
    }

    @Test
    void shouldFollowTheOrderOfTheAwsCli() throws IOException
    {
        write("credentials", "[default]\n" + keys("DEFAULT") + "[p]\n" + keys("NAMED"));
        assertSigners("s3:DEFAULT");

        environment.put("AWS_PROFILE", "p");
        assertSigners("s3:NAMED");

        useWebIdentity();
        assertSigners("sts:", "s3:ROLE1");

        environment.putAll(Map.of("AWS_ACCESS_KEY_ID", "VARIABLE", "AWS_SECRET_ACCESS_KEY", "secret"));
        assertSigners("s3:VARIABLE");

        settings.put(AwsEnvironment.PROFILE, "default");
        assertSigners("s3:DEFAULT");
    }

    @Test
    void shouldAssumeTheRoleOfAProfile() throws IOException
    {
        write("credentials", "[default]\n" + keys("BASE"));
        write("config", "[default]\n" + ROLE + "source_profile = default\nexternal_id = firm\nduration_seconds = 900");
        assertSigners("sts:BASE", "s3:ROLE1");
        assertBody(0, "ExternalId=firm");
        assertBody(0, "DurationSeconds=900");

        write("token", "of-profile");
        write("config", "[default]\n" + ROLE + "web_identity_token_file = ~/.aws/token");
        assertSigners("sts:", "s3:ROLE1");
        assertBody(0, "WebIdentityToken=of-profile");
    }

    @Test
    void shouldRunTheCredentialProcessOfAProfile() throws IOException
    {
        write("config", "[default]\ncredential_process = cat " + home.resolve(".aws/output"));
        assertRefused("cannot obtain the credentials of the AWS profile default", store()::init);

        write("output", "{\"Version\": 1, \"AccessKeyId\": \"PROCESS\", \"SecretAccessKey\": \"secret\"}");
        assertSigners("s3:PROCESS");
    }

    @Test
    void shouldRefreshExpiringCredentialsWithTheRotatedToken() throws IOException
    {
        useWebIdentity();
        aws.lifetimeSeconds = 30;
        final S3Store store = store();
        store.init();
        write("token", "second");
        aws.lifetimeSeconds = 3600;
        store.init();
        store.init();

        assertEquals(List.of("sts:", "s3:ROLE1", "sts:", "s3:ROLE2", "s3:ROLE2"), aws.signers());
        assertBody(0, "WebIdentityToken=first");
        assertBody(2, "WebIdentityToken=second");
    }

    @Test
    void shouldReplaceASessionThatHasExpiredButNotOneThatLacksAPermission() throws IOException
    {
        useWebIdentity();
        final S3Store store = store();
        aws.failNext("s3", 403, "AccessDenied");
        assertRefused("AccessDenied", store::init);
        aws.failNext("s3", 400, "ExpiredToken");
        store.init();

        assertEquals(List.of("sts:", "s3:ROLE1", "s3:ROLE1", "sts:", "s3:ROLE2"), aws.signers());
    }

    @Test
    void shouldRereadTheSharedCredentialsWhenTheyAreRefused() throws IOException
    {
        write("credentials", "[default]\n" + keys("OLD"));
        final S3Store store = store();
        write("credentials", "[default]\n" + keys("NEW"));
        aws.failNext("s3", 403, "InvalidAccessKeyId");
        store.init();

        assertEquals(List.of("s3:OLD", "s3:NEW"), aws.signers());
    }
}
