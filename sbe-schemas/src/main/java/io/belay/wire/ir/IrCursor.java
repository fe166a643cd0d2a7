package io.belay.wire.ir;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Reads the fields of an intermediate representation with bounds checks. Uses a plain array, because this code runs at startup in
 * the interpreter, where calls into a buffer are slow.
 */
final class IrCursor
{
    private static final DirectBuffer NONE = new UnsafeBuffer(new byte[0]);

    private final byte[] bytes;
    private int index;

    IrCursor(final byte[] bytes)
    {
        this.bytes = bytes;
    }

    boolean hasMore()
    {
        return index < bytes.length;
    }

    int integer()
    {
        final int at = advance(Integer.BYTES);

        return (bytes[at] & 0xFF) | (bytes[at + 1] & 0xFF) << 8 | (bytes[at + 2] & 0xFF) << 16 | bytes[at + 3] << 24;
    }

    int octet()
    {
        return bytes[advance(Byte.BYTES)] & 0xFF;
    }

    <E extends Enum<E>> E code(final E[] values, final int firstCode, final String what)
    {
        final int at = index;
        final int i = octet() - firstCode;
        if (i < 0 || i >= values.length)
        {
            throw new IllegalArgumentException(
                "the SBE IR has an unknown " + what + " " + (i + firstCode) + " at byte " + at);
        }

        return values[i];
    }

    DirectBuffer bytes()
    {
        final int length = stringLength();

        return 0 == length ? NONE : new UnsafeBuffer(bytes, advance(length), length);
    }

    String string()
    {
        final int length = stringLength();

        return new String(bytes, advance(length), length, UTF_8);
    }

    void skipStrings(final int count)
    {
        for (int i = 0; i < count; i++)
        {
            advance(stringLength());
        }
    }

    private int stringLength()
    {
        final int at = advance(Short.BYTES);

        return (bytes[at] & 0xFF) | (bytes[at + 1] & 0xFF) << 8;
    }

    private int advance(final int length)
    {
        if (length > bytes.length - index)
        {
            throw new IllegalArgumentException(
                "the SBE IR ends at byte " + bytes.length + " within a field that begins at " + index);
        }

        final int at = index;
        index += length;

        return at;
    }
}
