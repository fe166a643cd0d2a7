package io.belay.cli.journal.print;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HexFormat;

import io.belay.support.text.Line;
import org.agrona.DirectBuffer;

/**
 * How a frame's payload is encoded for output.
 */
public enum Payload
{
    /** As text if the payload is printable UTF-8, otherwise in hexadecimal. */
    TEXT,
    /** In hexadecimal. */
    HEX,
    /** In Base64. */
    BASE64,
    /** Omitted; only the length is printed. */
    NONE;

    /**
     * An encoded payload.
     *
     * @param encoding the name of the encoding: text, hex or base64.
     * @param text     the encoded bytes.
     */
    record Encoded(String encoding, String text)
    {
    }

    /**
     * Prints the length of some bytes and, unless this is {@link #NONE}, their encoding and content.
     *
     * @param line   the line to print to.
     * @param name   the field name.
     * @param buffer the buffer that contains the bytes.
     * @param offset the offset of the first byte.
     * @param length the number of bytes.
     */
    public void print(final Line line, final String name, final DirectBuffer buffer, final int offset, final int length)
    {
        line.number(name + "Length", length);
        if (NONE == this)
        {
            return;
        }

        final Encoded encoded = encode(buffer, offset, length);
        line.word(name + "As", encoded.encoding());
        line.text(name, encoded.text());
    }

    /**
     * Encodes bytes as text.
     *
     * @param buffer the buffer that contains the bytes.
     * @param offset the offset of the first byte.
     * @param length the number of bytes.
     * @return the text, and the encoding that was used.
     */
    Encoded encode(final DirectBuffer buffer, final int offset, final int length)
    {
        final byte[] bytes = new byte[length];
        buffer.getBytes(offset, bytes);

        final String text = TEXT == this ? printable(bytes) : null;
        if (null != text)
        {
            return new Encoded("text", text);
        }

        return BASE64 == this ? new Encoded("base64", Base64.getEncoder().encodeToString(bytes)) :
            new Encoded("hex", HexFormat.of().formatHex(bytes));
    }

    private static String printable(final byte[] bytes)
    {
        final String text;
        try
        {
            text = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        }
        catch (final CharacterCodingException ex)
        {
            return null; // Not valid UTF-8, so the caller uses hexadecimal.
        }

        return text.codePoints().allMatch(Payload::isPrintable) ? text : null;
    }

    private static boolean isPrintable(final int codePoint)
    {
        return '\n' == codePoint || '\r' == codePoint || '\t' == codePoint || !Character.isISOControl(codePoint);
    }
}
