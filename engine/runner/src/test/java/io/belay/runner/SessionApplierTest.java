package io.belay.runner;

import io.belay.sbe.runner.Flag;
import io.belay.sbe.runner.SessionCode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The rules for sessions and messages. The links are reports of the same situation in other systems. */
class SessionApplierTest
{
    private final TestReplica replica = TestReplica.upgraded();
    private final long session = replica.openAs("desk", "fix", 0);

    private SessionCode lastRefusal()
    {
        return replica.state.gateways.refusalOf(replica.state.txid);
    }

    @Test
    void shouldKeepAGatewayFromOtherSecretsAfterASnapshot()
    {
        final TestReplica next = replica.restored();
        assertEquals(0, next.openAs("rival", "fix", 0));
        next.open("fix", 99);
        next.submitAs("rival", session, "forged");
        next.command(session, 1, "forged");
        next.confirmAs("rival", session, 0, Flag.T);
        next.submitAs("desk", session, "own");
        next.openAs("desk", "fix", 0);

        assertEquals(List.of("own", "REPLACED fix", "open fix as desk"), next.steps);
    }

    @Test
    @Tag("slow")
    void shouldRefuseTheExcessOfTenThousandSessionsAndKeepTheOthers()
    {
        final long openCount = IntStream.range(0, 10_000).filter((i) -> 0 != replica.openAs("rival", "g" + i, 0)).count();

        assertEquals(GatewayTable.NAMED_MAX - 1, openCount);
        assertEquals(SessionCode.TABLE_FULL, lastRefusal());
        assertTrue(replica.steps.stream().allMatch((step) -> step.startsWith("open")));
        replica.confirmAs("desk", session, 0, Flag.T);
        assertEquals(0, replica.openAs("rival", "more", 0), "a closed gateway of another secret");
        assertNotEquals(0, replica.openAs("desk", "more", 0));
    }

    /** As in https://github.com/atomix/atomix/issues/271, one dead session must not end a broadcast. */
    @Test
    void shouldRefuseMessagesOnlyToUnknownGatewaysAndThoseThatNeverRead()
    {
        final long reader = replica.openAs("", "reader", 0);
        final byte[] longest = new byte[Message.LENGTH_MAX];
        replica.script = (text, step) -> step.reply(
            List.of(step.send("none", ""), step.send(99, ""), step.send("fix", longest), step.send(reader, longest)).toString());
        final int fitting = GatewayTable.BACKLOG_BYTES_MAX / (Sender.MESSAGE_HEADER_LENGTH + longest.length);
        for (int i = 1; i <= fitting; i++)
        {
            replica.submitAs("", reader, "");
            replica.confirmAs("", reader, i, Flag.F);
        }

        assertEquals("[false, false, true, true]", replica.reply(reader, fitting).text());
        for (final TestReplica each : List.of(replica, replica.restored()))
        {
            each.submitAs("", reader, "");
            assertEquals("[false, false, false, true]", each.reply(reader, fitting + 1L).text());
        }
    }

    @Test
    void shouldNotCollectTheBacklogsOfAnAnonymousGatewayThatKeepsCrashing()
    {
        final byte[] longest = new byte[Message.LENGTH_MAX];
        replica.script = (text, step) ->
        {
            final long receiver = Long.parseLong(text);
            IntStream.range(0, GatewayTable.BACKLOG_BYTES_MAX / longest.length).forEach((i) -> step.send(receiver, longest));
            step.close(replica.state.gateways.findSession(receiver).session);
        };

        for (int i = 0; i < 3; i++)
        {
            replica.submitAs("desk", session, Long.toString(replica.openAs("", "", 0)));
        }

        assertEquals(2, replica.state.gateways.size());
    }

    /** As in https://github.com/atomix/copycat/pull/293, a client must not wait for a message that no replica has. */
    @Test
    void shouldResumeOnlyAtAMessageThatIsKept()
    {
        replica.script = (text, step) -> IntStream.range(0, 3_000).forEach((i) -> step.send("fix", text));
        replica.submitAs("desk", session, "fill");
        replica.confirmAs("desk", session, Long.MAX_VALUE, Flag.F);
        final long oldest = 3_001 - GatewayTable.REPLIES_MAX;

        for (final long missing : List.of(oldest - 1, 3_002L))
        {
            assertEquals(0, replica.openAs("desk", "fix", missing));
            assertEquals(SessionCode.UNKNOWN_MESSAGE, lastRefusal());
        }

        final TestReplica next = replica.restored();
        assertEquals(oldest, next.state.gateways.findSession(next.openAs("desk", "fix", oldest)).messages.first());
    }

    /** As in https://github.com/etcd-io/etcd/issues/12528, a stalled primary must not close sessions when it resumes. */
    @Test
    void shouldIgnoreATimeoutOfAFormerTermOrBeforeACommand()
    {
        final long used = replica.submitAs("desk", session, "alive");
        replica.timeOut(1, session, session);
        final long term = replica.term(1, 1, 1);
        replica.timeOut(1, session, used);
        assertEquals(List.of("open fix as desk", "alive"), replica.steps);

        replica.timedTick(replica.timeMs, 0, term);
        replica.timeOut(term, session, used);
        replica.timeOut(term, session, used);
        replica.submitAs("desk", session, "late");
        assertEquals(List.of("open fix as desk", "alive", "TIMEOUT fix"), replica.steps);
    }

    /** As in https://github.com/atomix/atomix/issues/41 and https://github.com/aeron-io/aeron/issues/1739. */
    @Test
    void shouldNumberSessionsAndMessagesAlikeAfterASnapshot()
    {
        replica.script = (text, step) -> step.send("fix", text);
        replica.submitAs("desk", session, "one");
        replica.confirmAs("desk", session, 1, Flag.T);
        final TestReplica next = replica.restored();
        Stream.of(replica, next).forEach((each) -> each.submitAs("", each.openAs("", "", 0), "two"));

        assertEquals(2, next.state.gateways.find("fix").messages.last());
        assertArrayEquals(replica.snapshot(), next.snapshot());
    }

    @Test
    void shouldAnnounceASessionOfFormatOneAtItsFirstCommandAfterTheUpgrade()
    {
        final TestReplica old = TestReplica.started();
        final long first = old.open("fix", 1);
        assertEquals(0, old.openAs("", "new", 0));
        old.command(first, 1, "before");
        old.format = ReplicatedState.FORMAT;
        old.term(1, 1, 1);
        old.command(first, 2, "after");

        assertEquals(List.of("before", "open fix as ", "after"), old.steps);
    }

    @Test
    void shouldRefuseAnOutputThatTheNodesWouldNotAccept()
    {
        replica.script = (text, step) ->
        {
            assertThrows(IllegalArgumentException.class, () -> step.publish(new byte[TestReplica.OUTPUT_LENGTH_MAX + 1]));
            step.publish(new byte[step.outputLengthMax()]);
        };
        replica.submitAs("desk", session, "");

        assertEquals(TestReplica.OUTPUT_LENGTH_MAX, replica.state.outputs.bytes());
    }

    /** Leaves a gateway with about 30 MiB of replies that it has not confirmed. */
    private static Sender abandonReplies(final TestReplica target)
    {
        final byte[] reply = new byte[Reply.LENGTH_MAX];
        final long abandoned = target.open("", 100 + target.state.txid);
        target.script = (text, step) -> step.reply(reply);
        IntStream.rangeClosed(1, 512).forEach((sequence) -> target.command(abandoned, sequence, 0, "list"));

        return target.state.gateways.findSession(abandoned);
    }

    @Test
    void shouldExpireTheRepliesThatCrashedGatewaysHaveLeftBehind()
    {
        replica.submitAs("desk", session, "own");
        final List<Sender> crashed = Stream.generate(() -> abandonReplies(replica)).limit(5).toList();
        replica.open("", 1);

        assertEquals(List.of(1, 512, 512, 512, 512), crashed.stream().map((sender) -> sender.replies.size()).toList());
        assertTrue(crashed.get(0).replies.buffer().capacity() <= 4 * GatewayTable.ANONYMOUS_REPLY_BYTES);
        assertEquals("own", replica.reply(session, 1).text());
    }

    @Test
    void shouldKeepAbandonedRepliesInTheFirstFormat()
    {
        final TestReplica old = TestReplica.started();
        final List<Sender> crashed = Stream.generate(() -> abandonReplies(old)).limit(5).toList();
        old.open("", 1);

        assertEquals(512, crashed.get(0).replies.size());
    }
}
