package io.belay.files.s3;

import static io.belay.files.s3.AwsEnvironment.KEYS_FILE;
import static io.belay.files.s3.AwsEnvironment.ROLE;
import static io.belay.files.s3.AwsEnvironment.first;
import static io.belay.files.s3.AwsEnvironment.require;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProcessCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.services.sts.auth.StsAssumeRoleCredentialsProvider;
import software.amazon.awssdk.services.sts.auth.StsAssumeRoleWithWebIdentityCredentialsProvider;
import software.amazon.awssdk.services.sts.model.AssumeRoleRequest;
import software.amazon.awssdk.services.sts.model.AssumeRoleWithWebIdentityRequest;

/**
 * Selects the source of credentials, in the same order as the AWS CLI. Only the first configured source is used, so a failure
 * never falls back to another identity. Profiles are resolved here because the SDK would give their STS clients the default
 * region chain, and would follow {@code credential_source} to a metadata service that no setting has allowed.
 */
record CredentialChain(AwsEnvironment environment, SdkClients clients)
{
    private static final String SESSION_NAME = "belay";

    /**
     * A source of credentials.
     *
     * @param provider    supplies the credentials.
     * @param description a plural noun phrase for error messages, such as "the keys in FILE".
     */
    record Source(AwsCredentialsProvider provider, String description)
    {
    }

    /**
     * Selects the source. Reads local files, but sends no request.
     *
     * @throws IllegalArgumentException if the configuration is invalid or has no credentials. The message states the remedy.
     */
    Source select()
    {
        require(role().matches("none|instance|container"), ROLE + " is invalid: write none, instance or container");
        if (!environment.setting(KEYS_FILE).isEmpty())
        {
            final Path file = Path.of(environment.setting(KEYS_FILE));

            return new Source(
                StaticCredentialsProvider.create(KeysFile.read(file, environment.namedProfile())), "the keys in " + file);
        }

        if (environment.setting(AwsEnvironment.PROFILE).isEmpty())
        {
            if (!environment.variable("AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY").isEmpty())
            {
                return new Source(variables(), "the keys in AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY");
            }

            final String tokenFile = environment.variable("AWS_WEB_IDENTITY_TOKEN_FILE");
            if (!tokenFile.isEmpty() && environment.property("role_arn").isEmpty())
            {
                final String arn = environment.variable("AWS_ROLE_ARN");
                require(!arn.isEmpty(), "AWS_WEB_IDENTITY_TOKEN_FILE is set without AWS_ROLE_ARN: set both");

                return new Source(webIdentity(arn, tokenFile, environment.variable("AWS_ROLE_SESSION_NAME")),
                    "the credentials of the role " + arn);
            }
        }

        final String name = environment.profileName();
        if (!environment.namedProfile().isEmpty() || environment.profiles().profile(name).isPresent())
        {
            final AwsCredentialsProvider provider = profile(name, new HashSet<>());
            if (null != provider)
            {
                return new Source(provider, "the credentials of the AWS profile " + name);
            }
        }

        require(!"none".equals(role()), "no S3 credentials are configured: name a file in " + KEYS_FILE + ", set both " +
            "AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, name a profile that has credentials in AWS_PROFILE, or set " + ROLE +
            " to use the role of this instance or container");

        return new Source(machineRole(), "the credentials of the " + role() + " role");
    }

    private String role()
    {
        return first(environment.setting(ROLE), "none").toLowerCase(Locale.ROOT);
    }

    private AwsCredentialsProvider variables()
    {
        final String id = environment.variable("AWS_ACCESS_KEY_ID");
        final String secret = environment.variable("AWS_SECRET_ACCESS_KEY");
        require(!id.isEmpty() && !secret.isEmpty(),
            "no S3 credentials are configured: set both AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or name a file in " +
                KEYS_FILE);

        return StaticCredentialsProvider.create(KeysFile.keys(id, secret, environment.variable("AWS_SESSION_TOKEN"),
            "AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY or AWS_SESSION_TOKEN"));
    }

    /** Returns the credentials provider for a profile, or null if the profile has no credentials. */
    private AwsCredentialsProvider profile(final String name, final Set<String> visited)
    {
        final String subject = "the AWS profile " + name;
        final Map<String, String> values = environment.profiles().profile(name).map(Profile::properties).orElseThrow(() ->
            new IllegalArgumentException(subject + " is not in ~/.aws/config or ~/.aws/credentials (or AWS_CONFIG_FILE, " +
                "AWS_SHARED_CREDENTIALS_FILE): add it, or correct " + AwsEnvironment.PROFILE + " or AWS_PROFILE"));
        final boolean hasKeys = values.containsKey("aws_access_key_id");
        final boolean isSourceProfile = !visited.isEmpty();
        if (values.containsKey("role_arn") && !(isSourceProfile && hasKeys))
        {
            require(visited.add(name), subject + " is its own source_profile, directly or through others: remove the cycle");

            return values.containsKey("web_identity_token_file") ?
                webIdentity(values.get("role_arn"), values.get("web_identity_token_file"), values.get("role_session_name")) :
                assumedRole(subject, values, visited);
        }

        if (hasKeys)
        {
            require(!first(values.get("aws_access_key_id")).isEmpty() && !first(values.get("aws_secret_access_key")).isEmpty(),
                subject + " lacks a key: set both aws_access_key_id and aws_secret_access_key");

            return StaticCredentialsProvider.create(KeysFile.keys(values.get("aws_access_key_id"),
                values.get("aws_secret_access_key"), first(values.get("aws_session_token")), subject));
        }

        if (values.containsKey("credential_process"))
        {
            return ProcessCredentialsProvider.builder().command(List.of("sh", "-c", values.get("credential_process"))).build();
        }

        require(values.keySet().stream().noneMatch((key) -> key.startsWith("sso_")), subject + " uses single sign-on, which is " +
            "not supported: use a profile with 'credential_process = aws configure export-credentials --profile " + name + "'");

        return null;
    }

    private AwsCredentialsProvider assumedRole(final String subject, final Map<String, String> values, final Set<String> visited)
    {
        require(!values.containsKey("mfa_serial"), subject + " needs an MFA code, which cannot be entered: use another profile");
        require(values.containsKey("source_profile") != values.containsKey("credential_source"),
            subject + " has role_arn, and needs either source_profile or credential_source");
        final AwsCredentialsProvider source = values.containsKey("source_profile") ?
            profile(values.get("source_profile"), visited) : credentialSource(subject, values.get("credential_source"));
        require(null != source, "the source_profile of " + subject + " has no credentials: add them");
        final String seconds = values.get("duration_seconds");
        require(null == seconds || seconds.matches("\\d{1,9}"), subject + " has an invalid duration_seconds: write a number");

        return StsAssumeRoleCredentialsProvider.builder().stsClient(clients.sts(source))
            .refreshRequest(AssumeRoleRequest.builder()
                .roleArn(values.get("role_arn"))
                .roleSessionName(first(values.get("role_session_name"), SESSION_NAME))
                .externalId(values.get("external_id"))
                .durationSeconds(null == seconds ? null : Integer.valueOf(seconds))
                .build())
            .build();
    }

    private AwsCredentialsProvider credentialSource(final String subject, final String source)
    {
        if ("Environment".equalsIgnoreCase(source))
        {
            return variables();
        }

        require(source.matches("(?i)Ec2InstanceMetadata|EcsContainer"),
            subject + " has an invalid credential_source: write Environment, Ec2InstanceMetadata or EcsContainer");
        final String needed = "EcsContainer".equalsIgnoreCase(source) ? "container" : "instance";
        require(needed.equals(role()), subject + " takes its credentials from a metadata service: set " + ROLE + '=' + needed +
            " to allow that");

        return machineRole();
    }

    private AwsCredentialsProvider machineRole()
    {
        if ("container".equals(role()))
        {
            return ContainerCredentialsProvider.builder().build();
        }

        final String endpoint = environment.variable("AWS_EC2_METADATA_SERVICE_ENDPOINT");

        return InstanceProfileCredentialsProvider.builder().endpoint(endpoint.isEmpty() ? null : endpoint)
            .profileFile(environment.profiles()).profileName(environment.profileName()).build();
    }

    /**
     * Returns a provider that assumes a role with a web identity token. The token is read on each refresh, because Kubernetes
     * rotates it.
     */
    private AwsCredentialsProvider webIdentity(final String arn, final String tokenFile, final String sessionName)
    {
        final Path file = environment.path(tokenFile);

        return StsAssumeRoleWithWebIdentityCredentialsProvider.builder()
            .stsClient(clients.sts(AnonymousCredentialsProvider.create()))
            .refreshRequest(() -> AssumeRoleWithWebIdentityRequest.builder()
                .roleArn(arn).roleSessionName(first(sessionName, SESSION_NAME)).webIdentityToken(token(file)).build())
            .build();
    }

    private static String token(final Path file)
    {
        try
        {
            return Files.readString(file).strip();
        }
        catch (final IOException ex)
        {
            throw new IllegalArgumentException("cannot read the web identity token in " + file + " (" + ex + ')');
        }
    }
}
