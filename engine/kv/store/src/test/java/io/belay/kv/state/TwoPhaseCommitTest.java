package io.belay.kv.state;

import static io.belay.kv.state.TestCommand.putting;
import static io.belay.sbe.kv.RangeStep.FENCE;
import static io.belay.sbe.kv.ResultCode.ABORTED;
import static io.belay.sbe.kv.ResultCode.COMPACTED;
import static io.belay.sbe.kv.ResultCode.CONFLICT;
import static io.belay.sbe.kv.ResultCode.DONE;
import static io.belay.sbe.kv.ResultCode.FULL;
import static io.belay.sbe.kv.ResultCode.FUTURE;
import static io.belay.sbe.kv.ResultCode.NOT_A_NUMBER;
import static io.belay.sbe.kv.ResultCode.OUT_OF_BOUNDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.clock.Hlc;
import io.belay.kv.state.TestShard.Response;
import io.belay.kv.state.TestShardFrames.CommandId;
import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.OpKind;
import io.belay.sbe.kv.Operation;
import io.belay.sbe.kv.ResultCode;
import io.belay.sbe.kv.UpkeepKind;
import org.junit.jupiter.api.Test;

import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

class TwoPhaseCommitTest
{
    private static final long HOUR_MS = 3_600_000;

    private final ShardFixture fixture = new ShardFixture();
    private final TestShard shard = fixture.shard;
    private final ShardState state = fixture.state;

    private Response commit(final CommandId id, final TestCommand part)
    {
        return fixture.apply(TestShardFrames.commit(id, part, state.clock));
    }

    /** Returns all sequences of four of the given steps, with repetitions. */
    private static List<List<String>> orders(final String... steps)
    {
        final int n = steps.length;

        return IntStream.range(0, n * n * n * n)
            .mapToObj((i) -> List.of(steps[i % n], steps[i / n % n], steps[i / n / n % n], steps[i / n / n / n])).toList();
    }

    @Test
    void shouldSkipInvalidFrames()
    {
        final CommandId id = fixture.newId();
        final byte[] part = putting("a", "1").transaction(1, state.clock, 0);
        final List<byte[]> frames = List.of(
            TestShardFrames.prepare(id, "not a market", part),
            TestShardFrames.prepare(new CommandId(-1, 1), "", part),
            TestShardFrames.prepare(id, "", new byte[0]),
            TestShardFrames.prepare(id, "", putting("a", "1").frame(1, state.clock)),
            TestShardFrames.prepare(id, "", TestShardFrames.prepare(id, "", part)),
            TestShardFrames.prepare(id, putting("", "1"), state.clock),
            TestShardFrames.commit(1, "not a market\n", part),
            TestShardFrames.commit(1, "stock-2\n".repeat(4_000), part),
            TestShardFrames.commit(1, "", Arrays.copyOf(part, part.length + 1)),
            TestShardFrames.abort(new CommandId(-1, 1)),
            TestShardFrames.resolve(id, -1),
            TestShardFrames.forget(new byte[StoreFormat.ID_LENGTH + 1]),
            TestShardFrames.advance(-1, 0),
            TestCommand.bundle(List.of(TestShardFrames.prepare(id, "", part))));

        frames.forEach((frame) -> assertNull(shard.apply(frame)));

        assertEquals(List.of((long)frames.size(), 0L), List.of(state.foreignCount, state.used));
    }

    @Test
    void shouldSkipAllFramesOfShardingInFormat3()
    {
        final TestShard old = new TestShard(new MemoryStore());
        final CommandId id = new CommandId(old.put("a", "1"), 9);
        final long digest = old.state.digest;

        List.of(TestShardFrames.prepare(id, putting("a", "2"), id.start()), TestShardFrames.commit(id, putting("a", "2"), 1),
            TestShardFrames.abort(id), TestShardFrames.resolve(id, 0), TestShardFrames.forget(id.bytes()),
            TestShardFrames.advance(id.start() + 9, 0), TestShardFrames.step(FENCE, 1, "", "", 0), TestShardFrames.imports(0, 1),
            TestShardFrames.map(1, true, "")).forEach((frame) -> assertNull(old.apply(frame)));

        assertEquals(List.of(id.start(), digest), List.of(old.state.clock, old.state.digest));
    }

    @Test
    void shouldLockNothingIfAPartFailsValidation()
    {
        final long before = state.clock;
        shard.put("a", "text");

        assertEquals(CONFLICT, fixture.prepare(fixture.newId(), putting("b", "1").expect("a", 0)).code());
        assertEquals(NOT_A_NUMBER, fixture.prepare(fixture.newId(), new TestCommand().increment("a", 1)).code());
        assertEquals(OUT_OF_BOUNDS, fixture.prepare(fixture.newId(), new TestCommand().increment("n", -1, 0, 9)).code());
        assertEquals(CONFLICT, fixture.code(
            TestShardFrames.prepare(fixture.newId(), new TestCommand().add(OpKind.READ_RANGE, "", "", 0), before)));
        assertEquals(0, fixture.lockCount());
    }

    @Test
    void shouldReportARejectedCommitAsAbortedEvenOnceItCouldSucceed()
    {
        final CommandId id = fixture.newId();
        final TestCommand part = putting("b", "1").expect("a", 0);
        shard.put("a", "1");
        assertEquals(CONFLICT, commit(id, part).code());
        shard.apply(new TestCommand().delete("a"));

        assertEquals(ABORTED, fixture.code(TestShardFrames.abort(id)));
        assertEquals(CONFLICT, commit(id, part).code());
        assertNull(shard.get("b"));
    }

    /** Includes https://github.com/tikv/tikv/issues/1649 and https://github.com/pingcap/tidb/issues/43540. */
    @Test
    void shouldLetTheFirstCommitOrAbortDecideInEveryOrder()
    {
        fixture.withoutRestores();
        for (final List<String> order : orders("commit", "abort", "forget", "compact"))
        {
            final CommandId id = fixture.newId();
            final String key = order.toString();
            ResultCode decision = null;
            long timestamp = 0;
            boolean isRecorded = false;
            boolean isCompacted = false;
            for (final String step : order)
            {
                if ("compact".equals(step))
                {
                    shard.compact(Long.MAX_VALUE);
                    isCompacted = true;
                }
                else if ("forget".equals(step))
                {
                    assertEquals(isRecorded ? 1 : 0, fixture.require(TestShardFrames.forget(id.bytes())).count(), key);
                    isRecorded = false;
                }
                else
                {
                    final boolean isCommit = "commit".equals(step);
                    final Response response =
                        isCommit ? commit(id, new TestCommand().increment(key, 1)) : fixture.apply(TestShardFrames.abort(id));
                    if (null == decision && !isCompacted)
                    {
                        decision = isCommit ? DONE : ABORTED;
                        timestamp = state.clock;
                        isRecorded = isCommit;
                    }

                    assertEquals(isCompacted && (isCommit || !isRecorded) ? COMPACTED : decision, response.code(), key);
                    assertTrue(DONE != response.code() || timestamp == response.timestamp(), key);
                }
            }

            assertEquals(DONE == decision ? "1" : null, shard.get(key), key);
        }
    }

    @Test
    void shouldWriteASecondarysPartAtMostOnceInEveryOrder()
    {
        fixture.withoutRestores();
        for (final List<String> order : orders("prepare", "committed", "aborted", "compact"))
        {
            final CommandId id = fixture.newId();
            final String key = order.toString();
            final byte[] prepare = TestShardFrames.prepare(id, new TestCommand().increment(key, 1), state.clock);
            Response first = null;
            boolean isLocked = false;
            boolean isCompacted = false;
            boolean isWritten = false;
            for (final String step : order)
            {
                if ("compact".equals(step))
                {
                    shard.compact(Long.MAX_VALUE);
                    isCompacted = true;
                }
                else if (!"prepare".equals(step))
                {
                    fixture.require(TestShardFrames.resolve(id, "committed".equals(step) ? state.clock + 1 : 0));
                    isWritten |= isLocked && "committed".equals(step);
                    isLocked = false;
                }
                else if (isCompacted)
                {
                    assertEquals(COMPACTED, fixture.code(prepare), key);
                }
                else if (null == first)
                {
                    first = fixture.require(prepare);
                    isLocked = true;
                }
                else
                {
                    assertEquals(first, fixture.apply(prepare), key);
                }

                assertEquals(isLocked ? 1 : 0, fixture.lockCount(), key);
                assertEquals(isWritten ? "1" : null, shard.get(key), key);
            }

            fixture.resolveAborted(id);
        }
    }

    @Test
    void shouldWriteBothPartsAtOneTimestampAboveThePrepare()
    {
        final ShardFixture primary = new ShardFixture();
        shard.passMs(5_000);
        shard.put("old", "1");
        final CommandId id = primary.newId();
        final Response prepared = fixture.prepare(id, putting("z", "1").increment("n", 5).put("z", "2").delete("old"));
        assertEquals(new Response(DONE, state.clock, 4, "", List.of(5L)), prepared);
        assertNull(shard.get("z"));

        final long timestamp = primary.require(TestShardFrames.commit(id, putting("a", "1"), prepared.timestamp())).timestamp();
        shard.passMs(100);
        final long unrelated = shard.put("other", "1");
        fixture.require(TestShardFrames.resolve(id, timestamp));

        assertTrue(prepared.timestamp() < timestamp && timestamp < unrelated);
        assertEquals(0, primary.lockCount() + fixture.lockCount());
        assertEquals(Arrays.asList(null, "1"),
            Arrays.asList(primary.shard.get("a", timestamp - 1), primary.shard.get("a", timestamp)));
        assertEquals(Arrays.asList(null, "2"), Arrays.asList(shard.get("z", timestamp - 1), shard.get("z", timestamp)));
        assertEquals(List.of("n=5", "old DELETE", "z=2", "other=1"), shard.changesAfter(prepared.timestamp()));
    }

    @Test
    void shouldLeaveNothingOfAnAbortedTransaction()
    {
        final CommandId id = fixture.lock(putting("a", "1").add(OpKind.DELETE_RANGE, "b", "", 0));
        fixture.require(TestShardFrames.resolve(id, 0));
        fixture.apply(TestShardFrames.abort(fixture.newId()));
        shard.compact(Long.MAX_VALUE);

        assertEquals(List.of(0L, 0L, 0L), List.of(state.used, state.digest, shard.store.locks().reservedBytes()));
    }

    @Test
    void shouldTimestampLaterWriteAfterCommitOfTransactionThatReadKey()
    {
        final long timestamp = fixture.wallClock(30_000);
        fixture.require(TestShardFrames.resolve(fixture.lock(new TestCommand().expect("a", 0)), timestamp));

        assertTrue(shard.put("a", "1") > timestamp);
    }

    @Test
    void shouldRefuseAnIdThatIsPreparedAndDiscardOneThatWasResolved()
    {
        final CommandId id = fixture.lock(putting("a", "1"));
        assertEquals(CONFLICT, fixture.prepare(id, putting("b", "1")).code());
        final long timestamp = fixture.resolveCommitted(id).timestamp();

        assertEquals(DONE, fixture.prepare(id, putting("c", "1")).code());
        fixture.require(TestShardFrames.resolve(id, timestamp));

        assertEquals(List.of("a=1"), shard.changesAfter(0));
        assertEquals(0, fixture.lockCount());
    }

    @Test
    void shouldRespondToACommitThatReusesAnIdWithTheFirstResult()
    {
        final CommandId id = fixture.newId();

        assertEquals(commit(id, putting("a", "1")), commit(id, putting("b", "2")));
        assertEquals(List.of("a=1"), shard.changesAfter(0));
    }

    /** As in https://github.com/tikv/tikv/pull/10443, a refused timestamp must not raise the clock. */
    @Test
    void shouldRefuseTimestampsFarInTheFutureAndKeepItsClock()
    {
        final CommandId locked = fixture.lock(putting("a", "1"));
        for (final long timestamp : List.of(fixture.wallClock(2 * StoreFormat.SKEW_MS_MAX + 1), Long.MAX_VALUE))
        {
            final CommandId future = new CommandId(timestamp, 1);
            assertEquals(FUTURE, fixture.prepare(future, putting("b", "1")).code());
            assertEquals(FUTURE, fixture.code(TestShardFrames.prepare(fixture.newId(), putting("b", "1"), timestamp)));
            assertEquals(FUTURE, fixture.code(TestShardFrames.commit(fixture.newId(), putting("b", "1"), timestamp)));
            assertEquals(FUTURE, commit(future, putting("b", "1")).code());
            assertEquals(FUTURE, fixture.code(TestShardFrames.abort(future)));
            assertEquals(FUTURE, fixture.code(TestShardFrames.resolve(locked, timestamp)));
            fixture.require(TestShardFrames.advance(timestamp, 0));
        }

        assertEquals(shard.nowMs(), Hlc.millis(state.clock));
        assertEquals(List.of(), shard.changesAfter(0));
        assertEquals(1, fixture.lockCount());
    }

    @Test
    void shouldNotLetRepeatedAdvancesAddUp()
    {
        IntStream.range(0, 3).forEach((i) -> fixture.require(TestShardFrames.advance(state.clock + Hlc.of(59_000, 0), 0)));

        assertEquals(shard.nowMs() + 59_000, Hlc.millis(state.clock));
    }

    /** The secondaries could not resolve their locks for an hour, as in https://github.com/pingcap/tidb/issues/44822. */
    @Test
    void shouldNotCommitAtATimestampThatItsSecondariesWouldRefuse()
    {
        final CommandId id = fixture.newId();
        final byte[] commit = TestShardFrames.commit(id, putting("a", "1"), state.clock + 1);
        shard.passMs(HOUR_MS);

        assertEquals(ABORTED, fixture.code(commit));
        assertEquals(ABORTED, fixture.code(TestShardFrames.abort(id)));
        assertNull(shard.get("a"));
        assertEquals(DONE, fixture.code(TestShardFrames.commit(0, "", shard.frameOf(putting("a", "no secondaries")))));
    }

    /** An abort must outlive those of later transactions, as in https://github.com/tikv/tikv/issues/16620. */
    @Test
    void shouldKeepAnAbortUntilItsCommitIsRefusedAnyway()
    {
        final CommandId id = new CommandId(fixture.wallClock(30_000), 1);
        assertEquals(ABORTED, fixture.code(TestShardFrames.abort(id)));
        assertEquals(ABORTED, fixture.code(TestShardFrames.abort(new CommandId(id.start() + 1, 2))));
        shard.compact(Long.MAX_VALUE);
        shard.passMs(31_000);

        assertEquals(ABORTED, commit(id, putting("a", "1")).code());
        shard.compact(Long.MAX_VALUE);
        assertEquals(COMPACTED, commit(id, putting("a", "1")).code());
    }

    /** As in https://github.com/tikv/tikv/issues/7364. */
    @Test
    void shouldNotLetADelayedResolveReleaseTheLockOfARetry()
    {
        final CommandId first = fixture.lock(putting("a", "1"));
        fixture.resolveAborted(first);
        final CommandId retry = fixture.lock(putting("a", "2"));
        fixture.resolveAborted(first);
        fixture.resolveCommitted(retry);

        assertEquals("2", shard.get("a"));
    }

    /** As in https://github.com/tikv/client-go/issues/961, the decision must not disappear with the primary's keys. */
    @Test
    void shouldKeepADecisionAfterItsKeysHaveMovedAwayAndWereCompacted()
    {
        final CommandId id = fixture.newId();
        final long timestamp = commit(id, putting("a", "1")).timestamp();
        fixture.purge(fixture.release(1, "", ""));
        shard.passMs(HOUR_MS);
        shard.compact(Long.MAX_VALUE);

        assertEquals(new Response(DONE, timestamp, 0, ""), fixture.apply(TestShardFrames.abort(id)));
        assertTrue(shard.store.hasDecisions());
        fixture.require(TestShardFrames.forget(id.bytes()));
        assertFalse(shard.store.hasDecisions());
    }

    @Test
    void shouldResolveAfterCompactionHasPassedTheCommitTimestamp()
    {
        shard.apply(putting("a", "1").put("b", "1"));
        final CommandId id = fixture.lock(new TestCommand().increment("a", 1).delete("b"));
        final long timestamp = state.clock + 1;
        shard.passMs(HOUR_MS);
        shard.compact(Long.MAX_VALUE);

        fixture.require(TestShardFrames.resolve(id, timestamp));
        shard.compact(Long.MAX_VALUE);

        assertEquals(Arrays.asList("2", null), Arrays.asList(shard.get("a"), shard.get("b")));
        assertEquals(state.liveBytes, state.used);
    }

    @Test
    void shouldReserveSpaceSoThatAResolveCannotFail()
    {
        final ShardFixture small = new ShardFixture(100_000);
        final String value = "v".repeat(60_000);
        final CommandId aborted = small.lock(putting("a", value));
        assertEquals(FULL, small.code(putting("b", value)));
        assertEquals(FULL, small.prepare(small.newId(), putting("b", value)).code());
        small.resolveAborted(aborted);

        final CommandId id = small.lock(putting("b", value));
        small.shard.upkeep(UpkeepKind.CAPACITY, 10_000);
        small.resolveCommitted(id);

        assertEquals(value, small.shard.get("b"));
        assertEquals(0, small.shard.store.locks().reservedBytes());
    }

    @Test
    void shouldPrepareAFrameOfTheMaximumLength()
    {
        final int overhead = TestShardFrames.prepare(fixture.newId(), putting("a", ""), 0).length;
        final String value = "v".repeat((1 << 20) - overhead);

        fixture.resolveCommitted(fixture.lock(putting("a", value)));

        assertEquals(value, shard.get("a"));
    }

    @Test
    void shouldPredictTheCountAndTheSumsOfAnyPart()
    {
        fixture.withoutRestores();
        final TestShard plain = TestShard.created(16 << 20);
        final Random random = new Random(1);
        for (int i = 0; i < 2_000; i++)
        {
            final TestCommand part = randomWrites(random);
            final Response expected = plain.apply(part);
            final CommandId id = fixture.newId();
            final Response prepared = fixture.prepare(id, part);
            assertEquals(List.of(expected.code(), expected.count(), expected.sums()),
                List.of(prepared.code(), prepared.count(), prepared.sums()), part.ops::toString);

            assertEquals(expected.count(), fixture.resolveCommitted(id).count(), part.ops::toString);
            assertEquals(plain.state.liveBytes, state.liveBytes);
        }

        assertEquals(plain.changesAfter(0), shard.changesAfter(0));
    }

    private TestCommand randomWrites(final Random random)
    {
        final TestCommand part = new TestCommand();
        for (int remaining = 1 + random.nextInt(6); remaining > 0; remaining--)
        {
            final String key = "k" + random.nextInt(5);
            final Operation kind = Operation.get((short)random.nextInt(Operation.PUT.value(), Operation.ADD.value() + 1));
            switch (kind)
            {
                case ADD -> part.increment(key, random.nextInt(9), 0, 20);
                case DELETE_RANGE -> part.add(kind, key, random.nextBoolean() ? "" : "k" + random.nextInt(5), 0);
                case PUT_UNTIL, EXPIRE_AT -> part.add(kind, key, "3", fixture.wallClock(random.nextBoolean() ? 9 : -9));
                default -> part.add(kind, key, 0 == random.nextInt(9) ? "text" : "1", random.nextInt(2));
            }
        }

        return part;
    }
}
