package io.belay.bench.redis;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

import io.belay.bench.kv.Workload;
import io.belay.bench.load.LoadException;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

/**
 * One kind of request in RESP2, and its only correct reply. Both are encoded once, and only the digits of the key are replaced
 * for each request. A value begins with its key, so that a reply with the value of another key is detected. Not thread-safe.
 */
final class RespRequest
{
    private static final String KEY = new String(Workload.key(0), ISO_8859_1);
    private static final String VALUE = KEY + new String(new Workload(1).value(), ISO_8859_1).substring(KEY.length());
    private static final String SET = command("SET", KEY, VALUE);
    private static final String OK = "+OK\r\n";
    /** A bulk string with two numbers of 19 digits. */
    private static final int ID_REPLY_BYTES_MAX = 46;
    /** A bulk string with a number of 19 digits. */
    private static final int PRODUCER_ID_BYTES_MAX = 26;
    private static final int SHOWN_BYTES_MAX = 300;

    private final String name;
    private final byte[] request;
    private final int[] requestKeyOffsets;
    /** Null if the reply is a stream id. */
    private final byte[] reply;
    private final int[] replyKeyOffsets;
    /** Where the request gets the next id of its producer as a further argument, or 0. */
    private int producerIdOffset;
    private long lastProducerId;
    private final StringBuilder digits = new StringBuilder();
    private long lastMilliseconds;
    private long lastCounter;

    private RespRequest(final String name, final String request, final String reply)
    {
        this.name = name;
        this.request = request.getBytes(ISO_8859_1);
        this.reply = null == reply ? null : reply.getBytes(ISO_8859_1);
        requestKeyOffsets = keyOffsets(request);
        replyKeyOffsets = keyOffsets(null == reply ? "" : reply);
    }

    static RespRequest set()
    {
        return new RespRequest("SET", SET, OK);
    }

    /** Returns a SET that completes only when the primary and one replica have fsynced it. Both commands are sent together. */
    static RespRequest setAndWaitAof()
    {
        return new RespRequest("SET and WAITAOF", SET + command("WAITAOF", "1", "1", "0"), OK + "*2\r\n:1\r\n:1\r\n");
    }

    static RespRequest get()
    {
        return new RespRequest("GET", command("GET", KEY), bulk(VALUE));
    }

    /** Returns an XADD for one connection, on which each id must be greater than the one before. */
    static RespRequest xadd(final String market)
    {
        return new RespRequest("XADD", command("XADD", market, "*", "data", "\0".repeat(Workload.VALUE_BYTES)), null);
    }

    /** Like {@link #xadd}, with IDMP and the ids 1, 2, 3 and so on. */
    static RespRequest xaddIdmp(final String market)
    {
        final String whole = command("XADD", market, "IDMP", "bench", "N", "*", "data", "\0".repeat(Workload.VALUE_BYTES));
        final int offset = whole.lastIndexOf(bulk("N"));
        final RespRequest request =
            new RespRequest("XADD IDMP", whole.substring(0, offset) + whole.substring(offset + bulk("N").length()), null);
        request.producerIdOffset = offset;

        return request;
    }

    /** Encodes a command, with one character for each byte. */
    static String command(final String... words)
    {
        final StringBuilder text = new StringBuilder("*" + words.length + "\r\n");
        for (final String word : words)
        {
            text.append(bulk(word));
        }

        return text.toString();
    }

    private static String bulk(final String word)
    {
        return "$" + word.length() + "\r\n" + word + "\r\n";
    }

    private static int[] keyOffsets(final String text)
    {
        return Pattern.compile(KEY).matcher(text).results().mapToInt(MatchResult::start).toArray();
    }

    String name()
    {
        return name;
    }

    int requestBytes()
    {
        return request.length + (0 == producerIdOffset ? 0 : PRODUCER_ID_BYTES_MAX);
    }

    int replyBytesMax()
    {
        return null == reply ? ID_REPLY_BYTES_MAX : reply.length;
    }

    void encode(final ByteBuffer output, final int key)
    {
        putKey(request, requestKeyOffsets, key);
        if (0 == producerIdOffset)
        {
            output.put(request);
            return;
        }

        // The length is known only after the number, so the two lines of the bulk string are built in reverse order.
        digits.setLength(0);
        final int length = digits.append(++lastProducerId).length();
        digits.append("\r\n$").append(length).append("\r\n");
        output.put(request, 0, producerIdOffset);
        putDigits(output, length + 2, digits.length());
        putDigits(output, 0, length + 2);
        output.put(request, producerIdOffset, request.length - producerIdOffset);
    }

    private void putDigits(final ByteBuffer output, final int from, final int to)
    {
        for (int i = from; i < to; i++)
        {
            output.put((byte)digits.charAt(i));
        }
    }

    /**
     * Verifies the reply that begins at {@code from}, as far as it has arrived.
     *
     * @return the length of the reply, or 0 if it is incomplete.
     * @throws LoadException if the reply is an error, or wrong in any other way.
     */
    int verify(final byte[] input, final int from, final int to, final int key)
    {
        if (null == reply)
        {
            return verifyId(input, from, to);
        }

        final int length = Math.min(reply.length, to - from);
        putKey(reply, replyKeyOffsets, key);
        if (!Arrays.equals(input, from, from + length, reply, 0, length))
        {
            throw wrongReply("unexpected reply", input, from, to);
        }

        return length == reply.length ? length : 0;
    }

    /** Verifies a reply of the form {@code $LENGTH CRLF MILLISECONDS-COUNTER CRLF}. */
    private int verifyId(final byte[] input, final int from, final int to)
    {
        final int limit = Math.min(to, from + ID_REPLY_BYTES_MAX);
        final int id = indexOf('\n', input, from, limit) + 1;
        final int end = indexOf('\n', input, id, limit) + 1;
        final boolean isBulk = '$' == input[from] && (id > limit || number(input, from + 1, id - 2) > 0);
        if (isBulk && end > limit && limit - from < ID_REPLY_BYTES_MAX)
        {
            return 0;
        }

        if (!isBulk || end > limit || number(input, from + 1, id - 2) != end - 2 - id)
        {
            throw wrongReply("unexpected reply", input, from, to);
        }

        final int dash = indexOf('-', input, id, end - 2);
        final long milliseconds = number(input, id, dash);
        final long counter = number(input, dash + 1, end - 2);
        if (counter < 0 || milliseconds < lastMilliseconds || (milliseconds == lastMilliseconds && counter <= lastCounter))
        {
            throw wrongReply("expected an id after " + lastMilliseconds + "-" + lastCounter, input, from, end);
        }

        lastMilliseconds = milliseconds;
        lastCounter = counter;

        return end - from;
    }

    /** Returns the first position of a character, or a position of at least {@code to} if there is none. */
    private static int indexOf(final char wanted, final byte[] input, final int from, final int to)
    {
        int position = from;
        while (position < to && wanted != input[position])
        {
            position++;
        }

        return position;
    }

    /** Returns the decimal number in a range, or -1 if the range has anything else. */
    private static long number(final byte[] input, final int from, final int to)
    {
        long number = from < to ? 0 : -1;
        for (int i = from; i < to && number >= 0; i++)
        {
            number = input[i] >= '0' && input[i] <= '9' ? 10 * number + (input[i] - '0') : -1;
        }

        return number;
    }

    private static void putKey(final byte[] bytes, final int[] offsets, final int key)
    {
        for (final int offset : offsets)
        {
            for (int i = offset + Workload.KEY_BYTES - 1, rest = key; i >= offset; i--, rest /= 10)
            {
                bytes[i] = (byte)('0' + rest % 10);
            }
        }
    }

    static LoadException wrongReply(final String problem, final byte[] input, final int from, final int to)
    {
        final String text = new String(input, from, Math.min(to - from, SHOWN_BYTES_MAX), ISO_8859_1);

        return new LoadException(problem + ": " + text.replace("\r\n", " ").replaceAll("[^ -~]", "?").strip());
    }
}
