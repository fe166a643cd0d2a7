package io.belay.cli.kv;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Random;

import io.belay.support.text.TerminalText;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EscapedTextTest
{
    private static final List<String> PIECES = List.of(
        "\\", "\\", "x", "u", "n", "t", "0x", "ff", "00", "1b", "\"", " ", "\n", "\t", "\r", "\0", "\u001b", "\u0085", "\u00ff",
        "\u202e", "\u2028", "\ufffd", "\ud83d\ude00", "-", "#");

    /** Returns up to eight pieces of text that resemble escapes, and sometimes arbitrary bytes. */
    static byte[] randomBytes(final Random random)
    {
        final ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (int i = random.nextInt(9); i > 0; i--)
        {
            out.writeBytes(0 == random.nextInt(8) ?
                new byte[]{(byte)random.nextInt()} : PIECES.get(random.nextInt(PIECES.size())).getBytes(UTF_8));
        }

        return out.toByteArray();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "limit/anna", "0xff", "0xDEADBEEF", " a b ", "{\"a\":1}", "Z\u00fcrich \ud83d\ude00"})
    void shouldLeavePrintableTextAsItIs(final String text)
    {
        assertEquals(text, EscapedText.escape(text.getBytes(UTF_8)));
    }

    @Test
    void shouldUseTheDocumentedEscapes()
    {
        assertEquals("\\\\n\\n\\r\\t\\u0000\\u001b\\u202e", EscapedText.escape("\\n\n\r\t\0\u001b\u202e".getBytes(UTF_8)));
        assertEquals("a\\xff\\x00\\n\\\\", EscapedText.escape(new byte[]{'a', -1, 0, '\n', '\\'}));
    }

    @ParameterizedTest
    @ValueSource(strings = {"\\", "a\\0", "\\ ", "\\x", "\\xf", "\\xfg", "\\x-1", "\\u12", "\\ud800", "\\N", "\\\\\\"})
    void shouldRejectUnknownEscapes(final String text)
    {
        assertTrue(assertThrows(IllegalArgumentException.class, () -> EscapedText.unescape(text)).getMessage()
            .startsWith("unknown escape"));
    }

    @Test
    void shouldReadBackAnyBytesFromOnePrintableColumn()
    {
        final Random random = new Random(14);
        for (int i = 0; i < 20_000; i++)
        {
            final byte[] bytes = randomBytes(random);
            final String text = EscapedText.escape(bytes);

            assertArrayEquals(bytes, Notation.ESCAPED.parse(text), text);
            assertEquals(text, TerminalText.of(text).replace('\t', ' ').replace('\n', ' '));
        }
    }
}
