package io.belay.replication;

import io.belay.replication.client.ClientSession;
import io.belay.replication.client.ClientSessions;
import io.belay.replication.log.MalformedMessages;
import io.belay.sbe.client.CommandRequestDecoder;
import io.belay.sbe.client.MessageHeaderDecoder;
import io.belay.sbe.client.OpenSessionDecoder;
import io.belay.transport.MessageHandler;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.MessageGuard;
import org.agrona.DirectBuffer;

import java.util.function.Supplier;

/**
 * Prevents a remote client from impersonating a local one, which may issue operator commands. The client secret authorises
 * appends only.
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

        if (!authentication.authenticate(buffer, offset, length, senderName.get()))
        {
            malformedMessages.add("a remote client", "a frame or snapshot that only the replicas of a state machine may send");
            return true;
        }

        return delegate.onMessage(buffer, offset, length, sourceId);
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
