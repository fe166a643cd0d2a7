package io.belay.bench.run;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;

/**
 * The {@code --quick} option of all benchmarks, and the messages that announce a run's duration and mark a quick run.
 */
public final class QuickOption
{
    /** The last line of a quick run. */
    public static final String REMARK = "This was a quick run: use its results as a first impression, and do not quote them.";

    private static final int SECONDS_STEP = 10;
    private static final int MINUTES_FROM_SECONDS = 115;

    @Option(names = "--quick",
        description = "Lowers the defaults so that the run takes under two minutes on two idle cores. Options that you give " +
            "still apply. The results are marked as quick, and goals of speed are not evaluated.")
    private boolean isQuick;

    private final List<String> applied = new ArrayList<>();

    public boolean isQuick()
    {
        return isQuick;
    }

    /** In a quick run, sets each option that has a {@link QuickDefault} and is not on the command line. */
    void applyTo(final CommandLine command)
    {
        applied.clear();
        for (final OptionSpec option : command.getCommandSpec().options())
        {
            final QuickDefault quick =
                option.userObject() instanceof Field field ? field.getAnnotation(QuickDefault.class) : null;
            if (isQuick && null != quick && !command.getParseResult().hasMatchedOption(option))
            {
                option.setValue(convert(quick.value(), option.type()));
                applied.add(option.longestName() + " " + quick.value());
            }
        }
    }

    private static Object convert(final String value, final Class<?> type)
    {
        if (int.class == type)
        {
            return Integer.valueOf(value);
        }

        if (List.class == type)
        {
            return Stream.of(value.split(",", -1)).map(Integer::valueOf).toList();
        }

        if (String.class == type)
        {
            return value;
        }

        return long.class == type ? Long.valueOf(value) : new Duration().convert(value);
    }

    /** Returns the first line of a run that is expected to take the given time. */
    public String announcement(final double seconds)
    {
        final String time = seconds < MINUTES_FROM_SECONDS ?
            Math.max(1, Math.round(seconds / SECONDS_STEP)) * SECONDS_STEP + " seconds" : Math.round(seconds / 60) + " minutes";
        final String options = applied.isEmpty() ? "" : " (" + String.join(" ", applied) + ")";

        return (isQuick ? "This quick run" + options : "This run") + " takes about " + time + " on two idle cores.";
    }
}
