package io.belay.support.text;

import java.util.regex.Pattern;

/**
 * Sanitises untrusted text for display, so that it can neither control a terminal nor reorder the text around it.
 */
public final class TerminalText
{
    /** The Unicode bidirectional embedding, override and isolate characters. */
    public static final String DIRECTIONS = "\u202A-\u202E\u2066-\u2069";

    private static final Pattern HARMFUL = Pattern.compile("[\\p{Cc}" + DIRECTIONS + "&&[^\n\t]]");

    private TerminalText()
    {
    }

    /**
     * Returns the text with unsafe characters escaped, as in {@code \\u001b}. Line feeds and tabs are kept.
     */
    public static String of(final String text)
    {
        return HARMFUL.matcher(text).replaceAll((match) ->
        {
            final String quoted = JsonText.quote(match.group());

            return "\\" + quoted.substring(1, quoted.length() - 1);
        });
    }
}
