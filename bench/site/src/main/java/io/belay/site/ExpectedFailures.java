package io.belay.site;

import java.util.List;
import java.util.regex.Pattern;

/** The known faults in {@code expected-failures.txt}, which are reported, but do not fail the test. */
record ExpectedFailures(List<Pattern> patterns)
{
    static ExpectedFailures parse(final String text)
    {
        return new ExpectedFailures(
            text.lines().filter((line) -> !line.isBlank() && !line.startsWith("#")).map(Pattern::compile).toList());
    }

    boolean contains(final String step, final Check check, final String text)
    {
        return patterns.stream().anyMatch((pattern) -> pattern.matcher(step + " " + check.word() + ": " + text).matches());
    }
}
