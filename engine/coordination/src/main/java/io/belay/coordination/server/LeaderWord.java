package io.belay.coordination.server;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.codecs.CanvassPositionEncoder;
import io.aeron.cluster.codecs.MessageHeaderDecoder;
import io.aeron.cluster.codecs.MessageHeaderEncoder;
import io.aeron.cluster.codecs.NewLeadershipTermDecoder;
import io.aeron.exceptions.AeronException;
import io.belay.coordination.cluster.GroupMembers;
import io.belay.transport.AeronStreams;
import io.belay.transport.Channels;
import io.belay.transport.Connector;
import io.belay.transport.InboundStream;
import io.belay.transport.OutboundStream;
import io.belay.transport.SourceListener;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/**
 * What the group's leader says to a member that does not run yet. It is asked as Aeron Cluster's members ask each other, which it
 * answers also when too few are there to decide anything.
 *
 * @param leaderId    of the member that leads.
 * @param recordingId of the log in its archive.
 * @param logEnd      where a later leader's log went on from a term: what comes after that is of no worth.
 * @param committed   up to where most members have stored the leader's log.
 */
record LeaderWord(int leaderId, long recordingId, long logEnd, long committed)
{
    private static final long REPEAT_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final int STREAM_ID = ConsensusModule.Configuration.CONSENSUS_STREAM_ID_DEFAULT;
    private static final int ANSWER_COUNT_MAX = 10;

    /**
     * Asks all others.
     *
     * @param members        of the group.
     * @param self           who asks, and does not run.
     * @param term           newest one in its log, or -1.
     * @param aeronDirectory of its media driver.
     * @param patienceNs     how long to wait.
     * @return what was answered, or null when nobody leads.
     */
    static LeaderWord ask(
        final GroupMembers members,
        final GroupMembers.Member self,
        final long term,
        final String aeronDirectory,
        final long patienceNs)
    {
        final ExpandableArrayBuffer question = new ExpandableArrayBuffer();
        new CanvassPositionEncoder().wrapAndApplyHeader(question, 0, new MessageHeaderEncoder())
            .logLeadershipTermId(term)
            .logPosition(0) // It would count what is said here.
            .leadershipTermId(term)
            .followerMemberId(self.id())
            .protocolVersion(ConsensusModule.Configuration.PROTOCOL_SEMANTIC_VERSION);
        final Answers answers = new Answers(term);
        try (AeronStreams streams =
            AeronStreams.connect(aeronDirectory, "belay-group-return", Connector.TIMEOUT_NS, (error) -> {});
            InboundStream inbound = streams.inbound(Channels.udp(self.consensusEndpoint()), STREAM_ID, SourceListener.NONE))
        {
            final List<OutboundStream> others = new ArrayList<>();
            members.all().stream().filter((member) -> !member.equals(self)).forEach((member) -> open(streams, member, others));
            final long startNs = System.nanoTime();
            while (null == answers.word && System.nanoTime() - startNs < patienceNs)
            {
                others.forEach((other) -> other.offer(
                    question, 0, MessageHeaderEncoder.ENCODED_LENGTH + CanvassPositionEncoder.BLOCK_LENGTH));
                LockSupport.parkNanos(REPEAT_NS);
                inbound.poll(answers::onMessage, ANSWER_COUNT_MAX);
            }
        }

        return answers.word;
    }

    private static void open(
        final AeronStreams streams, final GroupMembers.Member member, final List<OutboundStream> others)
    {
        try
        {
            others.add(streams.outbound(Connector.requestChannel(member.consensusEndpoint()), STREAM_ID));
        }
        catch (final AeronException ignore)
        {
            // Its host has no known address.
        }
    }

    private static final class Answers
    {
        private final long term;
        private final MessageHeaderDecoder header = new MessageHeaderDecoder();
        private final NewLeadershipTermDecoder answer = new NewLeadershipTermDecoder();
        private LeaderWord word;

        Answers(final long term)
        {
            this.term = term;
        }

        /** The others also say what is for the member that does not run. */
        boolean onMessage(final DirectBuffer buffer, final int offset, final int length, final int sourceId)
        {
            header.wrap(buffer, offset);
            if (MessageHeaderDecoder.SCHEMA_ID == header.schemaId() &&
                NewLeadershipTermDecoder.TEMPLATE_ID == header.templateId())
            {
                answer.wrapAndApplyHeader(buffer, offset, header);
                if (answer.logLeadershipTermId() == term)
                {
                    word = new LeaderWord(answer.leaderMemberId(), answer.leaderRecordingId(),
                        answer.leadershipTermId() > term ? answer.nextTermBaseLogPosition() : Long.MAX_VALUE,
                        answer.commitPosition());
                }
            }

            return true;
        }
    }
}
