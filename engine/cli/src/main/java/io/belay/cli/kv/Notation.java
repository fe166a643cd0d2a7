package io.belay.cli.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HexFormat;

import io.belay.support.text.TerminalText;

/** How the bytes of a key or value are written in arguments and in text output. */
enum Notation
{
    /** Text as it is. As output it is ambiguous, because control characters are escaped and binary data begins with 0x. */
    PLAIN,
    /** See {@link EscapedText}. */
    ESCAPED,
    /** Two hexadecimal digits per byte. Input may begin with 0x. */
    HEX;

    /** Returns the notation to use where plain text would be ambiguous: in a column of output, and in a quoted word. */
    Notation escaped()
    {
        return PLAIN == this ? ESCAPED : this;
    }

    byte[] parse(final String text)
    {
        if (text.indexOf('\uFFFD') >= 0) // The JVM substitutes this for each byte of an argument that is invalid in the locale.
        {
            throw new IllegalArgumentException("a key or value is not valid text in this locale and would be altered: set " +
                "LC_ALL=C.UTF-8, or pass its bytes with --hex, --hex-keys or --file");
        }

        return switch (this)
        {
            case PLAIN -> text.getBytes(UTF_8);
            case ESCAPED -> EscapedText.unescape(text);
            case HEX -> parseHex(text);
        };
    }

    private static byte[] parseHex(final String text)
    {
        final String digits = text.startsWith("0x") ? text.substring(2) : text;
        if (0 != digits.length() % 2 || !digits.chars().allMatch(HexFormat::isHexDigit))
        {
            throw new IllegalArgumentException("'" + text + "' is not hexadecimal: expected two digits (0-9, a-f) per byte");
        }

        return HexFormat.of().parseHex(digits);
    }

    String format(final byte[] bytes)
    {
        return switch (this)
        {
            case PLAIN -> formatPlain(bytes);
            case ESCAPED -> EscapedText.escape(bytes);
            case HEX -> HexFormat.of().formatHex(bytes);
        };
    }

    private static String formatPlain(final byte[] bytes)
    {
        final String text = EscapedText.textOf(bytes);

        return null == text ? "0x" + HexFormat.of().formatHex(bytes) : TerminalText.of(text);
    }
}
