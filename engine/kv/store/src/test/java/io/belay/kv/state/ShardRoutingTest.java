package io.belay.kv.state;

import static io.belay.kv.state.TestCommand.putting;
import static io.belay.sbe.kv.RangeStep.ACQUIRE;
import static io.belay.sbe.kv.RangeStep.BEGIN;
import static io.belay.sbe.kv.RangeStep.RULES;
import static io.belay.sbe.kv.ResultCode.ABORTED;
import static io.belay.sbe.kv.ResultCode.CONFLICT;
import static io.belay.sbe.kv.ResultCode.DONE;
import static io.belay.sbe.kv.ResultCode.LOCKED;
import static io.belay.sbe.kv.ResultCode.UNROUTABLE;
import static io.belay.sbe.kv.ResultCode.WRONG_SHARD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.kv.state.TestShard.Response;
import io.belay.kv.state.TestShardFrames.CommandId;
import io.belay.kv.wire.StoreFormat;
import io.belay.kv.wire.UnroutableRanges;
import io.belay.sbe.kv.OpKind;
import org.junit.jupiter.api.Test;

import java.util.List;

/** Tests the shard map and the partition rules, as far as a shard knows them. */
class ShardRoutingTest
{
    /** The keys with the prefix p/ are unroutable, except for those with the prefix p/a/. */
    private static final byte[] ONE_PARTITION = TestShardFrames.unroutable("p/", "p/a/", "p/a0", "p0");

    private final ShardFixture fixture = new ShardFixture();
    private final TestShard shard = fixture.shard;
    private final ShardRouting routing = shard.store.routing();

    private Response setRules(final long transfer, final byte[] unroutable)
    {
        return fixture.apply(TestShardFrames.step(RULES, transfer, "p/", "p0", 0, unroutable));
    }

    @Test
    void shouldReplaceTheMapOnlyWithItsNextVersion()
    {
        assertNull(shard.apply(TestShardFrames.map(1, false, "x".repeat(StoreFormat.ROUTING_BYTES_MAX))));
        assertEquals(CONFLICT, fixture.code(TestShardFrames.map(2, false, "gap")));
        assertEquals(DONE, fixture.code(TestShardFrames.map(1, true, "first")));
        assertEquals(CONFLICT, fixture.code(TestShardFrames.map(1, true, "rival")));
        assertEquals(DONE, fixture.code(TestShardFrames.map(1, true, "first")));
        assertTrue(routing.hasOperation());

        assertEquals(DONE, fixture.code(TestShardFrames.map(2, false, "second")));
        assertEquals(CONFLICT, fixture.code(TestShardFrames.map(1, true, "first")));
        assertEquals(2, routing.mapVersion());
        assertFalse(routing.hasOperation() || routing.isSharded());
    }

    @Test
    void shouldRejectUnroutableKeysInEveryKindOfCommand()
    {
        assertEquals(DONE, setRules(1, ONE_PARTITION).code());

        assertEquals(new Response(UNROUTABLE, fixture.state.clock + 1, 0, "p/b/1"),
            fixture.apply(shard.frameOf(putting("p/a/1", "1").put("p/b/1", "1"))));
        assertEquals(UNROUTABLE, fixture.code(putting("p/a", "1")));
        assertEquals(UNROUTABLE, fixture.code(putting("q", "1").expect("p/b/1", 0)));
        assertEquals(UNROUTABLE, fixture.prepare(fixture.newId(), putting("p/", "1")).code());
        assertEquals(UNROUTABLE,
            fixture.code(TestShardFrames.commit(fixture.newId(), putting("p/b/1", "1"), fixture.state.clock)));
        assertEquals(CONFLICT, fixture.code(putting("p/b/1", "1").frame(1, fixture.state.clock)), "of a released client");
        assertEquals(List.of(), shard.changesAfter(0));
    }

    @Test
    void shouldAcceptKnownPartitionsOtherKeysAndRangesAcrossUnroutableKeys()
    {
        setRules(1, ONE_PARTITION);

        assertEquals(DONE, fixture.code(putting("p/a/1", "1").put("p", "1").put("p0", "1")));
        assertEquals(1, fixture.require(shard.frameOf(new TestCommand().add(OpKind.DELETE_RANGE, "p/", "p0", 0))).count());

        assertEquals(DONE, setRules(2, TestShardFrames.unroutable()).code());
        assertEquals(ABORTED, setRules(1, ONE_PARTITION).code());
        assertEquals(DONE, fixture.code(putting("p/b/1", "1")));
        assertFalse(routing.isSharded());
    }

    @Test
    void shouldRefuseRulesThatWouldHideAKeyAndAlsoADelayedCopyOfThem()
    {
        shard.apply(putting("p/a/1", "1").put("p/b/1", "1"));
        assertEquals(new Response(CONFLICT, fixture.state.clock + 1, 0, "p/b/1"), setRules(1, ONE_PARTITION));
        shard.apply(new TestCommand().delete("p/b/1"));

        assertEquals(ABORTED, setRules(1, ONE_PARTITION).code());
        assertEquals(UnroutableRanges.NONE, routing.unroutable());
        assertEquals(List.of(DONE, DONE), List.of(setRules(3, ONE_PARTITION).code(), setRules(3, ONE_PARTITION).code()));
    }

    /** Rules have no fence, so they would never take effect if they waited for all locks in a busy range. */
    @Test
    void shouldLetRulesWaitOnlyForWritesToKeysThatBecomeUnroutable()
    {
        final CommandId hidden = fixture.lock(putting("p/b/1", "1"));
        fixture.lock(putting("p/a/1", "1").add(OpKind.READ_RANGE, "p/c", "", 0));
        assertEquals(LOCKED, setRules(1, ONE_PARTITION).code());

        fixture.resolveAborted(hidden);

        assertEquals(DONE, setRules(2, ONE_PARTITION).code());
    }

    @Test
    void shouldIgnoreTheKeysOfAReleasedRangeAndLeaveTheirRulesToTheSuccessor()
    {
        shard.put("p/b/1", "1");
        fixture.release(1, "p/b", "");

        assertEquals(DONE, setRules(2, ONE_PARTITION).code());
        assertEquals(WRONG_SHARD, fixture.code(putting("p/", "1").put("p/b/1", "1")));
    }

    @Test
    void shouldTakeTheRulesFromTheTransferOfARange()
    {
        fixture.require(TestShardFrames.step(BEGIN, 1, "p", "", 0, ONE_PARTITION));
        fixture.step(ACQUIRE, 1, "p", "");

        assertEquals(List.of(UNROUTABLE, DONE), List.of(fixture.code(putting("p/b/1", "1")), fixture.code(putting("p/a/", "1"))));
    }
}
