package io.belay.kv.serve;

import static io.belay.kv.state.TestCommand.putting;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.belay.clock.Hlc;
import io.belay.kv.serve.TestClient.Routing;
import io.belay.kv.state.TestCommand;
import io.belay.kv.state.TestShardFrames;
import io.belay.kv.state.TestShardFrames.CommandId;
import io.belay.sbe.kv.KvCode;
import io.belay.sbe.kv.OpKind;
import io.belay.sbe.kv.RangeStep;
import io.belay.sbe.kv.ReadSubject;
import io.belay.sbe.kv.ResultCode;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

/** Tests watches of a shard that has locks, or does not hold all keys. */
class ShardWatchTest
{
    private static final long WAIT_MS = 4_100;

    private final TestReplica replica = new TestReplica();
    private final TestClient client = replica.connectRouting();
    private final long start = replica.state.clock();

    private void watch(final String from, final String to, final long timestamp, final String lastKey)
    {
        client.send(TestPage.watch(from, to, timestamp, lastKey),
            new Routing(ReadSubject.KEYS, Long.MAX_VALUE, 0, replica.store.routing().table().version()));
    }

    /** As in https://github.com/cockroachdb/cockroach/pull/117612, the position must not pass a change that is to come. */
    @Test
    void shouldNotPassAWriteLockInItsRange()
    {
        final CommandId id = replica.lock(putting("b", "1"));
        final long prepared = replica.state.clock();
        replica.passMs(10);
        replica.put("a", "1");
        watch("", "", start, "");
        replica.settle();
        replica.run(WAIT_MS);
        assertEquals(new TestPage(KvCode.DONE, prepared, List.of(), ""), client.takePage());

        watch("", "", prepared, "");
        replica.apply(TestShardFrames.resolve(id, prepared + 1));

        assertEquals(List.of("b", "a"), client.takePage().keys());
    }

    @Test
    void shouldDeliverABackdatedChangeToAWatchThatWasAlreadyWaiting()
    {
        for (final TestCommand part : List.of(putting("b", "1"), new TestCommand().add(OpKind.DELETE_RANGE, "b", "c", 0)))
        {
            watch("b", "c", replica.state.clock(), "");
            replica.settle();
            final CommandId id = replica.lock(part);
            final long committed = replica.put("z", "1");
            replica.put("z", "2");

            replica.apply(TestShardFrames.resolve(id, committed));

            assertEquals(List.of("b"), client.takePage().keys());
        }
    }

    @Test
    void shouldContinueAfterAnAbortAndIgnoreOtherLocks()
    {
        replica.lock(putting("z", "1").expect("c", 0));
        final CommandId id = replica.lock(putting("b", "1"));
        replica.put("a", "1");
        watch("", "z", start, "");
        assertEquals(List.of(), client.takePages());

        final long resolved = replica.apply(TestShardFrames.resolve(id, 0));

        assertEquals(new TestPage(KvCode.DONE, resolved, List.of(Map.entry("a", "1")), ""), client.takePage());
    }

    /** The client has the first part of a transaction from another replica, which has already applied the resolve. */
    @Test
    void shouldKeepAPositionWithinATimestampWhileItIsBehindALock()
    {
        final CommandId id = replica.lock(putting("a", "1").put("b", "1"));
        final long committed = replica.state.clock() + 1;
        replica.passMs(10);
        replica.put("z", "1");
        watch("", "z", committed, "a");
        replica.settle();
        replica.run(WAIT_MS);
        final TestPage page = client.takePage();

        replica.apply(TestShardFrames.resolve(id, committed));
        watch("", "z", page.timestamp(), page.resume());

        assertEquals(List.of("b"), client.takePage().keys());
    }

    @Test
    void shouldRefuseAWaitingWatchWhenTheRangesChange()
    {
        watch("a", "b", start, "");
        replica.settle();

        replica.apply(TestShardFrames.step(RangeStep.FENCE, 1, "m", "", 0));

        assertEquals(ResultCode.WRONG_SHARD, client.takeRefusal().code());
    }

    @Test
    void shouldDeliverTheChangesOfAReleasedRangeUntilItIsPurged()
    {
        replica.put("m", "1");
        final long released = replica.release(1, "m", "t");
        watch("", "", start, "");
        assertEquals(List.of("m"), client.takePage().keys());

        replica.apply(TestShardFrames.step(RangeStep.PURGE, 0, "", "", released));
        replica.put("a", "1");

        watch("", "", start, "");
        assertEquals(new TestPage(KvCode.COMPACTED, released, List.of(), ""), client.takePage());
        watch("", "m", start, "");
        assertEquals(List.of("a"), client.takePage().keys());
        watch("", "", released, "");
        assertEquals(List.of("a"), client.takePage().keys());
    }

    /** As in https://github.com/apple/foundationdb/issues/3090, an idle shard must not fail or stall a watch. */
    @Test
    void shouldAdvanceAnIdleShardAndRespondAtOnce()
    {
        final long ahead = Hlc.of(replica.wallMs() + 30_000, 0);

        client.send(TestPage.watch("", "", start, ""), Routing.advancingTo(ahead));

        assertEquals(new TestPage(KvCode.DONE, ahead + 1, List.of(), ""), client.takePage());
    }
}
