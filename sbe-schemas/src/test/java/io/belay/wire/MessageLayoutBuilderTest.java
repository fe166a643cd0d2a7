package io.belay.wire;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.ArrayList;
import java.util.List;

import io.belay.wire.ir.IrToken;
import io.belay.wire.ir.IrToken.Presence;
import io.belay.wire.ir.IrToken.Signal;
import io.belay.wire.ir.IrType;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Layouts that Belay's schemas do not use. {@link MessageGuardTest} covers those that they do use. */
class MessageLayoutBuilderTest
{
    private static final int NONE = -1;

    @Test
    void shouldRefuseAGroupOrDataWithinAGroup()
    {
        final String words = "Some.rows has a group or data within a group";

        assertRefused(words, group(IrType.UINT16, 4, group(IrType.UINT16, 4, field(enumOf(IrType.UINT8, 0)))));
        assertRefused(words, group(IrType.UINT16, 4, data(IrType.UINT32, 9)));
    }

    @Test
    void shouldRejectUnsupportedGroupSizeEncoding()
    {
        final List<IrToken> field = field(enumOf(IrType.UINT8, 0));

        assertRefused("Some.rows has a header other than groupSizeEncoding", group(IrType.UINT8, 4, field));
        assertRefused("Some.rows has elements of length 0", group(IrType.UINT16, 0, List.of()));
    }

    @Test
    void shouldRejectUnsupportedDataLengthEncoding()
    {
        final String words = "Some.text does not begin with a length of uint32 that has a maxValue";

        assertRefused(words, data(IrType.UINT16, 9));
        assertRefused(words, data(IrType.UINT32, NONE));
    }

    @Test
    void shouldRefuseAnEnumWiderThanAByte()
    {
        assertRefused("Some.code is an enum of a type other than uint8", field(enumOf(IrType.UINT16, 0, 1)));
    }

    @Test
    void shouldRefuseAnEnumWithGaps()
    {
        assertRefused("Some.code is an enum with gaps", field(enumOf(IrType.UINT8, 0, 2)));
        assertRefused("Some.code is an enum with gaps", group(IrType.UINT16, 1, field(enumOf(IrType.UINT8, 1, 2))));
    }

    @Test
    void shouldRefuseAnEnumWithinAComposite()
    {
        assertRefused("Some.code has an enum within a composite", field(composite(1, enumOf(IrType.UINT8, 0, 1))));
    }

    @Test
    void shouldRefuseAFieldThatMayBeAbsent()
    {
        assertRefused("Some.code is an enum that is optional or constant", field(Presence.OPTIONAL, 0, enumOf(IrType.UINT8, 0)));
        assertRefused("Some.code is not in all versions", field(Presence.REQUIRED, 1, enumOf(IrType.UINT8, 0)));
    }

    @Test
    void shouldAcceptEnumValuesInAnyOrder()
    {
        final MessageLayout form = form(field(enumOf(IrType.UINT8, 1, 0, 2)));
        final UnsafeBuffer message = new UnsafeBuffer(new byte[Entry.HEADER_LENGTH + 1]);
        message.putShort(0, (short)1, LITTLE_ENDIAN);

        message.putByte(Entry.HEADER_LENGTH, (byte)2);
        assertEquals(Defect.NONE, form.check(message, 0, message.capacity()));
        message.putByte(Entry.HEADER_LENGTH, (byte)3);
        assertEquals(Defect.WRONG_VALUE, form.check(message, 0, message.capacity()));
    }

    private static void assertRefused(final String words, final List<IrToken> part)
    {
        assertEquals(
            words + ": MessageGuard cannot validate that", assertThrows(IllegalStateException.class, () ->
                form(part)).getMessage());
    }

    private static MessageLayout form(final List<IrToken> part)
    {
        return new MessageLayoutBuilder(around(Signal.BEGIN_MESSAGE, "Some", 1, IrType.NONE, part)).build(1);
    }

    private static List<IrToken> group(final IrType countType, final int blockLength, final List<IrToken> part)
    {
        final List<IrToken> within = composite(Short.BYTES + countType.size(), List.of(
            single(Signal.ENCODING, "blockLength", 0, IrType.UINT16, NONE),
            single(Signal.ENCODING, "numInGroup", Short.BYTES, countType, MessageLayout.GROUP_COUNT_MAX)));
        within.addAll(part);

        return around(Signal.BEGIN_GROUP, "rows", blockLength, IrType.NONE, within);
    }

    private static List<IrToken> data(final IrType lengthType, final int lengthMax)
    {
        return around(Signal.BEGIN_DATA, "text", 0, IrType.NONE, composite(NONE, List.of(
            single(Signal.ENCODING, "length", 0, lengthType, lengthMax),
            single(Signal.ENCODING, "varData", lengthType.size(), IrType.UINT8, NONE))));
    }

    private static List<IrToken> field(final List<IrToken> type)
    {
        return field(Presence.REQUIRED, 0, type);
    }

    private static List<IrToken> field(final Presence presence, final int sinceVersion, final List<IrToken> type)
    {
        final List<IrToken> tokens = around(Signal.BEGIN_FIELD, "code", 1, IrType.NONE, type);
        final DirectBuffer none = bytesOf(NONE);
        tokens.set(0, new IrToken(
            0, 1, 0, sinceVersion, tokens.size(), Signal.BEGIN_FIELD, IrType.NONE, false, presence, "code", false, none, none,
            none));

        return tokens;
    }

    private static List<IrToken> composite(final int size, final List<IrToken> members)
    {
        return around(Signal.BEGIN_COMPOSITE, "composite", size, IrType.NONE, members);
    }

    private static List<IrToken> enumOf(final IrType type, final int... values)
    {
        final List<IrToken> tokens = new ArrayList<>();
        for (final int value : values)
        {
            tokens.add(single(Signal.ENUM_VALUE, "V" + value, 0, type, value));
        }

        return around(Signal.BEGIN_ENUM, "Code", type.size(), type, tokens);
    }

    private static List<IrToken> around(
        final Signal begin, final String name, final int size, final IrType type, final List<IrToken> within)
    {
        final DirectBuffer none = bytesOf(NONE);
        final List<IrToken> tokens = new ArrayList<>();
        for (final Signal signal : List.of(begin, Signal.valueOf(begin.name().replace("BEGIN", "END"))))
        {
            tokens.add(new IrToken(
                0, size, 0, 0, within.size() + 2, signal, type, false, Presence.REQUIRED, name, false, none, none, none));
        }

        tokens.addAll(1, within);

        return tokens;
    }

    /** The number is both its constant and its highest value. */
    private static IrToken single(final Signal signal, final String name, final int offset, final IrType type, final int number)
    {
        return new IrToken(
            offset, type.size(), 0, 0, 1, signal, type, false, Presence.REQUIRED, name, false, bytesOf(number), bytesOf(number),
            bytesOf(NONE));
    }

    private static DirectBuffer bytesOf(final int number)
    {
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[Integer.BYTES]);
        buffer.putInt(0, number, LITTLE_ENDIAN);

        return new UnsafeBuffer(buffer, 0, NONE == number ? 0 : Integer.BYTES);
    }
}
