package io.belay.redis.resp;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Arrays;
import java.util.List;
import java.util.function.LongSupplier;

/** A reply, which is encoded once the protocol version is known. Text is encoded as ISO 8859-1, so it can carry any bytes. */
public abstract class Reply
{
    /** The limit for an encoded reply, in bytes. */
    public static final int BYTES_MAX = 32 << 20;

    public static final Reply OK = status("OK");
    public static final Reply NULL = new Constant("$-1\r\n", "_\r\n");
    public static final Reply NULL_ARRAY = new Constant("*-1\r\n", "_\r\n");

    private static final int LINE_END_BYTES = 2;

    Reply()
    {
    }

    abstract long length(boolean isResp3);

    abstract int write(byte[] target, int offset, boolean isResp3);

    /** Returns whether the encoded reply would exceed {@link #BYTES_MAX}. */
    public final boolean isTooLarge()
    {
        return length(false) > BYTES_MAX;
    }

    /** Returns the bytes to send, which the caller must not modify. */
    public byte[] encode(final boolean isResp3)
    {
        final byte[] bytes = new byte[Math.toIntExact(length(isResp3))];
        write(bytes, 0, isResp3);
        return bytes;
    }

    /** Returns a reply that has already been encoded for its connection. */
    public static Reply encoded(final byte[] bytes)
    {
        return new Constant(bytes, bytes);
    }

    public static Reply status(final String text)
    {
        return line('+', text);
    }

    /** Returns an error, whose message begins with a code such as {@code ERR}. */
    public static Reply error(final String message)
    {
        return line('-', message);
    }

    /** A line break in quoted input would let the rest of that input pass for another reply. */
    private static Reply line(final char type, final String text)
    {
        final String line = type + text.replace('\r', ' ').replace('\n', ' ') + "\r\n";
        return new Constant(line, line);
    }

    public static Reply integer(final long value)
    {
        return integer(() -> value);
    }

    /** Returns an integer whose value is taken when the reply is encoded. */
    public static Reply integer(final LongSupplier value)
    {
        return new Numeral(value);
    }

    /** Returns a bulk string, or {@link #NULL} if the value is null. */
    public static Reply bulk(final byte[] value)
    {
        return null == value ? NULL : new Bulk(value);
    }

    public static Reply bulk(final String text)
    {
        return null == text ? NULL : new Bulk(text.getBytes(ISO_8859_1));
    }

    /** Returns lines of text for people, which RESP3 marks as such. */
    public static Reply verbatim(final String text)
    {
        return byVersion(bulk(text), new Constant("", "=" + (text.length() + "txt:".length()) + "\r\ntxt:" + text + "\r\n"));
    }

    public static Reply array(final Reply... elements)
    {
        return array(Arrays.asList(elements));
    }

    public static Reply array(final List<Reply> elements)
    {
        return new Aggregate('*', elements.size(), elements);
    }

    /** Returns a set, which is an array in RESP2. */
    public static Reply set(final List<Reply> elements)
    {
        return byVersion(array(elements), new Aggregate('~', elements.size(), elements));
    }

    /** Returns a map of alternating keys and values, which is an array in RESP2. */
    public static Reply map(final List<Reply> keysAndValues)
    {
        return byVersion(array(keysAndValues), new Aggregate('%', keysAndValues.size() / 2, keysAndValues));
    }

    /** Returns a reply whose structure depends on the protocol version. */
    public static Reply byVersion(final Reply resp2, final Reply resp3)
    {
        return new Alternatives(resp2, resp3);
    }

    private static int headerLength(final long number)
    {
        int length = (number < 0 ? 3 : 2) + LINE_END_BYTES;
        for (long rest = number / 10; 0 != rest; rest /= 10)
        {
            length++;
        }

        return length;
    }

    private static int writeHeader(final byte[] target, final int offset, final char type, final long number)
    {
        final int end = offset + headerLength(number) - LINE_END_BYTES;
        target[offset] = (byte)type;
        target[offset + 1] = (byte)(number < 0 ? '-' : '0');
        int position = end;
        for (long rest = number; 0 != rest; rest /= 10)
        {
            target[--position] = (byte)('0' + Math.abs(rest % 10));
        }

        return writeLineEnd(target, end);
    }

    private static int writeLineEnd(final byte[] target, final int offset)
    {
        target[offset] = '\r';
        target[offset + 1] = '\n';
        return offset + LINE_END_BYTES;
    }

    private static final class Constant extends Reply
    {
        private final byte[] resp2;
        private final byte[] resp3;

        Constant(final String resp2, final String resp3)
        {
            this(resp2.getBytes(ISO_8859_1), resp3.getBytes(ISO_8859_1));
        }

        Constant(final byte[] resp2, final byte[] resp3)
        {
            this.resp2 = resp2;
            this.resp3 = resp3;
        }

        @Override
        public byte[] encode(final boolean isResp3)
        {
            return isResp3 ? resp3 : resp2;
        }

        @Override
        long length(final boolean isResp3)
        {
            return encode(isResp3).length;
        }

        @Override
        int write(final byte[] target, final int offset, final boolean isResp3)
        {
            final byte[] bytes = encode(isResp3);
            System.arraycopy(bytes, 0, target, offset, bytes.length);
            return offset + bytes.length;
        }
    }

    private static final class Numeral extends Reply
    {
        private final LongSupplier value;

        Numeral(final LongSupplier value)
        {
            this.value = value;
        }

        @Override
        long length(final boolean isResp3)
        {
            return headerLength(value.getAsLong());
        }

        @Override
        int write(final byte[] target, final int offset, final boolean isResp3)
        {
            return writeHeader(target, offset, ':', value.getAsLong());
        }
    }

    private static final class Bulk extends Reply
    {
        private final byte[] value;

        Bulk(final byte[] value)
        {
            this.value = value;
        }

        @Override
        long length(final boolean isResp3)
        {
            return (long)headerLength(value.length) + value.length + LINE_END_BYTES;
        }

        @Override
        int write(final byte[] target, final int offset, final boolean isResp3)
        {
            final int start = writeHeader(target, offset, '$', value.length);
            System.arraycopy(value, 0, target, start, value.length);
            return writeLineEnd(target, start + value.length);
        }
    }

    private static final class Aggregate extends Reply
    {
        private final char type;
        private final int count;
        private final List<Reply> elements;

        Aggregate(final char type, final int count, final List<Reply> elements)
        {
            this.type = type;
            this.count = count;
            this.elements = elements;
        }

        @Override
        long length(final boolean isResp3)
        {
            long length = headerLength(count);
            for (final Reply element : elements)
            {
                length += element.length(isResp3);
            }

            return length;
        }

        @Override
        int write(final byte[] target, final int offset, final boolean isResp3)
        {
            int position = writeHeader(target, offset, type, count);
            for (final Reply element : elements)
            {
                position = element.write(target, position, isResp3);
            }

            return position;
        }
    }

    private static final class Alternatives extends Reply
    {
        private final Reply resp2;
        private final Reply resp3;

        Alternatives(final Reply resp2, final Reply resp3)
        {
            this.resp2 = resp2;
            this.resp3 = resp3;
        }

        @Override
        long length(final boolean isResp3)
        {
            return (isResp3 ? resp3 : resp2).length(isResp3);
        }

        @Override
        int write(final byte[] target, final int offset, final boolean isResp3)
        {
            return (isResp3 ? resp3 : resp2).write(target, offset, isResp3);
        }
    }
}
