package io.belay.coordination.server;

import static io.belay.coordination.server.Group.ALPHA;
import static io.belay.coordination.server.Group.BETA;
import static io.belay.coordination.server.Group.MARKET;
import static io.belay.coordination.server.Group.arbiter;
import static io.belay.coordination.server.Group.fillUntil;
import static io.belay.coordination.server.Group.releaseForBoth;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.codecs.CanvassPositionEncoder;
import io.aeron.driver.MediaDriver;
import io.belay.sbe.group.BooleanType;
import io.belay.sbe.group.MessageHeaderDecoder;
import io.belay.sbe.group.MessageHeaderEncoder;
import io.belay.sbe.group.RightAnswerDecoder;
import io.belay.sbe.group.RightRequestEncoder;
import io.belay.sbe.group.Wish;
import io.belay.transport.AeronStreams;
import io.belay.transport.Await;
import io.belay.transport.Channels;
import io.belay.transport.InboundStream;
import io.belay.transport.OutboundStream;
import io.belay.transport.SourceListener;
import io.belay.wire.Entry;
import org.agrona.CloseHelper;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.SleepingMillisIdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Coordinators that rejoin with a longer log than the leader's. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class UncommittedTailTest
{
    private static final long WHILE_ALONE_NS = TimeUnit.MILLISECONDS.toNanos(300);

    @TempDir
    private Path directory;
    private Group group;

    @AfterEach
    void stop()
    {
        CloseHelper.close(group);
    }

    /**
     * The leader mistakes a log of an earlier term for a replica of its own. It then acknowledges commands that no other member
     * has, and that are lost if it dies. A permit is therefore valid only once a majority has applied it.
     */
    @Test
    void shouldNotLetNodeUsePermissionThatCoordinatorsCanStillLose()
    {
        group = new Group(3, directory).startAll();
        final CoordinatorLog log = group.log();
        releaseForBoth(arbiter(1, log));
        final String leader = group.leader(log);
        final Iterator<String> others = without(leader).iterator();
        final String returning = others.next();
        group.stop(returning);

        final RightAnswerDecoder answer = new RightAnswerDecoder();
        Await.until("the present version", () -> requestPermit(log, answer));
        try (AgentRunner voice = start(new LongLog(group, returning, leader)))
        {
            group.stop(others.next());
            Await.until("an answer", () -> requestPermit(log, answer) && BETA == answer.journalId());
            assertFalse(voice.isClosed());
        }

        assertEquals(BooleanType.F, answer.kept());

        group.stop(leader);
        without(leader).forEach(group::start);
        assertEquals(0, Group.permitHolder(group.query(60)));
    }

    /** Sends beta's request for the permit, which takes effect once it carries the current version. */
    private static boolean requestPermit(final CoordinatorLog log, final RightAnswerDecoder answer)
    {
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        final RightRequestEncoder request = new RightRequestEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
            .marketId(MARKET).version(null == answer.buffer() ? 0 : answer.version())
            .establishedEpoch(1).newestEpoch(1).journalId(BETA).ownerJournalId(ALPHA).standbyJournalId(BETA)
            .nodeId(2).wish(Wish.TAKE);
        request.marketName("BTC-USD");
        log.propose(buffer, 0, MessageHeaderEncoder.ENCODED_LENGTH + request.encodedLength());
        log.poll((message, offset, length) ->
        {
            if (RightAnswerDecoder.TEMPLATE_ID == Entry.templateId(message, offset))
            {
                final UnsafeBuffer copy = new UnsafeBuffer(new byte[length]);
                copy.putBytes(0, message, offset, length);
                answer.wrapAndApplyHeader(copy, 0, new MessageHeaderDecoder());
            }
        });

        return null != answer.buffer();
    }

    /** Otherwise Aeron Cluster truncates the log after the leader has counted it. */
    @Test
    void shouldTruncateEntriesUnknownToLaterLeader() throws IOException
    {
        group = new Group(3, directory).startAll();
        final CoordinatorLog log = group.log();
        final String first = stopAllWithUncommittedTail(log);
        final long term = group.endLastTerm(first, group.logEnd(first));
        without(first).forEach(group::start);
        final String second = group.leader(log);
        group.errors().clear();
        group.start(first);
        Await.until("the former leader participates", () -> group.isParticipating(first));
        assertFalse(group.errors().stream().anyMatch((error) -> error.contains("Truncating Cluster Log")),
            () -> String.join("\n", group.errors()));
        assertEquals(group.termBase(second, term + 1), group.termBase(first, term + 1));
    }

    /** The leader's recording log is wrong, so the rejoining member does not learn that its tail has diverged. */
    @Test
    void shouldCopyLogWhenOwnLogEndsInsideFrameOfLeader() throws IOException
    {
        group = new Group(3, directory).startAll();
        final CoordinatorLog log = group.log();
        final String first = stopAllWithUncommittedTail(log);
        final long end = group.logEnd(first);
        without(first).forEach((name) -> group.endLastTerm(name, end));
        without(first).forEach(group::start);
        Group.fill(log, (int)(end / 1_000));
        group.start(first);
        Await.until("the former leader participates", () -> group.isParticipating(first));
    }

    /** Returns the name of the leader, which alone has the last entries of its log. */
    private String stopAllWithUncommittedTail(final CoordinatorLog log)
    {
        final String leader = group.leader(log);
        final Iterator<String> others = without(leader).iterator();
        final String deaf = others.next();
        group.stop(deaf);
        try (AgentRunner voice = start(new LongLog(group, deaf, leader)))
        {
            group.stop(others.next());
            final long startNs = System.nanoTime();
            fillUntil("the leader has stored uncommitted commands", log, () -> System.nanoTime() - startNs > WHILE_ALONE_NS);
            assertFalse(voice.isClosed());
        }

        group.stop(leader);

        return leader;
    }

    private Set<String> without(final String name)
    {
        final Set<String> others = new TreeSet<>();
        group.members().all().forEach((member) -> others.add(member.name()));
        others.remove(name);

        return others;
    }

    private static AgentRunner start(final LongLog voice)
    {
        final AgentRunner runner = new AgentRunner(new SleepingMillisIdleStrategy(20), Throwable::printStackTrace, null, voice);
        AgentRunner.startOnThread(runner);

        return runner;
    }

    /** Imitates a member that rejoins with a long log of an earlier term. It receives the new log without storing it. */
    private static final class LongLog implements Agent
    {
        /** The index of the log port among a member's ports. */
        private static final int LOG = 2;

        private final MediaDriver driver = Group.newDriver();
        private final AeronStreams streams;
        private final OutboundStream toLeader;
        private final InboundStream log;
        private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();

        LongLog(final Group group, final String name, final String leader)
        {
            streams = AeronStreams.connect(driver.aeronDirectoryName(), "test", TimeUnit.SECONDS.toNanos(1), (error) -> {});
            toLeader = streams.outbound(Channels.udp(group.members().named(leader).consensusEndpoint()),
                ConsensusModule.Configuration.CONSENSUS_STREAM_ID_DEFAULT);
            log = streams.inbound(Channels.udp(group.members().named(name).endpoint(LOG)),
                ConsensusModule.Configuration.LOG_STREAM_ID_DEFAULT, SourceListener.NONE);
            new CanvassPositionEncoder().wrapAndApplyHeader(buffer, 0, new io.aeron.cluster.codecs.MessageHeaderEncoder())
                .logLeadershipTermId(0)
                .logPosition(1 << 30)
                .leadershipTermId(0)
                .followerMemberId(group.members().named(name).id())
                .protocolVersion(ConsensusModule.Configuration.PROTOCOL_SEMANTIC_VERSION);
        }

        @Override
        public int doWork()
        {
            toLeader.offer(buffer, 0, MessageHeaderEncoder.ENCODED_LENGTH + CanvassPositionEncoder.BLOCK_LENGTH);

            return log.poll((message, offset, length, sourceId) -> true, Integer.MAX_VALUE);
        }

        @Override
        public void onClose()
        {
            CloseHelper.closeAll(streams, driver);
        }

        @Override
        public String roleName()
        {
            return "long-log";
        }
    }
}
