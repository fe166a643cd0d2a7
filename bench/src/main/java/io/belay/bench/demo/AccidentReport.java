package io.belay.bench.demo;

import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import io.belay.bench.result.BenchJson;

/**
 * The effect of an injected fault.
 *
 * @param fault   the fault.
 * @param seen    the interruption that the trading process observed.
 * @param pauseNs the time from the kill until acknowledgements resumed.
 * @param backNs  the time from the restart of the killed node until all markets were at W=2 again.
 */
record AccidentReport(Fault fault, Interruption seen, long pauseNs, long backNs)
{
    static final AccidentReport NONE = new AccidentReport(Fault.NONE, Interruption.NONE, 0, 0);

    /** Prints the report, together with the results of the journal checks. */
    void show(final Screen screen, final Verdict verdict)
    {
        if (Fault.NONE == fault)
        {
            return;
        }

        screen.verdict("survived", verdict.isKept(), String.format(Locale.ROOT,
            "acknowledged before the kill %,d, present in both journals after it %,d, lost %,d",
            seen.ackedBefore(), verdict.presentBefore(), verdict.lost()));
        screen.verdict("survived", 0 == verdict.duplicated(), String.format(Locale.ROOT,
            "%,d events sent again, since they were refused or nobody knew: %,d were stored already and were not " +
            "stored twice (duplicates suppressed), doubled %,d", seen.sentAgain(), seen.repeated(), verdict.duplicated()));
        screen.step("pause", String.format(Locale.ROOT, "%,d ms from the kill to the next acknowledgement; %,d appends were " +
            "sent again meanwhile, the others waited", ms(pauseNs), verdict.trader().refused()));
        screen.step("copies", 0 == seen.alone() ? "no event was acknowledged with less than two copies" :
            String.format(Locale.ROOT, "%,d events were acknowledged with one copy while the other node was away; they have " +
            "two now", seen.alone()));
        screen.verdict("journals", verdict.areJournalsEqual(), verdict.areJournalsEqual() ?
            "belay diff: both are equal, frame by frame" : "belay diff: they differ");
    }

    Map<String, Object> json(final Verdict verdict)
    {
        return BenchJson.object(
            "fault", fault.name().toLowerCase(Locale.ROOT).replace('_', '-'),
            "ackedBefore", seen.ackedBefore(),
            "presentAfter", verdict.presentBefore(),
            "lost", verdict.lost(),
            "duplicated", verdict.duplicated(),
            "sentAgain", seen.sentAgain(),
            "duplicatesSuppressed", seen.repeated(),
            "refusedAttempts", verdict.trader().refused(),
            "ackedWithOneCopy", seen.alone(),
            "pauseMs", ms(pauseNs),
            "pauseFromPromoteMs", 0, // The demo runs no promotion. This key and the next remain for compatibility.
            "promoteMs", 0,
            "backMs", ms(backNs),
            "journalsEqual", verdict.areJournalsEqual());
    }

    private static long ms(final long ns)
    {
        return TimeUnit.NANOSECONDS.toMillis(ns);
    }
}
