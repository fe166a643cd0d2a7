package io.belay.replication;

import io.belay.replication.client.ClientSession;
import io.belay.replication.client.ClientSessions;
import io.belay.replication.log.MalformedMessages;
import io.belay.sbe.client.CommandRequestDecoder;
import io.belay.sbe.client.MessageHeaderDecoder;
import io.belay.sbe.client.OpenMarketDecoder;
import io.belay.sbe.client.OpenRemoteSessionDecoder;
import io.belay.sbe.client.OpenSessionDecoder;
import io.belay.sbe.client.SnapshotPutDecoder;
import io.belay.transport.MessageHandler;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.MessageGuard;
import org.agrona.DirectBuffer;

import java.nio.ByteOrder;
import java.util.function.Supplier;

/**
 * Prevents a remote client from impersonating a local one, which may issue operator commands. The client secret authorises
 * appends only, and only in the sessions that its holder has opened: session ids are easy to guess.
 */
final class RemoteRequestFilter implements MessageHandler
{
    private final MessageHandler delegate;
    private final ClientSessions sessions;
    private final MalformedMessages malformedMessages;
    private final SenderAuthentication authentication;
    private final Supplier<String> senderName;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final CommandRequestDecoder command = new CommandRequestDecoder();

    RemoteRequestFilter(
        final MessageHandler delegate,
        final ClientSessions sessions,
        final MalformedMessages malformedMessages,
        final SenderAuthentication authentication,
        final Supplier<String> senderName)
    {
        this.authentication = authentication;
        this.senderName = senderName;
        this.delegate = delegate;
        this.sessions = sessions;
        this.malformedMessages = malformedMessages;
    }

    @Override
    public boolean onMessage(final DirectBuffer buffer, final int offset, final int length, final int sourceId)
    {
        if (length >= MessageHeaderDecoder.ENCODED_LENGTH && isLocalOnly(buffer, offset, length))
        {
            malformedMessages.add("a remote client", "a request that only local clients may send");

            return true;
        }

        final String sender = senderName.get();
        if (!sender.isEmpty() && !isInOwnSession(buffer, offset, length, sourceId))
        {
            malformedMessages.add("a remote client", "a request in a session that it has not opened");

            return true;
        }

        if (!authentication.authenticate(buffer, offset, length, sender))
        {
            malformedMessages.add("a remote client", "a frame or snapshot that only the replicas of a state machine may send");
            return true;
        }

        return delegate.onMessage(buffer, offset, length, sourceId);
    }

    /** A request with an unknown session is let through, and is ignored later. A snapshot would be stored without a session. */
    private boolean isInOwnSession(final DirectBuffer buffer, final int offset, final int length, final int sourceId)
    {
        final int templateId = length < MessageHeaderDecoder.ENCODED_LENGTH ? 0 : Entry.templateId(buffer, offset);
        // In all other requests, the session is the first field.
        final int sessionOffset = MessageHeaderDecoder.ENCODED_LENGTH +
            (OpenMarketDecoder.TEMPLATE_ID == templateId ? OpenMarketDecoder.clientSessionEncodingOffset() : 0);
        if (OpenRemoteSessionDecoder.TEMPLATE_ID == templateId || length < sessionOffset + Long.BYTES)
        {
            return true;
        }

        final ClientSession session = sessions.get(buffer.getLong(offset + sessionOffset, ByteOrder.LITTLE_ENDIAN));

        return null == session ? SnapshotPutDecoder.TEMPLATE_ID != templateId : session.isFromRemote(sourceId);
    }

    /**
     * Returns whether only local clients may send a message. A command in a remote session is let through, so that its sender
     * receives a refusal with the reason.
     */
    private boolean isLocalOnly(final DirectBuffer buffer, final int offset, final int length)
    {
        final int templateId = Entry.templateId(buffer, offset);
        if (CommandRequestDecoder.TEMPLATE_ID == templateId && Defect.NONE == MessageGuard.check(buffer, offset, length))
        {
            final ClientSession session = sessions.get(command.wrapAndApplyHeader(buffer, offset, header).clientSession());

            return null != session && !session.isRemote;
        }

        return OpenSessionDecoder.TEMPLATE_ID == templateId;
    }
}
