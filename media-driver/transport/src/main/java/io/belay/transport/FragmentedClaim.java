package io.belay.transport;

import static io.aeron.protocol.DataHeaderFlyweight.BEGIN_FLAG;
import static io.aeron.protocol.DataHeaderFlyweight.END_FLAG;
import static io.aeron.protocol.DataHeaderFlyweight.HEADER_LENGTH;

import java.util.Arrays;

import io.aeron.ChannelUri;
import io.aeron.CommonContext;
import io.aeron.ExclusivePublication;
import io.aeron.Publication;
import io.aeron.logbuffer.BufferClaim;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A claim that is longer than a datagram, so that the longest claim does not depend on the network. The caller writes into a
 * buffer, which a commit copies into consecutive fragments. These are all claimed in advance, because a commit cannot fail.
 */
final class FragmentedClaim
{
    /** Applications may rely on claims that fit this MTU if their channel sets none. */
    private static final int DEFAULT_CHANNEL_MTU_BYTES = 8192;

    private final UnsafeBuffer buffer = new UnsafeBuffer();
    private final byte[] bytes;
    private final BufferClaim[] fragments;
    private int count;

    FragmentedClaim(final ExclusivePublication publication)
    {
        final int lengthMax = promisedLength(publication);
        final boolean isNeeded = lengthMax > publication.maxPayloadLength();
        bytes = new byte[isNeeded ? lengthMax : 0];
        fragments = new BufferClaim[isNeeded ? lengthMax / publication.maxPayloadLength() + 1 : 0];
        Arrays.setAll(fragments, (i) -> new BufferClaim());
    }

    private static int promisedLength(final ExclusivePublication publication)
    {
        if (Channels.isIpc(publication.channel()))
        {
            return 0;
        }

        final boolean hasMtu = ChannelUri.parse(publication.channel()).containsKey(CommonContext.MTU_LENGTH_PARAM_NAME);

        return (hasMtu ? RemoteNode.MTU_BYTES : DEFAULT_CHANNEL_MTU_BYTES) - HEADER_LENGTH;
    }

    /** Claims all fragments or none. Returns the same results as {@link ExclusivePublication#tryClaim}. */
    long tryClaim(final ExclusivePublication publication, final int length)
    {
        final int partLength = publication.maxPayloadLength();
        final long windowBytes = publication.availableWindow();
        if (windowBytes > 0 && windowBytes <= (length - 1L) / partLength * (partLength + HEADER_LENGTH))
        {
            return Publication.BACK_PRESSURED; // Otherwise each attempt would fill the rest of the window with padding.
        }

        buffer.wrap(bytes, 0, length);
        long result = 0;
        for (int done = 0; done < length; done += partLength)
        {
            result = publication.tryClaim(Math.min(partLength, length - done), fragments[count]);
            if (result < 0)
            {
                count = Publication.CLOSED == result ? 0 : count;
                abort(); // This includes the end of a term, which a message cannot span.
                break;
            }

            count++;
        }

        return result;
    }

    boolean isOpen()
    {
        return count > 0;
    }

    /** Returns the length of the longest claim, or 0 if a single fragment is at least as long. */
    int lengthMax()
    {
        return bytes.length;
    }

    UnsafeBuffer buffer()
    {
        return buffer;
    }

    /** Commits the first fragment last, so that readers see the whole message at once. */
    void commit()
    {
        for (int i = count - 1; i >= 0; i--)
        {
            final int flags = (0 == i ? BEGIN_FLAG : 0) | (count - 1 == i ? END_FLAG : 0);
            fragments[i].flags((byte)flags).putBytes(buffer, i * fragments[0].length(), fragments[i].length()).commit();
        }

        count = 0;
    }

    void abort()
    {
        while (count > 0)
        {
            fragments[--count].abort();
        }
    }
}
