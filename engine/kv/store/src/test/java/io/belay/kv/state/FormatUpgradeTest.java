package io.belay.kv.state;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.clock.Hlc;
import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.OpKind;
import io.belay.sbe.kv.ResultCode;
import io.belay.wire.FuzzRun;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

class FormatUpgradeTest
{
    private static final long CAPACITY = 1 << 20;

    private final MemoryStore tables = new MemoryStore();
    private final TestShard shard = new TestShard(tables);

    /** The expected hash was computed by running the same frames through the classes from before format 4. */
    @Test
    void shouldDecideAndStoreAsTheOldReleaseInFormat3() throws IOException, NoSuchAlgorithmException
    {
        final MessageDigest hash = MessageDigest.getInstance("SHA-256");
        final Set<ResultCode> codes = EnumSet.noneOf(ResultCode.class);
        shard.setListener((result) ->
        {
            codes.add(result.code());
            hash.update((result.code() + " " + result.timestamp() + " " + result.count() + " " + TestCommand.text(result.key()))
                .getBytes(UTF_8));
        });
        final Format3Workload workload = new Format3Workload(1);
        for (int i = 1; i <= 10_000; i++)
        {
            shard.applyWithoutFlush(workload.nextFrame(shard.state.clock), workload.nextHlc());
            if (0 == i % 500)
            {
                Format3Workload.newFrames(shard.state.clock).forEach((frame) -> shard.applyWithoutFlush(frame, shard.state.hlc));
                hash.update(shard.snapshot());
            }
        }

        assertEquals(EnumSet.of(ResultCode.DONE, ResultCode.CONFLICT, ResultCode.COMPACTED, ResultCode.FULL), codes);
        assertEquals("ad6ab0da3aabf6b6573673b62019939e62034759b91941e21007d82704abe5b1",
            HexFormat.of().formatHex(hash.digest()));
    }

    @Test
    void shouldSkipAllNewFramesInFormat3()
    {
        final long clock = shard.put("k1", "old");
        final long digest = shard.state.digest;

        Format3Workload.newFrames(clock).forEach((frame) -> assertNull(shard.apply(frame)));

        assertEquals(List.of(clock, digest, 9L), List.of(shard.state.clock, shard.state.digest, shard.state.foreignCount));
        assertEquals(StoreFormat.OLDEST, shard.state.format());
    }

    @Test
    void shouldYieldIdenticalReplicasWhereverTheUpgradeAndTheCrashesAre()
    {
        FuzzRun.of("upgrades", 25, (random) ->
        {
            final Format3Workload workload = new Format3Workload(random.nextLong());
            final TestShard steady = new TestShard(new MemoryStore());
            final CrashingReplica crashing = new CrashingReplica();
            final int upgradeTxid = 2 + random.nextInt(300);
            for (int txid = 1; txid <= upgradeTxid + 100; txid++)
            {
                final byte[] frame = upgradeTxid == txid ? TestCommand.upgrade(4) : workload.nextFrame(steady.state.clock);
                final long hlc = workload.nextHlc();
                crashing.apply(new CrashingReplica.Frame(frame, hlc, steady.apply(frame, hlc)));
                final int odds = Math.abs(txid - upgradeTxid) <= 2 ? 3 : 60;
                if (0 == random.nextInt(odds))
                {
                    crashing.shard.store.commit();
                }

                if (0 == random.nextInt(odds))
                {
                    crashing.crashAndReplay();
                }
            }

            assertArrayEquals(steady.snapshot(), crashing.shard.snapshot());
            steady.apply(new TestCommand().add(OpKind.DELETE_RANGE, "", "", 0));
            steady.compact(Long.MAX_VALUE);
            assertEquals(List.of(0L, 0L, 0L), List.of(steady.state.used, steady.state.liveBytes, steady.state.keys));

            return false;
        });
    }

    private static final class CrashingReplica
    {
        private final MemoryStore memory = new MemoryStore();
        private final List<Frame> log = new ArrayList<>();
        private TestShard shard = new TestShard(memory);

        private record Frame(DirectBuffer bytes, long hlc, TestShard.Response response)
        {
            Frame(final byte[] bytes, final long hlc, final TestShard.Response response)
            {
                this(new UnsafeBuffer(bytes), hlc, response);
            }
        }

        void apply(final Frame frame)
        {
            log.add(frame);
            catchUp();
        }

        void crashAndReplay()
        {
            memory.crash();
            shard = new TestShard(memory);
            catchUp();
        }

        private void catchUp()
        {
            log.subList((int)shard.state.txid, log.size())
                .forEach((frame) -> assertEquals(frame.response, shard.applyWithoutFlush(frame.bytes.byteArray(), frame.hlc)));
        }
    }

    @Test
    void shouldKeepTheMeaningOfTtlsExpiredKeysAndTombstonesFromBeforeTheUpgrade()
    {
        final long written = shard.apply(
            TestCommand.putting("deleted", "d").put("expired", "e", 5).put("expiring", "x", 20).put("kept", "k")).timestamp();
        shard.apply(new TestCommand().delete("deleted"));
        shard.passMs(10);
        final long upgraded = shard.apply(TestCommand.upgrade(4)).timestamp();

        assertEquals(Arrays.asList(null, null, "x"), Stream.of("deleted", "expired", "expiring").map(shard::get).toList());
        assertEquals(List.of("d", "e"), List.of(shard.get("deleted", written), shard.get("expired", written + Hlc.of(4, 0))));
        assertEquals((8 + 1 + 44 + 8 + 18) + (4 + 1 + 44), shard.state.liveBytes());
        assertFalse(new ChangeCursor(shard.store).isRetainedAfter(upgraded - 1, ScratchBuffer.EMPTY));

        shard.passMs(11);
        assertEquals(List.of(1L), shard.apply(new TestCommand().expect("expired", 0).increment("expired", 1)).sums());
        assertEquals(List.of("expiring EXPIRE", "expired=1"), shard.changesAfter(upgraded));
        assertEquals("x", shard.get("expiring", written + Hlc.of(20, 0) - 1));
        assertNull(shard.get("expiring", written + Hlc.of(20, 0)));

        shard.compact(Long.MAX_VALUE);
        assertEquals(List.of(2L, shard.state.liveBytes()), List.of(shard.state.keys, shard.state.used()));
    }

    @Test
    void shouldReturnSameResultForRetryAcrossUpgrade()
    {
        final byte[] command = TestCommand.putting("a", "1").frame(9, shard.put("a", "0"));
        final TestShard.Response response = shard.apply(command);
        shard.apply(TestCommand.upgrade(4));
        shard.put("a", "2");

        assertEquals(response, shard.apply(command));
        assertEquals("2", shard.get("a"));
    }

    @Test
    void shouldCreateAStoreOnlyWithTheFirstFrameAndUpgradeItOnlyOnce()
    {
        assertEquals(1, shard.apply(TestCommand.create(4, CAPACITY)).count());
        shard.put("a", "1");

        for (final byte[] frame : List.of(
            TestCommand.create(4, 1), TestCommand.create(5, 1), TestCommand.upgrade(4), TestCommand.upgrade(3)))
        {
            assertEquals(0, shard.apply(frame).count());
        }

        assertEquals(4, shard.state.format);
        assertEquals(List.of(CAPACITY, 0L), List.of(shard.state.capacity, shard.state.foreignCount));
        assertEquals(List.of("a=1"), shard.changesAfter(shard.state.changesAfter()));
    }

    @Test
    void shouldStopBeforeAFrameWithAnUnknownFormat()
    {
        assertThrows(UnknownFormatException.class, () -> shard.apply(TestCommand.create(6, CAPACITY)));
        shard.put("a", "1");
        final String before = shard.summary();

        final Exception failure = assertThrows(UnknownFormatException.class, () -> shard.apply(TestCommand.upgrade(6)));

        assertTrue(failure.getMessage().contains("has format 6"), failure::getMessage);
        assertEquals(before, shard.summary());
    }

    @Test
    void shouldKeepOnlyTheStateEntryOfTheNewFormat()
    {
        shard.put("a", "1");
        shard.store.commit();
        shard.apply(TestCommand.upgrade(4));
        shard.store.commit();

        final Tables.Cursor cursor = tables.cursor(Table.STATE);
        assertTrue(cursor.first());
        assertEquals("\4", TestCommand.text(cursor.key()));
        assertFalse(cursor.next());
    }
}
