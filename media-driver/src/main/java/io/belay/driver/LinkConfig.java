package io.belay.driver;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;

import io.belay.support.api.PublicApi;
import io.belay.support.text.InputText;
import io.belay.support.text.Spelling;

/**
 * The settings that control the encryption of datagrams between machines. Immutable. IPC traffic is never encrypted.
 * <pre>{@code
 * LinkConfig link = LinkConfig.of(Path.of("/etc/belay/secret")).withCluster("production");
 * DriverConfig config = DriverConfig.embedded().withLink(link);
 * }</pre>
 *
 * @param mode       the protection that the operator requires.
 * @param secretFile the file with the secrets. Its first line is used to encrypt, and every line is accepted for decryption. If
 *                   null, all traffic is plaintext.
 * @param cluster    the cluster name, which is an input to key derivation, so that clusters that share a secret cannot
 *                   communicate with each other. May be empty.
 */
@PublicApi
public record LinkConfig(Mode mode, Path secretFile, String cluster)
{
    /** The key of the setting for {@link #mode()}. Not set by default. */
    public static final String MODE_KEY = "belay.link";
    /** The key of the setting for {@link #secretFile()}. Not set by default. */
    public static final String FILE_KEY = "belay.link.secret.file";
    /** The key of the setting for {@link #cluster()}. Empty by default. */
    public static final String CLUSTER_KEY = "belay.link.cluster";
    /** The default configuration: no secret file, so all traffic is plaintext. */
    public static final LinkConfig PLAIN = new LinkConfig(Mode.UNSAID, null, "");

    /** The keys of all encryption settings. */
    public static final List<String> KEYS = List.of(MODE_KEY, FILE_KEY, CLUSTER_KEY);

    /** How messages refer to {@link Mode#SEALED}, since the user may have written either value. */
    static final String ENCRYPTED_SETTING = MODE_KEY + "=encrypted (or sealed)";

    /** The protection that the operator requires for traffic between machines. */
    public enum Mode
    {
        /** Not specified. The secret file alone determines encryption, and a node warns if its links are unprotected. */
        UNSAID,
        /**
         * Encryption is required. A driver or node that would send plaintext refuses to start. The setting accepts both
         * {@code encrypted} and {@code sealed} for this mode.
         */
        SEALED,
        /** The network itself is trusted, because it is isolated or protected by WireGuard or IPsec. */
        NETWORK
    }

    /**
     * Creates a configuration.
     *
     * @throws NullPointerException if the mode or the cluster name is null.
     */
    public LinkConfig
    {
        Objects.requireNonNull(mode, "mode");
        Objects.requireNonNull(cluster, "cluster");
    }

    /**
     * Creates a configuration that uses a secret file. The file is not read until a driver is launched or a client connects.
     *
     * @param secretFile the path of the secret file.
     * @return a configuration with the mode {@link Mode#UNSAID} and an empty cluster name.
     */
    public static LinkConfig of(final Path secretFile)
    {
        return new LinkConfig(Mode.UNSAID, Objects.requireNonNull(secretFile, "secretFile"), "");
    }

    /**
     * Sets the cluster name.
     *
     * @param name the value of {@code belay.link.cluster} on the nodes.
     * @return a copy with that name.
     */
    public LinkConfig withCluster(final String name)
    {
        return new LinkConfig(mode, secretFile, name);
    }

    /**
     * Checks that a secret file is configured if encryption is required.
     *
     * @throws DriverRefusedException if the mode is {@link Mode#SEALED} and there is no secret file.
     */
    public void requireFileWhereSealed()
    {
        if (null == secretFile && Mode.SEALED == mode)
        {
            throw new DriverRefusedException(ENCRYPTED_SETTING + " requires a secret file: set " + FILE_KEY +
                " to a file written by 'belay link new'");
        }
    }

    /**
     * Parses the encryption settings.
     *
     * @param values returns the value of a key, or an empty string if the key is not set.
     * @return the configuration.
     * @throws IllegalArgumentException if a value is invalid; the message names the key.
     */
    public static LinkConfig from(final UnaryOperator<String> values)
    {
        for (final String key : KEYS)
        {
            if (SecretFile.containsSecret(values.apply(key)))
            {
                throw new IllegalArgumentException("'" + key + "' is set to a secret: store the secret in a separate file, and " +
                    "name that file in " + FILE_KEY);
            }
        }

        return new LinkConfig(mode(values.apply(MODE_KEY)), file(values.apply(FILE_KEY)), values.apply(CLUSTER_KEY));
    }

    /** Reads the settings from system properties, or else from environment variables such as {@code BELAY_LINK_SECRET_FILE}. */
    static LinkConfig ofProcess()
    {
        try
        {
            return from(LinkConfig::processValue);
        }
        catch (final IllegalArgumentException ex)
        {
            throw new DriverRefusedException(ex.getMessage(), ex);
        }
    }

    /** Returns the system property with a key, or else its environment variable, or else an empty string. */
    static String processValue(final String key)
    {
        return InputText.of(System.getProperty(key, System.getenv().getOrDefault(variableOf(key), "")));
    }

    /**
     * Replaces the alias {@code belay.link=encrypted} with {@code sealed}. Settings are stored in that form, so that both values
     * compare as equal, and so that listings show the value that scripts and earlier releases understand.
     *
     * @param key   the key of any setting.
     * @param value its value.
     * @return {@code sealed} for the alias, in any case; otherwise the value unchanged.
     */
    public static String canonicalValue(final String key, final String value)
    {
        return MODE_KEY.equals(key) && "encrypted".equals(value.toLowerCase(Locale.ROOT)) ? "sealed" : value;
    }

    /** Returns the name of the environment variable that corresponds to a key. */
    public static String variableOf(final String key)
    {
        return key.toUpperCase(Locale.ROOT).replace('.', '_');
    }

    /** Returns whether a key is an encryption key or looks like a misspelling of one. */
    static boolean isLinkKey(final String key)
    {
        return key.startsWith(MODE_KEY) || KEYS.stream().anyMatch((known) -> Spelling.isTypo(key, known));
    }

    private static Mode mode(final String text)
    {
        return switch (canonicalValue(MODE_KEY, text).toLowerCase(Locale.ROOT))
        {
            case "" -> Mode.UNSAID;
            case "sealed" -> Mode.SEALED;
            case "network" -> Mode.NETWORK;
            default -> throw new IllegalArgumentException(
                "'" + MODE_KEY + "=" + text + "' is not valid: use encrypted (or sealed), or network");
        };
    }

    private static Path file(final String text)
    {
        try
        {
            return text.isEmpty() ? null : InputText.path(text);
        }
        catch (final IllegalArgumentException ex)
        {
            throw new IllegalArgumentException("'" + FILE_KEY + "=" + text + "' " + ex.getMessage(), ex);
        }
    }

    /** Returns the settings by key. The inverse of {@link #from}. */
    Map<String, String> values()
    {
        return Map.of(
            MODE_KEY, Mode.UNSAID == mode ? "" : mode.name().toLowerCase(Locale.ROOT),
            FILE_KEY, null == secretFile ? "" : secretFile.toString(),
            CLUSTER_KEY, cluster);
    }
}
