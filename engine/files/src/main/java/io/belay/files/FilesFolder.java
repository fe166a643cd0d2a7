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

/** What the process for files keeps in its folder for itself, and for commands that speak to it. */
public final class FilesFolder
{
    /** Key of a state: what was last asked for, once that is done. */
    public static final String ANSWERED = "answered";
    /** Key of a state: whether all that was announced before the start has been looked at. */
    public static final String CAUGHT_UP = "caughtUp";
    /** Key of a state: whether each announced file is here. */
    public static final String COMPLETE = "complete";
    /** Key of a state: how many files wait for a worker. */
    public static final String QUEUE_DEPTH = "queue_depth";

    /** In a node's directory: the default folder, and the file that names the folder if it is elsewhere. */
    private static final String DEFAULT = "files";
    private static final String POINTER = "files.path";
    private static final LifeLocks LOCKS = new LifeLocks();
    /** Longer than a command looks at the lock. */
    private static final long LOCK_WAIT_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private final Path folder;
    private final Path own;

    /**
     * @param folder of the files.
     */
    public FilesFolder(final Path folder)
    {
        this.folder = folder;
        own = folder.resolve(Announcement.OWN_FOLDER);
    }

    /** Returns the folder that the puller on a node's machine last used. */
    public static FilesFolder ofNode(final Path nodeDirectory) throws IOException
    {
        final Path pointer = nodeDirectory.resolve(POINTER);

        return new FilesFolder(nodeDirectory.resolve(Files.notExists(pointer) ? DEFAULT : Files.readString(pointer)));
    }

    /** Lets {@link #ofNode} find this folder. */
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

    /** Makes the folder, and keeps other processes out of it. */
    LifeLocks.Held take() throws IOException
    {
        Folders.make(own);
        final LifeLocks.Held held = LOCKS.tryHold(own.resolve("lock"), LOCK_WAIT_NS);
        if (null == held)
        {
            throw new IOException("another 'belay files' works in " + folder + ": end that, or give this one a belay.files.dir");
        }

        Files.deleteIfExists(own.resolve("state"));

        return held;
    }

    /** Whether a process works here. */
    public boolean isTaken() throws IOException
    {
        return LOCKS.isHeld(own.resolve("lock"));
    }

    /**
     * What a command leaves here, the process must be able to change.
     *
     * @throws IOException unless the process has run here, and as the user that runs this one.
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
     * Asks the puller to look at all files now.
     *
     * @return what its state has as {@link #ANSWERED} when it is through, or a higher number.
     */
    public long askForWalk() throws IOException
    {
        final long number = Math.max(asked() + 1, System.currentTimeMillis());
        replace("asked", Long.toString(number));

        return number;
    }

    /** 0 when nobody has. */
    long asked() throws IOException
    {
        final String text = String.join("", lines("asked"));

        return text.matches("\\d{1,18}") ? Long.parseLong(text) : 0;
    }

    void show(final Map<String, Long> state) throws IOException
    {
        replace("state", state.entrySet().stream().map((each) -> each + "\n").collect(Collectors.joining()));
    }

    /** As the puller has last shown it, with 1 for true; empty when it has not. */
    public Map<String, Long> state() throws IOException
    {
        final Map<String, Long> state = new LinkedHashMap<>();
        lines("state").stream().filter((line) -> line.matches("\\w+=\\d{1,18}")).map((line) -> line.split("=", 2))
            .forEach((pair) -> state.put(pair[0], Long.valueOf(pair[1])));

        return state;
    }

    /** Returns the names of the cold tier's objects that the last checks found corrupt. */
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
