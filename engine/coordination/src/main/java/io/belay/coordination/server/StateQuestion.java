package io.belay.coordination.server;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.aeron.archive.client.AeronArchive;
import io.aeron.exceptions.AeronException;
import io.belay.coordination.CoordinationState;
import io.belay.coordination.cluster.GroupMembers;
import io.belay.sbe.group.BooleanType;
import io.belay.sbe.group.MessageHeaderDecoder;
import io.belay.sbe.group.MessageHeaderEncoder;
import io.belay.sbe.group.StatePartDecoder;
import io.belay.sbe.group.StateRequestEncoder;
import io.belay.transport.AcceptedSecrets;
import io.belay.transport.AeronStreams;
import io.belay.transport.Channels;
import io.belay.transport.HostAddress;
import io.belay.transport.InboundStream;
import io.belay.transport.OutboundStream;
import io.belay.transport.SourceListener;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.MessageGuard;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/**
 * Asks one member what it knows, again and again. The answers come to a port that firewalls may know, and to any other one:
 * somebody else may use the first, and there a member of an earlier version is not told from the others. Of one thread.
 */
final class StateQuestion implements AutoCloseable
{
    /** Of the machine where somebody asks, followed by the host. */
    static final String ANSWER_PORT = ":20126";

    private static final long REPEAT_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long AGAIN_NS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final int MTU_BYTES = 1408;
    private static final int TERM_BYTES = 1 << 16;
    private static final int PARTS_MAX = 10;

    private final GroupMembers.Member member;
    private final CoordinationState state;
    /** Its archive listens also while the member does not run yet. */
    private final OutboundStream door;
    private final OutboundStream questions;
    private final List<Answers> places = new ArrayList<>();
    private long askNs = System.nanoTime();
    private boolean isAnswered;
    private boolean isCurrent;
    private String leaderName = "";
    private AcceptedSecrets secrets;

    /**
     * @param member      to ask.
     * @param endpoint    of its archive.
     * @param memberCount of the group.
     * @param streams     to ask with.
     * @param answers     port that firewalls may know, behind a colon; with a host where other streams listen there, too.
     * @throws IOException when there is no way to it.
     */
    StateQuestion(
        final GroupMembers.Member member,
        final String endpoint,
        final int memberCount,
        final AeronStreams streams,
        final String answers) throws IOException
    {
        this.member = member;
        state = new CoordinationState(memberCount);
        final String own = HostAddress.ownTowards(endpoint);
        final InboundStream any = streams.inbound(Channels.udp(own + ":0"), StateDesk.ANSWER_STREAM_ID, SourceListener.NONE);
        places.add(new Answers(any, streams.endpointOf(any)));
        try
        {
            final String place = answers.startsWith(":") ? own + answers : answers;
            places.add(new Answers(
                streams.inbound(Channels.udp(place, StateDesk.answerSession(member)), StateDesk.ANSWER_STREAM_ID,
                    SourceListener.NONE),
                own + answers.substring(answers.lastIndexOf(':'))));
        }
        catch (final AeronException ignore)
        {
            // Somebody else uses that port.
        }

        final String channel = Channels.udp(endpoint, MTU_BYTES, TERM_BYTES);
        door = streams.outbound(channel, AeronArchive.Configuration.CONTROL_STREAM_ID_DEFAULT);
        questions = streams.outbound(channel, StateDesk.REQUEST_STREAM_ID);
    }

    /** For another look, by the same streams: what was answered before counts no more. */
    void begin()
    {
        places.forEach(Answers::poll);
        isAnswered = false;
        isCurrent = false;
        leaderName = "";
        secrets = null;
        askNs = System.nanoTime();
    }

    void work()
    {
        final long nowNs = System.nanoTime();
        if (nowNs - askNs >= 0)
        {
            places.forEach(Answers::ask);
            askNs = nowNs + (questions.isConnected() ? REPEAT_NS : AGAIN_NS);
        }

        places.forEach(Answers::poll);
    }

    /** What comes to one port. */
    private final class Answers
    {
        private final InboundStream stream;
        private final ExpandableArrayBuffer question = new ExpandableArrayBuffer();
        private final int length;
        private final ExpandableArrayBuffer parts = new ExpandableArrayBuffer();
        private int partsLength;

        Answers(final InboundStream stream, final String place)
        {
            this.stream = stream;
            final StateRequestEncoder request =
                new StateRequestEncoder().wrapAndApplyHeader(question, 0, new MessageHeaderEncoder());
            request.endpoint(place);
            length = MessageHeaderEncoder.ENCODED_LENGTH + request.encodedLength();
        }

        void ask()
        {
            questions.offer(question, 0, length); // It is repeated.
        }

        void poll()
        {
            stream.poll(this::onPart, PARTS_MAX);
        }

        private boolean onPart(final DirectBuffer message, final int offset, final int messageLength, final int sourceId)
        {
            if (Defect.NONE == MessageGuard.check(message, offset, messageLength) &&
                StatePartDecoder.TEMPLATE_ID == Entry.templateId(message, offset))
            {
                take(new StatePartDecoder().wrapAndApplyHeader(message, offset, new MessageHeaderDecoder()));
            }

            return true;
        }

        private void take(final StatePartDecoder part)
        {
            partsLength = 0 == part.partOffset() ? 0 : partsLength;
            if (SecretsPart.matches(part))
            {
                part.skipLeaderName();
                secrets = SecretsPart.decode(part);
            }
            else if (partsLength == part.partOffset())
            {
                leaderName = part.leaderName();
                partsLength += part.getBytes(parts, partsLength, part.bytesLength());
                if (partsLength == part.wholeLength())
                {
                    state.restore(parts, 0, partsLength);
                    isCurrent = BooleanType.T == part.current();
                    isAnswered = true;
                    askNs = System.nanoTime() + AGAIN_NS;
                }
            }
        }
    }

    GroupMembers.Member member()
    {
        return member;
    }

    boolean isReached()
    {
        return isAnswered || door.isConnected();
    }

    boolean isAnswered()
    {
        return isAnswered;
    }

    /** Whether it leads, and has told all that the group had decided. */
    boolean isCurrent()
    {
        return isCurrent;
    }

    /** As it knows it; empty for nobody. */
    String leaderName()
    {
        return leaderName;
    }

    /** Returns null if the member has not told them. */
    AcceptedSecrets secrets()
    {
        return secrets;
    }

    CoordinationState state()
    {
        return state;
    }

    @Override
    public void close()
    {
        places.forEach((place) -> CloseHelper.quietClose(place.stream));
        CloseHelper.quietCloseAll(door, questions);
    }
}
