package io.belay.coordination.server;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.codecs.CanvassPositionDecoder;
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
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/**
 * Asks the other coordinators about their logs, on behalf of a coordinator whose consensus module is not running yet. The request
 * is Aeron Cluster's own canvass message, to which a leader responds even if it lacks a quorum. Coordinators that have no leader
 * send the same message, which shows whether they have a log. Not thread-safe.
 */
final class Canvass implements AutoCloseable
{
    /** The term of an empty log. */
    static final long NO_TERM = -1;

    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long RESOLVE_RETRY_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int STREAM_ID = ConsensusModule.Configuration.CONSENSUS_STREAM_ID_DEFAULT;
    private static final int POLL_LIMIT = 100;

    private final List<GroupMembers.Member> others;
    private final long term;
    private final PeerLogs peerLogs;
    private final AeronStreams streams;
    private final InboundStream inbound;
    private final Map<GroupMembers.Member, OutboundStream> outbound = new HashMap<>();
    private final ExpandableArrayBuffer request = new ExpandableArrayBuffer();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final NewLeadershipTermDecoder response = new NewLeadershipTermDecoder();
    private final CanvassPositionDecoder report = new CanvassPositionDecoder();
    private long resolveNs = System.nanoTime();
    private LeaderLogInfo leaderInfo;

    /**
     * Connects to the local media driver.
     *
     * @param members        all coordinators.
     * @param self           the local coordinator, whose consensus module must not be running.
     * @param term           the newest term in the local log, or {@link #NO_TERM}.
     * @param aeronDirectory the directory of the local media driver.
     */
    Canvass(final GroupMembers members, final GroupMembers.Member self, final long term, final String aeronDirectory)
    {
        others = members.all().stream().filter((member) -> !member.equals(self)).toList();
        this.term = term;
        peerLogs = new PeerLogs(members.all().size(), CoordinatorContexts.HEARTBEAT_TIMEOUT_NS);
        new CanvassPositionEncoder().wrapAndApplyHeader(request, 0, new MessageHeaderEncoder())
            .logLeadershipTermId(term)
            .logPosition(0) // The leader would count a real position towards its quorum.
            .leadershipTermId(term)
            .followerMemberId(self.id())
            .protocolVersion(ConsensusModule.Configuration.PROTOCOL_SEMANTIC_VERSION);
        streams =
            AeronStreams.connect(aeronDirectory, "belay-group-return", Connector.TIMEOUT_NS, Loggers.debugHandler(Canvass.class));
        try
        {
            inbound = streams.inbound(Channels.udp(self.consensusEndpoint()), STREAM_ID, SourceListener.NONE);
        }
        catch (final RuntimeException ex)
        {
            streams.close();
            throw ex;
        }
    }

    /** Sends the requests, waits briefly, and reads what has arrived. */
    void exchange()
    {
        if (System.nanoTime() - resolveNs >= 0)
        {
            others.stream().filter((member) -> !outbound.containsKey(member)).forEach(this::open);
            resolveNs = System.nanoTime() + RESOLVE_RETRY_NS;
        }

        outbound.forEach((member, stream) ->
        {
            // A candidate would count an empty coordinator as a supporter, and hold one futile ballot after another.
            if (NO_TERM != term || !peerLogs.hasLog(member.id(), System.nanoTime()))
            {
                stream.offer(request, 0, MessageHeaderEncoder.ENCODED_LENGTH + CanvassPositionEncoder.BLOCK_LENGTH);
            }
        });
        LockSupport.parkNanos(RETRY_NS);
        inbound.poll(this::onMessage, POLL_LIMIT);
    }

    /** Returns the leader's response, or null if there is none yet. */
    LeaderLogInfo leaderInfo()
    {
        return leaderInfo;
    }

    /** Returns what the coordinators without a leader have reported. */
    PeerLogs peerLogs()
    {
        return peerLogs;
    }

    private void open(final GroupMembers.Member member)
    {
        try
        {
            outbound.put(member, streams.outbound(Connector.requestChannel(member.consensusEndpoint()), STREAM_ID));
        }
        catch (final AeronException ignore)
        {
            // The coordinator's host name cannot be resolved.
        }
    }

    /** Ignores all other consensus messages that are addressed to the local coordinator. */
    private boolean onMessage(final DirectBuffer buffer, final int offset, final int length, final int sourceId)
    {
        header.wrap(buffer, offset);
        if (MessageHeaderDecoder.SCHEMA_ID != header.schemaId())
        {
            return true;
        }

        if (NewLeadershipTermDecoder.TEMPLATE_ID == header.templateId() &&
            response.wrapAndApplyHeader(buffer, offset, header).logLeadershipTermId() == term &&
            (NO_TERM != term || isLeaderLogOnQuorum()))
        {
            leaderInfo = new LeaderLogInfo(response.leaderMemberId(), response.leaderRecordingId(),
                response.leadershipTermId() > term ? response.nextTermBaseLogPosition() : Long.MAX_VALUE,
                response.commitPosition());
        }
        else if (CanvassPositionDecoder.TEMPLATE_ID == header.templateId())
        {
            final int memberId = report.wrapAndApplyHeader(buffer, offset, header).followerMemberId();
            if (others.stream().anyMatch((member) -> member.id() == memberId))
            {
                peerLogs.onReport(memberId, NO_TERM != report.logLeadershipTermId(), System.nanoTime());
            }
        }

        return true;
    }

    /**
     * A new leader responds before its followers have copied its log. If an empty coordinator joined then and the leader failed,
     * it could elect a follower that is still stale.
     */
    private boolean isLeaderLogOnQuorum()
    {
        return response.commitPosition() >= response.termBaseLogPosition();
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(inbound, streams);
    }
}
