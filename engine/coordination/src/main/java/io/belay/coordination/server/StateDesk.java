package io.belay.coordination.server;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import io.aeron.exceptions.AeronException;
import io.belay.coordination.CurrentReads;
import io.belay.coordination.cluster.GroupMembers;
import io.belay.sbe.group.BooleanType;
import io.belay.sbe.group.MarkEncoder;
import io.belay.sbe.group.MessageHeaderDecoder;
import io.belay.sbe.group.MessageHeaderEncoder;
import io.belay.sbe.group.StatePartEncoder;
import io.belay.sbe.group.StateRequestDecoder;
import io.belay.transport.AcceptedSecrets;
import io.belay.transport.Channels;
import io.belay.transport.HostAddress;
import io.belay.transport.InboundStream;
import io.belay.transport.OutboundStream;
import io.belay.transport.SourceListener;
import io.belay.transport.Streams;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.MessageGuard;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.Agent;

/**
 * Tells those who ask what this member knows: where it leads, all that the group has decided; else at once, for nobody else may
 * be left to ask.
 */
final class StateDesk implements Agent
{
    static final int REQUEST_STREAM_ID = 1201;
    static final int ANSWER_STREAM_ID = 1202;
    private static final int ASKERS_MAX = 50;
    private static final int PART_BYTES = 32 << 10;
    private static final long REPEAT_NS = TimeUnit.MILLISECONDS.toNanos(100);
    /** Who asks does so again and again. */
    private static final long FORGET_NS = TimeUnit.SECONDS.toNanos(3);

    private final CoordinatorService service;
    private final CoordinatorLog log;
    private final GroupMembers.Member self;
    private final BooleanSupplier isLeader;
    private final CurrentReads reads;
    private final Streams streams;
    private final InboundStream requests;
    private final SecretsPart secrets;
    private final Map<String, Asker> askers = new HashMap<>();
    private final StateRequestDecoder request = new StateRequestDecoder();
    private final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    private long markId;
    private long markedNs;

    /**
     * @param service  of this member.
     * @param log      of the group, which somebody else polls.
     * @param self     this member.
     * @param isLeader whether it leads now, as far as it knows.
     * @param reads    that tell when the own state is current.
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
        this.secrets = new SecretsPart(self.name(), secrets);
        this.service = service;
        this.log = log;
        this.self = self;
        this.isLeader = isLeader;
        this.reads = reads;
        this.streams = streams;
        requests = streams.inbound(Channels.udp(self.archiveEndpoint()), REQUEST_STREAM_ID, SourceListener.NONE);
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
        int work = requests.poll(this::onRequest, ASKERS_MAX);
        for (final Asker asker : askers.values())
        {
            work += asker.answer();
        }

        askers.values().removeIf(Asker::isGone);

        return work;
    }

    private boolean onRequest(final DirectBuffer message, final int offset, final int length, final int sourceId)
    {
        if (Defect.NONE == MessageGuard.check(message, offset, length) &&
            StateRequestDecoder.TEMPLATE_ID == Entry.templateId(message, offset))
        {
            final String endpoint = request.wrapAndApplyHeader(message, offset, headerDecoder).endpoint();
            if (askers.containsKey(endpoint) || (HostAddress.isNumeric(endpoint) && askers.size() < ASKERS_MAX && open(endpoint)))
            {
                askers.get(endpoint).ask();
            }
        }

        return true;
    }

    private boolean open(final String endpoint)
    {
        try
        {
            askers.put(endpoint, new Asker(streams.outbound(
                Channels.udp(endpoint, answerSession(self)), ANSWER_STREAM_ID)));

            return true;
        }
        catch (final AeronException ignore)
        {
            return false; // There is no way to it.
        }
    }

    /** All who wait share one. */
    private void mark()
    {
        final long nowNs = System.nanoTime();
        final long id = reads.mark(nowNs, System.currentTimeMillis());
        if (id != markId || nowNs - markedNs > REPEAT_NS)
        {
            new MarkEncoder().wrapAndApplyHeader(buffer, 0, headerEncoder).markId(id);
            if (log.propose(buffer, 0, MessageHeaderEncoder.ENCODED_LENGTH + MarkEncoder.BLOCK_LENGTH))
            {
                markId = id;
                markedNs = nowNs;
            }
        }
    }

    /** One command, as long as it asks. */
    private final class Asker
    {
        private final OutboundStream stream;
        private final ExpandableArrayBuffer state = new ExpandableArrayBuffer();
        private long askedNs;
        private boolean isAsking;
        private boolean isCurrent;
        private int length;
        private int sentLength;

        Asker(final OutboundStream stream)
        {
            this.stream = stream;
        }

        void ask()
        {
            askedNs = System.nanoTime();
            isAsking = true;
        }

        int answer()
        {
            if (isAsking && sentLength == length)
            {
                read();
            }

            int count = 0;
            while (sentLength < length && (sentLength > 0 || sendSecrets()) && sendPart())
            {
                count++;
            }

            return count;
        }

        private void read()
        {
            final int stateLength = service.read((known) ->
            {
                reads.look(known);

                return known.snapshot(state);
            });
            final boolean leads = isLeader.getAsBoolean();
            isCurrent = reads.isCurrent(askedNs, System.nanoTime(), System.currentTimeMillis(), leads);
            if (isCurrent || !leads)
            {
                isAsking = false;
                length = stateLength;
                sentLength = 0;
            }
            else
            {
                mark();
            }
        }

        private boolean sendSecrets()
        {
            return stream.isConnected() && secrets.offer(stream);
        }

        private boolean sendPart()
        {
            final int partLength = Math.min(PART_BYTES, length - sentLength);
            final StatePartEncoder part = new StatePartEncoder().wrapAndApplyHeader(buffer, 0, headerEncoder);
            part.partOffset(sentLength).wholeLength(length).current(isCurrent ? BooleanType.T : BooleanType.F)
                .leaderName(null == log.leader() ? "" : log.leader().name()).putBytes(state, sentLength, partLength);
            final boolean isSent = stream.offer(buffer, 0, MessageHeaderEncoder.ENCODED_LENGTH + part.encodedLength());
            sentLength += isSent ? partLength : 0;

            return isSent;
        }

        boolean isGone()
        {
            final boolean isGone = System.nanoTime() - askedNs > FORGET_NS;
            if (isGone)
            {
                stream.close();
            }

            return isGone;
        }
    }

    @Override
    public String roleName()
    {
        return "belay-group-desk";
    }
}
