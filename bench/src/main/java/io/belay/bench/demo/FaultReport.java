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
record FaultReport(Fault fault, Interruption seen, long pauseNs, long backNs)
{
    static final FaultReport NONE = new FaultReport(Fault.NONE, Interruption.NONE, 0, 0);

    /** Prints the report, together with the results of the journal checks. */
    void print(final DemoConsole screen, final DemoChecks checks)
    {
        if (Fault.NONE == fault)
        {
            return;
        }

        screen.result("survived", checks.isNothingLost(), String.format(Locale.ROOT,
            "%,d events were acknowledged before the kill; %,d of them are in both journals; %,d lost",
            seen.ackedBefore(), checks.presentBefore(), checks.lost()));
        screen.result("survived", 0 == checks.duplicated(), String.format(Locale.ROOT,
            "%,d retries after a refusal or an unknown outcome; %,d were already stored and were deduplicated; %,d duplicates",
                seen.sentAgain(), seen.repeated(), checks.duplicated()));
        screen.step("pause", String.format(Locale.ROOT, "%,d ms from the kill until acknowledgements resumed; %,d appends were " +
            "retried, the others waited", ms(pauseNs), checks.trader().refused()));
        screen.step("replicas", 0 == seen.alone() ? "no event was acknowledged with fewer than two replicas" :
            String.format(Locale.ROOT, "%,d events were acknowledged at W=1 while one node was down; both replicas now have them",
            seen.alone()));
        screen.result("journals", checks.areJournalsEqual(), checks.areJournalsEqual() ?
            "belay diff: the journals are identical, frame by frame" : "belay diff: the journals differ");
    }

    Map<String, Object> json(final DemoChecks checks)
    {
        return BenchJson.object(
            "fault", fault.name().toLowerCase(Locale.ROOT).replace('_', '-'),
            "ackedBefore", seen.ackedBefore(),
            "presentAfter", checks.presentBefore(),
            "lost", checks.lost(),
            "duplicated", checks.duplicated(),
            "sentAgain", seen.sentAgain(),
            "duplicatesSuppressed", seen.repeated(),
            "refusedAttempts", checks.trader().refused(),
            "ackedWithOneCopy", seen.alone(),
            "pauseMs", ms(pauseNs),
            "pauseFromPromoteMs", 0, // The demo runs no promotion. This key and the next remain for compatibility.
            "promoteMs", 0,
            "backMs", ms(backNs),
            "journalsEqual", checks.areJournalsEqual());
    }

    private static long ms(final long ns)
    {
        return TimeUnit.NANOSECONDS.toMillis(ns);
    }
}
