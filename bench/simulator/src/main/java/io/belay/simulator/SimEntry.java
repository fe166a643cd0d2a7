package io.belay.simulator;

import io.belay.journal.MarketHistory;
import io.belay.journal.PlaceholderSnapshot;
import io.belay.journal.SnapshotHeadCodec;
import io.belay.sbe.wal.EpochStartDecoder;
import io.belay.sbe.wal.MessageHeaderDecoder;
import io.belay.wire.Crc32c;
import io.belay.wire.Entry;
import io.belay.wire.Epoch;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.Arrays;
import java.util.List;

/**
 * An entry observed on the wire or in a journal.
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
    /** The client id of a frame, or of an entry that starts a client incarnation. */
    final long clientId;
    /** The client sequence of a frame, or the number of the client incarnation that starts. */
    final long clientSequence;
    /** For an epoch start, the ids of the replica nodes. */
    final List<Integer> holders;
    /** For an epoch start, the journal ids of those nodes. */
    final List<Long> journalIds;
    /** The clock ceiling in milliseconds that the entry sets, or 0 if it sets none. */
    final long ceilingMs;
    /** For a frame, the incarnation of the client that sent it, or {@code Long.MAX_VALUE} if that is unknown. */
    long incarnation = Long.MAX_VALUE;
    /** One bit for each disk on which the entry is durable. */
    int disks;
    /** Like {@link #disks}, including those that have been replaced. */
    int disksEver;
    /** One bit for each journal that has appended the entry, fsynced or not. Tracked only with early acknowledgements. */
    int journals;
    /** The true time at which the owner sent the entry first. */
    long sentNs;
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

    /** Returns the epoch of the entry before an epoch start. */
    long previousEpoch()
    {
        return new EpochStartDecoder().wrapAndApplyHeader(new UnsafeBuffer(bytes), 0, new MessageHeaderDecoder()).previousEpoch();
    }

    boolean isEpochStart()
    {
        return Entry.EPOCH_START == templateId;
    }

    boolean isClientIncarnation()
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

    /** Returns whether the bytes are equal, as they must be for the same epoch and position on any disk, even if superseded. */
    boolean isSame(final SimEntry other)
    {
        return this == other || Arrays.equals(bytes, other.bytes);
    }

    /** Returns whether the checksum matches. */
    boolean isIntact()
    {
        return new Crc32c().matches(new UnsafeBuffer(bytes), 0, bytes.length);
    }

    /** For a history base, returns the history that its snapshot covers. */
    MarketHistory history()
    {
        final MarketHistory history = new MarketHistory(marketId);
        history.onEntry(templateId, new UnsafeBuffer(bytes), 0);

        return history;
    }

    /** For a history base, returns whether its snapshot is a placeholder. */
    boolean isPlaceholder()
    {
        return PlaceholderSnapshot.isPlaceholder(SnapshotHeadCodec.decodeBase(new UnsafeBuffer(bytes), 0).sha256());
    }

    byte[] copyOfBytes()
    {
        return bytes.clone();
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
            case Entry.CLIENT_SESSION -> "incarnation " + Epoch.toString(clientSequence) + " of a client ";
            case Entry.SNAPSHOT_MARK -> "mark ";
            case Entry.HISTORY_BASE -> "base ";
            default -> "superseded ";
        } + Epoch.toString(epoch) + "@" + position + " txid " + txid;
    }
}
