package io.belay.bench.result;

import java.util.List;
import java.util.stream.Stream;

/** The thread layouts of an Aeron Cluster member. Each is a system of its own, whose name ends in the layout's suffix. */
public enum ClusterThreads
{
    ONE("-one-thread", "one per member"),
    TWO("-two-threads", "two per member: one for the archive, and one for driver, consensus module and service"),
    FOUR("", "four per member: driver, archive, consensus module and service");

    private final String suffix;
    private final String text;

    ClusterThreads(final String suffix, final String text)
    {
        this.suffix = suffix;
        this.text = text;
    }

    /** Returns the system names for a file sync level. The archive gains from a thread of its own only if it waits for fsync. */
    public static List<String> systems(final int level)
    {
        return Stream.of(values()).filter((layout) -> TWO != layout || level > 0)
            .map((layout) -> Goals.CLUSTER_PREFIX + level + layout.suffix).toList();
    }

    public static ClusterThreads of(final String system)
    {
        return Stream.of(ONE, TWO).filter((layout) -> system.endsWith(layout.suffix)).findFirst().orElse(FOUR);
    }

    public static String withoutSuffix(final String system)
    {
        return system.substring(0, system.length() - of(system).suffix.length());
    }

    public String text()
    {
        return text;
    }
}
