package io.belay.driver;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

import io.belay.support.api.PublicApi;

/**
 * The result of comparing one property of a machine with what a configuration requires.
 *
 * @param name     the name of the check, which scripts rely on.
 * @param subject  the node that the check applies to; empty if it applies to the machine.
 * @param actual       a short description of what was found.
 * @param expected   a short description of what would pass.
 * @param result   the result of the comparison.
 * @param reason      the reason that the check did not pass, with the actual and the required value; empty if it passed.
 * @param fix     how an operator can fix the problem; may be empty.
 * @param commands commands that fix the problem unattended, each as a list of arguments without shell quoting.
 */
@PublicApi
public record Check(
    String name, String subject, String actual, String expected, Result result, String reason, String fix,
    List<List<String>> commands)
{
    private static final long MIB = 1 << 20;
    private static final long GIB = 1 << 30;

    /** The result of a check. */
    public enum Result
    {
        /** The requirement is met. */
        OK,
        /** The property cannot be determined by this process. */
        UNKNOWN,
        /** The system works, but with reduced performance or safety margin. */
        WARNING,
        /** A component will not start, or cannot meet its guarantees. */
        FAILURE;

        @Override
        public String toString()
        {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Returns a check that has passed. */
    public static Check of(final String name, final String actual, final String expected)
    {
        return new Check(name, "", actual, expected, Result.OK, "", "", List.of());
    }

    /** Returns a check whose result is unknown for the given reason. */
    public static Check unknown(final String name, final String expected, final String reason)
    {
        return of(name, "-", expected).withResult(Result.UNKNOWN, reason, "");
    }

    /** Returns a copy with the result {@link Result#WARNING}. */
    public Check warning(final String reason, final String fix)
    {
        return withResult(Result.WARNING, reason, fix);
    }

    /** Returns a copy with the result {@link Result#FAILURE}. */
    public Check failure(final String reason, final String fix)
    {
        return withResult(Result.FAILURE, reason, fix);
    }

    /** Returns a copy with the given result. */
    public Check withResult(final Result result, final String reason, final String fix)
    {
        return new Check(name, subject, actual, expected, result, reason, fix, commands);
    }

    /** Returns a copy that applies to the given node. */
    public Check withSubject(final String subject)
    {
        return new Check(name, subject, actual, expected, result, reason, fix, commands);
    }

    /** Returns a copy with an additional command that fixes the problem. */
    public Check withFixCommand(final String... arguments)
    {
        return new Check(
            name, subject, actual, expected, result, reason, fix, Stream.concat(commands.stream(), Stream.of(List.of(arguments)))
            .toList());
    }

    /** Returns the name and the subject for display. */
    public String title()
    {
        return subject.isEmpty() ? name : name + " " + subject;
    }

    /** Returns whether the result is a warning or a failure. */
    public boolean isProblem()
    {
        return Result.WARNING == result || Result.FAILURE == result;
    }

    /** Formats a byte count in KiB, MiB or GiB, rounded up. */
    public static String size(final long bytes)
    {
        return bytes > 10 * GIB ? (bytes - 1) / GIB + 1 + " GiB" : bytes >= MIB ? (bytes - 1) / MIB + 1 + " MiB" :
            (bytes + 1023) / 1024 + " KiB";
    }
}
