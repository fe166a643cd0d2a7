package io.belay.coordination.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.function.Function;
import java.util.function.Supplier;

import io.belay.sbe.group.BooleanType;
import io.belay.sbe.group.MessageHeaderDecoder;
import io.belay.sbe.group.MessageHeaderEncoder;
import io.belay.sbe.group.StatePartEncoder;
import io.belay.sbe.group.StateRequestDecoder;
import io.belay.sbe.group.StateSecretsEncoder;
import io.belay.transport.AcceptedSecrets;
import io.belay.transport.Connector;
import io.belay.transport.InboundStream;
import io.belay.transport.MessageHandler;
import io.belay.transport.OutboundStream;
import io.belay.transport.ServerSession;
import io.belay.transport.SessionTable;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.MessageGuard;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.NanoClock;

/**
 * Serves each {@link StatusRequest} to a node or coordinator: sends the accepted secrets, then the status in parts. Not
 * thread-safe.
 */
public final class StatusServer implements AutoCloseable
{
    private static final int REQUESTS_MAX = 64;

    private final String name;
    private final InboundStream requests;
    private final Function<String, Session> opener;
    private final Supplier<AcceptedSecrets> secrets;
    private final Source source;
    private final NanoClock clock;
    private final int partBytes;
    private final SessionTable<Session> sessions;
    private final MessageHandler onRequest = this::onRequest;
    private final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
    private final StateRequestDecoder request = new StateRequestDecoder();
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final StatePartEncoder part = new StatePartEncoder();
    private final ExpandableArrayBuffer message = new ExpandableArrayBuffer();

    /** The limits of the {@link SessionTable}, and the length of a part of the status. */
    public record Limits(int sessionsMax, long timeoutNs, int partBytes)
    {
    }

    /**
     * Describes a status that has been written.
     *
     * @param isCurrent whether it includes all that happened before the request.
     * @param name      of the node, or of the coordinators' leader.
     */
    public record Status(int length, boolean isCurrent, String name)
    {
    }

    /** Supplies the status. */
    @FunctionalInterface
    public interface Source
    {
        /** Writes the status at offset 0. Returns null if a request made at the given time cannot be served yet. */
        Status write(MutableDirectBuffer target, long requestedNs);
    }

    private static final class Session extends ServerSession
    {
        private final ExpandableArrayBuffer bytes = new ExpandableArrayBuffer();
        private boolean isResponsePending;
        /** The status that is being sent, or null. */
        private Status status;
        private int sentLength;

        Session(final OutboundStream replies)
        {
            super(replies);
        }
    }

    /**
     * Creates the server.
     *
     * @param name     the name of the node or coordinator.
     * @param requests the request stream, which is closed with the server.
     * @param streams  opens a stream to a client's endpoint.
     * @param secrets  returns the secrets that the local media driver accepts, or null if they are unknown.
     */
    public StatusServer(
        final String name,
        final Limits limits,
        final InboundStream requests,
        final Function<String, OutboundStream> streams,
        final Supplier<AcceptedSecrets> secrets,
        final Source source,
        final NanoClock clock)
    {
        this.name = name;
        this.requests = Connector.limitToShortRequests(requests);
        this.secrets = secrets;
        this.source = source;
        this.clock = clock;
        opener = streams.andThen(Session::new);
        partBytes = limits.partBytes();
        sessions = new SessionTable<>(limits.sessionsMax(), limits.timeoutNs());
    }

    /** Polls for requests and sends pending responses. Returns the number of requests received and parts sent. */
    public int doWork()
    {
        int work = requests.poll(onRequest, REQUESTS_MAX);
        for (int i = 0; i < sessions.size(); i++)
        {
            work += respond(sessions.get(i));
        }

        sessions.expire(clock.nanoTime());

        return work;
    }

    /** Returns whether a request that is younger than the given age still awaits its response. */
    public boolean hasPendingResponse(final long ageNs)
    {
        for (int i = 0; i < sessions.size(); i++)
        {
            if (sessions.get(i).isResponsePending && clock.nanoTime() - sessions.get(i).lastReceivedNs() < ageNs)
            {
                return true;
            }
        }

        return false;
    }

    private boolean onRequest(final DirectBuffer buffer, final int offset, final int length, final int sourceId)
    {
        if (Defect.NONE == MessageGuard.check(buffer, offset, length) &&
            StateRequestDecoder.TEMPLATE_ID == Entry.templateId(buffer, offset))
        {
            final String endpoint = request.wrapAndApplyHeader(buffer, offset, headerDecoder).endpoint();
            final Session session = sessions.findOrOpen(endpoint, clock.nanoTime(), opener);
            if (null != session)
            {
                session.isResponsePending = true;
            }
        }

        return true;
    }

    private int respond(final Session session)
    {
        if (session.isResponsePending && null == session.status && session.replies().isConnected())
        {
            session.status = source.write(session.bytes, session.lastReceivedNs());
            session.sentLength = 0;
        }

        int count = 0;
        while (null != session.status && (session.sentLength > 0 || sendSecrets(session)) && sendPart(session))
        {
            count++;
        }

        return count;
    }

    private boolean sendSecrets(final Session session)
    {
        final AcceptedSecrets accepted = secrets.get();
        if (null == accepted)
        {
            return true;
        }

        final byte[] text = accepted.text().getBytes(UTF_8);
        final int length = new StateSecretsEncoder().wrapAndApplyHeader(message, 0, headerEncoder)
            .name(name).putLines(text, 0, text.length).limit();

        return session.replies().offer(message, 0, length);
    }

    private boolean sendPart(final Session session)
    {
        final Status status = session.status;
        final int length = Math.min(partBytes, status.length() - session.sentLength);
        part.wrapAndApplyHeader(message, 0, headerEncoder).partOffset(session.sentLength).wholeLength(status.length())
            .current(status.isCurrent() ? BooleanType.T : BooleanType.F).leaderName(status.name())
            .putBytes(session.bytes, session.sentLength, length);
        if (!session.replies().offer(message, 0, part.limit()))
        {
            return false;
        }

        session.sentLength += length;
        session.isResponsePending = session.sentLength < status.length();
        session.status = session.isResponsePending ? status : null;

        return true;
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(sessions, requests);
    }
}
