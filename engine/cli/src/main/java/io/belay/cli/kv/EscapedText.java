package io.belay.cli.kv;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * Converts any bytes to one line of printable text, and back. The backslash is the only special character, so printable text
 * without one stays as it is.
 */
final class EscapedText
{
    private static final HexFormat HEX = HexFormat.of();
    private static final int BYTE_DIGITS = 2;
    private static final int CHARACTER_DIGITS = 4;

    private EscapedText()
    {
    }

    /** Decodes the bytes, or returns null if they are not valid UTF-8. */
    static String textOf(final byte[] bytes)
    {
        final String text = new String(bytes, UTF_8);

        return Arrays.equals(bytes, text.getBytes(UTF_8)) ? text : null;
    }

    /** Escapes valid UTF-8 by character, and anything else by byte. */
    static String escape(final byte[] bytes)
    {
        final String decoded = textOf(bytes);
        final String text = null == decoded ? new String(bytes, ISO_8859_1) : decoded;
        final StringBuilder out = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i++)
        {
            final char character = text.charAt(i);
            switch (character)
            {
                case '\\' -> out.append("\\\\");
                case '\n' -> out.append("\\n");
                case '\r' -> out.append("\\r");
                case '\t' -> out.append("\\t");
                default -> out.append(null == decoded ? escapeByte(character) : escapeCharacter(character));
            }
        }

        return out.toString();
    }

    private static String escapeByte(final char value)
    {
        return value < ' ' || value > '~' ? "\\x" + HEX.toHexDigits((byte)value) : String.valueOf(value);
    }

    private static String escapeCharacter(final char character)
    {
        final boolean isUnsafe = Character.isISOControl(character) ||
            (character >= 0x2028 && character <= 0x202E) || // Line separators, and directional embeddings and overrides.
            (character >= 0x2066 && character <= 0x2069) || // Directional isolates.
            0xFFFD == character; // In an argument, this character means that the locale could not decode a byte.

        return isUnsafe ? "\\u" + HEX.toHexDigits(character) : String.valueOf(character);
    }

    /**
     * Reverses {@link #escape}. Also accepts an escaped double quote.
     *
     * @throws IllegalArgumentException if an escape is unknown or incomplete.
     */
    static byte[] unescape(final String text)
    {
        final ByteArrayOutputStream out = new ByteArrayOutputStream(text.length());
        int position = 0;
        for (int backslash = text.indexOf('\\'); backslash >= 0; backslash = text.indexOf('\\', position))
        {
            out.writeBytes(text.substring(position, backslash).getBytes(UTF_8));
            position = unescapeOne(text, backslash + 1, out);
        }

        out.writeBytes(text.substring(position).getBytes(UTF_8));

        return out.toByteArray();
    }

    /** Decodes the escape whose letter is at the index, and returns the index after it. */
    private static int unescapeOne(final String text, final int index, final ByteArrayOutputStream out)
    {
        final char letter = index < text.length() ? text.charAt(index) : ' ';
        final int end = index + 1 + ('x' == letter ? BYTE_DIGITS : 'u' == letter ? CHARACTER_DIGITS : 0);
        if (end > text.length() || !text.substring(index + 1, end).chars().allMatch(HexFormat::isHexDigit))
        {
            throw invalidEscape(text, index, end);
        }

        final int number = HexFormat.fromHexDigits(text, index + 1, end);
        if (Character.isSurrogate((char)number))
        {
            throw invalidEscape(text, index, end);
        }

        switch (letter)
        {
            case '\\', '"' -> out.write(letter);
            case 'n' -> out.write('\n');
            case 'r' -> out.write('\r');
            case 't' -> out.write('\t');
            case 'x' -> out.write(number);
            case 'u' -> out.writeBytes(Character.toString(number).getBytes(UTF_8));
            default -> throw invalidEscape(text, index, end);
        }

        return end;
    }

    private static IllegalArgumentException invalidEscape(final String text, final int index, final int end)
    {
        return new IllegalArgumentException("unknown escape '\\" + text.substring(index, Math.min(end, text.length())) +
            "': use \\\\ for a backslash, or \\\" \\n \\r \\t \\xHH \\uHHHH");
    }
}
