package io.belay.bench.system;

import static io.belay.bench.process.LocalCluster.EMBEDDED;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

import io.belay.bench.load.ChildResult;
import io.belay.driver.DriverProfile;
import io.belay.driver.LinkConfig;

/**
 * Belay's configuration for a benchmark run.
 *
 * @param profile    the media driver's profile.
 * @param clientIdle the load thread's idle strategy: yield, adaptive, spin, or wait (same as the nodes).
 * @param markets    the number of markets.
 * @param nodeLines  additional lines for the nodes' configuration.
 */
public record BelaySettings(String profile, String clientIdle, int markets, List<String> nodeLines)
{
    /** Makes a defensive copy of the lines. */
    public BelaySettings
    {
        nodeLines = List.copyOf(nodeLines);
    }

    /**
     * Returns these settings with the given number of markets.
     */
    public BelaySettings withMarkets(final int count)
    {
        return new BelaySettings(profile, clientIdle, count, nodeLines);
    }

    /**
     * Applies the manual's recommendation: with the frugal profile each node embeds its media driver, unless a line overrides
     * that.
     */
    public BelaySettings advised()
    {
        return DriverProfile.FRUGAL.profileName().equals(profile) ?
            new BelaySettings(profile, clientIdle, markets, List.of(EMBEDDED)).with(nodeLines) : this;
    }

    /** Returns these settings with those of the given lines whose keys are not set yet. */
    public BelaySettings withDefaults(final List<String> lines)
    {
        return new BelaySettings(profile, clientIdle, markets, lines).with(nodeLines);
    }

    /** Returns these settings with additional lines, which replace existing lines with the same key. */
    public BelaySettings with(final List<String> lines)
    {
        final Stream<String> kept = nodeLines.stream()
            .filter((line) -> lines.stream().noneMatch((other) -> other.split("=", -1)[0].equals(line.split("=", -1)[0])));

        return new BelaySettings(profile, clientIdle, markets, Stream.concat(kept, lines.stream()).toList());
    }

    /**
     * Returns the settings by name, for the report.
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
