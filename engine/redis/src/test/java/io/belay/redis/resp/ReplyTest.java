package io.belay.redis.resp;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReplyTest
{
    private static String text(final Reply reply, final boolean isResp3)
    {
        return new String(reply.encode(isResp3), ISO_8859_1);
    }

    @Test
    void shouldNotLetQuotedInputEndAnError()
    {
        assertEquals("-ERR a  +OK \r\n", text(Reply.error("ERR a\r\n+OK\n"), false));
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 9, 10, -1, -10, 999, Long.MAX_VALUE, Long.MIN_VALUE})
    void shouldEncodeAndParseIntegers(final long value)
    {
        final byte[] encoded = Reply.integer(value).encode(false);
        assertEquals(":" + value + "\r\n", new String(encoded, ISO_8859_1));
        assertEquals(value, Integers.parse(encoded, 1, encoded.length - 2));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "-", "9223372036854775808", "-9223372036854775809", "92233720368547758070", "1.0", "-01"})
    void shouldRejectInvalidInteger(final String text)
    {
        assertThrows(NumberFormatException.class, () -> Integers.parse(text.getBytes(ISO_8859_1), 0, text.length()));
    }

    @Test
    void shouldEncodeByProtocolVersion()
    {
        final Reply reply =
            Reply.map(List.of(Reply.verbatim("a"), Reply.set(List.of(Reply.NULL, Reply.NULL_ARRAY, Reply.bulk("")))));
        assertEquals("*2\r\n$1\r\na\r\n*3\r\n$-1\r\n*-1\r\n$0\r\n\r\n", text(reply, false));
        assertEquals("%1\r\n=5\r\ntxt:a\r\n~3\r\n_\r\n_\r\n$0\r\n\r\n", text(reply, true));
    }
}
