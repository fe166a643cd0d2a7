package io.belay.cli.kv.bulk;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.util.HexFormat;
import java.util.stream.Stream;

/** Detects the character encoding of an import, and decodes it. */
final class InputText
{
    static final String BYTE_ORDER_MARK = "\uFEFF";
    /** The maximum number of characters in a row. JSON may need six for each byte of a value. */
    static final int ROW_LENGTH_MAX = 7 << 20;

    /** Replaces bytes that cannot be decoded, so that the error can name their line. Valid text has no lone surrogates. */
    private static final char MALFORMED = '\uDC00';
    private static final int HEAD_LENGTH = 4096;

    private final ImportSource source;
    private final Charset charset;
    private final int markLength;
    private final String head;

    /** A byte order mark takes precedence over the given encoding, which may be null. */
    InputText(final ImportSource source, final Charset encoding) throws IOException
    {
        final byte[] bytes = source.newStream().readNBytes(HEAD_LENGTH);
        final String hex = HexFormat.of().formatHex(bytes, 0, Math.min(4, bytes.length));
        if (hex.matches("504b0304|d0cf11e0|1f8b.*"))
        {
            throw new BadInputException("the file is a workbook or is compressed: save it as CSV, or decompress it");
        }

        final Charset marked = Stream.of(UTF_8, UTF_16LE, UTF_16BE)
            .filter((each) -> hex.startsWith(HexFormat.of().formatHex(BYTE_ORDER_MARK.getBytes(each)))).findFirst().orElse(null);
        this.source = source;
        charset = null != marked ? marked : null != encoding ? encoding :
            hex.matches("..00..00") ? UTF_16LE : hex.matches("00..00..") ? UTF_16BE : UTF_8;
        markLength = null == marked ? 0 : BYTE_ORDER_MARK.getBytes(marked).length;
        head = new String(bytes, markLength, bytes.length - markLength, charset);
    }

    /** Returns the beginning of the text. */
    String head()
    {
        return head;
    }

    /** Returns a reader from the first character. It need not be closed. */
    Reader newReader() throws IOException
    {
        final InputStream in = source.newStream();
        in.skipNBytes(markLength);

        return new InputStreamReader(in, charset.newDecoder().replaceWith(String.valueOf(MALFORMED))
            .onMalformedInput(CodingErrorAction.REPLACE).onUnmappableCharacter(CodingErrorAction.REPLACE));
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
