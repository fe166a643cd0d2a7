package io.belay.cli.kv.bulk;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.util.HexFormat;
import java.util.stream.Stream;

/** Detects the character encoding of an import, and decodes it without the lines that the user wants to skip. */
final class InputText
{
    static final String BYTE_ORDER_MARK = "\uFEFF";
    /** The maximum number of characters in a row. JSON may need six for each byte of a value. */
    static final int ROW_LENGTH_MAX = 7 << 20;

    /** Replaces bytes that cannot be decoded, so that the error can name their line. Valid text has no lone surrogates. */
    private static final char MALFORMED = '\uDC00';
    private static final int HEAD_LENGTH = 4096;

    /** The number of lines that precede the text. */
    final long skippedLines;
    private final ImportSource source;
    private final Charset charset;
    private final int markLength;
    private final String head;

    /** A byte order mark takes precedence over the given encoding, which may be null. */
    InputText(final ImportSource source, final Charset encoding, final long skippedLines) throws IOException
    {
        final byte[] bytes = source.newStream().readNBytes(4);
        final String hex = HexFormat.of().formatHex(bytes);
        if (hex.matches("504b0304|d0cf11e0|1f8b.*"))
        {
            throw new BadInputException("the file is a workbook or is compressed: save it as CSV, or decompress it");
        }

        final Charset marked = Stream.of(UTF_8, UTF_16LE, UTF_16BE)
            .filter((each) -> hex.startsWith(HexFormat.of().formatHex(BYTE_ORDER_MARK.getBytes(each)))).findFirst().orElse(null);
        this.source = source;
        this.skippedLines = skippedLines;
        charset = null != marked ? marked : null != encoding ? encoding :
            hex.matches("..00..00") ? UTF_16LE : hex.matches("00..00..") ? UTF_16BE : UTF_8;
        markLength = null == marked ? 0 : BYTE_ORDER_MARK.getBytes(marked).length;
        final char[] chars = new char[HEAD_LENGTH];
        head = new String(chars, 0, Math.max(0, newReader().read(chars)));
    }

    /** Returns the beginning of the text. */
    String head()
    {
        return head;
    }

    boolean hasByteOrderMark()
    {
        return markLength > 0;
    }

    /** Returns a reader from the first character after the skipped lines. It need not be closed. */
    Reader newReader() throws IOException
    {
        final InputStream in = source.newStream();
        in.skipNBytes(markLength);
        final BufferedReader reader = new BufferedReader(new InputStreamReader(in, charset.newDecoder()
            .replaceWith(String.valueOf(MALFORMED)).onMalformedInput(CodingErrorAction.REPLACE)
            .onUnmappableCharacter(CodingErrorAction.REPLACE)));
        long remaining = skippedLines;
        while (remaining > 0 && skipLine(reader))
        {
            remaining--;
        }

        return reader;
    }

    /** Skips a line of any length, which ends with CR, LF or CR LF. Returns false at the end of the text. */
    private static boolean skipLine(final BufferedReader reader) throws IOException
    {
        int character = reader.read();
        while (character >= 0 && '\n' != character && '\r' != character)
        {
            character = reader.read();
        }

        reader.mark(1);
        if ('\r' == character && '\n' != reader.read())
        {
            reader.reset();
        }

        return character >= 0;
    }

    /** Throws if a part of the text could not be decoded. */
    void requireDecoded(final String text)
    {
        for (int at = text.indexOf(MALFORMED); at >= 0; at = text.indexOf(MALFORMED, at + 1))
        {
            if (0 == at || !Character.isHighSurrogate(text.charAt(at - 1)))
            {
                throw new IllegalArgumentException("the text is not valid " + charset.name() + ": save the file as UTF-8, or " +
                    "name its encoding, as in --encoding windows-1252");
            }
        }
    }

    /** Returns whether a line is a code fence, which surrounds text that was copied from Markdown. */
    static boolean isCodeFence(final String line)
    {
        return line.startsWith("```") && line.matches("```\\w*");
    }
}
