package io.belay.node.runtime;

import io.belay.node.MarketTable;
import io.belay.replication.MarketDefinition;

/** A market that runs on this node, with its configured definition and its rows in the shared-memory files. */
record HostedMarket(MarketDefinition definition, boolean isPlainStream, int liveRow, MarketTable.Row tableRow)
{
}
