package io.belay.driver;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;

import io.belay.support.text.PlainText;
import io.belay.support.text.Spelling;

/**
 * How datagrams between machines are protected.
 *
 * @param mode       what the operator has said of that.
 * @param secretFile whose first line seals and whose lines all open; null for none, and then all is plain.
 * @param cluster    name that enters all keys, so that two clusters with one secret stay apart; may be empty.
 */
public record LinkConfig(Mode mode, Path secretFile, String cluster)
{
    /** Key of the mode. */
    public static final String MODE_KEY = "belay.link";
    /** Key of the secret file. */
    public static final String FILE_KEY = "belay.link.secret.file";
    /** Key of the cluster's name. */
    public static final String CLUSTER_KEY = "belay.link.cluster";
    /** Without a secret. */
    public static final LinkConfig PLAIN = new LinkConfig(Mode.UNSAID, null, "");

    public static final List<String> KEYS = List.of(MODE_KEY, FILE_KEY, CLUSTER_KEY);

    /** What an operator says of the links. */
    public enum Mode
    {
        /** Nothing: they are as the secret file says, and a node warns of those that are open. */
        UNSAID,
        /** Nothing starts that would send plain. */
        SEALED,
        /** The network keeps strangers out: a closed one, WireGuard or IPsec. */
        NETWORK
    }

    /** Refuses nulls, but for the file. */
    public LinkConfig
    {
        Objects.requireNonNull(mode, "mode");
        Objects.requireNonNull(cluster, "cluster");
    }

    /**
     * @param secretFile of the cluster.
     * @return links as that file says, in a cluster without a name.
     */
    public static LinkConfig of(final Path secretFile)
    {
        return new LinkConfig(Mode.UNSAID, Objects.requireNonNull(secretFile, "secretFile"), "");
    }

    /**
     * @param name as {@code belay.link.cluster} of the nodes.
     * @return the same links in that cluster.
     */
    public LinkConfig withCluster(final String name)
    {
        return new LinkConfig(mode, secretFile, name);
    }

    /**
     * @throws DriverRefusedException if the links must be sealed, and no secret file is named.
     */
    public void requireFileWhereSealed()
    {
        if (null == secretFile && Mode.SEALED == mode)
        {
            throw new DriverRefusedException(MODE_KEY + "=sealed, but there is nothing to seal with: set " + FILE_KEY +
                " to a file that 'belay link new' has written");
        }
    }

    /**
     * Reads the keys.
     *
     * @param values by key; empty for what is not set.
     * @return the links.
     * @throws IllegalArgumentException naming the key whose value cannot be.
     */
    public static LinkConfig from(final UnaryOperator<String> values)
    {
        for (final String key : KEYS)
        {
            if (SecretFile.holdsSecret(values.apply(key)))
            {
                throw new IllegalArgumentException("'" + key + "' is set to a secret itself: keep that in a file of its own, " +
                    "and name the file in " + FILE_KEY);
            }
        }

        return new LinkConfig(mode(values.apply(MODE_KEY)), file(values.apply(FILE_KEY)), values.apply(CLUSTER_KEY));
    }

    /** As this process is told, by its system properties or else by variables such as {@code BELAY_LINK_SECRET_FILE}. */
    static LinkConfig ofProcess()
    {
        try
        {
            return from((key) -> PlainText.of(System.getProperty(key, System.getenv().getOrDefault(variableOf(key), ""))));
        }
        catch (final IllegalArgumentException ex)
        {
            throw new DriverRefusedException(ex.getMessage(), ex);
        }
    }

    public static String variableOf(final String key)
    {
        return key.toUpperCase(Locale.ROOT).replace('.', '_');
    }

    /** Whether a key is one of these, or was meant to be. */
    static boolean isMeantBy(final String key)
    {
        return key.startsWith(MODE_KEY) || KEYS.stream().anyMatch((known) -> Spelling.isTypo(key, known));
    }

    private static Mode mode(final String text)
    {
        return switch (text.toLowerCase(Locale.ROOT))
        {
            case "" -> Mode.UNSAID;
            case "sealed" -> Mode.SEALED;
            case "network" -> Mode.NETWORK;
            default -> throw new IllegalArgumentException("'" + MODE_KEY + "=" + text + "' is neither sealed nor network");
        };
    }

    private static Path file(final String text)
    {
        try
        {
            return text.isEmpty() ? null : PlainText.path(text);
        }
        catch (final IllegalArgumentException ex)
        {
            throw new IllegalArgumentException("'" + FILE_KEY + "=" + text + "' " + ex.getMessage(), ex);
        }
    }

    /** The reverse of {@link #from}. */
    Map<String, String> values()
    {
        return Map.of(
            MODE_KEY, Mode.UNSAID == mode ? "" : mode.name().toLowerCase(Locale.ROOT),
            FILE_KEY, null == secretFile ? "" : secretFile.toString(),
            CLUSTER_KEY, cluster);
    }
}
