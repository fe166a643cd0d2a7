package io.belay.cli.watch;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

import io.belay.redis.command.RedisStatistic;

/**
 * Writes the metrics of this machine's Redis gateways, which it finds by their {@linkplain RedisStatusFile status files}. A
 * gateway that is down exports only {@code belay_redis_up}. Thread-safe.
 */
public final class RedisMetrics
{
    private final Path driver;
    private final InetSocketAddress expected;

    /**
     * @param driver   the directory of a media driver to search in addition to those of the nodes, or null.
     * @param expected the address of a gateway that is reported even if it has never run, or null. Only its port is compared.
     */
    public RedisMetrics(final Path driver, final InetSocketAddress expected)
    {
        this.driver = driver;
        this.expected = expected;
    }

    /** Writes the metrics, or nothing if the machine has no gateway. */
    void write(final List<MonitoredNodes.NodeSample> nodes, final MetricWriter out)
    {
        final Set<String> all = new HashSet<>();
        final Map<String, Map<RedisStatistic, Long>> running = new TreeMap<>();
        final Stream<Path> nodeDrivers = nodes.stream().map(MonitoredNodes.NodeSample::status).filter(Objects::nonNull)
            .map((status) -> Path.of(status.aeronDirectory()));
        for (final Path directory : Stream.concat(Stream.ofNullable(driver), nodeDrivers).distinct().toList())
        {
            for (final String address : RedisStatusFile.addressesAt(directory))
            {
                all.add(address);
                running.computeIfAbsent(address, (key) -> RedisStatusFile.read(directory, key));
            }
        }

        if (null != expected && 0 != expected.getPort() &&
            all.stream().map(RedisStatusFile::portOf).noneMatch(Integer.toString(expected.getPort())::equals))
        {
            all.add(expected.getHostString() + ':' + expected.getPort());
        }

        if (all.isEmpty())
        {
            return;
        }

        out.begin("belay_redis_up", "gauge", "the Redis gateway is running, and has responded to a connection in the last 10 s");
        all.stream().sorted().forEach((address) -> out.sample(labels(address), running.containsKey(address) ? 1 : 0));
        for (final RedisStatistic statistic : RedisStatistic.values())
        {
            out.begin("belay_redis_" + statistic.name().toLowerCase(Locale.ROOT) + (statistic.isCounter() ? "_total" : ""),
                statistic.isCounter() ? "counter" : "gauge", helpOf(statistic));
            running.forEach((address, statistics) ->
            {
                if (statistics.containsKey(statistic))
                {
                    out.sample(labels(address), statistics.get(statistic));
                }
            });
        }
    }

    private static String labels(final String address)
    {
        return MetricWriter.labels("address", address);
    }

    /** Converts a sentence to the form of the other help texts, which have no capital and no full stop. */
    private static String helpOf(final RedisStatistic statistic)
    {
        final String sentence = statistic.help();

        return Character.toLowerCase(sentence.charAt(0)) + sentence.substring(1).replaceFirst("\\.$", "");
    }
}
