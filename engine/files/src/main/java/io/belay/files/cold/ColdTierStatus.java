package io.belay.files.cold;

import java.io.IOException;
import java.io.OutputStream;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;

/**
 * The recovery points that {@code belay files run} writes to a file in its node's directory about once a second. Nodes forward
 * the file to {@code belay cluster status}, so other versions parse it: keys may be added, but existing ones must not change.
 *
 * @param writtenMs  Unix time in milliseconds at which the file was written. An old file means that the process has stopped or is
 *                   stalled.
 * @param intervalMs the process's {@code belay.files.cold.interval}.
 * @param isRunning  false in the file that the process writes when it stops.
 * @param problem    the reason why a market that is not in {@code markets} has no recovery point; may be empty.
 * @param markets    the recovery points by market name.
 * @param isComplete whether uploads work and every market of the node is listed, so that any other is newer than the file.
 */
public record ColdTierStatus(
    long writtenMs, long intervalMs, boolean isRunning, String problem, Map<String, RecoveryPoint> markets, boolean isComplete)
{
    /** The name of the file. */
    public static final String FILE = "cold-tier.status";

    private static final String MARKET = "market.";
    /** The end marker, which detects truncation. The file is not fsynced, so a power failure can truncate it. */
    private static final String END = "\n#end\n";
    /**
     * Reasons are shortened to this length, because a server's error message may be long and may be repeated for every market.
     */
    private static final int REASON_LENGTH_MAX = 600;

    /** Creates a status that says nothing of other markets. */
    public ColdTierStatus(final long writtenMs, final long intervalMs, final boolean isRunning, final String problem,
        final Map<String, RecoveryPoint> markets)
    {
        this(writtenMs, intervalMs, isRunning, problem, markets, false);
    }

    /**
     * Reads the status file in a node's directory.
     *
     * @return the status, or null if the file does not exist.
     * @throws IOException if the file cannot be read or parsed.
     */
    public static ColdTierStatus read(final Path nodeDirectory) throws IOException
    {
        final Path file = nodeDirectory.resolve(FILE);
        try
        {
            return parse(Files.readString(file, StandardCharsets.ISO_8859_1));
        }
        catch (final NoSuchFileException ex)
        {
            return null;
        }
        catch (final IllegalArgumentException ex)
        {
            throw new IOException(file + " is corrupt; a running 'belay files run' replaces it within seconds", ex);
        }
    }

    /**
     * Parses a status file, ignoring unknown keys. A market is {@code UNKNOWN} if its line is invalid or has a state from a later
     * version.
     *
     * @param text the contents of the file.
     * @throws IllegalArgumentException if the text is corrupt or truncated.
     */
    public static ColdTierStatus parse(final String text)
    {
        if (!text.endsWith(END))
        {
            throw new IllegalArgumentException("the last line is missing");
        }

        final Properties lines = new Properties();
        try
        {
            lines.load(new StringReader(text));
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }

        final Map<String, RecoveryPoint> markets = new TreeMap<>();
        for (final String key : lines.stringPropertyNames())
        {
            if (key.startsWith(MARKET))
            {
                markets.put(key.substring(MARKET.length()), parsePoint(lines.getProperty(key)));
            }
        }

        return new ColdTierStatus(Long.parseLong(lines.getProperty("written")), Long.parseLong(lines.getProperty("interval")),
            Boolean.parseBoolean(lines.getProperty("running")), lines.getProperty("problem", ""), markets,
            Boolean.parseBoolean(lines.getProperty("complete")));
    }

    private static RecoveryPoint parsePoint(final String line)
    {
        final String[] parts = line.split(" ", 5);
        try
        {
            return new RecoveryPoint(RecoveryPoint.State.valueOf(parts[0]),
                Long.parseLong(parts[1]), Long.parseLong(parts[2]), Long.parseLong(parts[3]), parts[4]);
        }
        catch (final IllegalArgumentException | IndexOutOfBoundsException ex)
        {
            return RecoveryPoint.unknown(FILE + " has a line that this version does not understand: " + shortened(line));
        }
    }

    /** Shortens a long reason by removing its middle, because the remedy comes last. */
    private static String shortened(final String reason)
    {
        final int half = REASON_LENGTH_MAX / 2;

        return reason.length() <= REASON_LENGTH_MAX ? reason :
            reason.substring(0, half) + " ... " + reason.substring(reason.length() - half);
    }

    /** Replaces the file atomically, without an fsync. */
    public void write(final Path nodeDirectory) throws IOException
    {
        final Properties lines = new Properties();
        lines.setProperty("written", Long.toString(writtenMs));
        lines.setProperty("interval", Long.toString(intervalMs));
        lines.setProperty("running", Boolean.toString(isRunning));
        lines.setProperty("complete", Boolean.toString(isComplete));
        lines.setProperty("problem", shortened(problem));
        markets.forEach((name, point) -> lines.setProperty(MARKET + name, point.state() + " " + point.txid() + " " +
            point.timeMs() + " " + point.pendingSinceMs() + " " + shortened(point.reason())));

        final Path next = nodeDirectory.resolve(FILE + ".new");
        try (OutputStream out = Files.newOutputStream(next))
        {
            lines.store(out, null);
            out.write(END.getBytes(StandardCharsets.ISO_8859_1));
        }

        Files.move(next, nodeDirectory.resolve(FILE), StandardCopyOption.ATOMIC_MOVE);
    }
}
