package io.belay.kv.state;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.clock.Hlc;
import io.belay.kv.lmdb.LmdbStore;
import io.belay.sbe.kv.RangeStep;
import io.belay.wire.FuzzRun;
import io.belay.wire.MessageCorruptor;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

class Format4SnapshotTest
{
    private final TestShard shard = TestShard.created(1 << 20);
    private byte[] add;
    private byte[] stream;

    @BeforeEach
    void writeEachTable() throws IOException
    {
        final long first =
            shard.apply(TestCommand.putting("a", "1").put("b", "").put("c", "", 5).put("d", "", 9_000)).timestamp();
        shard.apply(TestCommand.pin(1, first, 60_000));
        shard.passMs(10);
        add = shard.frameOf(new TestCommand().increment("a", 2).delete("b"));
        shard.apply(add);
        shard.apply(TestShardFrames.prepare(new TestShardFrames.CommandId(first, 1), TestCommand.putting("e", "1"), first));
        shard.apply(TestShardFrames.commit(new TestShardFrames.CommandId(first, 2), new TestCommand(), shard.state.clock + 9));
        shard.apply(TestShardFrames.map(1, true, ""));
        shard.apply(TestShardFrames.step(RangeStep.FENCE, 1, "m", "", 0));
        shard.apply(TestShardFrames.step(RangeStep.RELEASE, 1, "m", "", 0));
        shard.apply(TestShardFrames.step(RangeStep.RULES, 2, "x", "", 0, TestShardFrames.unroutable("y", "z")));
        shard.apply(TestCommand.time(shard.state.clock, shard.state.clock, first - Hlc.of(3_000, 0)));
        stream = shard.snapshot();
        Stream.of(Table.values()).forEach((table) -> assertTrue(shard.store.tables().cursor(table).first(), table::name));
    }

    private static TestShard loaded(final byte[] bytes, final OrderedStore target) throws IOException
    {
        StoreStream.load(new ByteArrayInputStream(bytes), TestShard.MARKET_ID, target);

        return new TestShard(target);
    }

    @Test
    void shouldCarryEveryTableAndThePausedClockIntoLmdbAndBack(@TempDir final Path directory) throws IOException
    {
        try (LmdbStore file = LmdbStore.open(directory, 1 << 20, Runnable::run))
        {
            file.expectKeysInOrder();
            final TestShard copy = loaded(stream, file);
            file.commit();

            assertArrayEquals(stream, copy.snapshot());
            assertTrue(copy.store.ttlClock().isPaused());
            assertEquals(List.of("a=1", "b=", "c=", "d=", "c EXPIRE", "a=3", "b DELETE"), copy.changesAfter(0));
            assertEquals(List.of(3L), copy.apply(add).sums());
            assertEquals(shard.applier.compactor().oldestPin(), copy.applier.compactor().oldestPin());
            assertEquals(shard.store.locks().intents().keySet(), copy.store.locks().intents().keySet());
            assertEquals(shard.store.routing().table(), copy.store.routing().table());
            assertEquals(shard.store.routing().unroutable(), copy.store.routing().unroutable());
            assertTrue(copy.store.hasDecisions() && copy.store.routing().hasOperation());
            assertTrue(copy.state.ownClock() < copy.state.clock);
        }
    }

    /** Later releases must read these snapshots, and all replicas must compute the same counts. */
    @Test
    void shouldWriteGoldenBytes() throws NoSuchAlgorithmException
    {
        assertEquals("BELAYKV4", new String(stream, 0, 8, US_ASCII));
        assertEquals("3dea46a82dc9d1c09e66a01b2b1227e1c323ec4034ce117e4b04982296a3feae",
            HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(stream)));
    }

    /** A corrupt format number must not look like a newer format, which would stop the replica instead of rebuilding it. */
    @Test
    void shouldDetectAnyAlteredByteInMagicOrState()
    {
        final int stateEnd = 16 + ByteBuffer.wrap(stream).getInt(11);
        for (int i = 0; i < stateEnd; i++)
        {
            final byte[] altered = stream.clone();
            altered[i] ^= 1;
            assertThrows(CorruptStoreException.class,
                () -> StoreStream.stateOf(new ByteArrayInputStream(altered), TestShard.MARKET_ID), "byte " + i);
        }
    }

    @Test
    void shouldRefuseASnapshotOfANewerFormat()
    {
        assertThrows(UnknownFormatException.class, () -> loaded(FutureFormat.snapshot(), new MemoryStore()));
    }

    @Test
    void shouldRejectCorruptSnapshotOrLoadIdenticalEntries()
    {
        FuzzRun.of("snapshots of format 4", 100, (random) ->
        {
            try
            {
                assertEquals(shard.summary(), loaded(new MessageCorruptor(random).of(stream), new MemoryStore()).summary());
                return false;
            }
            catch (final CorruptStoreException ex)
            {
                return true;
            }
        });
    }
}
