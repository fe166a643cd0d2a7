package io.belay.bench.result;

/**
 * One row of the table of goals.
 *
 * @param name          what is compared with what.
 * @param value         median over the rounds.
 * @param spread        (largest - smallest) / median over the rounds.
 * @param unit          of the value: "x" for a ratio.
 * @param rounds        that count.
 * @param must          what has to be reached.
 * @param aim           what would be good.
 * @param lowerIsBetter whether must and aim are upper bounds.
 * @param met           "aim", "must", "missed", or "unknown" when nothing could be measured or the run was a quick one.
 * @param note          why a row is missed or unknown, or what its value leaves out; null for none.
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
     * @return whether what has to be reached was reached.
     */
    public boolean isMet()
    {
        return MUST.equals(met) || AIM.equals(met);
    }

    /** Returns this row with another outcome, and with a text added to its note. */
    Goal noted(final String outcome, final String text)
    {
        return new Goal(name, value, spread, unit, rounds, must, aim, lowerIsBetter, outcome,
            null == note || 0 == rounds ? text : note + "; " + text);
    }
}
