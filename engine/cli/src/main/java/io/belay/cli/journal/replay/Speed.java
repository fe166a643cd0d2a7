package io.belay.cli.journal.replay;

/**
 * The speed of a replay.
 *
 * @param factor the multiple of the original speed; 0 for maximum speed, with no delay between frames.
 */
public record Speed(double factor)
{
    /** The accepted syntax, for error messages. */
    static final String FORMS = "a factor such as 1x, 10x or 0.5x, or max";

    public static final Speed MAX = new Speed(0);

    /**
     * Parses a speed.
     *
     * @param text the speed, in one of the {@link #FORMS}.
     * @return the speed.
     * @throws IllegalArgumentException if the text is not a valid speed.
     */
    public static Speed parse(final String text)
    {
        if ("max".equals(text))
        {
            return MAX;
        }

        if (text.matches("\\d{1,9}(\\.\\d{1,9})?x"))
        {
            final double factor = Double.parseDouble(text.substring(0, text.length() - 1));
            if (factor > 0)
            {
                return new Speed(factor);
            }
        }

        throw new IllegalArgumentException("'" + text + "' is not a valid speed; use " + FORMS);
    }

    public boolean isMax()
    {
        return 0 == factor;
    }
}
