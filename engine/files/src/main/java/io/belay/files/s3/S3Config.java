package io.belay.files.s3;

import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;

/**
 * Where a store in S3 is, and who asks. What is refused is not quoted, since a key may have been pasted into it.
 *
 * @param bucket   that is there.
 * @param prefix   of all keys, without a slash at either end; may be empty.
 * @param endpoint of the server, or null for AWS in that region.
 * @param region   that requests are signed for.
 * @param keys     that they are signed with.
 */
public record S3Config(String bucket, String prefix, URI endpoint, String region, S3Keys keys)
{
    static final String ENDPOINT_SETTING = "belay.files.s3.endpoint";
    static final String REGION_SETTING = "belay.files.s3.region";
    static final String KEYS_SETTING = "belay.files.s3.keys.file";

    private static final String SCHEME = "s3://";
    private static final String BAD_ENDPOINT = ENDPOINT_SETTING + " (or else AWS_ENDPOINT_URL_S3, AWS_ENDPOINT_URL) is no " +
        "address of a server: write it like https://host or http://host:9000, without user or query, or leave it out for AWS";

    public S3Config
    {
        Objects.requireNonNull(keys, "keys");
        require(bucket.matches("[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]") && !bucket.contains(".."),
            "the s3:// url names no bucket: write s3://bucket/prefix, with a bucket of 3 to 63 small letters, digits, dots " +
            "and hyphens");
        require(prefix.isEmpty() || (prefix.length() <= 256 && !('/' + prefix + '/').matches("(?s).*(/\\.{0,2}/|\\p{Cc}).*")),
            "the prefix of the s3:// url cannot be used: write up to 256 characters, with no part that is empty, . or ..");
        require(null == endpoint || isServer(endpoint), BAD_ENDPOINT);
        require(region.matches(null == endpoint ? "[a-z0-9]+(-[a-z0-9]+)+" : "[\\w-]+"),
            REGION_SETTING + " (or else AWS_REGION, AWS_DEFAULT_REGION) is no region: write it like eu-central-1");
    }

    /**
     * @param url         {@code s3://bucket} or {@code s3://bucket/prefix}.
     * @param endpoint    empty or null for that of the environment, or else AWS.
     * @param region      empty or null for that of the environment, or else us-east-1.
     * @param keysFile    null for the keys of the environment.
     * @param environment of the process.
     * @throws IllegalArgumentException that says what is wrong, and what to do.
     */
    public static S3Config of(
        final String url, final String endpoint, final String region, final Path keysFile, final Map<String, String> environment)
    {
        require(null != url && url.startsWith(SCHEME), "the url of a store in S3 begins with s3://: write s3://bucket/prefix");
        final String[] parts = url.substring(SCHEME.length()).split("/", 2);
        final String server = first(endpoint, environment.get("AWS_ENDPOINT_URL_S3"), environment.get("AWS_ENDPOINT_URL"));

        return new S3Config(
            parts[0],
            1 == parts.length ? "" : parts[1].replaceFirst("/\\z", ""),
            server.isEmpty() ? null : parse(server),
            first(region, environment.get("AWS_REGION"), environment.get("AWS_DEFAULT_REGION"), "us-east-1"),
            null == keysFile ? S3Keys.fromEnvironment(environment) : S3Keys.fromFile(keysFile));
    }

    String url()
    {
        return SCHEME + bucket + (prefix.isEmpty() ? "" : '/' + prefix);
    }

    String key(final String name)
    {
        return prefix.isEmpty() ? name : prefix + '/' + name;
    }

    /** Of an object, or with an empty key of the bucket. It has a port only where the header Host will have one. */
    String address(final String key)
    {
        final String path = key.isEmpty() ? "" : '/' + Signer.encode(key).replace("%2F", "/");
        if (null != endpoint)
        {
            final int port = endpoint.getPort();
            final boolean isUsualPort = -1 == port || port == ("https".equals(endpoint.getScheme()) ? 443 : 80);

            return endpoint.getScheme() + "://" + endpoint.getHost() + (isUsualPort ? "" : ":" + port) +
                endpoint.getRawPath().replaceFirst("/\\z", "") + '/' + bucket + path;
        }

        final String host = "s3." + region + (region.startsWith("cn-") ? ".amazonaws.com.cn" : ".amazonaws.com");

        // The certificate of AWS covers one label before its name, and no more.
        return bucket.contains(".") ?
            "https://" + host + '/' + bucket + path : "https://" + bucket + '.' + host + (key.isEmpty() ? "/" : path);
    }

    /** The first that is given, or else an empty text. */
    static String first(final String... values)
    {
        for (final String value : values)
        {
            if (null != value && !value.isBlank())
            {
                return value.strip();
            }
        }

        return "";
    }

    private static URI parse(final String endpoint)
    {
        try
        {
            return new URI(endpoint);
        }
        catch (final URISyntaxException ignore)
        {
            throw new IllegalArgumentException(BAD_ENDPOINT);
        }
    }

    private static boolean isServer(final URI uri)
    {
        return ("http".equals(uri.getScheme()) || "https".equals(uri.getScheme())) && null != uri.getHost() &&
            0 != uri.getPort() && uri.getPort() <= 0xFFFF && uri.getRawPath().matches("(/[\\w.-]+)*/?") &&
            null == uri.getRawUserInfo() && null == uri.getRawQuery() && null == uri.getRawFragment();
    }

    private static void require(final boolean isSo, final String otherwise)
    {
        if (!isSo)
        {
            throw new IllegalArgumentException(otherwise);
        }
    }
}
