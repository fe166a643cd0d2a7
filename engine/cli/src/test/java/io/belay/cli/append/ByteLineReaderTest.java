package io.belay.cli.append;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ByteLineReaderTest
{
    private static final Charset BYTES = StandardCharsets.ISO_8859_1; // One byte per character.
    private static final int LENGTH_MAX = 10;

    private static List<String> lines(final String bytes) throws IOException
    {
        final ByteLineReader lines = new ByteLineReader(new ByteArrayInputStream(bytes.getBytes(BYTES)), LENGTH_MAX);
        final List<String> all = new ArrayList<>();
        for (byte[] line = lines.next(); null != line; line = lines.next())
        {
            all.add(lines.isTooLong() ? "(too long)" : new String(line, BYTES));
        }

        return all;
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16", "x-UTF-16LE-BOM"})
    void shouldRefuseUtf16AndSayHowToConvertIt(final String charset)
    {
        final byte[] bytes = "buy 1\n".getBytes(Charset.forName(charset));
        final IOException ex = assertThrows(IOException.class,
            () -> new ByteLineReader(new ByteArrayInputStream(bytes), LENGTH_MAX).next());
        assertTrue(ex.getMessage().contains("iconv -f UTF-16 -t UTF-8"), ex.getMessage());
    }

    @Test
    void shouldReportOversizedLineAndContinue() throws IOException
    {
        assertEquals(List.of("0123456789", "(too long)", "(too long)", "end"),
            lines("0123456789\r\n0123456789a\n" + "x".repeat(200_000) + "\r\nend"));
        assertEquals(List.of("0123456789"), lines("\u00EF\u00BB\u00BF0123456789\r\n"));
    }

    @Test
    void shouldPreserveAllBytesExceptLineTerminator() throws IOException
    {
        assertEquals(List.of("caf\u00E9", "a\rb", "c\r", "", " \t\u0000\u00FF\u0085 ", "last\r"),
            lines("caf\u00E9\na\rb\r\nc\r\r\n\r\n \t\u0000\u00FF\u0085 \nlast\r"));
    }

    @Test
    void shouldStripUtf8ByteOrderMarkOnlyAtStart() throws IOException
    {
        final String mark = "\u00EF\u00BB\u00BF";
        assertEquals(List.of("buy 1", mark + "x"), lines(mark + "buy 1\n" + mark + "x\n"));
        assertEquals(List.of(mark), lines(mark + mark));
        assertEquals(List.of(""), lines(mark + "\n"));
        assertEquals(List.of(), lines(mark));
        assertEquals(List.of(), lines(""));
    }

    @Test
    void shouldDeliverLineWithoutWaitingForNext() throws IOException
    {
        final ByteLineReader lines = new ByteLineReader(new InputStream()
        {
            private boolean isTaken;

            @Override
            public int read()
            {
                throw new AssertionError("waits for more");
            }

            @Override
            public int read(final byte[] bytes, final int offset, final int length)
            {
                if (isTaken)
                {
                    return read();
                }

                isTaken = true;
                bytes[offset] = 'a';
                bytes[offset + 1] = '\n';

                return 2;
            }
        }, LENGTH_MAX);

        assertArrayEquals(new byte[]{'a'}, lines.next());
    }

    @Test
    void shouldBufferAtMostOneFrameOfOversizedLine() throws IOException
    {
        final long[] left = {4 << 20};
        final ByteLineReader lines = new ByteLineReader(new InputStream()
        {
            @Override
            public int read()
            {
                throw new AssertionError("byte by byte");
            }

            @Override
            public int read(final byte[] bytes, final int offset, final int length)
            {
                left[0] -= length;

                return left[0] > 0 ? length : -1;
            }
        }, LENGTH_MAX);

        assertTrue(lines.next().length < 2 * LENGTH_MAX);
        assertTrue(lines.isTooLong());
        assertNull(lines.next());
    }
}
