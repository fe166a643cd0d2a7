package io.belay.simulator;

import java.nio.ByteOrder;
import java.util.Arrays;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import io.belay.sbe.client.CommandAnswerDecoder;
import io.belay.sbe.client.MessageHeaderDecoder;
import io.belay.sbe.client.SnapshotPutAnswerDecoder;
import io.belay.sbe.kv.KvStatusDecoder;
import io.belay.sbe.reader.ReadEndDecoder;
import io.belay.wire.Entry;

/**
 * Removes the human-readable text from replies before they are hashed. The hash of a run shows that behaviour is unchanged, so
 * it must not depend on how a message is worded.
 */
final class ReplyText
{
    /** In a KvStatus, {@code trouble} follows the variable-length fields {@code state}, {@code node} and {@code market}. */
    private static final int FIELDS_BEFORE_TROUBLE = 3;

    private ReplyText()
    {
    }

    /** Returns a copy of the message without its text and the text's length, or the message itself if its type has no text. */
    static byte[] strip(final byte[] message)
    {
        if (message.length < MessageHeaderDecoder.ENCODED_LENGTH)
        {
            return message;
        }

        return switch (Entry.templateId(new UnsafeBuffer(message), 0))
        {
            case CommandAnswerDecoder.TEMPLATE_ID, SnapshotPutAnswerDecoder.TEMPLATE_ID, ReadEndDecoder.TEMPLATE_ID ->
                withoutField(message, 0);
            case KvStatusDecoder.TEMPLATE_ID -> withoutField(message, FIELDS_BEFORE_TROUBLE);
            default -> message;
        };
    }

    /** Removes the variable-length field with the given index from a message that has no repeating groups. */
    private static byte[] withoutField(final byte[] message, final int index)
    {
        final DirectBuffer buffer = new UnsafeBuffer(message);
        int start = MessageHeaderDecoder.ENCODED_LENGTH + new MessageHeaderDecoder().wrap(buffer, 0).blockLength();
        for (int i = 0; i < index; i++)
        {
            start = endOfField(buffer, start);
        }

        final int end = endOfField(buffer, start);
        final byte[] stripped = Arrays.copyOf(message, message.length - (end - start));
        System.arraycopy(message, end, stripped, start, message.length - end);

        return stripped;
    }

    private static int endOfField(final DirectBuffer buffer, final int start)
    {
        return start + Integer.BYTES + buffer.getInt(start, ByteOrder.LITTLE_ENDIAN);
    }
}
