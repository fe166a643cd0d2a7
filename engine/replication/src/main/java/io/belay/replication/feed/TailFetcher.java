package io.belay.replication.feed;

import io.belay.journal.EntryOrder;
import io.belay.wire.Crc32c;
import io.belay.wire.Entry;
import org.agrona.DirectBuffer;

/**
 * Fetches the entries that the standby has beyond the end of the local journal, before a new epoch begins. The two replicas fsync
 * in parallel, so either may be ahead, and the local disk may have lost acknowledged entries. Fetched entries reach the local
 * journal through the WAL stream, like any other entry.
 */
final class TailFetcher
{
    private final ReplicatedMarket market;
    private final OwnerLink link;
    private final ReplicaSlot slot;
    private final long retryIntervalNs;
    private final Crc32c crc = new Crc32c();
    private boolean open;
    private long retryTimeNs;

    TailFetcher(final ReplicatedMarket market, final OwnerLink link, final ReplicaSlot slot, final long retryIntervalNs)
    {
        this.market = market;
        this.link = link;
        this.slot = slot;
        this.retryIntervalNs = retryIntervalNs;
    }

    /** Returns whether entries have been requested in the current session. */
    boolean isOpen()
    {
        return open;
    }

    void close()
    {
        open = false;
    }

    /** Requests the entries from a position on, and repeats the request if none has arrived within the retry interval. */
    int drive(final long fromPosition, final long nowNs)
    {
        if (open && nowNs - retryTimeNs < 0)
        {
            return 0;
        }

        if (!link.publisher.tailRequest(market.log().marketId(), slot, fromPosition))
        {
            return 0;
        }

        if (!open)
        {
            market.problem("restoring positions " + fromPosition + " to " + slot.reportedPosition +
                " from standby " + link.standbyName);
        }

        open = true;
        retryTimeNs = nowNs + retryIntervalNs;

        return 1;
    }

    /** Writes a fetched entry to the WAL stream. Returns false under back pressure, in which case it must be delivered again. */
    boolean onEntry(final DirectBuffer buffer, final int offset, final int length, final long nowNs)
    {
        if (!isNext(buffer, offset) || !crc.matches(buffer, offset, length))
        {
            return true; // The entry is stale or corrupt. The request is repeated after the retry interval.
        }

        if (length > link.publisher.entryLengthMax())
        {
            market.reject(slot, "entries that the local journal has lost cannot be restored from it: " +
                ReplicaErrorMessages.tooLong(length, link.publisher.entryLengthMax()), null);

            return true;
        }

        if (!link.publisher.resend(buffer, offset, length))
        {
            return false;
        }

        market.log().onFetched(buffer, offset);
        link.onSessionActivity(nowNs);
        retryTimeNs = nowNs + retryIntervalNs;

        return true;
    }

    private boolean isNext(final DirectBuffer buffer, final int offset)
    {
        final long position = Entry.position(buffer, offset);
        final boolean isInReportedChain = slot.chain.isEmpty() || position < slot.chain.position(0) ||
            slot.chain.holds(buffer, offset);

        return position == market.log().lastPosition() + 1 && position <= slot.reportedPosition && isInReportedChain &&
            EntryOrder.continues(market.log().history(), market.log().epoch() - 1, buffer, offset);
    }
}
