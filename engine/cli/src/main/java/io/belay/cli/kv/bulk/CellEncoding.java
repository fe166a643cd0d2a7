package io.belay.cli.kv.bulk;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.regex.Pattern;

/**
 * Encodes bytes as a CSV cell that a spreadsheet neither evaluates nor changes. Ordinary text stands for itself. Other text
 * follows {@code text:} and has backslash escapes, and binary data follows {@code hex:}. The customary leading apostrophe is not
 * used, because some spreadsheets remove it when they save a file and others do not.
 */
final class CellEncoding
{
    /** The maximum number of bytes in a cell. Their encoding fits into Excel's limit of 32,767 characters. */
    static final int BYTES_MAX = 16_000;

    private static final String TEXT = "text:";
    private static final String HEX = "hex:";
    private static final String ESCAPED = "\\\n\r\t";
    private static final String ESCAPE_LETTERS = "\\nrt";
    /** Spreadsheets save longer integers with an exponent. */
    private static final Pattern SHORT_INTEGER = Pattern.compile("0|[1-9][0-9]{0,10}");
    private static final Pattern BOOLEAN = Pattern.compile(
        "(?i)true|false|wahr|falsch|vrai|faux|vero|verdadero|verdadeiro|falso|waar|onwaar");
    /** Text that begins with a letter, but that a spreadsheet may read as a date or as an amount of money. */
    private static final Pattern WORD_AND_NUMBER = Pattern.compile(
        "(?:(?i:jan|ene|gen|feb|fev|mar|mrz|mrt|maa|apr|avr|abr|ma[yigj]|mei|ju[nli]|giu|lug|aug|ago|sep|set|o[ckt]t|out|nov|" +
        "de[cz]|dic)[A-Za-z]*+|[A-Za-z]*+[\\p{L}&&[^A-Za-z]]\\p{L}*+|[A-Z]{1,3}|kr|Rs|Rp|Fr|" +
        "[A-Za-z]{3,6}day,? [A-Za-z]*+)[ .,/\\p{Sc}-]*+\\p{Nd}[\\P{L}AaPpMm]*+");

    private CellEncoding()
    {
    }

    /** Encodes at most {@link #BYTES_MAX} bytes. */
    static String encode(final byte[] bytes, final boolean isHex)
    {
        final String text = isHex ? null : textOf(bytes);
        if (null != text && isPlain(text))
        {
            return text;
        }

        final String escaped = null == text || text.chars().anyMatch(CellEncoding::isBinary) ? null : escape(text);

        return null != escaped && escaped.length() <= 2 * BYTES_MAX ? TEXT + escaped : HEX + HexFormat.of().formatHex(bytes);
    }

    /** Decodes the bytes, or returns null if they are not valid UTF-8. */
    static String textOf(final byte[] bytes)
    {
        final String text = new String(bytes, UTF_8);

        return text.indexOf('\uFFFD') < 0 || Arrays.equals(bytes, text.getBytes(UTF_8)) ? text : null;
    }

    private static boolean isPlain(final String text)
    {
        if (text.isEmpty() || SHORT_INTEGER.matcher(text).matches())
        {
            return true;
        }

        for (int i = 0; i < text.length(); i++)
        {
            if (needsEscape(text, i))
            {
                return false;
            }
        }

        final boolean beginsAsText = Character.isLetter(text.charAt(0)) || "/_[".indexOf(text.charAt(0)) >= 0 ||
            text.startsWith("{\"");

        return beginsAsText && !hasMarker(text) && !BOOLEAN.matcher(text).matches() && !WORD_AND_NUMBER.matcher(text).matches();
    }

    static boolean hasMarker(final String cell)
    {
        return cell.startsWith(TEXT) || cell.startsWith(HEX);
    }

    private static boolean isBinary(final int character)
    {
        return Character.isISOControl(character) && ESCAPED.indexOf(character) < 0;
    }

    /** A semicolon begins a new cell in some locales, and spreadsheets may remove trailing spaces and invisible characters. */
    private static boolean needsEscape(final String text, final int index)
    {
        final char character = text.charAt(index);

        return switch (Character.getType(character))
        {
            case Character.CONTROL, Character.FORMAT, Character.UNASSIGNED, Character.LINE_SEPARATOR,
                Character.PARAGRAPH_SEPARATOR -> true;
            case Character.SPACE_SEPARATOR -> index == text.length() - 1;
            default -> ';' == character;
        };
    }

    private static String escape(final String text)
    {
        final StringBuilder escaped = new StringBuilder();
        for (int i = 0; i < text.length(); i++)
        {
            final char character = text.charAt(i);
            final int letter = ESCAPED.indexOf(character);
            if (letter >= 0)
            {
                escaped.append('\\').append(ESCAPE_LETTERS.charAt(letter));
            }
            else if (needsEscape(text, i))
            {
                escaped.append("\\u").append(HexFormat.of().toHexDigits(character));
            }
            else
            {
                escaped.append(character);
            }
        }

        return escaped.toString();
    }

    /**
     * Decodes a cell of an export.
     *
     * @throws IllegalArgumentException if the cell has a marker, but is malformed.
     */
    static byte[] decode(final String cell)
    {
        return cell.startsWith(HEX) ? parseHex(cell.substring(HEX.length())) :
            bytesOf(cell.startsWith(TEXT) ? unescape(cell.substring(TEXT.length())) : cell);
    }

    static byte[] parseHex(final String digits)
    {
        try
        {
            return HexFormat.of().parseHex(digits);
        }
        catch (final IllegalArgumentException ex)
        {
            throw new IllegalArgumentException(
                BadInputException.excerpt(digits) + " is not hexadecimal: write two digits (0-9, a-f) per byte", ex);
        }
    }

    /** Encodes text as UTF-8, and rejects half a surrogate pair, which would silently become a question mark. */
    static byte[] bytesOf(final String text)
    {
        int index = 0;
        while (index < text.length())
        {
            final int codePoint = text.codePointAt(index);
            if (codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE)
            {
                throw unpairedSurrogate(text);
            }

            index += Character.charCount(codePoint);
        }

        return text.getBytes(UTF_8);
    }

    static IllegalArgumentException unpairedSurrogate(final String text)
    {
        return new IllegalArgumentException(BadInputException.excerpt(text) + " contains half of a surrogate pair, " +
            "which is not a character: remove it, or write the bytes in hexadecimal");
    }

    private static String unescape(final String text)
    {
        final StringBuilder plain = new StringBuilder();
        int from = 0;
        for (int at = text.indexOf('\\'); at >= 0; at = text.indexOf('\\', from))
        {
            plain.append(text, from, at);
            final int letter = at + 1 < text.length() ? ESCAPE_LETTERS.indexOf(text.charAt(at + 1)) : -1;
            from = at + (letter >= 0 ? 2 : 6);
            if (letter < 0 && (from > text.length() || 'u' != text.charAt(at + 1) ||
                !text.substring(at + 2, from).chars().allMatch(HexFormat::isHexDigit)))
            {
                throw new IllegalArgumentException(BadInputException.excerpt(text) + " has an invalid escape: after " + TEXT +
                    " write a backslash as \\\\");
            }

            plain.append(letter >= 0 ? ESCAPED.charAt(letter) : (char)HexFormat.fromHexDigits(text, at + 2, from));
        }

        return plain.append(text, from, text.length()).toString();
    }
}
