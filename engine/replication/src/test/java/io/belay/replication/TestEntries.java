package io.belay.replication;

import java.util.Random;
import java.util.stream.IntStream;

import io.belay.journal.MemoryJournal;
import io.belay.sbe.wal.Alone;
import io.belay.sbe.wal.BooleanType;
import io.belay.sbe.wal.EpochEstablishedEncoder;
import io.belay.sbe.wal.EpochStartEncoder;
import io.belay.sbe.wal.MessageHeaderEncoder;
import io.belay.sbe.wal.SupersededEncoder;
import io.belay.sbe.wal.WalFrameEncoder;
import io.belay.wire.Crc32c;
import io.belay.wire.Epoch;
import io.belay.wire.FrameBatch;
import io.belay.wire.FrameBatchBuilder;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Encodes checksummed entries of one market, with any positions and txids. An entry's timestamp is its position. */
public final class TestEntries
{
    public static final long OWNER_JOURNAL_ID = 101;
    private final long marketId;
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();

    public TestEntries(final long marketId)
    {
        this.marketId = marketId;
    }

    /** Returns an fsynced journal with the start of alpha's first epoch, followed by frames from txid 1. */
    public MemoryJournal journal(final int frameCount)
    {
        final MemoryJournal journal = new MemoryJournal(101);
        final long epoch = Epoch.next(Epoch.NONE, TestCluster.ALPHA);
        append(journal, start(epoch, 1, 1));
        for (int txid = 1; txid <= frameCount; txid++)
        {
            append(journal, frame(epoch, 1 + txid, txid));
        }

        journal.sync();

        return journal;
    }

    private static void append(final MemoryJournal journal, final UnsafeBuffer entry)
    {
        journal.append(entry, 0, entry.capacity());
    }

    public UnsafeBuffer start(final long epoch, final long position, final long firstTxid)
    {
        return start(epoch, position, firstTxid, Alone.STANDBY);
    }

    public UnsafeBuffer start(final long epoch, final long position, final long firstTxid, final Alone permitHolder)
    {
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        final EpochStartEncoder start = new EpochStartEncoder();
        start.wrapAndApplyHeader(buffer, 0, header)
            .marketId(marketId)
            .epoch(epoch)
            .position(position)
            .txid(firstTxid)
            .committedTxid(0)
            .hlc(position)
            .ownerJournalId(OWNER_JOURNAL_ID)
            .standbyJournalId(202)
            .crc32c(0)
            .previousEpoch(0)
            .ceiling(0)
            .ownerNodeId(TestCluster.ALPHA)
            .standbyNodeId(TestCluster.BETA)
            .w((short)2)
            .alone(permitHolder)
            .lossAccepted(BooleanType.F)
            .vouched(BooleanType.F);
        start.chainCount(0);

        return seal(buffer, start.limit());
    }

    public UnsafeBuffer established(final long epoch, final long position, final long txid)
    {
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        final EpochEstablishedEncoder established = new EpochEstablishedEncoder();
        established.wrapAndApplyHeader(buffer, 0, header)
            .marketId(marketId)
            .epoch(epoch)
            .position(position)
            .txid(txid)
            .committedTxid(0)
            .hlc(position)
            .ownerJournalId(OWNER_JOURNAL_ID)
            .standbyJournalId(202)
            .crc32c(0);

        return seal(buffer, established.limit());
    }

    public UnsafeBuffer frame(final long epoch, final long position, final long txid)
    {
        return frame(epoch, position, txid, 0);
    }

    public UnsafeBuffer frame(final long epoch, final long position, final long txid, final long committedTxid)
    {
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        final WalFrameEncoder frame = new WalFrameEncoder();
        frame.wrapAndApplyHeader(buffer, 0, header)
            .marketId(marketId)
            .epoch(epoch)
            .position(position)
            .txid(txid)
            .committedTxid(committedTxid)
            .hlc(position)
            .clientId(1)
            .clientSequence(txid)
            .crc32c(0)
            .putBytes(new byte[] {1, 2, 3}, 0, 3);

        return seal(buffer, frame.limit());
    }

    /** Returns a compact batch of frames with the given payload lengths. */
    public FrameBatch batch(final long epoch, final long position, final long txid, final IntStream lengths)
    {
        final FrameBatchBuilder builder = new FrameBatchBuilder();
        builder.begin(true).marketId(marketId).epoch(epoch).position(position).txid(txid).committedTxid(0).hlc(position)
            .clientId(1).clientSequence(txid);
        final Random random = new Random(position);
        lengths.mapToObj(byte[]::new).forEach((payload) ->
        {
            random.nextBytes(payload);
            builder.add(new UnsafeBuffer(payload), 0, payload.length);
        });

        return builder.end();
    }

    public UnsafeBuffer superseded(final long epoch, final long position, final long txid)
    {
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        final SupersededEncoder superseded = new SupersededEncoder();
        superseded.wrapAndApplyHeader(buffer, 0, header)
            .marketId(marketId)
            .epoch(epoch)
            .position(position)
            .txid(txid)
            .committedTxid(0)
            .hlc(position)
            .lastPosition(position)
            .lastTxid(txid)
            .crc32c(0);

        return seal(buffer, superseded.limit());
    }

    private static UnsafeBuffer seal(final ExpandableArrayBuffer buffer, final int length)
    {
        new Crc32c().seal(buffer, 0, length);
        final byte[] bytes = new byte[length];
        buffer.getBytes(0, bytes);

        return new UnsafeBuffer(bytes);
    }
}
