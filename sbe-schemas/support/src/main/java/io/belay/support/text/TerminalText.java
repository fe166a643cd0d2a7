package io.belay.support.text;

import java.util.regex.Pattern;

/**
 * Text that others wrote, made fit to be shown: it can neither steer a terminal nor turn the order of what stands beside
 * it.
 */
public final class TerminalText
{
    /** Characters that embed, override or isolate a direction of writing. */
    public static final String DIRECTIONS = "\u202A-\u202E\u2066-\u2069";

    private static final Pattern HARMFUL = Pattern.compile("[\\p{Cc}" + DIRECTIONS + "&&[^\n\t]]");

    private TerminalText()
    {
    }

    /**
     * @param text to show.
     * @return the same, with what could do harm as {@code \\u001b}; line feeds and tabs stay.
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
