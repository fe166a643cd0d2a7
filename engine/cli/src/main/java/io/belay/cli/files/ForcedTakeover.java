package io.belay.cli.files;

import io.belay.files.cold.Rebuild;
import io.belay.journal.Journal;
import io.belay.node.MarketSettings;
import io.belay.node.Settings;
import io.belay.replication.MarketDefinition;
import io.belay.replication.log.ForcedEpoch;
import io.belay.wire.Epoch;

import java.util.stream.Stream;

/** Makes one node the owner of all rebuilt markets, for {@code rebuild --accept-loss} and {@code --rehearsal}. */
final class ForcedTakeover implements Rebuild.Takeover
{
    private final Settings settings;
    private final boolean isRehearsal;
    private Integer nodeId;

    /** @param nodeId the id of the new owner, or null for the last owner of the first market. */
    ForcedTakeover(final Settings settings, final Integer nodeId, final boolean isRehearsal)
    {
        this.settings = settings;
        this.nodeId = nodeId;
        this.isRehearsal = isRehearsal;
    }

    /** Returns the id of the new owner. Valid only after the first epoch has been appended. */
    int nodeId()
    {
        return nodeId;
    }

    @Override
    public boolean isRehearsal()
    {
        return isRehearsal;
    }

    @Override
    public int partnerOf(final String market, final int otherNodeId)
    {
        return "1".equals(setting(market, "w")) ? MarketDefinition.NOBODY : Stream.of("standby", "owner")
            .map((role) -> "belay.node." + setting(market, role) + ".id").filter(settings::has)
            .mapToInt((key) -> settings.count(key, null, 1, Epoch.NODE_ID_MAX))
            .filter((id) -> id != otherNodeId).findFirst().orElse(MarketDefinition.NOBODY);
    }

    private String setting(final String market, final String suffix)
    {
        return settings.text(MarketSettings.keyOf(settings, market, suffix), "");
    }

    @Override
    public void append(final Journal journal, final long marketId, final long highestEpoch, final long earliestMs)
    {
        nodeId = null != nodeId ? nodeId : Integer.valueOf(Epoch.nodeId(journal.markets().get(marketId).lastEpoch()));
        ForcedEpoch.append(journal, marketId, nodeId, highestEpoch, Math.max(earliestMs, System.currentTimeMillis()));
    }
}
