package io.belay.redis.resp;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.wire.FuzzRun;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RequestParserTest
{
    private static final String TOO_LARGE = "[]";

    private final RequestParser parser = new RequestParser();

    private static ByteBuffer bytes(final String text)
    {
        return ByteBuffer.wrap(text.getBytes(ISO_8859_1));
    }

    /** Returns each request as a list, followed by the error if there is one. */
    private static List<String> parse(final RequestParser parser, final boolean isAuthenticated, final List<String> pieces)
    {
        final List<String> results = new ArrayList<>();
        try
        {
            for (final String piece : pieces)
            {
                final ByteBuffer input = bytes(piece);
                while (input.hasRemaining())
                {
                    final byte[][] request = parser.parse(input, isAuthenticated);
                    if (null != request)
                    {
                        results.add(Arrays.stream(request).map((each) -> new String(each, ISO_8859_1)).toList().toString());
                    }
                }
            }
        }
        catch (final MalformedRequestException ex)
        {
            results.add(ex.getMessage().replace("ERR Protocol error: ", ""));
        }

        return results;
    }

    private List<String> parse(final String... pieces)
    {
        return parse(parser, true, List.of(pieces));
    }

    private static void assertMalformed(final String problem, final String input)
    {
        assertEquals(List.of(problem), parse(new RequestParser(), true, List.of(input)), input);
    }

    @Test
    void shouldRejectInvalidLengths()
    {
        for (final String length : List.of("", "x", "+1", "01", "1 ", "-0", "2147483648", "18446744073709551617", "1".repeat(99)))
        {
            assertMalformed("invalid multibulk length", "*" + length + "\r\n");
            assertMalformed("invalid bulk length", "*1\r\n$" + length + "\r\n");
        }

        assertMalformed("invalid multibulk length", "*1\n");
        assertMalformed("invalid multibulk length", "*\n");
        assertMalformed("invalid bulk length", "*1\r\n$-1\r\n");
        assertMalformed("invalid bulk length", "*1\r\n$536870913\r\n");
    }

    @Test
    void shouldRejectNestedEndlessAndMiscountedRequests()
    {
        assertMalformed("expected '$', got '*'", "*1\r\n*1\r\n$4\r\nPING\r\n");
        assertMalformed("expected '$', got ':'", "*2\r\n$3\r\nGET\r\n:1\r\n");
        assertMalformed("invalid CRLF in request", "*1\r\n$3\r\nPING\r\n");
        assertMalformed("too big inline request", "x".repeat(65_537));
        assertMalformed("unbalanced quotes in request", "SET a \"b\r\n");
        assertMalformed("unbalanced quotes in request", "SET a 'b'c\r\n");
    }

    @Test
    void shouldAcceptOnlyShortRequestsBeforeAuthentication()
    {
        assertEquals(List.of("unauthenticated multibulk length"), parse(new RequestParser(), false, List.of("*11\r\n")));
        assertEquals(List.of("unauthenticated bulk length"), parse(new RequestParser(), false, List.of("*1\r\n$16385\r\n")));
        assertEquals(List.of(), parse(new RequestParser(), false, List.of("*10\r\n$16384\r\n")));
    }

    @Test
    void shouldReportALargeRequestAtOnceAndSkipItWithoutMemory()
    {
        final int length = RequestParser.REQUEST_BYTES_MAX;
        assertEquals(List.of(TOO_LARGE), parse("*3\r\n$3\r\nSET\r\n$" + length + "\r\n"));
        assertEquals(List.of(), parse("PING\r\n".repeat(length).substring(0, length)));
        assertEquals(0, parser.memoryBytes());
        assertEquals(List.of("[PING]"), parse("\r\n$1\r\nx\r\nPING\r\n"));

        final int count = RequestParser.ARGUMENTS_MAX + 1;
        assertEquals(List.of(TOO_LARGE, "[PING]"), parse("*" + count + "\r\n", "$0\r\n\r\n".repeat(count), "PING\r\n"));
    }

    @Test
    void shouldNotAllocateForLengthsThatAreOnlyAnnounced()
    {
        assertEquals(List.of(), parse("*100000\r\n$2000000\r\nabc"));
        assertTrue(parser.isWithinRequest());
        assertTrue(parser.memoryBytes() < 100, () -> parser.memoryBytes() + " bytes");
    }

    @Test
    void shouldSplitInlineRequestsLikeRedisCli()
    {
        assertEquals(List.of("[SET, a b, A\n\"\\q, it's \\n, , xy]", "[PING]"),
            parse("\r\n \t SET \"a b\" \"\\x41\\n\\\"\\\\\\q\" 'it\\'s \\n' \"\" x\"y\"\r\n*0\r\n*-1\r\nPING\n"));
        assertFalse(parser.isWithinRequest());
    }

    private static String randomText(final Random random, final int length)
    {
        final String alphabet = "*$-0129\r\n \"'\\xa\u0000\u00ff";
        return random.ints(length, 0, alphabet.length())
            .mapToObj((i) -> alphabet.substring(i, i + 1)).collect(Collectors.joining());
    }

    private static List<String> cut(final Random random, final String input)
    {
        final List<String> pieces = new ArrayList<>();
        int start = 0;
        while (start < input.length())
        {
            final int end = Math.min(input.length(), start + 1 + random.nextInt(9));
            pieces.add(input.substring(start, end));
            start = end;
        }

        return pieces;
    }

    @Test
    void shouldParseValidAndCorruptRequestsIndependentlyOfFragmentation()
    {
        FuzzRun.of("Redis requests", 20_000, this::fuzz);
    }

    /** Returns whether the corruption has caused an error. */
    private boolean fuzz(final Random random)
    {
        final StringBuilder input = new StringBuilder();
        final List<String> expected = new ArrayList<>();
        for (int request = random.nextInt(3); request >= 0; request--)
        {
            final List<String> arguments =
                Stream.generate(() -> randomText(random, random.nextInt(14))).limit(1 + random.nextInt(20)).toList();
            input.append('*').append(arguments.size()).append("\r\n");
            arguments.forEach((each) -> input.append('$').append(each.length()).append("\r\n").append(each).append("\r\n"));
            expected.add(arguments.toString());
        }

        assertEquals(expected, parse(parser, true, cut(random, input.toString())));
        assertEquals(0, parser.memoryBytes());

        final int start = random.nextBoolean() ? random.nextInt(input.length()) : 0;
        final String damaged = input.replace(start, start + random.nextInt(4), randomText(random, random.nextInt(12))).toString();
        final RequestParser whole = new RequestParser();
        final List<String> results = parse(whole, true, List.of(damaged));
        assertEquals(results, parse(new RequestParser(), true, cut(random, damaged)), damaged);
        assertTrue(whole.memoryBytes() <= 8L * damaged.length(), damaged);

        return !results.isEmpty() && !results.get(results.size() - 1).startsWith("[");
    }
}
