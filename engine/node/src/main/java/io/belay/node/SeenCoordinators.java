package io.belay.node;

import java.util.List;
import java.util.Map;

import io.belay.support.api.PublicApi;

/**
 * The status of the coordinators, as observed by one node. The coordinators decide which node may run a market degraded.
 *
 * @param names    the names of the configured coordinators; empty if there are none.
 * @param leader   the name of the leader, or an empty string if the leader is unknown.
 * @param isSilent whether no leader has responded for several seconds. No market can then obtain the permission to run degraded.
 * @param away     the names of the coordinators that are known not to be participating while the others have a quorum.
 */
@PublicApi
public record SeenCoordinators(List<String> names, String leader, boolean isSilent, List<String> away)
{
    public static final int SILENT = -1;

    /**
     * Creates a status in which no coordinator is known to be unavailable.
     *
     * @param names    the names of the configured coordinators.
     * @param leader   the name of the leader, or an empty string if the leader is unknown.
     * @param isSilent whether no leader has responded for several seconds.
     */
    public SeenCoordinators(final List<String> names, final String leader, final boolean isSilent)
    {
        this(names, leader, isSilent, List.of());
    }

    /**
     * Decodes the values that a node publishes.
     *
     * @param all    the names of nodes and coordinators, from the market table.
     * @param number the value of {@link NodeCounters.NodeField#COORDINATOR}.
     * @param away   the value of {@link NodeCounters.NodeField#COORDINATORS_AWAY}.
     */
    static SeenCoordinators of(final Map<Integer, String> all, final long number, final long away)
    {
        return new SeenCoordinators(
            all.entrySet().stream().filter((named) -> named.getKey() < 0).map(Map.Entry::getValue).sorted().toList(),
            number > 0 ? all.getOrDefault((int)-number, "") : "",
            SILENT == number,
            SILENT == number ? List.of() : all.entrySet().stream()
                .filter((named) -> named.getKey() < 0 && 0 != (away & 1L << (-named.getKey() - 1)))
                .map(Map.Entry::getValue).sorted().toList());
    }
}
