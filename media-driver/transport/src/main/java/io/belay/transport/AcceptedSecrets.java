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
 * The ids of the secrets that a media driver uses, never the secrets themselves. A driver with a secret file publishes them in a
 * file in its directory. In the text format, the first line is the id that the driver encrypts with, the second line is the
 * problem, and each further line is an entry.
 *
 * @param sends   the id of the driver's own secret, or {@code plain}.
 * @param accepts the accepted secrets, in the order of the secret file.
 * @param problem the reason that this may differ from the secret file; empty if there is none.
 */
public record AcceptedSecrets(String sends, List<Entry> accepts, String problem)
{
    private static final String FILE_NAME = "belay-link.ids";

    /**
     * One line of a secret file.
     *
     * @param id   the id of the secret, or {@code plain}.
     * @param role the role, which is {@code node} for a line without one.
     * @param name the holder's name; empty if the line has none.
     */
    public record Entry(String id, String role, String name)
    {
    }

    /** Parses the text format. Returns null if the text is malformed. */
    public static AcceptedSecrets parse(final String text)
    {
        final List<String> lines = text.lines().toList();
        final List<String[]> entries = lines.stream().skip(2).map((line) -> line.split(" ", -1)).toList();

        return entries.isEmpty() || entries.stream().anyMatch((words) -> words.length < 3) ? null : new AcceptedSecrets(
            lines.get(0), entries.stream().map((words) -> new Entry(words[0], words[1], words[2])).toList(), lines.get(1));
    }

    /** Returns the name of the driver's own secret, or its role if it has none. It is empty unless that secret is a client's. */
    public String clientName()
    {
        return accepts.stream().filter((entry) -> entry.id.equals(sends) && !"node".equals(entry.role))
            .map((entry) -> entry.name.isEmpty() ? entry.role : entry.name).findFirst().orElse("");
    }

    /** Returns the text format. The inverse of {@link #parse}. */
    public String text()
    {
        return sends + "\n" + problem + "\n" +
            accepts.stream().map((entry) -> entry.id + " " + entry.role + " " + entry.name + "\n").collect(Collectors.joining());
    }

    /**
     * Reads the file of a driver. Returns null if the ids are unknown because the driver has no secret file, its version does not
     * publish them, or the file is unreadable.
     */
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

    /** Combines the values of a node's two drivers. Returns null if either is unknown. */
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

    /** Replaces the file atomically. If that fails, the old file is deleted, because it would be misleading. */
    public void write(final Path driverDirectory) throws IOException
    {
        final Path file = driverDirectory.resolve(FILE_NAME);
        final Path temporary = driverDirectory.resolve(FILE_NAME + ".new");
        try
        {
            // The directory's permissions control access, regardless of the driver's umask and group.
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
