package io.belay.support.text;

/**
 * Quotes text as a JSON string. Besides quotes and backslashes, it escapes only characters that could control a terminal, break
 * or reorder a line, or have no UTF-8 encoding.
 */
public final class JsonText
{
    private static final String HEX_DIGITS = "0123456789abcdef";

    private JsonText()
    {
    }

    /**
     * Returns the text as a JSON string, including the quotes.
     */
    public static String quote(final CharSequence text)
    {
        final StringBuilder out = new StringBuilder(text.length() + 2);
        quote(out, text);

        return out.toString();
    }

    /**
     * Appends the text as a JSON string, including the quotes.
     */
    public static void quote(final StringBuilder out, final CharSequence text)
    {
        out.append('"');
        int index = 0;
        while (index < text.length())
        {
            final int codePoint = Character.codePointAt(text, index);
            escape(out, codePoint);
            index += Character.charCount(codePoint);
        }

        out.append('"');
    }

    /** Returns whether a character must be escaped. All such characters are in the Basic Multilingual Plane. */
    private static boolean isUnprintable(final int character)
    {
        return Character.isISOControl(character) ||
            (character >= 0x2028 && character <= 0x202E) || // Line separators, and directional embeddings and overrides.
            (character >= 0x2066 && character <= 0x2069) || // Directional isolates.
            (character >= Character.MIN_SURROGATE && character <= Character.MAX_SURROGATE);
    }

    private static void escape(final StringBuilder out, final int character)
    {
        switch (character)
        {
            case '"' -> out.append("\\\"");
            case '\\' -> out.append("\\\\");
            case '\n' -> out.append("\\n");
            case '\r' -> out.append("\\r");
            case '\t' -> out.append("\\t");
            default ->
            {
                if (!isUnprintable(character))
                {
                    out.appendCodePoint(character);
                }
                else
                {
                    out.append("\\u");
                    for (int shift = 12; shift >= 0; shift -= 4)
                    {
                        out.append(HEX_DIGITS.charAt((character >>> shift) & 0xF));
                    }
                }
            }
        }
    }
}
