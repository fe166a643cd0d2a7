package io.belay.files.s3;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.services.s3.S3Client;

class S3ConfigTest
{
    private static final String URL = "s3://cold";
    private static final String LINES = "aws_access_key_id = HUSH1\naws_secret_access_key = HUSH2\n";

    private final Map<String, String> settings = new HashMap<>();
    private final Map<String, String> environment =
        new HashMap<>(Map.of("AWS_ACCESS_KEY_ID", "HUSH3", "AWS_SECRET_ACCESS_KEY", "HUSH4"));

    @TempDir
    private Path directory;

    private S3Config config(final String url, final String endpoint, final String region)
    {
        settings.putAll(Map.of(AwsEnvironment.ENDPOINT, endpoint, AwsEnvironment.REGION, region));

        return S3Config.of(url, settings, environment, Limits.DEFAULT);
    }

    /** Sends no request. */
    private String address(final String url, final String endpoint, final String region)
    {
        final S3Config config = config(url, endpoint, region);
        try (S3Client s3 = config.clients().s3(config.credentials()::resolve, config.isPathStyle()))
        {
            return s3.utilities().getUrl((request) -> request.bucket(config.bucket()).key("a")).toString();
        }
    }

    private AwsCredentials keys(final Path file)
    {
        settings.put(AwsEnvironment.KEYS_FILE, file.toString());

        return config(URL, "", "").credentials().resolve();
    }

    private AwsCredentials keys(final String text, final String permissions) throws IOException
    {
        final Path file = Files.writeString(directory.resolve("keys"), text);

        return keys(Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(permissions)));
    }

    private AwsCredentials keys(final String text) throws IOException
    {
        return keys(text, "rw-r-----");
    }

    private static void assertRefused(final String words, final Executable call)
    {
        final IllegalArgumentException refusal = assertThrows(IllegalArgumentException.class, call);

        assertTrue(refusal.getMessage().contains(words), refusal.getMessage());
        assertFalse(refusal.getMessage().contains("HUSH"), refusal.getMessage());
        assertNull(refusal.getCause());
    }

    @Test
    void shouldRejectInvalidUrlEndpointOrRegion()
    {
        for (final String url : List.of("", "cold", "https://cold", "s3://", "s3://Cold", "s3://a..b", "s3://a:HUSH@cold"))
        {
            assertRefused("s3://bucket/prefix", () -> config(url, "", ""));
        }

        for (final String prefix : List.of("/a", "a//b", "a/../b", ".", "a\nb", "a".repeat(257)))
        {
            assertRefused("the prefix", () -> config(URL + '/' + prefix, "", ""));
        }

        for (final String endpoint : List.of("host:9000", "ftp://h", "http://", "http://a:HUSH@h", "http://h?HUSH", "HUSH h"))
        {
            assertRefused("belay.files.s3.endpoint", () -> config(URL, endpoint, ""));
        }

        assertRefused("belay.files.s3.region", () -> config(URL, "", "elsewhere.example/"));
    }

    @Test
    void shouldRefuseInvalidSettings()
    {
        for (final String key : List.of(AwsEnvironment.ROLE, AwsEnvironment.ADDRESSING, AwsEnvironment.ENCRYPTION,
            AwsEnvironment.KMS_KEY, AwsEnvironment.CA_FILE))
        {
            settings.put(key, "odd");
            assertRefused(key, () -> config(URL, "", ""));
            settings.remove(key);
        }
    }

    @Test
    void shouldRefuseAnEnvironmentWithoutUsableKeys()
    {
        environment.put("AWS_SESSION_TOKEN", "HUSH\nHUSH");
        assertRefused("copy it again", () -> config(URL, "", ""));

        environment.remove("AWS_SECRET_ACCESS_KEY");
        assertRefused("belay.files.s3.keys.file", () -> config(URL, "", ""));
    }

    @Test
    void shouldRejectInvalidCredentialsFileWithoutFallingBackToEnvironment()
    {
        assertRefused("does not exist", () -> keys(directory.resolve("none")));
        assertRefused("not a regular file", () -> keys(directory));
        assertRefused("chmod o=", () -> keys(LINES, "rw-r--r--"));
        assertRefused("'aws_access_key_id = ...'", () -> keys(""));
        assertRefused("'aws_secret_access_key = ...'", () -> keys("aws_access_key_id = HUSH"));
        assertRefused("line 3", () -> keys(LINES + "HUSH"));
        assertRefused("copy it again", () -> keys(LINES + "aws_session_token = HUSH # new"));
        assertRefused("[default]", () -> keys("[a]\n" + LINES + "[b]\n" + LINES));
    }

    @Test
    void shouldReadTheOnlySectionOrElseTheDefault() throws IOException
    {
        final AwsCredentials expected = AwsBasicCredentials.create("HUSH1", "HUSH2");

        assertEquals(expected, keys(LINES));
        assertEquals(expected, keys("\uFEFF[mine]\r\n# note\r\n" + LINES.replace("\n", "\r\n")));
        assertEquals(expected, keys("[a]\naws_session_token=a\n[default]\n" + LINES + "[b]\naws_access_key_id=b"));
        assertEquals("a==", ((AwsSessionCredentials)keys(LINES + "aws_session_token=a==")).sessionToken());
        assertEquals(expected, keys("export AWS_ACCESS_KEY_ID=\"HUSH1\"\nexport  AWS_SECRET_ACCESS_KEY='HUSH2'\n"));
    }

    @Test
    void shouldReadTheSectionOfTheNamedProfileAndNoOther() throws IOException
    {
        environment.put("AWS_PROFILE", "belay");
        final String other = "[default]\naws_access_key_id=other\naws_secret_access_key=other\n";

        assertRefused("has no section [belay]", () -> keys(other));
        assertEquals("HUSH1", keys(other + "[belay]\n" + LINES).accessKeyId());
        assertEquals("HUSH1", keys(LINES).accessKeyId());

        settings.put(AwsEnvironment.PROFILE, "default");
        assertEquals("other", keys(other + "[belay]\n" + LINES).accessKeyId());
    }

    @Test
    void shouldReadUnsetValuesFromEnvironment()
    {
        assertEquals("us-east-1", config(URL, "", "").clients().region());

        environment.putAll(Map.of("AWS_DEFAULT_REGION", "c", "AWS_ENDPOINT_URL", "http://c", "AWS_REGION", ""));
        assertEquals("http://c/cold/a c", address(URL, "", "") + ' ' + config(URL, "", "").clients().region());

        environment.putAll(Map.of("AWS_REGION", "b", "AWS_ENDPOINT_URL_S3", "http://b"));
        assertEquals("http://b/cold/a b", address(URL, "", "") + ' ' + config(URL, "", "").clients().region());
        assertEquals("http://a/cold/a a", address(URL, "http://a", "a") + ' ' + config(URL, "http://a", "a").clients().region());
    }

    /** A configuration with static keys must not move to another server because somebody has set up the AWS CLI. */
    @Test
    void shouldApplyAProfileToStaticKeysOnlyIfItIsNamed() throws IOException
    {
        Files.writeString(Files.createDirectory(directory.resolve(".aws")).resolve("config"), """
            [default]
            region = eu-west-3
            endpoint_url = http://d
            [profile p]
            services = own
            s3 =
              addressing_style = virtual
            [services own]
            s3 =
              endpoint_url = http://p.example
            """);
        environment.put("HOME", directory.toString());
        assertEquals("https://cold.s3.eu-west-1.amazonaws.com/a", address(URL, "", "eu-west-1"));
        assertEquals("us-east-1", config(URL, "", "").clients().region());

        environment.put("AWS_PROFILE", "default");
        assertEquals("http://d/cold/a eu-west-3", address(URL, "", "") + ' ' + config(URL, "", "").clients().region());

        environment.put("AWS_PROFILE", "p");
        assertEquals("http://cold.p.example/a", address(URL, "", ""));
    }

    @Test
    void shouldPutTheBucketIntoTheHostOnlyForAwsUnlessConfigured()
    {
        assertEquals("https://cold.s3.eu-west-1.amazonaws.com/a", address(URL, "", "eu-west-1"));
        assertEquals("https://cold.s3.cn-north-1.amazonaws.com.cn/a", address(URL, "", "cn-north-1"));
        assertEquals("https://cold.s3.eusc-de-east-1.amazonaws.eu/a", address(URL, "", "eusc-de-east-1"));
        assertEquals("https://s3.eu-west-1.amazonaws.com/co.ld/a", address("s3://co.ld", "", "eu-west-1"));
        assertEquals("http://host:9000/cold/a", address(URL, "http://host:9000/", ""));
        assertEquals("https://host/s3/cold/a", address(URL, "https://host/s3", ""));

        settings.put(AwsEnvironment.ADDRESSING, "VIRTUAL");
        assertEquals("http://cold.host:9000/a", address(URL, "http://host:9000", ""));
        settings.put(AwsEnvironment.ADDRESSING, "PATH");
        assertEquals("https://s3.eu-west-1.amazonaws.com/cold/a", address(URL, "", "eu-west-1"));
    }

    @Test
    void shouldShowTheUrlAndNoKey()
    {
        final S3Config config = config("s3://cold/a/b/", "", "");

        assertEquals("a/b", config.prefix());
        assertEquals("s3://cold/a/b", new S3Store(config).toString());
        assertFalse((config + " " + config.credentials()).contains("HUSH"));
    }
}
