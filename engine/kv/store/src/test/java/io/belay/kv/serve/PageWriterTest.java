package io.belay.kv.serve;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.kv.state.CorruptStoreException;
import io.belay.kv.state.MemoryStore;
import io.belay.kv.state.Table;
import io.belay.kv.state.TestCommand;
import io.belay.kv.state.TestShard;
import io.belay.kv.state.Version;
import io.belay.kv.wire.Keys;
import io.belay.sbe.kv.BooleanType;
import io.belay.sbe.kv.KvReadDecoder;
import io.belay.sbe.kv.KvReadEncoder;
import io.belay.sbe.kv.MessageHeaderDecoder;
import io.belay.sbe.kv.OpKind;
import io.belay.sbe.kv.ReadKind;
import io.belay.sbe.kv.ResultCode;
import io.belay.wire.FuzzRun;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

class PageWriterTest
{
    private final MemoryStore tables = new MemoryStore();
    private final TestShard shard = new TestShard(tables);
    private final PageWriter writer = new PageWriter(shard.store);
    /** The maximum length of a message to a client. */
    private final UnsafeBuffer out = new UnsafeBuffer(new byte[64 << 10]);

    private TestPage page(final KvReadEncoder read)
    {
        final KvReadDecoder asked = new KvReadDecoder().wrapAndApplyHeader(read.buffer(), 0, new MessageHeaderDecoder());

        return TestPage.of(out, 0, writer.write(out, asked, shard.state.clock()));
    }

    private List<TestPage> pages(final ReadKind kind, final BooleanType keysOnly)
    {
        final List<TestPage> pages = new ArrayList<>();
        String resume = "";
        do
        {
            pages.add(page(TestPage.read(kind, ReadKind.SCAN == kind ? resume : "", ReadKind.SCAN == kind ? "" : resume)
                .keysOnly(keysOnly)));
            resume = pages.get(pages.size() - 1).resume();
            assertTrue(pages.size() < 1_000, "the pages make no progress");
        }
        while (!resume.isEmpty());

        return pages;
    }

    @Test
    void shouldFindNothingForInvalidKey()
    {
        shard.put("a", "1");

        assertEquals(List.of(), page(TestPage.read(ReadKind.GET, "", "")).items());
        assertEquals(List.of(), page(TestPage.read(ReadKind.NEWEST, "\0".repeat(501), "")).items());
    }

    @Test
    void shouldNeitherReturnNorRewriteCorruptValue()
    {
        shard.put("limit", "2000");
        final byte[] version = Keys.copy(tables.get(Table.CURRENT, TestCommand.bytes("limit")));
        tables.put(Table.CURRENT, TestCommand.bytes("other"), new UnsafeBuffer(version));
        version[version.length - 4] = '9';
        tables.put(Table.CURRENT, TestCommand.bytes("limit"), new UnsafeBuffer(version));

        assertThrows(CorruptStoreException.class, () -> page(TestPage.read(ReadKind.GET, "limit", "")));
        assertThrows(CorruptStoreException.class, () -> page(TestPage.read(ReadKind.SCAN, "o", "")));
        assertThrows(CorruptStoreException.class, () -> shard.apply(new TestCommand().add(OpKind.EXPIRE, "limit", "", 5)));

        final TestShard restarted = new TestShard(tables); // The old instance still buffers the failed write.
        assertThrows(CorruptStoreException.class, () -> restarted.apply(TestCommand.putting("limit", "3000").frame(99, 0)));
    }

    @Test
    void shouldNeitherReadNorValidateAgainstCorruptVersionHeader()
    {
        final long written = shard.put("limit", "2000");
        final byte[] sound = Keys.copy(tables.get(Table.CURRENT, TestCommand.bytes("limit")));
        for (int bit = 0; bit < Byte.SIZE * Version.HEAD_LENGTH; bit++)
        {
            final byte[] version = sound.clone();
            version[bit / Byte.SIZE] ^= (byte)(1 << bit % Byte.SIZE);
            tables.put(Table.CURRENT, TestCommand.bytes("limit"), new UnsafeBuffer(version));

            assertThrows(CorruptStoreException.class, () -> page(TestPage.read(ReadKind.SCAN, "", "").keysOnly(BooleanType.T)));
            assertThrows(CorruptStoreException.class, () -> shard.apply(new TestCommand().expect("limit", written)));
        }
    }

    @Test
    void shouldReturnTombstoneOnlyForNewestVersionRead()
    {
        shard.put("a", "1");
        shard.apply(new TestCommand().delete("a"));

        assertEquals(List.of(), page(TestPage.read(ReadKind.GET, "a", "")).items());
        assertEquals(List.of(Map.entry("a", "")), page(TestPage.read(ReadKind.NEWEST, "a", "")).items());
    }

    @Test
    void shouldStopAtRequestedCount()
    {
        shard.apply(TestCommand.putting("a", "1").put("a\0", "2").put("b", "3").put("c", "4"));

        assertEquals(List.of(Map.entry("a", "1"), Map.entry("a\0", "2")),
            page(TestPage.read(ReadKind.SCAN, "", "").countMax(2)).items());
        assertEquals(List.of(Map.entry("b", "3")), page(TestPage.read(ReadKind.REVERSE_SCAN, "a", "c").countMax(1)).items());
    }

    @Test
    void shouldReturnLongValueInParts()
    {
        final String value = new Random(1).longs(8_000).mapToObj(Long::toHexString).collect(Collectors.joining());
        shard.put("k", value);

        final StringBuilder parts = new StringBuilder(page(TestPage.read(ReadKind.SCAN, "", "")).items().get(0).getValue());
        for (int i = 0; i < 3; i++) // The last read is past the end of the value.
        {
            parts.append(page(TestPage.read(ReadKind.GET, "k", "").valueOffset(parts.length())).items().get(0).getValue());
        }

        assertEquals(value, parts.toString());
    }

    @Test
    void shouldEndAPageAmongManyDeletedKeys()
    {
        final TestCommand command = new TestCommand();
        IntStream.range(0, 5_000).forEach((i) -> command.put("k" + i, "").delete("k" + i));
        shard.apply(command.put("a", "").put("z", ""));

        for (final ReadKind kind : List.of(ReadKind.SCAN, ReadKind.REVERSE_SCAN))
        {
            assertEquals(List.of(1, 0, 1), pages(kind, BooleanType.F).stream().map((page) -> page.items().size()).toList());
        }
    }

    @Test
    void shouldEndHistoricalPageEarlierWhenKeysHaveManyVersions()
    {
        final TestCommand command = new TestCommand();
        IntStream.range(0, 1_000).forEach((i) -> command.put("k" + i, ""));
        final long first = shard.apply(command).timestamp();
        IntStream.range(0, 3).forEach((i) -> shard.apply(command));
        final KvReadDecoder all = new KvReadDecoder()
            .wrapAndApplyHeader(TestPage.read(ReadKind.SCAN, "", "").buffer(), 0, new MessageHeaderDecoder());

        assertEquals(1_000, TestPage.of(out, 0, writer.write(out, all, shard.state.clock())).items().size());
        assertEquals(2_048 / 4, TestPage.of(out, 0, writer.write(out, all, first)).items().size());
    }

    @Test
    void shouldReturnEachKeyOnceAcrossPages()
    {
        FuzzRun.of("pages", 10, (random) ->
        {
            final NavigableMap<String, String> all = new TreeMap<>();
            final int lengthMax = random.nextBoolean() ? 2 : 3_000;
            for (int i = 6_000 / (1 + lengthMax / 100); i > 0; i--)
            {
                final String key = Integer.toString(random.nextInt(20_000), 3).replace('0', '\0').replace('2', '\377');
                all.put(0 == i % 20 ? (i + "k".repeat(500)).substring(0, 500) : key, "v".repeat(random.nextInt(lengthMax)));
            }

            final TestCommand command = new TestCommand();
            all.forEach(command::put);
            shard.apply(new TestCommand().add(OpKind.DELETE_RANGE, "", "", 0));
            assertEquals(ResultCode.DONE, shard.apply(command).code());

            assertEquals(List.copyOf(all.entrySet()), items(ReadKind.SCAN, BooleanType.F));
            assertEquals(List.copyOf(all.descendingMap().entrySet()), items(ReadKind.REVERSE_SCAN, BooleanType.F));
            all.replaceAll((key, value) -> "");
            assertEquals(List.copyOf(all.entrySet()), items(ReadKind.SCAN, BooleanType.T));

            return false;
        });
    }

    private static PendingRead watch(final String from, final String to, final long timestamp, final String lastKey)
    {
        final PendingRead watch = new PendingRead();
        watch.from.wrap(TestCommand.bytes(from));
        watch.to.wrap(TestCommand.bytes(to));
        watch.lastKey.wrap(TestCommand.bytes(lastKey));
        watch.timestamp = timestamp;

        return watch;
    }

    /** Adds all changes after a position to a list, and returns the number of lookups that their pages took. */
    private long follow(final TestShard source, final PageWriter pages, final PendingRead watch, final List<String> changes)
    {
        long visits = 0;
        while (watch.timestamp < source.state.clock() || watch.lastKey.capacity() > 0)
        {
            final TestPage page = TestPage.of(out, 0, pages.writeChanges(out, watch, source.state.clock(), false));
            visits += pages.visitCount();
            page.items().forEach((item) -> changes.add(item.getKey() + "=" + item.getValue()));
            watch.timestamp = page.timestamp();
            watch.lastKey.wrap(TestCommand.bytes(page.resume()));
        }

        return visits;
    }

    /** Each watch is behind the writes of all others, as in https://github.com/etcd-io/etcd/issues/22264. */
    private long visitsOfWatches(final int count, final String suffix, final String end)
    {
        final TestShard source = TestShard.created(64 << 20);
        final PageWriter pages = new PageWriter(source.store);
        final long start = source.state.clock();
        for (int first = 0; first < count; first += 800)
        {
            final TestCommand batch = new TestCommand();
            IntStream.range(first, first + 800).forEach((i) -> batch.put("k" + i + suffix, "1"));
            source.apply(batch);
        }

        long visits = 0;
        for (int i = 0; i < count; i++)
        {
            final List<String> changes = new ArrayList<>();
            visits += follow(source, pages, watch("k" + i + suffix, "k" + i + end, start, ""), changes);
            assertEquals(List.of("k" + i + suffix + "=1"), changes);
        }

        return visits;
    }

    @Test
    void shouldServeWatchesOfKeysAndSmallPrefixesInProportionToTheirEvents()
    {
        assertTrue(visitsOfWatches(1_600, "", "\0") <= 12 * 1_600);
        assertTrue(visitsOfWatches(1_600, "/", "0") <= 12 * 1_600);
        assertTrue(visitsOfWatches(16_000, "", "\0") <= 12 * 16_000);
    }

    @Test
    void shouldMissNoChangeWhenItSkipsThoseOfOtherKeys()
    {
        FuzzRun.of("watches", 10, (random) ->
        {
            final TestShard source = TestShard.created(64 << 20);
            final PageWriter pages = new PageWriter(source.store);
            final int keyCount = 2 + random.nextInt(150);
            final NavigableMap<Long, NavigableMap<String, String>> writes = new TreeMap<>();
            for (int i = 0; i < 400; i++)
            {
                final NavigableMap<String, String> values = new TreeMap<>();
                random.ints(1 + random.nextInt(20), 0, keyCount).forEach((key) -> values.put("k" + key, "v" + writes.size()));
                final TestCommand command = new TestCommand();
                values.forEach(command::put);
                writes.put(source.apply(command).timestamp(), values);
            }

            for (int i = 0; i < 40; i++)
            {
                final String from = "k" + random.nextInt(keyCount);
                final String to = random.nextBoolean() ? from + '\0' : "k" + random.nextInt(keyCount);
                final String lastKey = random.nextBoolean() ? "" : "k" + random.nextInt(keyCount);
                final long start = List.copyOf(writes.keySet()).get(random.nextInt(writes.size()));
                final List<String> expected = new ArrayList<>();
                writes.tailMap(start, !lastKey.isEmpty()).forEach((timestamp, values) ->
                    values.tailMap(start == timestamp ? lastKey : "", false).entrySet().stream()
                    .filter((write) -> from.compareTo(write.getKey()) <= 0 && write.getKey().compareTo(to) < 0)
                    .forEach((write) -> expected.add(write.toString())));
                final List<String> changes = new ArrayList<>();

                follow(source, pages, watch(from, to, start, lastKey), changes);

                assertEquals(expected, changes);
            }

            return false;
        });
    }

    private List<Map.Entry<String, String>> items(final ReadKind kind, final BooleanType keysOnly)
    {
        return pages(kind, keysOnly).stream().flatMap((page) -> page.items().stream()).toList();
    }
}
