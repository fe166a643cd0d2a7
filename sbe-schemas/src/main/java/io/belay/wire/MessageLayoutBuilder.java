package io.belay.wire;

import java.util.ArrayList;
import java.util.List;

import io.belay.wire.MessageLayout.Block;
import io.belay.wire.ir.IrToken;
import io.belay.wire.ir.IrToken.Presence;
import io.belay.wire.ir.IrToken.Signal;
import io.belay.wire.ir.IrType;

/**
 * Builds the {@link MessageLayout} of one message from its schema tokens. SBE supports constructs that a {@link MessageLayout}
 * cannot validate. A message that uses them is rejected, so that no part of a message reaches its decoder unvalidated.
 * <p>
 * A part is identified by the index of its first token. A field contains its type. A group contains its header and its fields. A
 * variable-length data field contains one composite of length and bytes.
 */
final class MessageLayoutBuilder
{
    private static final int MESSAGE = 0;

    private final List<IrToken> tokens;

    MessageLayoutBuilder(final List<IrToken> tokens)
    {
        this.tokens = tokens;
    }

    /**
     * Builds the message's layout.
     *
     * @throws IllegalStateException if the message uses a construct that cannot be validated.
     */
    MessageLayout build(final int schemaId)
    {
        final List<Integer> groupParts = parts(MESSAGE, Signal.BEGIN_GROUP);
        final Block[] groups = new Block[groupParts.size()];
        for (int i = 0; i < groups.length; i++)
        {
            groups[i] = group(groupParts.get(i));
        }

        final List<Integer> dataParts = parts(MESSAGE, Signal.BEGIN_DATA);
        final long[] dataLengthMaxes = new long[dataParts.size()];
        for (int i = 0; i < dataLengthMaxes.length; i++)
        {
            dataLengthMaxes[i] = dataLengthMax(dataParts.get(i));
        }

        return new MessageLayout(schemaId, block(MESSAGE), groups, dataLengthMaxes);
    }

    private Block group(final int group)
    {
        require(
            parts(group, Signal.BEGIN_GROUP).isEmpty() && parts(group, Signal.BEGIN_DATA).isEmpty(),
            group, "has a group or data within a group");
        require(tokens.get(group).size() > 0, group, "has elements of length 0");

        final IrToken count = tokens.get(group + 3);
        require(
            2 * Short.BYTES == tokens.get(group + 1).size() && isNumber(tokens.get(group + 2), IrType.UINT16, "blockLength") &&
            isNumber(count, IrType.UINT16, "numInGroup") && MessageLayout.GROUP_COUNT_MAX == maxValue(count),
            group, "has a header other than groupSizeEncoding");

        return block(group);
    }

    private long dataLengthMax(final int data)
    {
        final IrToken length = tokens.get(data + 2);
        require(
            isNumber(length, IrType.UINT32, "length") && maxValue(length) >= 0 && Integer.BYTES == tokens.get(data + 3).offset(),
            data, "does not begin with a length of uint32 that has a maxValue");

        return maxValue(length);
    }

    private Block block(final int parent)
    {
        final List<Integer> enumerated = new ArrayList<>();
        for (final int field : parts(parent, Signal.BEGIN_FIELD))
        {
            for (int i = field + 2; i < end(field); i++)
            {
                require(Signal.BEGIN_ENUM != tokens.get(i).signal(), field, "has an enum within a composite");
            }

            if (Signal.BEGIN_ENUM == tokens.get(field + 1).signal())
            {
                enumerated.add(field);
            }
        }

        final int[] offsets = new int[enumerated.size()];
        final int[] valueCounts = new int[enumerated.size()];
        for (int i = 0; i < offsets.length; i++)
        {
            offsets[i] = tokens.get(enumerated.get(i)).offset();
            valueCounts[i] = valueCount(enumerated.get(i));
        }

        return new Block(tokens.get(parent).size(), offsets, valueCounts);
    }

    private int valueCount(final int field)
    {
        final int type = field + 1;
        require(IrType.UINT8 == tokens.get(type).type(), field, "is an enum of a type other than uint8");
        require(
            Presence.REQUIRED == tokens.get(field).presence() && Presence.REQUIRED == tokens.get(type).presence(),
            field, "is an enum that is optional or constant");

        // SBE requires enum values to be distinct, so they have no gaps if all of them are below their count.
        final int count = end(type) - type - 1;
        for (int i = type + 1; i < end(type); i++)
        {
            require(IrType.UINT8.integer(tokens.get(i).constant(), 0, false) < count, field, "is an enum with gaps");
        }

        return count;
    }

    /** Returns the direct children of a message or group that are of one kind. */
    private List<Integer> parts(final int parent, final Signal kind)
    {
        final List<Integer> parts = new ArrayList<>();
        for (int part = parent + 1; part < end(parent); part = end(part) + 1)
        {
            if (kind == tokens.get(part).signal())
            {
                require(0 == tokens.get(part).sinceVersion(), part, "is not in all versions");
                parts.add(part);
            }
        }

        return parts;
    }

    /** Returns the index of a part's last token. */
    private int end(final int part)
    {
        return part + tokens.get(part).spanTokens() - 1;
    }

    private static boolean isNumber(final IrToken token, final IrType type, final String name)
    {
        return type == token.type() && !token.bigEndian() && name.equals(token.name());
    }

    /** Returns the maximum value that the schema declares, or -1 if it declares none. */
    private static long maxValue(final IrToken token)
    {
        return 0 == token.maxValue().capacity() ? -1 : token.type().integer(token.maxValue(), 0, false);
    }

    private void require(final boolean isMet, final int part, final String problem)
    {
        if (!isMet)
        {
            throw new IllegalStateException(
                tokens.get(MESSAGE).name() + "." + tokens.get(part).name() + " " + problem +
                    ": MessageGuard cannot validate that");
        }
    }
}
