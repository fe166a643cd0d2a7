package io.belay.wire;

import io.belay.support.api.PublicApi;
import org.agrona.DirectBuffer;

/**
 * Validates a message before it is passed to its generated SBE decoder.
 * <p>
 * The decoders trust the lengths and values that they read. A result of {@link Defect#NONE} guarantees that the template's
 * decoder reads nothing outside the message, that every enum field has a defined value, and that the message's length matches its
 * contents. The receiver must still check the meaning of the values, and verify an entry's checksum with {@link Crc32c}.
 * <p>
 * Thread-safe and non-blocking. Allocates nothing after the first call, which loads the schemas.
 * <pre>{@code
 * if (Defect.NONE == MessageGuard.check(buffer, offset, length) && Entry.WAL_FRAME == Entry.templateId(buffer, offset))
 * {
 *     walFrameDecoder.wrapAndApplyHeader(buffer, offset, messageHeaderDecoder);
 * }
 * }</pre>
 */
@PublicApi
public final class MessageGuard
{
    private MessageGuard()
    {
    }

    /**
     * Validates the structure of a message of any of Belay's schemas.
     *
     * @param buffer buffer that contains the message; not retained.
     * @param offset offset of the message header in the buffer.
     * @param length length of the message in bytes, including its header.
     * @return the first problem found, or {@link Defect#NONE}. Never {@link Defect#WRONG_CRC}.
     */
    public static Defect check(final DirectBuffer buffer, final int offset, final int length)
    {
        if (length < Entry.HEADER_LENGTH)
        {
            return Defect.TRUNCATED;
        }

        final int schemaId = Entry.schemaId(buffer, offset);
        final int newestVersion = MessageLayouts.newestVersion(schemaId);
        if (MessageLayouts.NO_SCHEMA == newestVersion)
        {
            return Defect.WRONG_SCHEMA;
        }

        // Checked before the template, so that a template added by a newer version is reported as NEWER_VERSION.
        if (Entry.version(buffer, offset) > newestVersion)
        {
            return Defect.NEWER_VERSION;
        }

        final MessageLayout form = MessageLayouts.of(schemaId, Entry.templateId(buffer, offset));

        return null == form ? Defect.UNKNOWN_TEMPLATE : form.check(buffer, offset, length);
    }
}
