package io.belay.bench.result;

/**
 * One row of the table of goals.
 *
 * @param name          describes what is measured and what it is compared with.
 * @param value         the median over the rounds.
 * @param spread        (largest - smallest) / median over the rounds.
 * @param unit          the unit of the value; "x" for a ratio.
 * @param rounds        the number of rounds that contributed a value.
 * @param must          the target, which has to be reached.
 * @param aim           the stretch goal.
 * @param lowerIsBetter whether {@code must} and {@code aim} are upper bounds.
 * @param met           "aim", "must", "missed", or "unknown" if nothing could be measured, the run was a quick one, or the
 *                      target does not apply.
 * @param note          explains why the row is missed or unknown, or what its value excludes; may be null.
 */
public record Goal(
    String name,
    double value,
    double spread,
    String unit,
    int rounds,
    double must,
    double aim,
    boolean lowerIsBetter,
    String met,
    String note)
{
    /** The values of {@link #met}. */
    public static final String AIM = "aim";
    public static final String MUST = "must";
    public static final String MISSED = "missed";
    public static final String UNKNOWN = "unknown";

    /**
     * Returns whether the target was reached.
     */
    public boolean isMet()
    {
        return MUST.equals(met) || AIM.equals(met);
    }

    /** Returns false if the target refers to another baseline than the one that was measured. It is then "unknown". */
    public boolean isApplicable()
    {
        return null == note || !note.startsWith(SpeedUps.NOT_APPLICABLE);
    }

    /** Returns this row with a different outcome and with the text added to its note. */
    Goal noted(final String outcome, final String text)
    {
        return new Goal(name, value, spread, unit, rounds, must, aim, lowerIsBetter, outcome,
            null == note || 0 == rounds ? text : note + "; " + text);
    }
}
