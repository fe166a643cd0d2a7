package io.belay.driver;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * One thing of a machine, held against what a configuration wants of it.
 *
 * @param name     of the check, by which scripts know it.
 * @param subject  the node that it is about; empty for the machine.
 * @param is       what was found, in a few words.
 * @param wanted   what would pass, in as few.
 * @param result   of the two.
 * @param why      it has not passed, with both figures; empty when it has.
 * @param mend     what a person does about it; may be empty.
 * @param commands that do so without a person, each as its words, which no shell has seen.
 */
public record Check(
    String name, String subject, String is, String wanted, Result result, String why, String mend, List<List<String>> commands)
{
    private static final long MIB = 1 << 20;
    private static final long GIB = 1 << 30;

    /** How a check ends. */
    public enum Result
    {
        /** It is as wanted. */
        OK,
        /** It cannot be seen from here. */
        UNKNOWN,
        /** It works, and costs speed or margin. */
        WARNING,
        /** Something does not start, or does not keep its promise. */
        FAILURE;

        @Override
        public String toString()
        {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** One that has passed. */
    public static Check of(final String name, final String is, final String wanted)
    {
        return new Check(name, "", is, wanted, Result.OK, "", "", List.of());
    }

    /** One of something that cannot be seen, for this reason. */
    public static Check unknown(final String name, final String wanted, final String why)
    {
        return of(name, "-", wanted).ending(Result.UNKNOWN, why, "");
    }

    /** The same as a warning. */
    public Check warning(final String why, final String mend)
    {
        return ending(Result.WARNING, why, mend);
    }

    /** The same as a failure. */
    public Check failure(final String why, final String mend)
    {
        return ending(Result.FAILURE, why, mend);
    }

    /** The same with another result. */
    public Check ending(final Result result, final String why, final String mend)
    {
        return new Check(name, subject, is, wanted, result, why, mend, commands);
    }

    /** The same about a node. */
    public Check about(final String subject)
    {
        return new Check(name, subject, is, wanted, result, why, mend, commands);
    }

    /** The same with one more command. */
    public Check mendedBy(final String... words)
    {
        return new Check(
            name, subject, is, wanted, result, why, mend, Stream.concat(commands.stream(), Stream.of(List.of(words))).toList());
    }

    /** Name and subject, for people. */
    public String title()
    {
        return subject.isEmpty() ? name : name + " " + subject;
    }

    /** Whether it is a warning or a failure. */
    public boolean isTrouble()
    {
        return Result.WARNING == result || Result.FAILURE == result;
    }

    /** So many bytes in a few letters, rounded up. */
    public static String size(final long bytes)
    {
        return bytes > 10 * GIB ? (bytes - 1) / GIB + 1 + " GiB" : bytes >= MIB ? (bytes - 1) / MIB + 1 + " MiB" :
            (bytes + 1023) / 1024 + " KiB";
    }
}
