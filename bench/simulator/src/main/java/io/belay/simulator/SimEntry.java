package io.belay.simulator;

import java.util.Arrays;
import java.util.List;

import io.belay.journal.MarketHistory;
import io.belay.sbe.wal.EpochStartDecoder;
import io.belay.sbe.wal.MessageHeaderDecoder;
import io.belay.wire.Crc32c;
import io.belay.wire.Entry;
import io.belay.wire.Epoch;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * An entry as it was seen on the wire or in a journal.
 */
final class SimEntry
{
    final int templateId;
    final long marketId;
    final long epoch;
    final long position;
    final long txid;
    final long committedTxid;
    final long hlc;
    /** Of a frame, or of the beginning of a client's life. */
    final long clientId;
    /** Of a frame; the number of a client's life that begins. */
    final long clientSequence;
    /** Of an epoch start: the nodes that it names. */
    final List<Integer> holders;
    /** Of an epoch start: the journals that it names of these nodes. */
    final List<Long> journalIds;
    /** Highest millisecond that the entry allows to issue, 0 when it is none that does. */
    final long ceilingMs;
    /** Of a frame: the number of the client's life that had sent it; the highest of all where that cannot be told. */
    long incarnation = Long.MAX_VALUE;
    /** A bit for each disk that has kept it. */
    int disks;
    /** A bit for each node whose journal has taken it, synced or not; only where clients ask what is held. */
    int journals;
    private final byte[] bytes;

    SimEntry(final byte[] bytes)
    {
        this.bytes = bytes;
        final UnsafeBuffer buffer = new UnsafeBuffer(bytes);
        templateId = Entry.templateId(buffer, 0);
        marketId = Entry.marketId(buffer, 0);
        epoch = Entry.epoch(buffer, 0);
        position = Entry.position(buffer, 0);
        txid = Entry.txid(buffer, 0);
        committedTxid = Entry.committedTxid(buffer, 0);
        hlc = Entry.hlc(buffer, 0);
        clientId = Entry.firstWord(buffer, 0);
        clientSequence = Entry.secondWord(buffer, 0);
        if (Entry.EPOCH_START == templateId)
        {
            final EpochStartDecoder start =
                new EpochStartDecoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderDecoder());
            holders = 1 == start.w() ? List.of(start.ownerNodeId()) :
                List.of(start.ownerNodeId(), start.standbyNodeId());
            journalIds = 1 == start.w() ? List.of(start.ownerJournalId()) :
                List.of(start.ownerJournalId(), start.standbyJournalId());
            ceilingMs = start.ceiling();
        }
        else
        {
            holders = List.of();
            journalIds = List.of();
            ceilingMs = Entry.CEILING_LEASE == templateId ? Entry.firstWord(buffer, 0) : 0;
        }
    }

    static SimEntry of(final DirectBuffer buffer, final int offset, final int length)
    {
        final byte[] bytes = new byte[length];
        buffer.getBytes(offset, bytes);

        return new SimEntry(bytes);
    }

    boolean isFrame()
    {
        return Entry.WAL_FRAME == templateId;
    }

    boolean isEpochStart()
    {
        return Entry.EPOCH_START == templateId;
    }

    boolean isClientLife()
    {
        return Entry.CLIENT_SESSION == templateId;
    }

    boolean isSuperseded()
    {
        return Entry.SUPERSEDED == templateId;
    }

    boolean isBase()
    {
        return Entry.HISTORY_BASE == templateId;
    }

    /** One epoch and position name one entry, wherever it is and whether it lives or not. */
    boolean isSame(final SimEntry other)
    {
        return this == other || Arrays.equals(bytes, other.bytes);
    }

    /** Whether its checksum is right. */
    boolean isWhole()
    {
        return new Crc32c().matches(new UnsafeBuffer(bytes), 0, bytes.length);
    }

    /** Of a base: what its head says of the history behind which the market goes on. */
    MarketHistory history()
    {
        final MarketHistory history = new MarketHistory(marketId);
        history.onEntry(templateId, new UnsafeBuffer(bytes), 0);

        return history;
    }

    byte[] payload()
    {
        return Arrays.copyOfRange(bytes, Entry.FRAME_BYTES_OFFSET, bytes.length);
    }

    String text()
    {
        return new UnsafeBuffer(bytes)
            .getStringWithoutLengthUtf8(Entry.FRAME_BYTES_OFFSET, bytes.length - Entry.FRAME_BYTES_OFFSET);
    }

    @Override
    public String toString()
    {
        return switch (templateId)
        {
            case Entry.WAL_FRAME -> "frame ";
            case Entry.EPOCH_START -> "start ";
            case Entry.EPOCH_ESTABLISHED -> "established ";
            case Entry.CEILING_LEASE -> "ceiling ";
            case Entry.CLIENT_SESSION -> "life " + Epoch.toString(clientSequence) + " of a client ";
            case Entry.SNAPSHOT_MARK -> "mark ";
            case Entry.HISTORY_BASE -> "base ";
            default -> "superseded ";
        } + Epoch.toString(epoch) + "@" + position + " txid " + txid;
    }
}
