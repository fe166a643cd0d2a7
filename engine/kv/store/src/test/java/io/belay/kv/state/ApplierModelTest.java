package io.belay.kv.state;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.clock.Hlc;
import io.belay.kv.lmdb.LmdbStore;
import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.OpKind;
import io.belay.sbe.kv.Operation;
import io.belay.sbe.kv.ResultCode;
import io.belay.sbe.kv.UpkeepKind;
import io.belay.wire.FuzzRun;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Random frames go to a replica on the heap, to one in LMDB and to a model. The replicas crash, each at its own times. The store
 * has format 3 until a given step.
 */
class ApplierModelTest
{
    private static final int STEPS = 700;
    private static final List<String> KEYS = List.of(
        "\0", "\0\0", "\0\1", "\1", "\1\1", "\1\2", "\2", "a", "a\0", "a\0\0", "a\0\377", "a\1", "a\1\1", "aa", "ab", "a\377",
        "a" + "\377".repeat(8), "b", "\177", "\200", "\377", "\377\0", "\377\377", "k".repeat(499), "k".repeat(500),
        "\0".repeat(500), "\377".repeat(500));

    @TempDir
    private Path directory;
    private final Set<ResultCode> codes = new HashSet<>();

    private record Logged(DirectBuffer frame, long hlc, TestShard.Response response)
    {
    }

    @ParameterizedTest
    @CsvSource({ "1073741824, -1", "30000, -1", "1073741824, 0", "12000, 0", "1073741824, 200", "20000, 200" })
    void shouldAnswerAndReadAsTheModelDoes(final long capacity, final int upgradeStep)
    {
        FuzzRun.of("commands at a capacity of " + capacity, 3, (random) ->
        {
            try (Run run = new Run(random, capacity))
            {
                run.run(upgradeStep);
            }

            return false;
        });

        assertTrue(codes.containsAll(Set.of(ResultCode.DONE, ResultCode.CONFLICT, ResultCode.COMPACTED)), codes::toString);
        assertEquals(capacity < 1 << 20, codes.contains(ResultCode.FULL));
        assertEquals(upgradeStep >= 0, codes.containsAll(
            Set.of(ResultCode.OUT_OF_ORDER, ResultCode.OUT_OF_BOUNDS, ResultCode.NOT_A_NUMBER)), codes::toString);
    }

    private final class Run implements AutoCloseable
    {
        private final Random random;
        private final long capacity;
        private final boolean isTight;
        private final TestModel model = new TestModel();
        private final List<Logged> log = new ArrayList<>();
        private final List<Logged> commands = new ArrayList<>();
        private final List<Long> starts = new ArrayList<>();
        private final List<Long> sequences = new ArrayList<>();
        /** Maps each pinned timestamp to the end of its pin. */
        private final NavigableMap<Long, Long> pins = new TreeMap<>();
        private final MemoryStore memory = new MemoryStore();
        private TestShard onHeap = new TestShard(memory);
        private LmdbStore file;
        private TestShard inFile;
        private long hlc = TestShard.FIRST_HLC;
        private long clock;
        private long limit;

        Run(final Random random, final long capacity) throws IOException
        {
            this.random = random;
            this.capacity = capacity;
            isTight = capacity < 1 << 20;
            LmdbStore.discard(directory);
            file = LmdbStore.open(directory, 64 << 20, Runnable::run);
            inFile = new TestShard(file);
        }

        void run(final int upgradeStep) throws IOException
        {
            apply(TestCommand.upkeep(UpkeepKind.CAPACITY, capacity));
            for (int step = 0; step < STEPS; step++)
            {
                hlc += Hlc.of(random.nextInt(4), 0) - Hlc.of(1, 0); // It may stall, and go back.
                if (step == upgradeStep)
                {
                    model.upgrade(apply(TestCommand.upgrade(StoreFormat.NEWEST)).timestamp());
                }

                switch (random.nextInt(onHeap.state.isUpgraded() ? 53 : 50))
                {
                    case 0 -> compact(anyTimestamp());
                    case 1 -> assertNull(apply("no command".getBytes(UTF_8)));
                    case 2, 3, 4 -> repeat();
                    case 5 -> (random.nextBoolean() ? onHeap : inFile).store.commit();
                    case 6 -> crash();
                    case 50 -> setTime();
                    case 51, 52 -> pin();
                    default -> command();
                }

                followCompaction();
                checkChangesAndLiveBytes();
                read(anyTimestamp());
                if (0 == step % 350)
                {
                    readAllThatIsKept();
                }
            }

            readAllThatIsKept();
            hlc += Hlc.of(1_000, 0); // All pins end.
            compact(Long.MAX_VALUE);
            read(clock);
            assertEquals(model.scan("", "", clock).size(), onHeap.state.keys);
            assertEquals(0, onHeap.state.oldVersions);
            apply(new TestCommand().add(OpKind.DELETE_RANGE, "", "", 0).frame(log.size(), clock));
            compact(Long.MAX_VALUE);
            assertEquals(List.of(0L, 0L, 0L), List.of(onHeap.state.used, onHeap.state.digest, onHeap.state.keys));
            Stream.of(Table.values()).forEach((table) -> assertFalse(Table.STATE != table && file.cursor(table).first()));
        }

        private TestShard.Response apply(final byte[] frame)
        {
            final TestShard.Response response = onHeap.apply(frame, hlc);
            assertEquals(response, inFile.apply(frame, hlc));
            assertEquals(onHeap.summary(), inFile.summary());
            log.add(new Logged(new UnsafeBuffer(frame), hlc, response));
            final long previous = clock;
            clock = null == response ? clock : Math.max(hlc, clock + 1);
            assertEquals(clock, onHeap.state.clock);
            model.expire(previous, clock, onHeap.store.ttlClock());

            return response;
        }

        private void compact(final long wanted)
        {
            final TestShard.Response response = apply(TestCommand.upkeep(UpkeepKind.COMPACT, wanted));
            pins.entrySet().removeIf((pin) -> pin.getValue() <= clock || pin.getKey() < limit);
            limit = Math.max(limit, Math.min(wanted, pins.isEmpty() ? clock : pins.firstKey() - 1));
            assertEquals(limit, response.timestamp());
            followCompaction();
            if (Compactor.SWEEP_MAX == response.count())
            {
                read(limit);
                compact(wanted);
            }
        }

        /** Only lack of space raises the limit without a compaction frame. */
        private void followCompaction()
        {
            final long compacted = onHeap.state.compacted;
            assertTrue(compacted == limit || (isTight && limit < compacted && compacted <= clock));
            limit = compacted;
        }

        /** Pauses or resumes the TTL clock, and changes its offset. */
        private void setTime()
        {
            apply(TestCommand.time(onHeap.store.ttlClock().now() + Hlc.of(random.nextInt(10), 0), clock - random.nextInt(2),
                0 == random.nextInt(4) ? hlc - Hlc.of(100, 0) : hlc));
        }

        private void pin()
        {
            final long timestamp = random.nextBoolean() && !pins.isEmpty() ? pins.lastKey() : recentTimestamp();
            final int durationMs = random.nextInt(3) * random.nextInt(50);
            final ResultCode code = apply(TestCommand.pin(1, timestamp, durationMs)).code();
            assertEquals(0 != durationMs && timestamp < limit ? ResultCode.COMPACTED : ResultCode.DONE, code);
            pins.put(timestamp, clock + Hlc.of(durationMs, 0));
        }

        private void checkChangesAndLiveBytes()
        {
            if (onHeap.state.isUpgraded())
            {
                assertTrue(onHeap.state.changesAfter <= Math.max(limit, onHeap.state.upgradedAt));
                final long after = Math.max(onHeap.state.changesAfter, 0 == random.nextInt(50) ? 0 : recentTimestamp());
                assertEquals(model.changesAfter(after), inFile.changesAfter(after));
                assertEquals(model.liveBytes(clock), onHeap.state.liveBytes);
            }
        }

        /** Sometimes links a command to a predecessor. Returns false if that predecessor was never sent. */
        private boolean link(final TestCommand command)
        {
            final int last = commands.size() - 1;
            final int choice = random.nextInt(20);
            if (0 == choice)
            {
                command.after(Long.MAX_VALUE, clock);
            }
            else if (choice < 10 && last >= 0 && starts.get(last) >= limit)
            {
                command.after(sequences.get(last), starts.get(last));
            }

            return 0 != choice;
        }

        private void command()
        {
            final long start = 0 == random.nextInt(20) ? limit - Long.signum(limit) : recentTimestamp();
            final TestCommand command = new TestCommand();
            final boolean isTransaction = onHeap.state.isUpgraded() && 0 != random.nextInt(5);
            for (int i = random.nextInt(5); i > 0; i--)
            {
                if (isTransaction && 0 == random.nextInt(3))
                {
                    addNewOp(command);
                }
                else
                {
                    addOp(command, start);
                }
            }

            final boolean isInOrder = !isTransaction || link(command);
            final long sequence = log.size();
            final TestShard.Response response =
                apply(isTransaction ? command.transaction(sequence, start, hlc) : command.frame(sequence, start));
            final String conflict = model.conflict(command, start, clock);
            final ResultCode rejection = start < limit ? ResultCode.COMPACTED : !isInOrder ? ResultCode.OUT_OF_ORDER :
                null != conflict ? ResultCode.CONFLICT : null;
            assertEquals(null == rejection ?
                model.write(command, clock, onHeap.store.ttlClock(), isTight && ResultCode.FULL == response.code()) :
                new TestShard.Response(rejection, clock, 0, ResultCode.CONFLICT == rejection ? conflict : ""), response);
            codes.add(response.code());
            if (isInOrder)
            {
                commands.add(log.get(log.size() - 1));
                starts.add(start);
                sequences.add(sequence);
            }
        }

        /** Uses few keys, so that adds meet the other writes of their command. */
        private void addNewOp(final TestCommand command)
        {
            final String key = List.of("a", "aa", "ab", "b").get(random.nextInt(4));
            final long number = 0 == random.nextInt(5) ? random.nextLong() : random.nextInt(21) - 10;
            final long expiry = clock + Hlc.of(random.nextInt(30), 0) - Hlc.of(5, 0);
            switch (random.nextInt(8))
            {
                case 0 -> command.add(Operation.PUT_KEEPING_TTL, key, Long.toString(number), 0);
                case 1 -> command.add(Operation.PUT_UNTIL, key, Long.toString(number), expiry);
                case 2 -> command.add(Operation.EXPIRE_AT, key, "", expiry);
                case 3 -> command.increment(key, number, -10, 10);
                default -> command.increment(key, number);
            }
        }

        private void addOp(final TestCommand command, final long start)
        {
            final String key = KEYS.get(random.nextInt(KEYS.size()));
            final TestModel.StoredValue seen = model.get(key, start);
            final long lifeMs = random.nextBoolean() ? 0 : 1 + random.nextInt(30);
            switch (random.nextInt(16))
            {
                case 0, 1 -> command.expect(key, null == seen ? 0 : seen.timestamp());
                case 2 -> command.add(OpKind.READ_RANGE, anyBound(), anyBound(), 0);
                case 3 -> command.add(OpKind.DELETE_RANGE, key, random.nextBoolean() ? key + '\377' : anyBound(), 0);
                case 4, 5 -> command.delete(key);
                case 6, 7 -> command.add(OpKind.EXPIRE, key, "", lifeMs);
                default -> command.add(OpKind.PUT, key, anyValue(), lifeMs);
            }
        }

        private String anyValue()
        {
            final int kind = random.nextInt(500);
            final byte[] value =
                new byte[0 == kind && !isTight ? 1_000_000 : kind < 50 ? 0 : random.nextInt(kind < 100 ? 5000 : 20)];
            random.nextBytes(value);

            return new String(value, ISO_8859_1);
        }

        private String anyBound()
        {
            return 0 == random.nextInt(5) ? "" : KEYS.get(random.nextInt(KEYS.size())) + "\0".repeat(random.nextInt(2));
        }

        private long recentTimestamp()
        {
            return Math.max(limit, clock - Hlc.of(random.nextLong(3) * random.nextInt(6), 0));
        }

        private long anyTimestamp()
        {
            final TestShard.Response response = log.get(random.nextInt(log.size())).response;

            return null == response ||
                response.timestamp() <= limit ? recentTimestamp() : response.timestamp() - random.nextInt(2);
        }

        private void repeat()
        {
            if (!commands.isEmpty())
            {
                final int index = Math.max(0, commands.size() - 1 - random.nextInt(30));
                final long digest = onHeap.state.digest;
                final TestShard.Response response = apply(commands.get(index).frame.byteArray());
                if (starts.get(index) >= limit || ResultCode.COMPACTED != response.code())
                {
                    assertEquals(commands.get(index).response, response);
                }

                // From format 4 any frame can expire keys, and the list of changes shows that it has done nothing else.
                assertTrue(digest == onHeap.state.digest || onHeap.state.isUpgraded());
            }
        }

        private void crash() throws IOException
        {
            if (random.nextBoolean())
            {
                memory.crash();
                onHeap = caughtUp(memory);
            }
            else
            {
                file.close();
                file = LmdbStore.open(directory, 64 << 20, Runnable::run);
                inFile = caughtUp(file);
            }
        }

        private TestShard caughtUp(final OrderedStore tables) throws IOException
        {
            StoreStream.verify(tables, TestShard.MARKET_ID);
            final TestShard shard = new TestShard(tables);
            log.subList((int)shard.state.txid, log.size())
                .forEach((logged) ->
                    assertEquals(logged.response, shard.applyWithoutFlush(logged.frame.byteArray(), logged.hlc)));
            shard.store.flush();

            return shard;
        }

        private void readAllThatIsKept()
        {
            log.stream().map(Logged::response).filter((response) -> null != response && response.timestamp() >= limit)
                .forEach((response) -> scan(inFile, "", "", response.timestamp(), false));
        }

        private void read(final long at)
        {
            final String key = KEYS.get(random.nextInt(KEYS.size()));
            final TestModel.StoredValue storedValue = model.get(key, at);
            for (final TestShard shard : List.of(onHeap, inFile))
            {
                assertEquals(null == storedValue ? null : storedValue.value(), shard.get(key, at));
                scan(shard, anyBound(), anyBound(), at, random.nextBoolean());
            }
        }

        private void scan(final TestShard shard, final String from, final String to, final long at, final boolean isReverse)
        {
            final List<String> found = new ArrayList<>();
            shard.store.scan(TestCommand.bytes(from), TestCommand.bytes(to), isReverse, at, (key, version) ->
            {
                if (shard.store.isAlive(version, at))
                {
                    found.add(isReverse ? 0 : found.size(), TestCommand.text(key));
                    assertEquals(model.get(TestCommand.text(key), at), new TestModel.StoredValue(
                        Version.timestamp(version), Version.expiry(version),
                        TestCommand.text(version).substring(Version.HEAD_LENGTH)));
                }

                return true;
            });
            assertEquals(model.scan(from, to, at), found);
        }

        @Override
        public void close()
        {
            file.close();
        }
    }
}
