package io.belay.bench.build;

import java.util.Arrays;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Compares the output of a command with the output that a page shows.
 * <p>
 * On the page, {@code ...} stands for any text within a line, or for any number of lines if it is a line of its own. The width of
 * white space is ignored, and so are the numbers that differ between runs. Txids, W and counts are compared.
 */
final class ShownOutput
{
    private static final String ELLIPSIS = "...";
    private static final Pattern VOLATILE = Pattern.compile(String.join("|",
        "\\d{4}-\\d\\d-\\d\\dT[\\d:.]+Z(\\+\\d+)?", // Timestamps.
        "(?<=pid |us=)\\d+", // Process ids and latencies.
        "(?<=epoch |LIVE )\\d+(?=\\.)", // The counter of an epoch, but not its node id.
        "(?<=\\()[\\d.]+(ms|s|m)(?=\\))|[\\d.]+(?= ms)")); // Measured durations.

    private ShownOutput()
    {
    }

    static boolean matches(final String shown, final String actual)
    {
        final String regex = normalise(shown).lines().map(ShownOutput::lineRegex).collect(Collectors.joining());

        return normalise(actual).matches(regex);
    }

    private static String lineRegex(final String line)
    {
        if (ELLIPSIS.equals(line))
        {
            return "(?:.*\n)*";
        }

        return Arrays.stream(line.split(Pattern.quote(ELLIPSIS), -1))
            .map(Pattern::quote)
            .collect(Collectors.joining(".*")) + "\n";
    }

    private static String normalise(final String output)
    {
        return output.lines()
            .map((line) -> VOLATILE.matcher(line.strip().replaceAll("\\s+", " ")).replaceAll("#") + "\n")
            .collect(Collectors.joining());
    }
}
