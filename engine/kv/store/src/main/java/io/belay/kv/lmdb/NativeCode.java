package io.belay.kv.lmdb;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

import com.kenai.jffi.Invoker;
import jnr.ffi.LibraryLoader;
import jnr.ffi.Platform;
import org.agrona.IoUtil;
import org.lmdbjava.Meta;

/** Loads LMDB, which its jar unpacks into a folder first, and does to files what Java cannot. */
public final class NativeCode
{
    private static final String JFFI_FOLDER = "jffi.extract.dir";
    private static final List<String> FOLDER_PROPERTIES = List.of("lmdbjava.extract.dir", JFFI_FOLDER);
    private static final int O_WRONLY = 1;
    private static final int ENOSPC = 28;
    private static final int WRITE_AND_WAIT = 7;
    private static final long PIECE_BYTES_MIN = 256 << 10;
    private static final long PIECES_MAX = 1 << 15;
    private static final long TRICKLE_NS = TimeUnit.SECONDS.toNanos(3);

    private static LibC libC;

    /** What is needed of the C library. */
    public interface LibC
    {
        int open(String path, int flags);

        @SuppressWarnings("checkstyle:MethodName")
        int posix_fallocate(int descriptor, long offset, long length);

        @SuppressWarnings("checkstyle:MethodName")
        int sync_file_range(int descriptor, long offset, long length, int flags);

        int close(int descriptor);
    }

    private NativeCode()
    {
    }

    /**
     * Once a process; later calls do nothing.
     *
     * @param folder to unpack into, as long as it lets programs run; else the folder for temporary files is taken.
     * @throws IOException when it cannot be loaded.
     */
    public static synchronized void load(final Path folder) throws IOException
    {
        if (null != libC)
        {
            return;
        }

        final String named = System.getProperty(FOLDER_PROPERTIES.get(0));
        final List<Path> places = null != named ? List.of(Path.of(named)) :
            List.of(folder, Path.of(System.getProperty("java.io.tmpdir")));
        final Path unpacked = firstThatExecutes(places);
        final Locale format = Locale.getDefault(Locale.Category.FORMAT);
        try
        {
            Locale.setDefault(Locale.Category.FORMAT, Locale.ROOT); // jffi looks for its file by a number, in local digits.
            FOLDER_PROPERTIES.forEach((property) -> System.setProperty(property, unpacked.toString()));
            Meta.version();
            libC = LibraryLoader.create(LibC.class).failImmediately()
                .load(Platform.getNativePlatform().getStandardCLibraryName());
        }
        catch (final LinkageError ex)
        {
            throw new IOException("LMDB cannot be loaded: " + Objects.requireNonNullElse(ex.getCause(), ex) + ". It comes for " +
                "x86-64 and arm64 with glibc; JAVA_OPTS=-Dlmdbjava.native.lib=FILE names another build", ex);
        }
        finally
        {
            Locale.setDefault(Locale.Category.FORMAT, format);
            IoUtil.delete(unpacked.toFile(), true); // What is loaded stays, and a process that is killed leaves nothing.
        }
    }

    /**
     * Loads only jffi, the library that makes native calls, in a quarter of the time that {@link #load} takes.
     *
     * @param folder to unpack into if the directory for temporary files does not let programs run.
     * @throws IOException when there is no directory to unpack into.
     */
    public static synchronized void loadJffi(final Path folder) throws IOException
    {
        if (null != libC)
        {
            return;
        }

        final Path first = Path.of(System.getProperty(FOLDER_PROPERTIES.get(0), System.getProperty("java.io.tmpdir")));
        final Path unpacked = firstThatExecutes(List.of(first, folder));
        final Locale format = Locale.getDefault(Locale.Category.FORMAT);
        final String named = System.setProperty(JFFI_FOLDER, unpacked.toString());
        try
        {
            Locale.setDefault(Locale.Category.FORMAT, Locale.ROOT);
            Invoker.getInstance();
        }
        finally
        {
            Locale.setDefault(Locale.Category.FORMAT, format);
            System.getProperties().compute(JFFI_FOLDER, (key, value) -> named);
            IoUtil.delete(unpacked.toFile(), true);
        }
    }

    /** A new folder in it. */
    private static Path firstThatExecutes(final List<Path> places) throws IOException
    {
        for (final Path place : places.stream().filter(Files::isWritable).toList())
        {
            final Path folder = Files.createTempDirectory(place, "belay-native-");
            final Path probe = Files.createFile(
                folder.resolve("probe"), PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            if (Files.isExecutable(probe))
            {
                return folder;
            }

            IoUtil.delete(folder.toFile(), true);
        }

        throw new IOException("LMDB is native code, and none can be written and run in " +
            places.stream().map(Path::toString).collect(Collectors.joining(" or ")) + " (mounted noexec?). Name a folder that " +
            "allows it: JAVA_OPTS=-D" + FOLDER_PROPERTIES.get(0) + "=FOLDER");
    }

    /**
     * Writes what is dirty in a file piece by piece, so that the syncs of a journal on the same disk get in between. It promises
     * nothing, and gives up on a slow disk: the sync that follows writes the rest, and tells of errors.
     */
    static void trickle(final Path file, final long length)
    {
        final int descriptor = libC.open(file.toString(), O_WRONLY);
        if (descriptor < 0)
        {
            return;
        }

        final long startNs = System.nanoTime();
        final long piece = Math.max(PIECE_BYTES_MIN, length / PIECES_MAX);
        long offset = 0;
        while (offset < length && System.nanoTime() - startNs < TRICKLE_NS &&
            0 == libC.sync_file_range(descriptor, offset, piece, WRITE_AND_WAIT))
        {
            offset += piece;
        }

        libC.close(descriptor);
    }

    /** Without this a write into the map would end the process once the disk is full. */
    static synchronized void reserve(final Path file, final long length) throws IOException
    {
        final int descriptor = libC.open(file.toString(), O_WRONLY);
        if (descriptor < 0)
        {
            throw new IOException(file + " cannot be opened for writing");
        }

        final int error = libC.posix_fallocate(descriptor, 0, length);
        libC.close(descriptor);
        if (0 != error)
        {
            throw new IOException(length + " bytes cannot be reserved for " + file + ": " +
                (ENOSPC == error ? "the disk is full" : "error " + error));
        }
    }
}
