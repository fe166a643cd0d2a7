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
import io.belay.files.store.Directories;
import io.belay.support.api.Internal;
import io.belay.support.lock.LivenessLocks;

/**
 * The state that {@code belay files run} keeps under its directory, both for its own use and to communicate with other
 * {@code belay files} commands.
 */
@Internal
public final class FilesDirectory
{
    /** State key: the number of the last scan request that has been completed. */
    public static final String COMPLETED_SCAN = "answered";
    /** State key: whether every file published before the process started has been checked. */
    public static final String CAUGHT_UP = "caughtUp";
    /** State key: whether every published file is present on this machine. */
    public static final String COMPLETE = "complete";
    /** State key: the number of files waiting for a download worker. */
    public static final String QUEUE_DEPTH = "queue_depth";

    /** Names in a node's directory: the default files directory, and the file that holds its path if it is elsewhere. */
    private static final String DEFAULT = "files";
    private static final String POINTER = "files.path";
    private static final LivenessLocks LOCKS = new LivenessLocks();
    /** How long to wait for the lock. This exceeds the time for which a command holds it in order to test it. */
    private static final long LOCK_WAIT_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private final Path directory;
    private final Path stateDirectory;

    /**
     * Creates a handle without accessing the disk.
     *
     * @param directory the directory of the published files.
     */
    public FilesDirectory(final Path directory)
    {
        this.directory = directory;
        stateDirectory = directory.resolve(Announcement.STATE_DIRECTORY);
    }

    /** Returns the files directory that was last used by the downloader on a node's machine. */
    public static FilesDirectory ofNode(final Path nodeDirectory) throws IOException
    {
        final Path pointer = nodeDirectory.resolve(POINTER);

        return new FilesDirectory(nodeDirectory.resolve(Files.notExists(pointer) ? DEFAULT : Files.readString(pointer)));
    }

    /** Records this directory in the node's directory, so that {@link #ofNode} finds it. */
    void register(final Path nodeDirectory) throws IOException
    {
        if (directory.equals(nodeDirectory.resolve(DEFAULT)))
        {
            Files.deleteIfExists(nodeDirectory.resolve(POINTER));
        }
        else
        {
            Files.writeString(nodeDirectory.resolve(POINTER), directory.toAbsolutePath().toString());
        }
    }

    public Path path()
    {
        return directory;
    }

    /** Creates the directory and locks it against other processes. */
    LivenessLocks.LockedFile lock() throws IOException
    {
        Directories.create(stateDirectory);
        final LivenessLocks.LockedFile lockHandle = LOCKS.tryLock(stateDirectory.resolve("lock"), LOCK_WAIT_NS);
        if (null == lockHandle)
        {
            throw new IOException("another 'belay files' process is using " + directory + ": stop it, or set a different " +
                "belay.files.dir for this one");
        }

        Files.deleteIfExists(stateDirectory.resolve("state"));

        return lockHandle;
    }

    /** Returns whether a process holds the lock on this directory. */
    public boolean isLocked() throws IOException
    {
        return LOCKS.isLocked(stateDirectory.resolve("lock"));
    }

    /**
     * Checks the owner of the directory, because {@code belay files run} must be able to modify the files that a command creates
     * in it.
     *
     * @throws IOException if {@code belay files run} has never run here, or ran as a different user than this process.
     */
    public void requireSameUser() throws IOException
    {
        if (!Files.isDirectory(stateDirectory))
        {
            throw new IOException("'belay files run' has never run in " + directory +
                ": start it first, with this configuration");
        }

        final String owner = Files.getOwner(stateDirectory).getName();
        if (!owner.equals(Files.getOwner(Path.of("/proc/self/task")).getName()))
        {
            throw new IOException(directory + " belongs to user " + owner + ": run this as that user (sudo -u " + owner + ")");
        }
    }

    Path spools()
    {
        return stateDirectory.resolve("spools");
    }

    Path scratch()
    {
        return stateDirectory.resolve("scratch");
    }

    /**
     * Asks the downloader to scan all published files now.
     *
     * @return the request number. The scan is complete when {@link #COMPLETED_SCAN} in the state is at least this number.
     */
    public long requestScan() throws IOException
    {
        final long number = Math.max(lastScanRequest() + 1, System.currentTimeMillis());
        replace("asked", Long.toString(number));

        return number;
    }

    /** Returns the number of the latest scan request, or 0 if there is none. */
    long lastScanRequest() throws IOException
    {
        final String text = String.join("", lines("asked"));

        return text.matches("\\d{1,18}") ? Long.parseLong(text) : 0;
    }

    void writeState(final Map<String, Long> state) throws IOException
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

    void writeCorruptObjects(final Collection<String> names) throws IOException
    {
        replace("corrupt-objects", String.join("\n", names));
    }

    private List<String> lines(final String name) throws IOException
    {
        try
        {
            return Files.readAllLines(stateDirectory.resolve(name), ISO_8859_1);
        }
        catch (final NoSuchFileException ex)
        {
            return List.of();
        }
    }

    private void replace(final String name, final String text) throws IOException
    {
        final Path next = Files.writeString(stateDirectory.resolve(name + "." + ProcessHandle.current().pid()), text);
        Files.move(next, stateDirectory.resolve(name), StandardCopyOption.ATOMIC_MOVE);
    }
}
