package io.belay.coordination.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.function.Supplier;

import io.belay.sbe.group.BooleanType;
import io.belay.sbe.group.MessageHeaderEncoder;
import io.belay.sbe.group.StatePartDecoder;
import io.belay.sbe.group.StatePartEncoder;
import io.belay.transport.AcceptedSecrets;
import io.belay.transport.OutboundStream;
import org.agrona.ExpandableArrayBuffer;

/**
 * The StatePart by which a node or coordinator tells which secrets it accepts. It precedes each answer to a StateRequest. Its
 * offset is one that no answer reaches, so earlier versions ignore it. Not thread-safe.
 */
public final class SecretsPart
{
    private static final long OFFSET = Integer.MAX_VALUE;

    private final String name;
    private final Supplier<AcceptedSecrets> secrets;
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();

    /**
     * @param name    of the node or coordinator.
     * @param secrets returns null if they are unknown.
     */
    public SecretsPart(final String name, final Supplier<AcceptedSecrets> secrets)
    {
        this.name = name;
        this.secrets = secrets;
    }

    /** Sends the part, if the secrets are known. Returns false on back pressure. */
    boolean offer(final OutboundStream stream)
    {
        final AcceptedSecrets accepted = secrets.get();
        if (null == accepted)
        {
            return true;
        }

        final byte[] text = accepted.text().getBytes(UTF_8);
        final StatePartEncoder part = new StatePartEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder());
        part.partOffset(OFFSET).wholeLength(0).current(BooleanType.F).leaderName(name).putBytes(text, 0, text.length);

        return stream.offer(buffer, 0, part.limit());
    }

    /** Returns whether a part is of this kind. */
    static boolean matches(final StatePartDecoder part)
    {
        return OFFSET == part.partOffset();
    }

    /**
     * @param part whose name has been read.
     * @return null if it is malformed.
     */
    static AcceptedSecrets decode(final StatePartDecoder part)
    {
        final byte[] text = new byte[part.bytesLength()];
        part.getBytes(text, 0, text.length);

        return AcceptedSecrets.parse(new String(text, UTF_8));
    }
}
