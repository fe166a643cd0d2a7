package io.belay.transport;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The ids of the secrets that a media driver uses, never the secrets themselves. A driver with a secret file keeps them in a file
 * in its directory. As text, the first line is the id that it sends with, the second the problem, and each other one an entry.
 *
 * @param sends   id of the driver's own secret, or {@code plain}.
 * @param accepts in the order of the secret file.
 * @param problem why this may not be what the secret file says; empty if there is none.
 */
public record AcceptedSecrets(String sends, List<Entry> accepts, String problem)
{
    private static final String FILE_NAME = "belay-link.ids";

    /**
     * One line of a secret file.
     *
     * @param id   of the secret, or {@code plain}.
     * @param role {@code node} also for a line without a role.
     * @param name empty if the line has none.
     */
    public record Entry(String id, String role, String name)
    {
    }

    /** Returns null if the text is not of this form. */
    public static AcceptedSecrets parse(final String text)
    {
        final List<String> lines = text.lines().toList();
        final List<String[]> entries = lines.stream().skip(2).map((line) -> line.split(" ", -1)).toList();

        return entries.isEmpty() || entries.stream().anyMatch((words) -> words.length < 3) ? null : new AcceptedSecrets(
            lines.get(0), entries.stream().map((words) -> new Entry(words[0], words[1], words[2])).toList(), lines.get(1));
    }

    /** The reverse of {@link #parse}. */
    public String text()
    {
        return sends + "\n" + problem + "\n" +
            accepts.stream().map((entry) -> entry.id + " " + entry.role + " " + entry.name + "\n").collect(Collectors.joining());
    }

    /** Returns null if unknown: the driver has no secret file, is of an earlier version, or its file is unreadable. */
    public static AcceptedSecrets read(final Path driverDirectory)
    {
        try
        {
            return parse(Files.readString(driverDirectory.resolve(FILE_NAME)));
        }
        catch (final IOException ex)
        {
            return null;
        }
    }

    /** Combines the two drivers of a node. Returns null if either is unknown. */
    public static AcceptedSecrets combine(final AcceptedSecrets one, final AcceptedSecrets other)
    {
        if (null == one || null == other)
        {
            return null;
        }

        return one.equals(other) ? one : new AcceptedSecrets(
            one.sends, Stream.concat(one.accepts.stream(), other.accepts.stream()).distinct().toList(),
            "the node's two media drivers differ; this is what either accepts");
    }

    /** Replaces the file atomically. If that fails, the old one is deleted, because it would mislead. */
    public void write(final Path driverDirectory) throws IOException
    {
        final Path file = driverDirectory.resolve(FILE_NAME);
        final Path temporary = driverDirectory.resolve(FILE_NAME + ".new");
        try
        {
            // The directory decides who may read it, whatever the driver's umask and group.
            Files.setPosixFilePermissions(Files.writeString(temporary, text()), PosixFilePermissions.fromString("rw-r--r--"));
            Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
        }
        catch (final IOException ex)
        {
            Files.deleteIfExists(file);
            throw ex;
        }
    }
}
