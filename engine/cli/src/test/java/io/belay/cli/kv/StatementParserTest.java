package io.belay.cli.kv;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Proxy;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.StringJoiner;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StatementParserTest
{
    private static final List<String> VERBS = List.of("if", "get", "put", "add", "expire", "del");
    private static final List<String> WORDS = List.of(
        "k", "k", "1", "-0.5", "0", "=", "!=", "<", ">=", "version", "exists", "absent", "--ttl", "--ttl=", "--ttl=s", "--ttl=1d",
        "--at", "--expire-at", "--never", "--keep-ttl", "--min", "--max=", "--max=1", "5s", "d", "-", "-s", "-5m", "\"", "\"\"",
        "\"\\", "\"\\x", "\\", "99999999999999999999", "99999999999999999s", "2999-01-01T00:00:00Z", "9999-01-01T00:00:00Z+1",
        "+999999999-01-01T00:00:00Z", "-9999d", "-99999d");

    private final StatementParser parser = new StatementParser(Notation.PLAIN, Notation.PLAIN);

    /** Returns the name and the arguments of the call that a statement stands for. */
    private static String callOf(final StatementParser parser, final String text)
    {
        final StringJoiner call = new StringJoiner(" ");
        parser.parse(text).accept((StatementHandler)Proxy.newProxyInstance(
            StatementHandler.class.getClassLoader(), new Class<?>[]{StatementHandler.class}, (proxy, method, args) ->
            {
                call.add(method.getName());
                for (final Object argument : args)
                {
                    call.add(describe(argument));
                }

                return null;
            }));

        return call.toString();
    }

    private static String describe(final Object argument)
    {
        if (argument instanceof Expiry expiry)
        {
            return expiry.isKept() ? "keep" : null != expiry.ttl() ? expiry.ttl().toString() : "at=" + expiry.timestamp();
        }

        return argument instanceof byte[] bytes ? EscapedText.escape(bytes) : String.valueOf(argument);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        if a = 1                          | requireValue a true 1
        if a != 1                         | requireValue a false 1
        if a <= -0.5                      | requireNumber a AT_MOST -0.5
        if exists exists                  | requireExistence exists true
        if version = version              | requireValue version true version
        if a version != 0                 | requireVersion a NOT_EQUAL 0
        put --ttl --keep-ttl              | put --ttl --keep-ttl at=0
        put a -h --ttl 1d                 | put a -h PT24H
        put a 1 --ttl=90s                 | put a 1 PT1M30S
        put a 1 --keep-ttl                | put a 1 keep
        put a C:\\new                     | put a C:\\\\new at=0
        put "a \\"b\\"" "\\x23\\n"        | put a "b" #\\n at=0
        add a -5 --min -10                | add a -5 -10 null
        add a +5 --max=9.5 --min 0        | add a 5 0 9.5
        expire a --never                  | expire a at=0
        """)
    void shouldParseEachStatement(final String text, final String call)
    {
        assertEquals(call, callOf(parser, text));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        set a 1                                   | expected if, get, put
        if a == 1                                 | where OP is one of
        if a < b                                  | is not a decimal number
        if a version 5                            | where OP is one of
        if a version = 5                          | is not a version
        if a version = 2026-11-21T09:30:00Z       | is not a version
        put a 1 --ttl                             | invalid statement
        put a 1 --ttl 1h --keep-ttl               | invalid statement
        put a 1 --ttl 0                           | 1 ms to 100 years
        put a "\\0"                               | unknown escape
        add a 1 --min 2 --max 1                   | is above the upper bound
        add a 1 --max 1 --max 2                   | invalid statement
        expire a                                  | invalid statement
        expire a --at 4102444800                  | in the past
        """)
    void shouldExplainWhatIsWrong(final String text, final String message)
    {
        final String actual = assertThrows(IllegalArgumentException.class, () -> parser.parse(text)).getMessage();

        assertTrue(actual.contains(message), actual);
    }

    @Test
    void shouldAcceptLineFeedsAndLongValuesInQuotes()
    {
        assertEquals("put a one\\ntwo at=0", callOf(parser, "put a \"one\ntwo\""));
        assertEquals("put a " + "x\\n".repeat(100_000) + " at=0", callOf(parser, "put a \"" + "x\\n".repeat(100_000) + "\""));
    }

    @Test
    void shouldReadBackAnyValueInEachNotation()
    {
        final Random random = new Random(1);
        final StatementParser hex = new StatementParser(Notation.PLAIN, Notation.HEX);
        final StatementParser escaped = new StatementParser(Notation.ESCAPED, Notation.ESCAPED);
        for (int i = 0; i < 3_000; i++)
        {
            final byte[] value = EscapedTextTest.randomBytes(random);
            final String printed = EscapedText.escape(value);
            final String quoted = "put k \"" + printed.replace("\"", "\\\"") + '"';
            final String expected = "put k " + printed + " at=0";

            assertEquals(expected, callOf(parser, quoted));
            assertEquals(expected, callOf(escaped, quoted));
            assertEquals(expected, callOf(hex, "put k 0x" + HexFormat.of().formatHex(value)));
        }
    }

    @Test
    void shouldAcceptOrRejectAnyTextWithoutCrashing()
    {
        final Random random = new Random(2);
        int acceptedCount = 0;
        for (int i = 0; i < 30_000; i++)
        {
            final StringBuilder text = new StringBuilder(VERBS.get(random.nextInt(VERBS.size()))).append(" k");
            for (int j = random.nextInt(4); j > 0; j--)
            {
                text.append(' ').append(0 == random.nextInt(10) ?
                    new String(EscapedTextTest.randomBytes(random), UTF_8) : WORDS.get(random.nextInt(WORDS.size())));
            }

            acceptedCount += isAccepted(text.toString()) ? 1 : 0;
        }

        assertTrue(acceptedCount > 1_000, "accepted: " + acceptedCount);
    }

    private boolean isAccepted(final String text)
    {
        try
        {
            return null != parser.parse(text);
        }
        catch (final IllegalArgumentException ex)
        {
            return false;
        }
        catch (final RuntimeException ex)
        {
            throw new AssertionError(text, ex);
        }
    }
}
