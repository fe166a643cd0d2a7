package io.belay.cli.watch;

import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

import io.belay.node.internal.ServiceProbe;
import io.belay.redis.command.RedisStatistic;
import io.belay.redis.server.Server;
import io.belay.support.lock.LivenessLocks;
import org.agrona.CloseHelper;

/**
 * The files in the media driver's directory through which {@code belay redis} reports to {@code belay metrics}. The gateway holds
 * a lock on {@code belay-redis-ADDRESS.lock}, and keeps replacing {@code belay-redis-ADDRESS.status}, which has one
 * {@code NAME=NUMBER} per line. Both outlast the process, so that a gateway that has stopped is reported as down. Not
 * thread-safe.
 */
public final class RedisStatusFile implements AutoCloseable
{
    /** A gateway that has not responded for this long is down. */
    static final long SILENCE_MAX_MS = 10_000;

    private static final LivenessLocks LOCKS = new LivenessLocks();
    private static final String PREFIX = ServiceProbe.REDIS_PREFIX;
    private static final String LOCK = ".lock";
    private static final String STATUS = ".status";
    private static final String RESPONDED = "RESPONDED_MS";

    private final Path driver;
    private final String address;
    private final boolean isTemporary;
    private LivenessLocks.LockedFile lock;

    /**
     * @param driver      the directory of the media driver, which need not exist yet.
     * @param address     the address that the gateway listens on.
     * @param isTemporary whether {@link #close} deletes the files, because no later gateway will have the same address.
     */
    public RedisStatusFile(final Path driver, final InetSocketAddress address, final boolean isTemporary)
    {
        this.driver = driver;
        this.address = Server.text(address);
        this.isTemporary = isTemporary;
    }

    /**
     * Replaces the status, and recreates the lock file if a restart of the media driver has deleted it.
     *
     * @param respondedMs when the gateway last responded to a client, in milliseconds since the Unix epoch.
     */
    public void write(final long respondedMs, final ToLongFunction<RedisStatistic> statistics) throws IOException
    {
        final StringBuilder text = new StringBuilder(RESPONDED + '=' + respondedMs + '\n');
        for (final RedisStatistic statistic : RedisStatistic.values())
        {
            text.append(statistic.name()).append('=').append(statistics.applyAsLong(statistic)).append('\n');
        }

        Files.move(Files.writeString(file(driver, address, ".next"), text), file(driver, address, STATUS),
            StandardCopyOption.ATOMIC_MOVE);
        if (null == lock || !lock.isAt(file(driver, address, LOCK)))
        {
            CloseHelper.close(lock);
            lock = LOCKS.tryLock(file(driver, address, LOCK)); // Null while an exporter probes the lock; the next call retries.
            deletePredecessors();
        }
    }

    /** Forgets the gateways that have stopped and had the same port, because this one has replaced them. */
    private void deletePredecessors() throws IOException
    {
        for (final String other : addressesAt(driver))
        {
            if (!other.equals(address) && portOf(other).equals(portOf(address)) && !LOCKS.isLocked(file(driver, other, LOCK)))
            {
                delete(other);
            }
        }
    }

    private void delete(final String gateway) throws IOException
    {
        Files.deleteIfExists(file(driver, gateway, STATUS));
        Files.deleteIfExists(file(driver, gateway, LOCK));
    }

    static String portOf(final String address)
    {
        return address.substring(address.lastIndexOf(':') + 1);
    }

    /** Returns the addresses of the gateways that have used a media driver since it started. */
    static List<String> addressesAt(final Path driver)
    {
        return Stream.ofNullable(driver.toFile().listFiles()).flatMap(Stream::of).map(File::getName)
            .filter((name) -> name.startsWith(PREFIX) && name.endsWith(STATUS))
            .map((name) -> name.substring(PREFIX.length(), name.length() - STATUS.length())).toList();
    }

    /** Returns the statistics of a gateway, or null if it has stopped, does not respond, or its status cannot be read. */
    static Map<RedisStatistic, Long> read(final Path driver, final String address)
    {
        final Map<String, Long> numbers = new HashMap<>();
        try
        {
            if (LOCKS.isLocked(file(driver, address, LOCK)))
            {
                Files.readAllLines(file(driver, address, STATUS)).stream().map((line) -> line.split("=", 2))
                    .filter((parts) -> 2 == parts.length).forEach((parts) -> numbers.put(parts[0], Long.valueOf(parts[1])));
            }
        }
        catch (final IOException | NumberFormatException ex)
        {
            return null;
        }

        if (Math.abs(System.currentTimeMillis() - numbers.getOrDefault(RESPONDED, 0L)) > SILENCE_MAX_MS)
        {
            return null;
        }

        final Map<RedisStatistic, Long> statistics = new EnumMap<>(RedisStatistic.class);
        Stream.of(RedisStatistic.values()).filter((statistic) -> numbers.containsKey(statistic.name()))
            .forEach((statistic) -> statistics.put(statistic, numbers.get(statistic.name())));

        return statistics;
    }

    private static Path file(final Path driver, final String address, final String suffix)
    {
        return driver.resolve(PREFIX + address + suffix);
    }

    @Override
    public void close() throws IOException
    {
        try
        {
            if (isTemporary)
            {
                delete(address);
            }
        }
        finally
        {
            CloseHelper.close(lock);
        }
    }
}
