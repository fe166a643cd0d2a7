package io.belay.site;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Records what happens during the test, prints it, and keeps one log of all processes. Thread-safe. */
final class Timeline
{
    private final long startNs = System.nanoTime();
    private final PrintWriter out;
    private final PrintWriter log;
    private final List<Check> checks;
    private final ExpectedFailures expected;
    private final List<Step> steps = new ArrayList<>();
    private final List<Failure> failures = new ArrayList<>();
    private final List<Sample> samples = new ArrayList<>();
    private final List<Usage> usages = new ArrayList<>();
    private final Map<Check, String> completed = new EnumMap<>(Check.class);

    /** An event or another phase of the test. It lasts until the next one begins. */
    record Step(double time, String name, String text)
    {
    }

    record Failure(double time, String step, Check check, String text, boolean isExpected)
    {
    }

    Timeline(final PrintWriter out, final PrintWriter log, final List<Check> checks, final ExpectedFailures expected)
    {
        this.out = out;
        this.log = log;
        this.checks = checks;
        this.expected = expected;
    }

    /** Returns the checks that the run must pass. */
    List<Check> checks()
    {
        return checks;
    }

    /** Returns the seconds since the start. */
    double now()
    {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs) / 1000.0;
    }

    static String clockText(final double seconds)
    {
        return String.format(Locale.ROOT, "%02d:%02d", (int)seconds / 60, (int)seconds % 60);
    }

    synchronized void begin(final String name, final String text)
    {
        steps.add(new Step(now(), name, text));
        print(name, text);
    }

    synchronized void fail(final Check check, final String text)
    {
        final Step step = steps.get(steps.size() - 1);
        if (failures.stream().noneMatch((earlier) -> earlier.time() >= step.time() && earlier.text().equals(text)))
        {
            final boolean isExpected = expected.contains(step.name(), check, text);
            failures.add(new Failure(now(), step.name(), check, text, isExpected));
            print(isExpected ? "expected failure" : "FAILED", check.word() + ": " + text);
        }
    }

    void failAll(final Check check, final List<String> texts)
    {
        texts.forEach((text) -> fail(check, text));
    }

    /** Records that a check has run to its end, and what it has covered. */
    synchronized void complete(final Check check, final String coverage)
    {
        completed.put(check, coverage);
    }

    private void print(final String subject, final String text)
    {
        out.printf("%s %-20s %s%n", clockText(now()), subject, text);
        log("test " + subject, text);
    }

    void log(final String source, final String line)
    {
        final double time = now();
        log.println(clockText(time) + "." + ((int)(time * 10) % 10) + " " + source + ": " + line);
    }

    synchronized void add(final Sample sample)
    {
        samples.add(sample);
    }

    synchronized void add(final Usage usage)
    {
        usages.add(usage);
    }

    synchronized List<Sample> samplesSince(final double time)
    {
        return samples.stream().dropWhile((sample) -> sample.time() < time).toList();
    }

    synchronized List<Usage> usagesSince(final double time)
    {
        return usages.stream().dropWhile((usage) -> usage.time() < time).toList();
    }

    synchronized List<Step> steps()
    {
        return List.copyOf(steps);
    }

    synchronized List<Failure> failures()
    {
        return List.copyOf(failures);
    }

    synchronized String coverage(final Check check)
    {
        return completed.getOrDefault(check, "");
    }

    /** Returns the outcome of a check. One that has not run to its end never counts as passed. */
    synchronized Outcome outcome(final Check check)
    {
        final List<Failure> own = failures.stream().filter((failure) -> check == failure.check()).toList();
        if (!own.stream().allMatch(Failure::isExpected))
        {
            return Outcome.FAILED;
        }

        if (!completed.containsKey(check))
        {
            return Outcome.NOT_RUN;
        }

        return own.isEmpty() ? Outcome.PASSED : Outcome.EXPECTED_FAILURE;
    }

    boolean hasPassed()
    {
        return checks.stream().map(this::outcome).noneMatch(Set.of(Outcome.FAILED, Outcome.NOT_RUN)::contains);
    }

    enum Outcome
    {
        PASSED, EXPECTED_FAILURE, NOT_RUN, FAILED;

        String text()
        {
            return name().replace('_', ' ');
        }
    }
}
