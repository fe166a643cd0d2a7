package io.belay.files.s3;

import static io.belay.files.s3.AwsEnvironment.ADDRESSING;
import static io.belay.files.s3.AwsEnvironment.ENCRYPTION;
import static io.belay.files.s3.AwsEnvironment.KMS_KEY;
import static io.belay.files.s3.AwsEnvironment.first;
import static io.belay.files.s3.AwsEnvironment.require;

import java.util.Locale;
import java.util.Map;

/**
 * The validated configuration of a bucket, shared by all {@link S3Store} instances for that bucket.
 *
 * @param bucket      the name of the bucket.
 * @param prefix      the prefix of all keys, without a slash at either end; may be empty.
 * @param isPathStyle whether the bucket is always named in the path. Otherwise it is named in the host name where possible.
 * @param encryption  the server-side encryption that uploads request; null for the bucket's default.
 * @param kmsKey      the KMS key for that encryption; null for the default key.
 * @param clients     builds the SDK's clients.
 * @param credentials the credentials that sign requests.
 * @param limits      the timeouts and sizes.
 */
record S3Config(
    String bucket,
    String prefix,
    boolean isPathStyle,
    String encryption,
    String kmsKey,
    SdkClients clients,
    Credentials credentials,
    Limits limits)
{
    private static final String SCHEME = "s3://";

    /**
     * Validates a configuration. Reads local files, but sends no request.
     *
     * @throws IllegalArgumentException if the configuration is invalid. The message states the remedy.
     */
    static S3Config of(
        final String url, final Map<String, String> settings, final Map<String, String> variables, final Limits limits)
    {
        require(url.startsWith(SCHEME), "an S3 URL must begin with s3://: write s3://bucket/prefix");
        final String[] parts = url.substring(SCHEME.length()).split("/", 2);
        final String bucket = parts[0];
        final String prefix = 1 == parts.length ? "" : parts[1].replaceFirst("/\\z", "");
        require(bucket.matches("[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]") && !bucket.contains(".."),
            "the s3:// URL has no valid bucket name: write s3://bucket/prefix, with a bucket of 3 to 63 lowercase letters, " +
            "digits, dots and hyphens");
        require(prefix.isEmpty() || (prefix.length() <= 256 && !('/' + prefix + '/').matches("(?s).*(/\\.{0,2}/|\\p{Cc}).*")),
            "the prefix of the s3:// URL is invalid: write up to 256 characters, with no part that is empty, . or ..");

        final AwsEnvironment environment = new AwsEnvironment(settings, variables);
        final boolean isAws = null == environment.endpoint("s3");
        require(environment.region().matches(isAws ? "[a-z0-9]+(-[a-z0-9]+)+" : "[\\w-]+"), AwsEnvironment.REGION +
            ", AWS_REGION, AWS_DEFAULT_REGION or the profile's region is invalid: write it like eu-central-1");

        final String style = first(
            environment.setting(ADDRESSING).toLowerCase(Locale.ROOT).replace("auto", ""),
            environment.property("s3.addressing_style"), "auto");
        require(style.matches("auto|path|virtual"),
            ADDRESSING + " or the profile's addressing_style is invalid: write auto, path or virtual");

        final String encryption = environment.setting(ENCRYPTION);
        final String kmsKey = environment.setting(KMS_KEY);
        require(encryption.matches("|AES256|aws:kms|aws:kms:dsse"),
            ENCRYPTION + " is invalid: write AES256, aws:kms or aws:kms:dsse, or omit it for the bucket's default");
        require(kmsKey.isEmpty() || (encryption.startsWith("aws:kms") && kmsKey.matches("[!-~]+")),
            KMS_KEY + " must be the id, alias or ARN of a key, and needs " + ENCRYPTION + "=aws:kms");

        final SdkClients clients = new SdkClients(environment, limits.stallMs());

        return new S3Config(bucket, prefix, "path".equals(style) || ("auto".equals(style) && !isAws),
            encryption.isEmpty() ? null : encryption, kmsKey.isEmpty() ? null : kmsKey,
            clients, new Credentials(environment, clients), limits);
    }

    String url()
    {
        return SCHEME + bucket + (prefix.isEmpty() ? "" : '/' + prefix);
    }

    /** Returns the URL of an object, or that of the whole cold tier if the key is empty. */
    String url(final String key)
    {
        return key.isEmpty() ? url() : SCHEME + bucket + '/' + key;
    }

    String key(final String name)
    {
        return prefix.isEmpty() ? name : prefix + '/' + name;
    }
}
