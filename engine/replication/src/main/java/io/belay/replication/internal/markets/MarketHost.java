package io.belay.replication.internal.markets;

import io.belay.journal.internal.markets.MarketRecord;

import java.io.IOException;
import java.util.List;
import java.util.Map;

/** What the market list needs from the node around it. The control thread calls these methods, and they may block. */
public interface MarketHost
{
    /** Stores and fsyncs the records, all or none. */
    void store(List<MarketRecord> records) throws IOException;

    /** Starts the markets that are new, and removes those that are deleted. The list already has the records. */
    void apply(List<MarketRecord> records);

    /** Returns the number of further markets that the node has space for. Any thread calls this, so it must not block. */
    int freeCount();

    /**
     * Returns why this machine still needs one of some closed markets, or null if it needs none.
     *
     * @param lastTxids the last txid of each market, by its id.
     * @param isOwner   whether this node owns them, and so is responsible for their backup.
     */
    String describeUse(Map<Long, Long> lastTxids, boolean isOwner);
}
