package io.belay.replication;

import io.belay.replication.client.Append;
import io.belay.replication.client.ClientRequests;
import io.belay.replication.client.ClientSession;
import io.belay.replication.client.SessionRequest;
import io.belay.replication.log.MalformedMessages;
import io.belay.replication.log.OperatorCommand;
import io.belay.replication.term.OperatorCommands;
import io.belay.sbe.client.AppendBatchDecoder;
import io.belay.sbe.client.AppendDecoder;
import io.belay.sbe.client.BooleanType;
import io.belay.sbe.client.CloseSessionDecoder;
import io.belay.sbe.client.CommandRequestDecoder;
import io.belay.sbe.client.HeldRequestDecoder;
import io.belay.sbe.client.MessageHeaderDecoder;
import io.belay.sbe.client.OpenMarketDecoder;
import io.belay.sbe.client.OpenRemoteSessionDecoder;
import io.belay.sbe.client.OpenSessionDecoder;
import io.belay.sbe.client.RefusalCode;
import io.belay.sbe.client.SessionFeaturesDecoder;
import io.belay.sbe.client.SnapshotPutDecoder;
import io.belay.transport.HostAddress;
import io.belay.transport.MessageHandler;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.FrameBatch;
import io.belay.wire.MessageGuard;
import org.agrona.DirectBuffer;

/**
 * Decodes the messages that clients send to their node, and dispatches them.
 */
final class ClientAdapter implements MessageHandler
{
    private static final int APPEND_BYTES_OFFSET =
        MessageHeaderDecoder.ENCODED_LENGTH + AppendDecoder.BLOCK_LENGTH + AppendDecoder.bytesHeaderLength();

    private final ClientRequests clients;
    private final OperatorCommands commands;
    private final MalformedMessages malformedMessages;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final OpenSessionDecoder openSession = new OpenSessionDecoder();
    private final OpenRemoteSessionDecoder openRemoteSession = new OpenRemoteSessionDecoder();
    private final OpenMarketDecoder openMarket = new OpenMarketDecoder();
    private final AppendDecoder appendDecoder = new AppendDecoder();
    private final AppendBatchDecoder batch = new AppendBatchDecoder();
    private final Append append = new Append();
    private final CommandRequestDecoder command = new CommandRequestDecoder();
    private final HeldRequestDecoder heldRequest = new HeldRequestDecoder();
    private final SessionFeaturesDecoder features = new SessionFeaturesDecoder();
    private final CloseSessionDecoder closeSession = new CloseSessionDecoder();
    private OwnerSnapshots snapshots;
    private boolean acceptsRemoteClients;
    private long extraAppendCount;

    ClientAdapter(final ClientRequests clients, final OperatorCommands commands, final MalformedMessages malformedMessages)
    {
        this.clients = clients;
        this.commands = commands;
        this.malformedMessages = malformedMessages;
    }

    void snapshots(final OwnerSnapshots handler)
    {
        snapshots = handler;
    }

    /** Starts accepting sessions from clients on other machines. */
    void acceptRemoteClients()
    {
        acceptsRemoteClients = true;
    }

    @Override
    public boolean onMessage(final DirectBuffer buffer, final int offset, final int length, final int sourceId)
    {
        final Defect defect = MessageGuard.check(buffer, offset, length);
        if (Defect.NONE != defect)
        {
            malformedMessages.add("a client", defect.name());
            if (Defect.NEWER_VERSION == defect)
            {
                onNewerVersion(buffer, offset, length, sourceId);
            }

            return true;
        }

        return switch (Entry.templateId(buffer, offset))
        {
            case AppendDecoder.TEMPLATE_ID -> onAppend(buffer, offset, length);
            case AppendBatchDecoder.TEMPLATE_ID -> onAppendBatch(buffer, offset, length);
            default -> clients.flush(sourceId) && onRequest(buffer, offset, length, sourceId);
        };
    }

    private boolean onRequest(final DirectBuffer buffer, final int offset, final int length, final int sourceId)
    {
        return switch (Entry.templateId(buffer, offset))
        {
            case OpenSessionDecoder.TEMPLATE_ID -> onOpenSession(buffer, offset, sourceId);
            case OpenRemoteSessionDecoder.TEMPLATE_ID -> onOpenRemoteSession(buffer, offset, sourceId);
            case OpenMarketDecoder.TEMPLATE_ID -> onOpenMarket(buffer, offset);
            case CommandRequestDecoder.TEMPLATE_ID -> onCommand(buffer, offset);
            case SnapshotPutDecoder.TEMPLATE_ID -> onSnapshotPut(buffer, offset, length);
            case HeldRequestDecoder.TEMPLATE_ID -> onHeldRequest(buffer, offset);
            case SessionFeaturesDecoder.TEMPLATE_ID -> onFeatures(buffer, offset);
            case CloseSessionDecoder.TEMPLATE_ID -> onCloseSession(buffer, offset);
            default ->
            {
                malformedMessages.add("a client", "unexpected message type");
                yield true;
            }
        };
    }

    private boolean onAppend(final DirectBuffer buffer, final int offset, final int length)
    {
        appendDecoder.wrapAndApplyHeader(buffer, offset, header);
        append.wrap(appendDecoder, buffer, offset + APPEND_BYTES_OFFSET, length - APPEND_BYTES_OFFSET);

        return clients.onAppend(appendDecoder.clientSession(), appendDecoder.marketId(), append);
    }

    private boolean onAppendBatch(final DirectBuffer buffer, final int offset, final int length)
    {
        long count = 0;
        boolean hasEmptyRun = false;
        for (final AppendBatchDecoder.RunsDecoder run : batch.wrapAndApplyHeader(buffer, offset, header).runs())
        {
            count += run.appendCount();
            hasEmptyRun |= 0 == run.appendCount();
        }

        final int payloadsLength = batch.payloadsLength();
        final int payloadsOffset = offset + length - payloadsLength;
        if (0 == count || hasEmptyRun || length > FrameBatch.LENGTH_MAX || batch.clientSequence() > Long.MAX_VALUE - count ||
            count != FrameBatch.countPayloads(buffer, payloadsOffset, payloadsLength, Integer.BYTES))
        {
            malformedMessages.add("a client", "a batch with an invalid count or length");

            return true;
        }

        final boolean isAccepted = clients.onAppendBatch(batch.sbeRewind(), payloadsOffset, payloadsLength);
        extraAppendCount += isAccepted ? count - 1 : 0;

        return isAccepted;
    }

    /** Returns the number of appends received in batches, not counting the first append of each batch. */
    long extraAppendCount()
    {
        return extraAppendCount;
    }

    /**
     * Rejects an OpenSession of a newer schema version. Its leading fields are at the same offsets in every version, which is
     * enough to address the response.
     */
    private void onNewerVersion(final DirectBuffer buffer, final int offset, final int length, final int sourceId)
    {
        header.wrap(buffer, offset);
        if (OpenSessionDecoder.TEMPLATE_ID == header.templateId() &&
            OpenSessionDecoder.SCHEMA_ID == header.schemaId() &&
            length >= MessageHeaderDecoder.ENCODED_LENGTH + OpenSessionDecoder.BLOCK_LENGTH)
        {
            openSession.wrap(
                buffer,
                offset + MessageHeaderDecoder.ENCODED_LENGTH,
                OpenSessionDecoder.BLOCK_LENGTH,
                OpenSessionDecoder.SCHEMA_VERSION);
            clients.onOpenSession(
                new SessionRequest(openSession.correlationId(), 0, false, openSession.responseStreamId(),
                    "(newer version)", sourceId),
                RefusalCode.UNSUPPORTED_VERSION);
        }
    }

    private boolean onOpenSession(final DirectBuffer buffer, final int offset, final int sourceId)
    {
        openSession.wrapAndApplyHeader(buffer, offset, header);
        clients.onOpenSession(
            new SessionRequest(openSession.correlationId(), openSession.clientId(),
                BooleanType.T == openSession.newClient(), openSession.responseStreamId(), openSession.name(), sourceId),
            RefusalCode.NONE);

        return true;
    }

    /**
     * Opens a session for a remote client. Only a numeric address and port are passed to the media driver: a host name would
     * block the driver on name resolution, and arbitrary text could inject channel parameters.
     */
    private boolean onOpenRemoteSession(final DirectBuffer buffer, final int offset, final int sourceId)
    {
        openRemoteSession.wrapAndApplyHeader(buffer, offset, header);
        final String endpoint = openRemoteSession.endpoint();
        if (acceptsRemoteClients && HostAddress.isNumeric(endpoint))
        {
            clients.onOpenSession(
                new SessionRequest(openRemoteSession.correlationId(), openRemoteSession.clientId(),
                    BooleanType.T == openRemoteSession.newClient(), 0, openRemoteSession.name(), sourceId, endpoint),
                RefusalCode.NONE);
        }
        else
        {
            malformedMessages.add("a remote client was rejected: " + (acceptsRemoteClients ?
                "its response endpoint is not a numeric address and port" : "this node does not listen for remote clients"));
        }

        return true;
    }

    private boolean onOpenMarket(final DirectBuffer buffer, final int offset)
    {
        openMarket.wrapAndApplyHeader(buffer, offset, header);

        return clients.onOpenMarket(
            openMarket.clientSession(),
            openMarket.correlationId(),
            openMarket.marketId(),
            openMarket.incarnation(),
            openMarket.name());
    }

    private boolean onCommand(final DirectBuffer buffer, final int offset)
    {
        command.wrapAndApplyHeader(buffer, offset, header);
        final ClientSession session = clients.session(command.clientSession());
        if (null == session)
        {
            return true;
        }

        if (!commands.accepts(session))
        {
            return false;
        }

        commands.onCommand(session, OperatorCommand.of(command));

        return true;
    }

    private boolean onSnapshotPut(final DirectBuffer buffer, final int offset, final int length)
    {
        if (null == snapshots)
        {
            malformedMessages.add("a client", "a snapshot upload, but this node does not store snapshots");
        }
        else
        {
            snapshots.onPut(buffer, offset, length);
        }

        return true;
    }

    private boolean onFeatures(final DirectBuffer buffer, final int offset)
    {
        features.wrapAndApplyHeader(buffer, offset, header);
        clients.onFeatures(features.clientSession(), features.features());

        return true;
    }

    private boolean onHeldRequest(final DirectBuffer buffer, final int offset)
    {
        clients.onHeldRequest(heldRequest.wrapAndApplyHeader(buffer, offset, header).clientSession());

        return true;
    }

    private boolean onCloseSession(final DirectBuffer buffer, final int offset)
    {
        closeSession.wrapAndApplyHeader(buffer, offset, header);
        clients.onCloseSession(closeSession.clientSession());

        return true;
    }
}
