package io.belay.kv.state;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.belay.kv.lmdb.LmdbStore;
import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.OpKind;
import io.belay.sbe.kv.UpkeepKind;
import io.belay.wire.FuzzRun;
import io.belay.wire.MessageCorruptor;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

class StoreStreamTest
{
    private final MemoryStore tables = new MemoryStore();
    private final TestShard shard = new TestShard(tables);
    private long first;
    private byte[] stream;

    @BeforeEach
    void writeEachTable() throws IOException
    {
        shard.upkeep(UpkeepKind.COMPACT, Long.MAX_VALUE);
        first = shard.apply(TestCommand.putting("a", "old").put("b", "").put("c", "").add(OpKind.PUT, "\0", "t", 9)).timestamp();
        shard.apply(TestCommand.putting("a", "new").delete("b"));
        stream = written();
    }

    private byte[] written() throws IOException
    {
        shard.store.commit();

        return streamOf(tables);
    }

    private static byte[] streamOf(final Tables source) throws IOException
    {
        final ByteArrayOutputStream out = new ByteArrayOutputStream();
        StoreStream.write(source, TestShard.MARKET_ID, out);

        return out.toByteArray();
    }

    private static TestShard loaded(final byte[] bytes, final OrderedStore target) throws IOException
    {
        StoreStream.load(new ByteArrayInputStream(bytes), TestShard.MARKET_ID, target);

        return new TestShard(target);
    }

    @Test
    void shouldRefuseEachAlteredByteOfTheState()
    {
        final int stateOffset = 16;
        for (int i = stateOffset; i < stateOffset + ShardState.LENGTH; i++)
        {
            final byte[] altered = stream.clone();
            altered[i] ^= 1;
            assertThrows(CorruptStoreException.class, () -> loaded(altered, new MemoryStore()), "byte " + i);
        }
    }

    @Test
    void shouldRejectWrongFormatOrMarket()
    {
        assertThrows(CorruptStoreException.class,
            () -> StoreStream.load(new ByteArrayInputStream(stream), 43, new MemoryStore()));
        assertThrows(CorruptStoreException.class, () -> new VersionedStore(tables, 43));

        stream[7]++;
        assertThrows(CorruptStoreException.class, () -> loaded(stream, new MemoryStore()));
    }

    @Test
    void shouldRejectTablesOfAnotherFormat()
    {
        tables.put(Table.STATE, TestCommand.bytes("\0"),
            tables.get(Table.STATE, TestCommand.bytes(Character.toString(StoreFormat.OLDEST))));

        assertThrows(CorruptStoreException.class, () -> new TestShard(tables));
    }

    @Test
    void shouldRejectTruncatedStream()
    {
        for (int length = 0; length < stream.length; length += length < 16 || length > stream.length - 16 ? 1 : 7)
        {
            final byte[] part = Arrays.copyOf(stream, length);
            assertThrows(CorruptStoreException.class, () -> loaded(part, new MemoryStore()));
        }
    }

    @Test
    void shouldNotWriteTablesThatDifferFromTheirState()
    {
        tables.delete(Table.CURRENT, TestCommand.bytes("c"));

        assertThrows(CorruptStoreException.class, () -> StoreStream.verify(tables, TestShard.MARKET_ID));
        assertThrows(CorruptStoreException.class, () -> streamOf(tables));
    }

    @Test
    void shouldRejectOutOfOrderKeyBeforeLmdbDoes(@TempDir final Path directory) throws IOException
    {
        stream[new String(stream, ISO_8859_1).indexOf("\1\0\1\0\0\0\32c") + 7] = 'a';

        try (LmdbStore file = LmdbStore.open(directory, 1 << 20, Runnable::run))
        {
            file.expectKeysInOrder();
            assertThrows(CorruptStoreException.class, () -> loaded(stream, file));
        }
    }

    /** The state is not part of its own digest: a snapshot's file has a hash for that. */
    @Test
    void shouldRejectCorruptStreamOrLoadIdenticalEntries(@TempDir final Path directory)
    {
        FuzzRun.of("streams of a store", 150, (random) ->
        {
            try (LmdbStore file = LmdbStore.open(directory, 1 << 20, Runnable::run))
            {
                file.expectKeysInOrder();
                final TestShard copy = loaded(new MessageCorruptor(random).of(stream), file);
                assertEquals(shard.state.digest(), copy.state.digest());
                StoreStream.verify(file, TestShard.MARKET_ID);

                return false;
            }
            catch (final CorruptStoreException ex)
            {
                return true;
            }
        });
    }

    @Test
    void shouldReadStateFromStreamHeader() throws IOException
    {
        final ShardState state = StoreStream.stateOf(new ByteArrayInputStream(stream, 0, 150), TestShard.MARKET_ID);

        assertEquals(shard.state.readPosition(), state.readPosition());
    }

    @Test
    void shouldRoundTripVersionsResultsAndCompactionLimitThroughLmdb(@TempDir final Path directory) throws IOException
    {
        final String longest = "v".repeat(1_048_000);
        final byte[] frame = TestCommand.putting("k".repeat(500), longest).frame(9, first);
        final TestShard.Response response = shard.apply(frame);
        stream = written();

        try (LmdbStore file = LmdbStore.open(directory, 8 << 20, Runnable::run))
        {
            file.expectKeysInOrder();
            final TestShard copy = loaded(stream, file);
            file.commit();

            assertArrayEquals(stream, streamOf(file));
            assertEquals(shard.summary(), copy.summary());
            assertEquals(List.of("old", "", "new", longest),
                List.of(copy.get("a", first), copy.get("b", first), copy.get("a"), copy.get("k".repeat(500))));
            assertEquals(response, copy.apply(frame));
        }
    }

    /** Later releases must read these snapshots, and all replicas must compute the same counts. */
    @Test
    void shouldWriteGoldenBytes() throws NoSuchAlgorithmException
    {
        assertEquals("fbb517273d53d87b60fdbad0621dd0aa46f76fd6f95594d23f28ccfbadee207b",
            HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(stream)));
    }
}
