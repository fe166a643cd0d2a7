package io.belay.files;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

import io.belay.files.pull.Announcement;
import io.belay.files.store.Folders;
import io.belay.support.lock.LifeLocks;

/**
 * The state that {@code belay files run} keeps under its directory, both for its own use and to communicate with other
 * {@code belay files} commands.
 */
public final class FilesFolder
{
    /** State key: the number of the last scan request that has been completed. */
    public static final String ANSWERED = "answered";
    /** State key: whether every file published before the process started has been checked. */
    public static final String CAUGHT_UP = "caughtUp";
    /** State key: whether every published file is present on this machine. */
    public static final String COMPLETE = "complete";
    /** State key: the number of files waiting for a download worker. */
    public static final String QUEUE_DEPTH = "queue_depth";

    /** Names in a node's directory: the default files directory, and the file that holds its path if it is elsewhere. */
    private static final String DEFAULT = "files";
    private static final String POINTER = "files.path";
    private static final LifeLocks LOCKS = new LifeLocks();
    /** How long to wait for the lock. This exceeds the time for which a command holds it in order to test it. */
    private static final long LOCK_WAIT_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private final Path folder;
    private final Path own;

    /**
     * Creates a handle without accessing the disk.
     *
     * @param folder the directory of the published files.
     */
    public FilesFolder(final Path folder)
    {
        this.folder = folder;
        own = folder.resolve(Announcement.OWN_FOLDER);
    }

    /** Returns the files directory that was last used by the downloader on a node's machine. */
    public static FilesFolder ofNode(final Path nodeDirectory) throws IOException
    {
        final Path pointer = nodeDirectory.resolve(POINTER);

        return new FilesFolder(nodeDirectory.resolve(Files.notExists(pointer) ? DEFAULT : Files.readString(pointer)));
    }

    /** Records this directory in the node's directory, so that {@link #ofNode} finds it. */
    void register(final Path nodeDirectory) throws IOException
    {
        if (folder.equals(nodeDirectory.resolve(DEFAULT)))
        {
            Files.deleteIfExists(nodeDirectory.resolve(POINTER));
        }
        else
        {
            Files.writeString(nodeDirectory.resolve(POINTER), folder.toAbsolutePath().toString());
        }
    }

    public Path path()
    {
        return folder;
    }

    /** Creates the directory and locks it against other processes. */
    LifeLocks.Held take() throws IOException
    {
        Folders.make(own);
        final LifeLocks.Held held = LOCKS.tryHold(own.resolve("lock"), LOCK_WAIT_NS);
        if (null == held)
        {
            throw new IOException("another 'belay files' process is using " + folder + ": stop it, or set a different " +
                "belay.files.dir for this one");
        }

        Files.deleteIfExists(own.resolve("state"));

        return held;
    }

    /** Returns whether a process holds the lock on this directory. */
    public boolean isTaken() throws IOException
    {
        return LOCKS.isHeld(own.resolve("lock"));
    }

    /**
     * Checks the owner of the directory, because {@code belay files run} must be able to modify the files that a command creates
     * in it.
     *
     * @throws IOException if {@code belay files run} has never run here, or ran as a different user than this process.
     */
    public void requireOwn() throws IOException
    {
        if (!Files.isDirectory(own))
        {
            throw new IOException("'belay files run' has never run in " + folder + ": start it first, with this configuration");
        }

        final String owner = Files.getOwner(own).getName();
        if (!owner.equals(Files.getOwner(Path.of("/proc/self/task")).getName()))
        {
            throw new IOException(folder + " belongs to user " + owner + ": run this as that user (sudo -u " + owner + ")");
        }
    }

    Path spools()
    {
        return own.resolve("spools");
    }

    Path scratch()
    {
        return own.resolve("scratch");
    }

    /**
     * Asks the downloader to scan all published files now.
     *
     * @return the request number. The scan is complete when {@link #ANSWERED} in the state is at least this number.
     */
    public long askForWalk() throws IOException
    {
        final long number = Math.max(asked() + 1, System.currentTimeMillis());
        replace("asked", Long.toString(number));

        return number;
    }

    /** Returns the number of the latest scan request, or 0 if there is none. */
    long asked() throws IOException
    {
        final String text = String.join("", lines("asked"));

        return text.matches("\\d{1,18}") ? Long.parseLong(text) : 0;
    }

    void show(final Map<String, Long> state) throws IOException
    {
        replace("state", state.entrySet().stream().map((each) -> each + "\n").collect(Collectors.joining()));
    }

    /**
     * Returns the state last written by the downloader, with 1 for true and 0 for false. The map is empty if none has been
     * written.
     */
    public Map<String, Long> state() throws IOException
    {
        final Map<String, Long> state = new LinkedHashMap<>();
        lines("state").stream().filter((line) -> line.matches("\\w+=\\d{1,18}")).map((line) -> line.split("=", 2))
            .forEach((pair) -> state.put(pair[0], Long.valueOf(pair[1])));

        return state;
    }

    /** Returns the names of the cold tier objects that the most recent checks found corrupt. */
    List<String> corruptObjects() throws IOException
    {
        return lines("corrupt-objects");
    }

    void rememberCorruptObjects(final Collection<String> names) throws IOException
    {
        replace("corrupt-objects", String.join("\n", names));
    }

    private List<String> lines(final String name) throws IOException
    {
        try
        {
            return Files.readAllLines(own.resolve(name), ISO_8859_1);
        }
        catch (final NoSuchFileException ex)
        {
            return List.of();
        }
    }

    private void replace(final String name, final String text) throws IOException
    {
        final Path next = Files.writeString(own.resolve(name + "." + ProcessHandle.current().pid()), text);
        Files.move(next, own.resolve(name), StandardCopyOption.ATOMIC_MOVE);
    }
}
