package io.belay.bench.system;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

import io.belay.bench.load.ChildResult;
import io.belay.driver.DriverProfile;
import io.belay.driver.LinkConfig;

import static io.belay.bench.process.LocalCluster.EMBEDDED;

/**
 * How Belay is set up for a run.
 *
 * @param profile    of the media driver.
 * @param clientIdle idle strategy of the loading thread: yield, adaptive, spin, or wait as the nodes do.
 * @param markets    that the nodes have.
 * @param nodeLines  of the nodes' configuration, beyond what every run needs.
 */
public record BelaySettings(String profile, String clientIdle, int markets, List<String> nodeLines)
{
    /** Keeps a copy. */
    public BelaySettings
    {
        nodeLines = List.copyOf(nodeLines);
    }

    /**
     * @param count of markets.
     * @return the same settings with so many.
     */
    public BelaySettings withMarkets(final int count)
    {
        return new BelaySettings(profile, clientIdle, count, nodeLines);
    }

    /** As the manual advises for the profile: on few cores each node has its driver inside, unless a line says otherwise. */
    public BelaySettings advised()
    {
        return DriverProfile.FRUGAL.profileName().equals(profile) ?
            new BelaySettings(profile, clientIdle, markets, List.of(EMBEDDED)).with(nodeLines) : this;
    }

    /** The same settings with more lines, which take the place of those with the same key. */
    public BelaySettings with(final List<String> lines)
    {
        final Stream<String> kept = nodeLines.stream()
            .filter((line) -> lines.stream().noneMatch((other) -> other.split("=", -1)[0].equals(line.split("=", -1)[0])));

        return new BelaySettings(profile, clientIdle, markets, Stream.concat(kept, lines.stream()).toList());
    }

    /**
     * @return the settings by name, for people.
     */
    public Map<String, String> describe()
    {
        final Map<String, String> map = new TreeMap<>();
        map.put("profile", profile);
        map.put("markets", Integer.toString(markets));
        map.put("client idle strategy", clientIdle);
        for (final String line : nodeLines)
        {
            final int split = line.indexOf('=');
            final String key = split < 0 ? line : line.substring(0, split);
            map.put(key, split < 0 ? "" : LinkConfig.canonicalValue(key, line.substring(split + 1)));
        }

        return map;
    }

    /** Returns these settings together with those that the load generator reports. */
    Map<String, String> describe(final ChildResult client)
    {
        final Map<String, String> all = describe();
        all.putAll(client.settings());

        return all;
    }
}
