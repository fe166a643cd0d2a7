package io.belay.replication.internal.placement;

import io.belay.journal.internal.markets.MarketRecord;
import io.belay.replication.MarketDefinition;

import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Gives a created market the placement in its record. If it followed the settings, a change of the defaults would make a second
 * pair of nodes begin the market again at txid 1.
 */
public final class RecordedPlacement
{
    private RecordedPlacement()
    {
    }

    /**
     * Returns the configured policy with the recorded placement.
     *
     * @param listed the market's record, or null.
     * @param isNode tells whether a node is still configured. A configured replica stands in for a removed standby.
     */
    public static MarketDefinition of(final MarketDefinition configured, final MarketRecord listed, final IntPredicate isNode)
    {
        if (null == listed || !listed.hasPlacement())
        {
            return configured;
        }

        final int ownerNodeId = listed.ownerNodeId();
        if (MarketDefinition.NOBODY == listed.standbyNodeId())
        {
            return new MarketDefinition(configured.name(), configured.marketId(), ownerNodeId, MarketDefinition.NOBODY, 1);
        }

        final int standbyNodeId = IntStream.of(listed.standbyNodeId(), configured.standbyNodeId(), configured.ownerNodeId())
            .filter((nodeId) -> nodeId != ownerNodeId && isNode.test(nodeId)).findFirst().orElse(listed.standbyNodeId());
        final List<Integer> members = !configured.hasFollowers() ? List.of() :
            Stream.concat(configured.memberNodeIds().stream(), Stream.of(ownerNodeId, standbyNodeId).filter(isNode::test))
                .distinct().toList();

        return new MarketDefinition(configured.name(), configured.marketId(), ownerNodeId, standbyNodeId, 2,
            configured.degradeAfterNs(), configured.failoverAfterNs(), configured.replaceAfterNs(), members, configured.wMin());
    }
}
