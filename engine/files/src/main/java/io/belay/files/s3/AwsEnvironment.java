package io.belay.files.s3;

import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;

import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFile;

/**
 * Looks up configuration values in Belay's settings, then in the environment, then in the AWS CLI profile. Never uses the
 * network. Error messages do not quote values, because a secret key may have been pasted into one.
 */
final class AwsEnvironment
{
    static final String ENDPOINT = "belay.files.s3.endpoint";
    static final String REGION = "belay.files.s3.region";
    static final String KEYS_FILE = "belay.files.s3.keys.file";
    static final String PROFILE = "belay.files.s3.profile";
    static final String ROLE = "belay.files.s3.role";
    static final String CA_FILE = "belay.files.s3.ca.file";
    static final String ADDRESSING = "belay.files.s3.addressing";
    static final String ENCRYPTION = "belay.files.s3.encryption";
    static final String KMS_KEY = "belay.files.s3.kms.key";

    private final Map<String, String> settings;
    private final Map<String, String> variables;
    private final ProfileFile profiles;

    /** Reads the AWS CLI's configuration files, unless static keys are given and no profile is named. */
    AwsEnvironment(final Map<String, String> settings, final Map<String, String> variables)
    {
        this.settings = Map.copyOf(settings);
        this.variables = Map.copyOf(variables);
        final ProfileFile.Aggregator files = ProfileFile.aggregator();
        if (!namedProfile().isEmpty() || first(setting(KEYS_FILE), variable("AWS_ACCESS_KEY_ID")).isEmpty())
        {
            add(files, "AWS_SHARED_CREDENTIALS_FILE", "credentials", ProfileFile.Type.CREDENTIALS);
            add(files, "AWS_CONFIG_FILE", "config", ProfileFile.Type.CONFIGURATION);
        }

        profiles = files.build();
    }

    private void add(final ProfileFile.Aggregator files, final String variable, final String name, final ProfileFile.Type type)
    {
        final String path = first(variable(variable), variable("HOME").isEmpty() ? "" : "~/.aws/" + name);
        final Path file = path(path);
        try
        {
            if (!path.isEmpty() && Files.exists(file))
            {
                files.addFile(ProfileFile.builder().content(file).type(type).build());
            }
        }
        catch (final IllegalArgumentException | IllegalStateException | UncheckedIOException ex)
        {
            throw new IllegalArgumentException("cannot read the AWS profiles in " + file + ": " + ex.getMessage());
        }
    }

    /** Returns a new instance with the current content of the configuration files. */
    AwsEnvironment reread()
    {
        return new AwsEnvironment(settings, variables);
    }

    /** Returns the value of a Belay setting, or an empty string if it is not set. */
    String setting(final String key)
    {
        return first(settings.get(key));
    }

    /** Returns the value of the first of these environment variables that is set, or an empty string. */
    String variable(final String... names)
    {
        for (final String name : names)
        {
            if (!first(variables.get(name)).isEmpty())
            {
                return first(variables.get(name));
            }
        }

        return "";
    }

    /** Returns a property of the selected profile, or an empty string if it is not set. */
    String property(final String name)
    {
        return profiles.profile(profileName()).flatMap((profile) -> profile.property(name)).orElse("");
    }

    /** Returns the name of the explicitly selected profile, or an empty string if there is none. */
    String namedProfile()
    {
        return first(setting(PROFILE), variable("AWS_PROFILE", "AWS_DEFAULT_PROFILE"));
    }

    String profileName()
    {
        return first(namedProfile(), "default");
    }

    ProfileFile profiles()
    {
        return profiles;
    }

    /** Expands a leading {@code ~/}. */
    Path path(final String text)
    {
        return Path.of(text.startsWith("~/") ? variable("HOME") + text.substring(1) : text);
    }

    String region()
    {
        return first(setting(REGION), variable("AWS_REGION", "AWS_DEFAULT_REGION"), property("region"), "us-east-1");
    }

    /**
     * Returns the configured endpoint of a service.
     *
     * @param service {@code s3} or {@code sts}.
     * @return the endpoint, or null to use the regional AWS endpoint.
     */
    URI endpoint(final String service)
    {
        final String variable = "AWS_ENDPOINT_URL_" + service.toUpperCase(Locale.ROOT);
        final boolean isS3 = "s3".equals(service);
        final String text = first(
            isS3 ? setting(ENDPOINT) : "",
            variable(variable, "AWS_ENDPOINT_URL"),
            profiles.getSection("services", property("services")).map(Profile::properties).orElse(Map.of())
                .get(service + ".endpoint_url"),
            property("endpoint_url"));
        if (text.isEmpty())
        {
            return null;
        }

        final URI uri = parse(text.replaceFirst("/\\z", ""));
        require(null != uri && isServer(uri), (isS3 ? ENDPOINT + ", " : "") + variable + ", AWS_ENDPOINT_URL or the profile's " +
            "endpoint_url is invalid: write it like https://host or http://host:9000, without user or query, or omit it for AWS");

        return uri;
    }

    /** Parses a URI. Returns null if it is malformed. */
    static URI parse(final String text)
    {
        try
        {
            return new URI(text);
        }
        catch (final URISyntaxException ignore)
        {
            return null;
        }
    }

    private static boolean isServer(final URI uri)
    {
        return ("http".equals(uri.getScheme()) || "https".equals(uri.getScheme())) && null != uri.getHost() &&
            0 != uri.getPort() && uri.getPort() <= 0xFFFF && uri.getRawPath().matches("(/[\\w.-]+)*") &&
            null == uri.getRawUserInfo() && null == uri.getRawQuery() && null == uri.getRawFragment();
    }

    /** Returns the first value that is neither null nor blank, stripped of white space, or an empty string. */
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

    static void require(final boolean condition, final String message)
    {
        if (!condition)
        {
            throw new IllegalArgumentException(message);
        }
    }
}
