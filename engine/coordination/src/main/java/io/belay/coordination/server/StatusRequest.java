package io.belay.coordination.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.function.BiConsumer;

import io.belay.sbe.group.MessageHeaderDecoder;
import io.belay.sbe.group.MessageHeaderEncoder;
import io.belay.sbe.group.StatePartDecoder;
import io.belay.sbe.group.StateRequestEncoder;
import io.belay.sbe.group.StateSecretsDecoder;
import io.belay.transport.AcceptedSecrets;
import io.belay.transport.InboundStream;
import io.belay.transport.OutboundStream;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.MessageGuard;
import org.agrona.ExpandableArrayBuffer;

/** Requests the status from one {@link StatusServer}, and reassembles the parts that arrive at one endpoint. Not thread-safe. */
public final class StatusRequest
{
    /** The fixed response port, which is appended to the client's address. Firewall rules may depend on it. */
    public static final String RESPONSE_PORT = ":20126";
    /** The stream on which a coordinator receives requests, at the endpoint of its archive. It discards other messages. */
    public static final int COORDINATOR_STREAM_ID = CoordinatorStatusAgent.REQUEST_STREAM_ID;

    private static final int STATUS_BYTES_MAX = 64 << 20;
    private static final int PARTS_MAX = 64;

    private final OutboundStream requests;
    private final ExpandableArrayBuffer request = new ExpandableArrayBuffer();
    private final int requestLength;
    private final ExpandableArrayBuffer status = new ExpandableArrayBuffer();
    private int statusLength;
    private AcceptedSecrets secrets;

    /**
     * Encodes the request.
     *
     * @param requests      the stream to the server. The caller closes it.
     * @param replyEndpoint the endpoint to which the server sends its response.
     */
    public StatusRequest(final OutboundStream requests, final String replyEndpoint)
    {
        this.requests = requests;
        requestLength =
            new StateRequestEncoder().wrapAndApplyHeader(request, 0, new MessageHeaderEncoder()).endpoint(replyEndpoint).limit();
    }

    /**
     * Delivers the messages that have arrived.
     *
     * @param onPart    receives each part and the name that it carries, which is that of the node or of the coordinators' leader.
     * @param onSecrets receives the name of a server and the secrets that it accepts, which are null if they cannot be parsed.
     */
    public static void poll(
        final InboundStream replies,
        final BiConsumer<String, StatePartDecoder> onPart,
        final BiConsumer<String, AcceptedSecrets> onSecrets)
    {
        replies.poll((buffer, offset, length, sourceId) ->
        {
            final boolean isValid = Defect.NONE == MessageGuard.check(buffer, offset, length);
            if (isValid && StatePartDecoder.TEMPLATE_ID == Entry.templateId(buffer, offset))
            {
                final StatePartDecoder part =
                    new StatePartDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
                onPart.accept(part.leaderName(), part);
            }
            else if (isValid && StateSecretsDecoder.TEMPLATE_ID == Entry.templateId(buffer, offset))
            {
                final StateSecretsDecoder message =
                    new StateSecretsDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
                final String name = message.name();
                final byte[] lines = new byte[message.linesLength()];
                message.getLines(lines, 0, lines.length);
                onSecrets.accept(name, AcceptedSecrets.parse(new String(lines, UTF_8)));
            }

            return true;
        }, PARTS_MAX);
    }

    /** Sends the request. Returns false if the stream did not accept it. */
    public boolean send()
    {
        return requests.offer(request, 0, requestLength);
    }

    /** Adds a part from {@link #poll}. Returns true if the part completes the status. A status with a gap is discarded. */
    public boolean onPart(final StatePartDecoder part)
    {
        final long offset = part.partOffset();
        final long end = offset + part.bytesLength();
        if ((0 != offset && statusLength != offset) || end > Math.min(part.wholeLength(), STATUS_BYTES_MAX))
        {
            return false;
        }

        statusLength = (int)end;
        status.checkLimit(statusLength);
        part.getBytes(status, (int)offset, part.bytesLength());

        return statusLength == part.wholeLength();
    }

    /** Stores the server's secrets from {@link #poll}. */
    public void onSecrets(final AcceptedSecrets accepted)
    {
        secrets = accepted;
    }

    /** Returns the buffer whose first {@link #statusLength} bytes are the status. The next part overwrites it. */
    public ExpandableArrayBuffer status()
    {
        return status;
    }

    /** Returns the length of the status that was just completed. */
    public int statusLength()
    {
        return statusLength;
    }

    /** Returns the secrets that the server has reported since {@link #forgetSecrets}, or null. */
    public AcceptedSecrets secrets()
    {
        return secrets;
    }

    /** Discards the secrets of earlier responses. */
    public void forgetSecrets()
    {
        secrets = null;
    }
}
