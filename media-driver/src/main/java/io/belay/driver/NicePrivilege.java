package io.belay.driver;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Determines whether Linux allows a process to move its threads out of {@code SCHED_IDLE} by running {@code chrt}. */
final class NicePrivilege
{
    static final String REQUIREMENT = "a nice limit of 20 (LimitNICE=20, ulimit -e 20) or CAP_SYS_NICE";

    private static final long CAP_SYS_NICE = 1L << 23;
    private static final int LIMIT_FOR_NICE_ZERO = 20;
    private static final String ALL_USERS = "4294967295";

    private NicePrivilege()
    {
    }

    /** Returns whether a process has the privilege, or false if its directory in {@code /proc} cannot be read. */
    static boolean isHeldBy(final Path process)
    {
        try
        {
            final String limit = find(process.resolve("limits"), "^Max nice priority +(\\w+)");
            final int nice = niceOf(process);

            return "unlimited".equals(limit) || Long.parseLong(limit) >= LIMIT_FOR_NICE_ZERO - nice || hasCapability(process);
        }
        catch (final IOException | NumberFormatException ex)
        {
            return false;
        }
    }

    /** Returns the nice value of a process or thread, given its directory in {@code /proc}. */
    static int niceOf(final Path process) throws IOException
    {
        return Integer.parseInt(find(process.resolve("stat"), ".*\\)(?: \\S+){16} (\\S+)"));
    }

    /**
     * Checks for {@code CAP_SYS_NICE}. Users other than root pass only ambient capabilities to a child process, and the
     * capabilities of a rootless container do not count.
     */
    private static boolean hasCapability(final Path process) throws IOException
    {
        final Path status = process.resolve("status");
        final Path users = process.resolve("uid_map");
        final String set = "0".equals(find(status, "^Uid:\\s+\\d+\\s+(\\d+)")) ? "CapEff" : "CapAmb";

        return 0 != (CAP_SYS_NICE & Long.parseUnsignedLong(find(status, "^" + set + ":\\s+(\\w+)"), 16)) &&
            (Files.notExists(users) || ALL_USERS.equals(find(users, "(\\d+)$")));
    }

    private static String find(final Path file, final String regex) throws IOException
    {
        final Matcher matcher = Pattern.compile(regex, Pattern.MULTILINE).matcher(Files.readString(file, ISO_8859_1));
        if (!matcher.find())
        {
            throw new IOException(file + " has no match for " + regex);
        }

        return matcher.group(1);
    }
}
