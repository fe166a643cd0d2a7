package io.belay.files.cold;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;

/**
 * The recovery points that {@code belay files run} publishes in a file in its node's directory, about every two seconds.
 *
 * @param writtenMs  Unix time at which the file was written. An old file means that the process has stopped or is stuck.
 * @param intervalMs the process's {@code belay.files.cold.interval}.
 * @param isRunning  false in the file that the process writes when it stops.
 * @param problem    why a market that is not in {@code markets} has no recovery point; may be empty.
 * @param markets    by name.
 */
public record ColdTierStatus(
    long writtenMs, long intervalMs, boolean isRunning, String problem, Map<String, RecoveryPoint> markets)
{
    /** The name of the file. */
    public static final String FILE = "cold-tier.status";

    private static final String MARKET = "market.";

    /**
     * @return null if there is no such file.
     * @throws IOException if it cannot be read or parsed.
     */
    public static ColdTierStatus read(final Path nodeDirectory) throws IOException
    {
        final Path file = nodeDirectory.resolve(FILE);
        try (InputStream in = Files.newInputStream(file))
        {
            final Properties lines = new Properties();
            lines.load(in);
            final Map<String, RecoveryPoint> markets = new TreeMap<>();
            for (final String key : lines.stringPropertyNames())
            {
                if (key.startsWith(MARKET))
                {
                    final String[] parts = lines.getProperty(key).split(" ", 5);
                    markets.put(key.substring(MARKET.length()), new RecoveryPoint(RecoveryPoint.State.valueOf(parts[0]),
                        Long.parseLong(parts[1]), Long.parseLong(parts[2]), Long.parseLong(parts[3]), parts[4]));
                }
            }

            return new ColdTierStatus(Long.parseLong(lines.getProperty("written")), Long.parseLong(lines.getProperty("interval")),
                Boolean.parseBoolean(lines.getProperty("running")), lines.getProperty("problem", ""), markets);
        }
        catch (final NoSuchFileException ex)
        {
            return null;
        }
        catch (final IllegalArgumentException | IndexOutOfBoundsException ex)
        {
            throw new IOException(file + " is corrupt; a running 'belay files run' replaces it within seconds", ex);
        }
    }

    /** Replaces the file atomically, without an fsync. */
    public void write(final Path nodeDirectory) throws IOException
    {
        final Properties lines = new Properties();
        lines.setProperty("written", Long.toString(writtenMs));
        lines.setProperty("interval", Long.toString(intervalMs));
        lines.setProperty("running", Boolean.toString(isRunning));
        lines.setProperty("problem", problem);
        markets.forEach((name, point) -> lines.setProperty(MARKET + name,
            point.state() + " " + point.txid() + " " + point.timeMs() + " " + point.pendingSinceMs() + " " + point.reason()));

        final Path next = nodeDirectory.resolve(FILE + ".new");
        try (OutputStream out = Files.newOutputStream(next))
        {
            lines.store(out, null);
        }

        Files.move(next, nodeDirectory.resolve(FILE), StandardCopyOption.ATOMIC_MOVE);
    }
}
