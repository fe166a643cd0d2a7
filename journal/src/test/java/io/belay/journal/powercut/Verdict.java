package io.belay.journal.powercut;

/**
 * The findings of a recovery after a power cut.
 *
 * @param outcome the overall result.
 * @param scanned the last sequence that an external reader finds before recovery.
 * @param recovered the last sequence after recovery, or 0 if recovery failed.
 * @param openMs the time taken to open the journal.
 * @param junkBytes the number of bytes after the last valid entry, left by out-of-order write-back.
 * @param detail the problem found, or how the scan ended.
 */
record Verdict(Outcome outcome, long scanned, long recovered, long openMs, long junkBytes, String detail)
{
    private static final String MARK = "VERDICT";
    private static final int FIELDS = 7;

    enum Outcome
    {
        /** Every acknowledged entry has survived, and the journal accepts appends. */
        RIGHT,
        /** The journal opened with less than was acknowledged. */
        LOST,
        /** The journal reported corruption, and did not open. */
        REFUSED,
        /** Anything else. */
        WRONG
    }

    static Verdict wrong(final String detail)
    {
        return new Verdict(Outcome.WRONG, 0, 0, 0, 0, detail);
    }

    String line()
    {
        return String.join("\t", MARK, outcome.name(), String.valueOf(scanned), String.valueOf(recovered),
            String.valueOf(openMs), String.valueOf(junkBytes), detail.replaceAll("\\s", " "));
    }

    /** Parses a line of a process's output. Returns null if it is not a verdict. */
    static Verdict parse(final String line)
    {
        final String[] fields = line.split("\t", FIELDS);

        return FIELDS != fields.length || !MARK.equals(fields[0]) ? null : new Verdict(
            Outcome.valueOf(fields[1]), Long.parseLong(fields[2]), Long.parseLong(fields[3]), Long.parseLong(fields[4]),
            Long.parseLong(fields[5]), fields[6]);
    }

    /** Returns the number of acknowledged entries that cannot be read. */
    long lost(final long acked)
    {
        return Outcome.RIGHT == outcome ? 0 : Math.max(0, acked - Math.max(scanned, recovered));
    }
}
