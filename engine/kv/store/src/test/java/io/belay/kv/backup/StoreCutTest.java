package io.belay.kv.backup;

import static io.belay.kv.state.TestShardFrames.PEER;
import static io.belay.kv.wire.StoreFormat.FIRST_SHARD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.clock.Hlc;
import io.belay.fanout.Archive;
import io.belay.kv.state.Applier;
import io.belay.kv.state.MemoryStore;
import io.belay.kv.state.StoreStream;
import io.belay.kv.state.TestCommand;
import io.belay.kv.state.TestShard;
import io.belay.kv.state.TestShardFrames;
import io.belay.kv.state.TestShardFrames.CommandId;
import io.belay.kv.state.VersionedStore;
import io.belay.kv.wire.Records;
import io.belay.kv.wire.StoreFormat;
import io.belay.kv.wire.UnroutableRanges;
import io.belay.sbe.kv.KvMapEncoder;
import io.belay.sbe.kv.KvRangeStepEncoder;
import io.belay.sbe.kv.MessageHeaderEncoder;
import io.belay.sbe.kv.RangeStep;
import io.belay.sbe.kv.ResultCode;
import io.belay.sbe.wal.BooleanType;
import io.belay.sbe.wal.EpochStartEncoder;
import io.belay.sbe.wal.WalFrameEncoder;
import io.belay.wire.MarketId;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Cuts the logs of two real shards. The keys from "m" on move to the second one. */
class StoreCutTest
{
    private static final String FIRST = "stock";
    private static final long HOUR_MS = 3_600_000;

    private final Shard first = new Shard(FIRST);
    private final Shard second = new Shard(PEER);

    /** A shard and its backup. */
    private static final class Shard
    {
        final List<DirectBuffer> entries = new ArrayList<>();
        final MemoryStore tables = new MemoryStore();
        final long marketId;
        final VersionedStore store;
        final Applier applier;
        long hlc = TestShard.FIRST_HLC;
        ResultCode code;
        byte[] snapshot = {};
        long positionBefore;
        long txidBefore;
        long hlcBefore;
        int end = Integer.MAX_VALUE;

        Shard(final String market)
        {
            marketId = MarketId.of(market);
            store = new VersionedStore(tables, marketId);
            applier = new Applier(store, (result) -> code = result.code());
            apply(TestCommand.create(StoreFormat.DEFAULT, 16 << 20));
        }

        void passMs(final long ms)
        {
            hlc += Hlc.of(ms, 0);
        }

        long txid()
        {
            return store.state().txid();
        }

        /** Returns the commit timestamp. */
        long apply(final byte[] frame)
        {
            return apply(frame, ResultCode.DONE);
        }

        long apply(final byte[] frame, final ResultCode expected)
        {
            passMs(1);
            final ExpandableArrayBuffer entry = new ExpandableArrayBuffer();
            new WalFrameEncoder().wrapAndApplyHeader(entry, 0, new io.belay.sbe.wal.MessageHeaderEncoder())
                .position(entries.size() + 1).txid(txid() + 1).hlc(hlc).putBytes(frame, 0, frame.length);
            entries.add(entry);
            applier.apply(1, entries.size(), txid() + 1, hlc, new UnsafeBuffer(frame), 0, frame.length);
            store.commit();
            assertEquals(expected, code);

            return store.state().clock();
        }

        long step(final RangeStep step, final long transfer, final long timestamp, final String peer)
        {
            final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
            final byte[] rules = UnroutableRanges.NONE.encode();
            final int length = new KvRangeStepEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .transfer(transfer).timestamp(timestamp).step(step).putFrom(new byte[]{ 'm' }, 0, 1).putTo(rules, 0, 0)
                .peer(peer).putUnroutable(rules, 0, rules.length).limit();

            return apply(Arrays.copyOf(buffer.byteArray(), length));
        }

        void acceptLoss()
        {
            final ExpandableArrayBuffer entry = new ExpandableArrayBuffer();
            new EpochStartEncoder().wrapAndApplyHeader(entry, 0, new io.belay.sbe.wal.MessageHeaderEncoder())
                .position(entries.size() + 1).txid(txid()).hlc(hlc).lossAccepted(BooleanType.T);
            entries.add(entry);
        }

        void takeSnapshot() throws IOException
        {
            final ByteArrayOutputStream out = new ByteArrayOutputStream();
            StoreStream.write(tables, marketId, out);
            snapshot = out.toByteArray();
            positionBefore = entries.size();
            txidBefore = txid();
            hlcBefore = hlc;
        }

        void stopUploads()
        {
            end = entries.size();
        }

        ShardLog log()
        {
            return new ShardLog(positionBefore, txidBefore, hlcBefore, () -> new ByteArrayInputStream(snapshot), this::open);
        }

        Archive.Entries open(final long from)
        {
            final Iterator<DirectBuffer> remaining = entries.subList((int)from - 1, Math.min(end, entries.size())).iterator();

            return new Archive.Entries()
            {
                @Override
                public DirectBuffer next()
                {
                    return remaining.hasNext() ? remaining.next() : null;
                }

                @Override
                public void close()
                {
                }
            };
        }
    }

    private StoreCut newCut() throws IOException
    {
        return new StoreCut(FIRST, Map.of(FIRST, first.log(), PEER, second.log()));
    }

    /** Returns the first txid that is left out, by market. */
    private Map<String, Long> stops() throws IOException
    {
        return newCut().find().entrySet().stream().collect(Collectors.toMap(Map.Entry::getKey, (each) -> each.getValue().txid()));
    }

    private boolean coversSnapshots() throws IOException
    {
        final StoreCut cut = newCut();
        cut.find();

        return cut.coversSnapshots();
    }

    private void writeMap(final long version, final boolean isChanging, final long transfer)
    {
        final byte[] map = Records.encode(version, (same, out) ->
        {
            out.writeLong(version);
            out.writeBoolean(isChanging);
            out.writeLong(1);
            Records.writeList(List.of(PEER), out, (destination, target) ->
            {
                Records.writeKey(new byte[]{ 'm' }, target);
                Records.writeKey(new byte[0], target);
                Records.writeText(FIRST, target);
                Records.writeText(destination, target);
            });
            out.writeBoolean(false);
            out.writeLong(1);
            out.writeLong(transfer);
        });
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        final int length = new KvMapEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
            .putShardMap(map, 0, map.length).limit();
        first.apply(Arrays.copyOf(buffer.byteArray(), length));
    }

    private void beginMove()
    {
        writeMap(1, true, 1);
        second.step(RangeStep.BEGIN, 1, 0, FIRST_SHARD);
    }

    private long release()
    {
        first.step(RangeStep.FENCE, 1, 0, PEER);

        return first.step(RangeStep.RELEASE, 1, 0, PEER);
    }

    private void finishMove()
    {
        second.step(RangeStep.ACQUIRE, 1, release(), FIRST_SHARD);
        writeMap(2, true, 0);
    }

    private void move()
    {
        beginMove();
        finishMove();
    }

    private CommandId newId()
    {
        return new CommandId(first.store.state().clock(), 1L << 62);
    }

    private long prepare(final CommandId id)
    {
        final long start = second.store.state().clock();

        return second.apply(
            TestShardFrames.prepare(id, FIRST_SHARD, TestCommand.putting("x", "1").transaction(id.sequence(), start, start)));
    }

    private long commit(final CommandId id, final long floor)
    {
        return first.apply(TestShardFrames.commit(id, TestCommand.putting("a", "1"), floor));
    }

    private void passMs(final long ms)
    {
        first.passMs(ms);
        second.passMs(ms);
    }

    @ParameterizedTest
    @ValueSource(booleans = { false, true })
    void shouldKeepAMoveThatEndsInOneSnapshotIfTheOtherClockIsAhead(final boolean isFirstAhead) throws IOException
    {
        beginMove();
        (isFirstAhead ? first : second).passMs(HOUR_MS);
        finishMove();
        (isFirstAhead ? second : first).takeSnapshot();

        assertEquals(Map.of(), stops());
    }

    @Test
    void shouldLeaveOutAReleaseWhoseCopyIsIncompleteInASnapshot() throws IOException
    {
        beginMove();
        second.takeSnapshot();
        second.stopUploads();
        finishMove();

        assertEquals(Map.of(FIRST, first.txid() - 1), stops());
    }

    @Test
    void shouldKeepAReleaseWhoseRangeWasAdopted() throws IOException
    {
        beginMove();
        release();
        writeMap(2, false, 0);
        writeMap(3, false, 0);
        second.step(RangeStep.ADOPT, 3, 0, FIRST_SHARD);

        assertEquals(Map.of(), stops());
    }

    @Test
    void shouldCheckAMoveAfterAnEarlierRebuildIfTheDestinationsClockIsAhead() throws IOException
    {
        second.passMs(HOUR_MS);
        first.acceptLoss();
        second.acceptLoss();
        beginMove();
        second.stopUploads();
        finishMove();

        assertEquals(Map.of(FIRST, first.txid() - 1), stops());
    }

    @Test
    void shouldNotWaitForWhatAnEarlierRebuildHasLost() throws IOException
    {
        beginMove();
        release();
        passMs(1_000);
        first.acceptLoss();
        second.acceptLoss();

        assertEquals(Map.of(), stops());
    }

    @Test
    void shouldNoticeASnapshotThatIsNewerThanAnEndWhoseClockIsAhead() throws IOException
    {
        second.passMs(HOUR_MS);
        beginMove();
        second.stopUploads();
        finishMove();
        first.takeSnapshot();
        assertFalse(coversSnapshots());

        second.stopUploads();
        assertTrue(coversSnapshots());
        first.snapshot[first.snapshot.length / 2]++;
        assertFalse(coversSnapshots());
    }

    @Test
    void shouldLeaveOutTheResolveOfAnOldLockWithoutItsCommit() throws IOException
    {
        move();
        final CommandId id = newId();
        final long floor = prepare(id);
        second.takeSnapshot();
        first.stopUploads();
        final long timestamp = commit(id, floor);
        passMs(HOUR_MS);
        second.apply(TestShardFrames.resolve(id, timestamp));

        assertEquals(Map.of(PEER, second.txid()), stops());
    }

    @Test
    void shouldLeaveOutNothingForAnAbandonedLockOrAResentCommitWithoutItsPrepare() throws IOException
    {
        move();
        prepare(newId());
        second.stopUploads();
        passMs(HOUR_MS);
        first.apply(TestShardFrames.commit(new CommandId(first.hlc, 1L << 62), TestCommand.putting("a", "1"), 1),
            ResultCode.ABORTED);

        assertEquals(Map.of(), stops());
    }

    @Test
    void shouldAdvanceAgainWhenTheUploadsOfAShardResume() throws IOException
    {
        move();
        second.stopUploads();
        final CommandId id = newId();
        second.apply(TestShardFrames.resolve(id, commit(id, prepare(id))));
        final StoreCut cut = newCut();
        assertEquals(first.txid(), cut.find().get(FIRST).txid());
        assertEquals(first.txid(), cut.extend(Map.of(FIRST, first.log(), PEER, second.log())).get(FIRST).txid());

        second.stopUploads();
        assertEquals(Map.of(), cut.extend(Map.of(FIRST, first.log(), PEER, second.log())));
    }

    @Test
    void shouldKeepTheDecisionOfAnOldLock() throws IOException
    {
        move();
        final CommandId id = newId();
        final long timestamp = commit(id, prepare(id));
        first.takeSnapshot();
        second.takeSnapshot();
        passMs(HOUR_MS);
        second.stopUploads();
        second.apply(TestShardFrames.resolve(id, timestamp));
        first.apply(TestShardFrames.forget(id.bytes()));
        assertEquals(Map.of(FIRST, first.txid()), stops());

        second.stopUploads();
        assertEquals(Map.of(), stops());
    }

    @Test
    void shouldKeepTheDecisionOfALockWhoseResolveWasRefusedAfterAClockJump() throws IOException
    {
        move();
        final CommandId id = newId();
        prepare(id);
        first.passMs(HOUR_MS);
        final long timestamp = commit(id, first.hlc); // The floor is that of a third shard on the same machine.
        second.apply(TestShardFrames.resolve(id, timestamp), ResultCode.FUTURE);
        second.stopUploads();
        second.passMs(HOUR_MS);
        second.apply(TestShardFrames.resolve(id, timestamp));
        first.apply(TestShardFrames.forget(id.bytes()));
        assertEquals(Map.of(FIRST, first.txid()), stops());

        second.stopUploads();
        assertEquals(Map.of(), stops());
    }
}
