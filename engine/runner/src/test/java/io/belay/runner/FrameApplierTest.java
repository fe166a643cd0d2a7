package io.belay.runner;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.fanout.RunnerFrames;
import io.belay.wire.Epoch;
import io.belay.wire.SampleMessages;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The rules by which replicas apply the log. The links are reports of the same situation in other systems. */
class FrameApplierTest
{
    private final TestReplica replica = TestReplica.started();
    private final long session = replica.open("fix", 1);

    /** Schedules the timer in a command of the form "ID DEADLINE". */
    private static void schedule(final String text, final Step step)
    {
        final String[] words = text.split(" ", -1);
        if (!"timer".equals(words[0]))
        {
            step.schedule(Long.parseLong(words[0]), Long.parseLong(words[1]));
        }
    }

    /** As in https://github.com/apache/ratis/pull/1439, the log may not continue where the state ends. */
    @Test
    void shouldRefuseAGapInTheLog()
    {
        final StateMachineException gap = assertThrows(StateMachineException.class,
            () -> replica.applier.apply(RunnerFrames.of(replica.epoch, 9, 0, new byte[0])));

        assertEquals(StateMachineException.Code.LOG, gap.code());
        assertTrue(gap.getMessage().contains("continues at txid 9, but the replica needs txid 3"), gap::getMessage);
    }

    @Test
    void shouldStopBeforeTheTermOfANewerVersion()
    {
        assertEquals(StateMachineException.Code.VERSION,
            assertThrows(StateMachineException.class, () -> replica.term(1, 1, 2)).code());
        assertEquals(2, replica.state.txid);
    }

    /** As in https://github.com/aeron-io/aeron/issues/1466, effects outside the log's order would make replicas differ. */
    @Test
    void shouldRefuseEffectsOutsideAStep()
    {
        final List<Step> kept = new ArrayList<>();
        replica.script = (text, step) -> kept.add(step);
        replica.command(session, 1, "keep");

        assertThrows(IllegalStateException.class, () -> kept.get(0).publish("late"));
        assertThrows(IllegalStateException.class, () -> kept.get(0).schedule(1, 1));
        assertThrows(IllegalStateException.class, () -> kept.get(0).reply("late"));
    }

    /** As in https://github.com/sofastack/sofa-jraft/issues/1158, a failure must not pass unnoticed. */
    @Test
    void shouldNameATimerThatFailsAndSkipOnlyThatOne()
    {
        replica.script = FrameApplierTest::schedule;
        replica.command(session, 1, "5 2000");
        replica.command(session, 2, "6 2000");
        final TestReplica skipping = new TestReplica(replica.snapshot(), 1, "9, 5:5");
        replica.script = (text, step) -> step.reply("a timer has no sender");
        replica.timeMs = 2_000;

        final StateMachineException failure = assertThrows(StateMachineException.class, replica::tick);

        assertTrue(failure.getMessage().matches("timer 5 at txid 5 has failed.*-Dbelay.runner.skip=5:5 .*"), failure::getMessage);
        skipping.script = FrameApplierTest::schedule;
        skipping.timeMs = 2_000;
        skipping.tick();
        assertEquals(List.of("timer 6"), skipping.steps);
    }

    /**
     * As in https://github.com/CurvineIO/curvine/issues/676 and https://github.com/databendlabs/openraft/pull/2096, a retry may
     * reach a new primary that has started from a snapshot.
     */
    @Test
    void shouldApplyARetryOnceAfterASnapshotAndAFailover()
    {
        replica.command(session, 1, "delete");
        final TestReplica next = replica.restored();
        next.epoch = TestReplica.AT_BETA;
        next.term(2, 1, 1);

        next.command(session, 1, "delete");

        assertEquals(List.of(), next.steps);
        assertEquals("delete", next.reply(session, 1).text());
    }

    /** As in https://github.com/apache/ratis/pull/915, a retry may come after any time, and after its reply was discarded. */
    @Test
    void shouldNotApplyARetryWhoseReplyHasExpired()
    {
        LongStream.rangeClosed(1, 3_000).forEach((sequence) -> replica.command(session, sequence, "add"));
        replica.timeMs += TimeUnit.DAYS.toMillis(400);

        replica.command(replica.open("fix", 2, replica.state.txid, 1), 1, "add");

        assertEquals(3_000, replica.steps.size());
        assertEquals(GatewayTable.REPLIES_MAX, replica.state.gateways.find("fix").replies.size());
    }

    /** As in https://github.com/rabbitmq/ra/issues/145, a pipelined command must not overtake a lost one. */
    @Test
    void shouldIgnoreCommandsAfterALostOne()
    {
        Stream.of(1, 3, 2, 2, 3).forEach((sequence) -> replica.command(session, sequence, 0, "c" + sequence));

        assertEquals(List.of("c1", "c2", "c3"), replica.steps);
    }

    /** As in https://github.com/RedisLabs/redisraft/pull/567, two runs of a client can have the same id. */
    @Test
    void shouldFenceAGatewaysEarlierRunAndIgnoreItsDelayedOpen()
    {
        final long later = replica.open("fix", 2);

        replica.command(session, 1, "old");
        replica.open("fix", 1, 1, 0);
        replica.command(later, 1, "new");

        assertEquals(List.of("new"), replica.steps);
    }

    /** As in https://github.com/chiselstrike/chiselstore/issues/28, commands are in flight when the primary changes. */
    @Test
    void shouldIgnoreADeposedPrimaryEvenIfItsNodeOwnsTheMarketAgain()
    {
        replica.command(-1, 1, "in time");
        replica.epoch = TestReplica.AT_BETA;
        replica.term(1, 1, 1); // The old primary's client has followed the market.
        replica.epoch = Epoch.next(TestReplica.AT_BETA, 1);

        replica.command(-1, 2, "late");

        assertEquals(List.of("in time"), replica.steps);
        assertEquals(List.of("started 1", "ended 1"), replica.events);
    }

    @Test
    void shouldKeepATermWhenItsFrameIsRepeatedOrItsNodeDegrades()
    {
        replica.term(1, 0, 1);
        replica.epoch = Epoch.next(replica.epoch, 1);

        replica.command(-1, 1, "own");

        assertEquals(List.of("own"), replica.steps);
        assertEquals(List.of("started 1"), replica.events);
    }

    /**
     * As in https://github.com/aeron-io/aeron/issues/576 and https://github.com/aeron-io/aeron/pull/633, timers come from a
     * snapshot or from a replay.
     */
    @Test
    void shouldFireRestoredTimersInOrderBeforeTheCommandAtTheirDeadline()
    {
        replica.script = FrameApplierTest::schedule;
        final List<String> timers = List.of("3 1500", "-1 1500", "2 1400", "4 1501", "2 1450");
        IntStream.range(0, timers.size()).forEach((i) -> replica.command(session, i + 1, timers.get(i)));
        final TestReplica next = replica.restored();
        next.timeMs = 1_500;

        next.command(session, 6, "9 9000");

        assertEquals(List.of("timer 2", "timer -1", "timer 3", "9 9000"), next.steps);
    }

    @Test
    void shouldNotFireADueTimerThatAnotherCancels()
    {
        replica.script = FrameApplierTest::schedule;
        replica.command(session, 1, "1 1001");
        replica.command(session, 2, "2 1001");
        replica.script = (text, step) -> assertTrue(step.cancel(2));
        replica.timeMs = 1_001;

        replica.tick();

        assertEquals(List.of("1 1001", "2 1001", "timer 1"), replica.steps);
    }

    /** As in https://github.com/camunda/camunda/issues/3257, timers must not starve everything else. */
    @Test
    @Tag("slow")
    void shouldFireAMillionTimersInBoundedSteps()
    {
        replica.script = (text, step) -> LongStream.range(0, 1_000_000).forEach((id) -> step.schedule(id, 2_000 - id % 7));
        replica.command(session, 1, "schedule");
        final TestReplica next = replica.restored();
        next.script = (text, step) -> next.steps.clear();
        next.timeMs = 2_000;

        final long firstTxid = next.command(session, 2, "served at once");

        assertEquals(FrameApplier.TIMERS_PER_FRAME + 1, next.applier.stepCount());
        while (next.state.timers.size() > 0)
        {
            next.tick();
        }

        assertEquals(1_000_001, next.applier.stepCount());
        assertEquals(1_000_000 / FrameApplier.TIMERS_PER_FRAME, next.state.txid - firstTxid);
    }

    /** As in https://github.com/aeron-io/aeron/issues/1458, outputs are pending when a snapshot is taken. */
    @Test
    void shouldKeepPendingOutputsAndTheirNumbersInASnapshot()
    {
        replica.script = (text, step) -> step.publish(text);
        LongStream.rangeClosed(1, 3).forEach((sequence) -> replica.command(session, sequence, "trade " + sequence));
        replica.tick(1, 2, replica.applier.divergence());
        replica.tick(99, 3, replica.applier.divergence());

        final RecordQueue outputs = replica.restored().state.outputs;

        assertEquals(List.of(3L, 3L), List.of(outputs.first(), outputs.last()));
        assertEquals("trade 3", outputs.buffer().getStringWithoutLengthUtf8(outputs.offset(3), outputs.length(3)));
    }

    @Test
    void shouldRefuseCommandsWhileTooManyOutputsAreWaiting()
    {
        final byte[] longest = new byte[Step.OUTPUT_LENGTH_MAX];
        replica.script = (text, step) -> step.publish(longest);
        LongStream.rangeClosed(1, 65).forEach((sequence) -> replica.command(session, sequence, "publish"));
        replica.tick(1, 1, replica.applier.divergence());

        replica.command(session, 66, "publish");

        assertEquals(Reply.Code.OUTPUT_FULL, replica.reply(session, 65).code());
        assertEquals(Reply.Code.OK, replica.reply(session, 66).code());
        assertEquals(65, replica.steps.size());
    }

    @Test
    void shouldBoundTheRepliesOfAGatewayThatConfirmsNone()
    {
        final long anonymous = replica.open("", 5);

        LongStream.rangeClosed(1, 5_000).forEach((sequence) -> replica.command(anonymous, sequence, 0, "x"));

        assertEquals(GatewayTable.WINDOW, replica.state.gateways.findSession(anonymous).replies.size());
    }

    @Test
    void shouldEvictLeastRecentlyUsedAnonymousGatewayPermanently()
    {
        final long active = replica.open("", 2);
        final long seenTxid = replica.state.txid;
        final long idle = replica.open("", 3);
        replica.command(active, 1, "keep me");

        LongStream.range(0, GatewayTable.ANONYMOUS_MAX - 1).forEach((i) -> replica.open("", 100 + i));
        replica.open("", 3, seenTxid, 0);

        assertNotNull(replica.state.gateways.findSession(session));
        assertNotNull(replica.state.gateways.findSession(active));
        assertNull(replica.state.gateways.findSession(idle));
        assertNull(replica.state.gateways.find(GatewayTable.key("", 3)));
    }

    @Test
    void shouldStopIfItHasSkippedACommandThatThePrimaryHasApplied()
    {
        final TestReplica standby = new TestReplica(replica.snapshot(), 1, "3");
        standby.command(session, 1, "pay");
        replica.command(session, 1, "pay");
        standby.tick(1, 0, replica.applier.divergence());
        replica.tick();

        final StateMachineException failure =
            assertThrows(StateMachineException.class, () -> standby.tick(1, 0, replica.applier.divergence()));

        assertTrue(failure.getMessage().contains("has skipped txid 3"), failure::getMessage);
    }

    @Test
    void shouldFindDifferentRepliesWithoutAStateHash()
    {
        final TestReplica standby = replica.restored();
        standby.script = (text, step) -> step.reply("2".equals(text) ? "other" : text);

        for (int sequence = 1; sequence <= 3; sequence++)
        {
            standby.command(session, sequence, Integer.toString(sequence));
            replica.command(session, sequence, Integer.toString(sequence));
            standby.tick(1, 0, replica.applier.divergence());
            replica.tick();
        }

        assertEquals(List.of(5L, 6L), List.of(standby.applier.divergence().fromTxid(), standby.applier.divergence().toTxid()));
        assertFalse(replica.applier.divergence().hasDiverged());
    }

    @Test
    void shouldRestoreFullGatewayTablesAndEvictOnlyBeyondTheirLimit()
    {
        LongStream.range(1, GatewayTable.NAMED_MAX).forEach((i) -> replica.open("g" + i, 100 + i));
        LongStream.range(0, GatewayTable.ANONYMOUS_MAX).forEach((i) -> replica.open("", 10_000 + i));
        final TestReplica restored = replica.restored();
        assertNotNull(restored.state.gateways.findSession(session));

        restored.open("another", 99);
        assertNull(restored.state.gateways.findSession(session));
        assertNotNull(restored.state.gateways.find(GatewayTable.key("g1", 101)));
    }

    @ParameterizedTest
    @ValueSource(booleans = { false, true })
    void shouldSurviveCorruptFramesAndStillWriteReadableSnapshot(final boolean isUpgraded)
    {
        final Random random = new Random(56);
        final List<byte[]> samples =
            SampleMessages.names().stream().filter((name) -> name.matches("(runner|lease)/.*")).map(SampleMessages::of).toList();
        final TestReplica newest =
            new TestReplica((isUpgraded ? TestReplica.upgraded() : replica).snapshot(), Integer.MAX_VALUE, "");
        for (int i = 0; i < 50_000; i++)
        {
            final byte[] sample = samples.get(random.nextInt(samples.size()));
            final byte[] frame = Arrays.copyOf(sample, random.nextInt(8) > 0 ? sample.length : random.nextInt(2 * sample.length));
            for (int offset = Long.BYTES; offset + Long.BYTES <= Math.min(32, frame.length); offset += Long.BYTES)
            {
                new UnsafeBuffer(frame).putLong(offset, random.nextInt(8) > 0 ? random.nextInt(8) - 2 : random.nextLong());
            }

            if (frame.length > 0 && random.nextBoolean())
            {
                frame[random.nextInt(frame.length)] = (byte)random.nextInt();
            }

            try
            {
                newest.apply(frame);
            }
            catch (final StateMachineException ex)
            {
                // Only a well-formed term that follows the last one may stop a replica, and it does so before any change.
                assertTrue(ex.getMessage().startsWith("the log has format"), ex::getMessage);
            }
        }

        assertTrue(newest.state.foreignFrameCount > 10_000 && !newest.steps.isEmpty(), newest.steps::toString);
        assertArrayEquals(newest.snapshot(), new TestReplica(newest.snapshot(), Integer.MAX_VALUE, "").snapshot());
    }
}
