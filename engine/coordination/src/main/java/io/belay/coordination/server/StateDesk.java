package io.belay.coordination.server;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import io.belay.coordination.CurrentReads;
import io.belay.coordination.cluster.GroupMembers;
import io.belay.sbe.group.MarkEncoder;
import io.belay.sbe.group.MessageHeaderEncoder;
import io.belay.transport.AcceptedSecrets;
import io.belay.transport.Channels;
import io.belay.transport.RetryTimer;
import io.belay.transport.SourceListener;
import io.belay.transport.Streams;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.SystemNanoClock;

/**
 * Tells those who ask what this member knows: where it leads, all that the group has decided; else at once, for nobody else may
 * be left to ask.
 */
final class StateDesk implements Agent
{
    static final int REQUEST_STREAM_ID = 1201;
    static final int ANSWER_STREAM_ID = 1202;
    private static final StatusServer.Limits LIMITS = new StatusServer.Limits(50, TimeUnit.SECONDS.toNanos(3), 32 << 10);

    private final CoordinatorService service;
    private final CoordinatorLog log;
    private final BooleanSupplier isLeader;
    private final CurrentReads reads;
    private final StatusServer server;
    private final RetryTimer markRetry = new RetryTimer();
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    private long markId;

    /**
     * @param service  of this member.
     * @param log      of the group, which somebody else polls.
     * @param self     this member.
     * @param isLeader whether it leads now, as far as it knows.
     * @param reads    that tell when the local state is current.
     * @param streams  of a client with a thread of its own: the one that asks here may be held up for longer than a driver waits.
     * @param secrets  that this member's media driver accepts; null if unknown.
     */
    StateDesk(
        final CoordinatorService service,
        final CoordinatorLog log,
        final GroupMembers.Member self,
        final BooleanSupplier isLeader,
        final CurrentReads reads,
        final Streams streams,
        final Supplier<AcceptedSecrets> secrets)
    {
        this.service = service;
        this.log = log;
        this.isLeader = isLeader;
        this.reads = reads;
        server = new StatusServer(
            self.name(),
            LIMITS,
            streams.inbound(Channels.udp(self.archiveEndpoint()), REQUEST_STREAM_ID, SourceListener.NONE),
            (endpoint) -> streams.outbound(Channels.udp(endpoint, answerSession(self)), ANSWER_STREAM_ID),
            secrets,
            this::writeState,
            SystemNanoClock.INSTANCE);
    }

    /**
     * Who listens for several members at one port tells them apart by the session. Those of another group, which the command
     * before has asked, may be on the same machine, but at other ports.
     */
    static int answerSession(final GroupMembers.Member member)
    {
        return member.port() << 8 | member.id();
    }

    @Override
    public int doWork()
    {
        return server.doWork();
    }

    /** A leader answers only once it knows that its state is current. */
    private StatusServer.Status writeState(final MutableDirectBuffer target, final long requestedNs)
    {
        final int length = service.read((known) ->
        {
            reads.look(known);

            return known.snapshot(target);
        });
        final boolean leads = isLeader.getAsBoolean();
        final boolean isCurrent = reads.isCurrent(requestedNs, System.nanoTime(), System.currentTimeMillis(), leads);
        if (leads && !isCurrent)
        {
            mark();
            return null;
        }

        return new StatusServer.Status(length, isCurrent, null == log.leader() ? "" : log.leader().name());
    }

    /** All who wait share one. */
    private void mark()
    {
        final long nowNs = System.nanoTime();
        final long id = reads.mark(nowNs, System.currentTimeMillis());
        if (id != markId || markRetry.isDue(nowNs))
        {
            new MarkEncoder().wrapAndApplyHeader(buffer, 0, headerEncoder).markId(id);
            if (log.propose(buffer, 0, MessageHeaderEncoder.ENCODED_LENGTH + MarkEncoder.BLOCK_LENGTH))
            {
                markId = id;
                markRetry.onSent(nowNs);
            }
        }
    }

    @Override
    public void onClose()
    {
        server.close();
    }

    @Override
    public String roleName()
    {
        return "belay-group-desk";
    }
}
