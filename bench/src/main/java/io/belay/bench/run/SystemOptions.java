package io.belay.bench.run;

import java.util.ArrayList;
import java.util.List;

import io.belay.bench.system.BelaySettings;
import io.belay.driver.DriverProfile;
import picocli.CommandLine.Option;

/**
 * The options that configure Belay's own processes in all benchmarks.
 */
public final class SystemOptions
{
    @Option(names = "--profile", paramLabel = "NAME", converter = ProfileOption.class,
        description = "Profile of Belay's media driver and nodes: dev, frugal, low-latency or throughput. Default: the profile " +
            "they select on this machine, ${DEFAULT-VALUE}. A profile that needs spare cores is used even if this machine has " +
            "too few.")
    private String profile = DriverProfile.ofMachine().profileName();

    @Option(names = "--node-option", paramLabel = "KEY=VALUE",
        description = "A setting for all nodes and their media driver. May be repeated.")
    private List<String> nodeOptions = new ArrayList<>();

    /** Returns the name of the media driver's profile. */
    public String profile()
    {
        return profile;
    }

    /** Returns the additional lines for each node's configuration. */
    public List<String> nodeOptions()
    {
        final List<String> all = new ArrayList<>(nodeOptions);
        all.add("belay.driver.profile=" + profile);

        return all;
    }

    /**
     * Returns the settings for a run and its result file.
     *
     * @param clientIdle the client's idle strategy.
     * @param markets    the number of markets.
     */
    public BelaySettings settings(final String clientIdle, final int markets)
    {
        return new BelaySettings(profile, clientIdle, markets, nodeOptions());
    }
}
