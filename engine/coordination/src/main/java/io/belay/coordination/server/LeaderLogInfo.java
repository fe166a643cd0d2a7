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
import io.belay.support.internal.log.Loggers;
import io.belay.transport.AeronStreams;
import io.belay.transport.Channels;
import io.belay.transport.Connector;
import io.belay.transport.InboundStream;
import io.belay.transport.OutboundStream;
import io.belay.transport.SourceListener;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/**
 * The leader's description of its log, obtained by a coordinator whose consensus module is not running yet. The request is Aeron
 * Cluster's own canvass message, to which a leader responds even if it lacks a quorum.
 *
 * @param leaderId    the member id of the leader.
 * @param recordingId the id of the log's recording in the leader's archive.
 * @param logEnd      the position at which the requester's last term ends in the leader's log, or {@link Long#MAX_VALUE} if that
 *                    term is current. The requester's entries beyond this position have diverged.
 * @param commitPosition   the leader's commit position.
 */
record LeaderLogInfo(int leaderId, long recordingId, long logEnd, long commitPosition)
{
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final int STREAM_ID = ConsensusModule.Configuration.CONSENSUS_STREAM_ID_DEFAULT;
    private static final int POLL_LIMIT = 10;

    /**
     * Canvasses all other coordinators, and blocks until the leader responds.
     *
     * @param members        all coordinators.
     * @param self           the local coordinator, whose consensus module must not be running.
     * @param term           the newest term in the local log, or -1 if there is none.
     * @param aeronDirectory the directory of the local media driver.
     * @param timeoutNs     the maximum time to wait.
     * @return the leader's response, or null on timeout.
     */
    static LeaderLogInfo query(
        final GroupMembers members,
        final GroupMembers.Member self,
        final long term,
        final String aeronDirectory,
        final long timeoutNs)
    {
        final ExpandableArrayBuffer request = new ExpandableArrayBuffer();
        new CanvassPositionEncoder().wrapAndApplyHeader(request, 0, new MessageHeaderEncoder())
            .logLeadershipTermId(term)
            .logPosition(0) // The leader would count a real position towards its quorum.
            .leadershipTermId(term)
            .followerMemberId(self.id())
            .protocolVersion(ConsensusModule.Configuration.PROTOCOL_SEMANTIC_VERSION);
        final CanvassResponseHandler responses = new CanvassResponseHandler(term);
        try (AeronStreams streams =
            AeronStreams.connect(aeronDirectory, "belay-group-return", Connector.TIMEOUT_NS,
                Loggers.debugHandler(LeaderLogInfo.class));
            InboundStream inbound = streams.inbound(Channels.udp(self.consensusEndpoint()), STREAM_ID, SourceListener.NONE))
        {
            final List<OutboundStream> others = new ArrayList<>();
            members.all().stream().filter((member) -> !member.equals(self)).forEach((member) -> open(streams, member, others));
            final long startNs = System.nanoTime();
            while (null == responses.leaderInfo && System.nanoTime() - startNs < timeoutNs)
            {
                others.forEach((other) -> other.offer(
                    request, 0, MessageHeaderEncoder.ENCODED_LENGTH + CanvassPositionEncoder.BLOCK_LENGTH));
                LockSupport.parkNanos(RETRY_NS);
                inbound.poll(responses::onMessage, POLL_LIMIT);
            }
        }

        return responses.leaderInfo;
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
            // The coordinator's host name cannot be resolved.
        }
    }

    private static final class CanvassResponseHandler
    {
        private final long term;
        private final MessageHeaderDecoder header = new MessageHeaderDecoder();
        private final NewLeadershipTermDecoder response = new NewLeadershipTermDecoder();
        private LeaderLogInfo leaderInfo;

        CanvassResponseHandler(final long term)
        {
            this.term = term;
        }

        /** Ignores all other consensus messages that are addressed to the local coordinator. */
        boolean onMessage(final DirectBuffer buffer, final int offset, final int length, final int sourceId)
        {
            header.wrap(buffer, offset);
            if (MessageHeaderDecoder.SCHEMA_ID == header.schemaId() &&
                NewLeadershipTermDecoder.TEMPLATE_ID == header.templateId())
            {
                response.wrapAndApplyHeader(buffer, offset, header);
                if (response.logLeadershipTermId() == term)
                {
                    leaderInfo = new LeaderLogInfo(response.leaderMemberId(), response.leaderRecordingId(),
                        response.leadershipTermId() > term ? response.nextTermBaseLogPosition() : Long.MAX_VALUE,
                        response.commitPosition());
                }
            }

            return true;
        }
    }
}
