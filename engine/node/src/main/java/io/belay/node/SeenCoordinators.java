package io.belay.node;

import java.util.List;
import java.util.Map;

/**
 * How a node finds the coordinators, which decide who goes on alone.
 *
 * @param names    of those that it is configured with; empty when there are none.
 * @param leader   name of the one that leads, or empty while that is not known.
 * @param isSilent whether none has answered for some seconds: then no market can go on alone.
 * @param away     names of those that take no part while the others decide, as far as is known.
 */
public record SeenCoordinators(List<String> names, String leader, boolean isSilent, List<String> away)
{
    public static final int SILENT = -1;

    /**
     * All of them are there.
     *
     * @param names    as above.
     * @param leader   as above.
     * @param isSilent as above.
     */
    public SeenCoordinators(final List<String> names, final String leader, final boolean isSilent)
    {
        this(names, leader, isSilent, List.of());
    }

    /**
     * @param all    names of nodes and coordinators, as the table of markets has them.
     * @param number of the one that leads, as the node's counter has it.
     * @param away   those that take no part, as its other counter has them.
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
