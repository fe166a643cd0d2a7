package io.belay.wire;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import org.agrona.DirectBuffer;

/**
 * The layout of one SBE template, used for validation: the lengths of its parts, and the offsets of its enum fields.
 * <pre>
 *  +----------------+------------+--------------------------------+----------------------+
 *  | message header | root block | groups: block length, count,   | data: length, bytes  |
 *  | 8 bytes        |            | blocks; one group after another| one after another    |
 *  +----------------+------------+--------------------------------+----------------------+
 * </pre>
 */
final class MessageLayout
{
    static final int GROUP_COUNT_MAX = 65_534; // 65,535 is SBE's null value.

    private static final int GROUP_HEADER_LENGTH = 4;
    private static final int DATA_HEADER_LENGTH = 4;

    // Each validation step returns the offset of the next part, or one of these errors.
    private static final int TRUNCATED = -1;
    private static final int WRONG_LENGTH = -2;
    private static final int WRONG_VALUE = -3;

    private final int schemaId;
    private final Block root;
    private final Block[] groups;
    private final long[] dataLengthMaxes;

    MessageLayout(final int schemaId, final Block root, final Block[] groups, final long[] dataLengthMaxes)
    {
        this.schemaId = schemaId;
        this.root = root;
        this.groups = groups;
        this.dataLengthMaxes = dataLengthMaxes;
    }

    int schemaId()
    {
        return schemaId;
    }

    /** Validates a message, which must be at least as long as the message header. */
    Defect check(final DirectBuffer buffer, final int offset, final int length)
    {
        int next = afterRoot(buffer, offset, length);

        for (int i = 0; i < groups.length && next >= 0; i++)
        {
            next = afterGroup(groups[i], buffer, offset, length, next);
        }

        for (int i = 0; i < dataLengthMaxes.length && next >= 0; i++)
        {
            next = afterData(dataLengthMaxes[i], buffer, offset, length, next);
        }

        return switch (next)
        {
            case TRUNCATED -> Defect.TRUNCATED;
            case WRONG_VALUE -> Defect.WRONG_VALUE;
            default -> length == next ? Defect.NONE : Defect.WRONG_LENGTH;
        };
    }

    private int afterRoot(final DirectBuffer buffer, final int offset, final int length)
    {
        final int next = Entry.HEADER_LENGTH + root.length;
        if (length < next)
        {
            return TRUNCATED;
        }

        if (root.length != unsignedShort(buffer, offset))
        {
            return WRONG_LENGTH;
        }

        return root.hasValidValues(buffer, offset + Entry.HEADER_LENGTH) ? next : WRONG_VALUE;
    }

    private static int afterGroup(
        final Block block, final DirectBuffer buffer, final int offset, final int length, final int at)
    {
        final int first = at + GROUP_HEADER_LENGTH;
        if (length < first)
        {
            return TRUNCATED;
        }

        final int count = unsignedShort(buffer, offset + at + Short.BYTES);
        if (block.length != unsignedShort(buffer, offset + at) || count > GROUP_COUNT_MAX ||
            count > (length - first) / block.length)
        {
            return WRONG_LENGTH;
        }

        final int next = first + count * block.length;
        for (int i = first; i < next; i += block.length)
        {
            if (!block.hasValidValues(buffer, offset + i))
            {
                return WRONG_VALUE;
            }
        }

        return next;
    }

    private static int afterData(
        final long lengthMax, final DirectBuffer buffer, final int offset, final int length, final int at)
    {
        final int first = at + DATA_HEADER_LENGTH;
        if (length < first)
        {
            return TRUNCATED;
        }

        final long dataLength = buffer.getInt(offset + at, LITTLE_ENDIAN) & 0xFFFF_FFFFL;

        return dataLength > lengthMax || dataLength > length - first ? WRONG_LENGTH : first + (int)dataLength;
    }

    private static int unsignedShort(final DirectBuffer buffer, final int index)
    {
        return buffer.getShort(index, LITTLE_ENDIAN) & 0xFFFF;
    }

    /** A block of fixed-length fields: the root of a message, or one element of a group. */
    static final class Block
    {
        private final int length;
        private final int[] offsets;
        private final int[] valueCounts;

        /** Takes the offset of each one-byte enum field, and the number of its values, which are numbered from 0. */
        Block(final int length, final int[] offsets, final int[] valueCounts)
        {
            this.length = length;
            this.offsets = offsets;
            this.valueCounts = valueCounts;
        }

        private boolean hasValidValues(final DirectBuffer buffer, final int at)
        {
            for (int i = 0; i < offsets.length; i++)
            {
                if ((buffer.getByte(at + offsets[i]) & 0xFF) >= valueCounts[i])
                {
                    return false;
                }
            }

            return true;
        }
    }
}
