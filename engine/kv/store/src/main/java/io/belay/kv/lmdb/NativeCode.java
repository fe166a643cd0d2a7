package io.belay.kv.lmdb;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

import io.belay.support.process.NativeLibraries;
import jnr.ffi.LibraryLoader;
import jnr.ffi.Platform;
import org.lmdbjava.Meta;

/** Loads the LMDB native library, which must first be extracted from its jar, and makes the file system calls that Java lacks. */
public final class NativeCode
{
    private static final int O_WRONLY = 1;
    private static final int ENOSPC = 28;
    private static final int WRITE_AND_WAIT = 7;
    private static final long PIECE_BYTES_MIN = 256 << 10;
    private static final long PIECES_MAX = 1 << 15;
    private static final long WRITE_BACK_NS_MAX = TimeUnit.SECONDS.toNanos(3);

    private static LibC libC;

    /** The required functions of the C library. */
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
     * Loads LMDB and the C library. Only the first successful call in a process has an effect.
     *
     * @param directory where to extract the library. If code cannot be executed there, the temporary directory is used.
     * @throws IOException if the library cannot be loaded.
     */
    public static synchronized void load(final Path directory) throws IOException
    {
        if (null != libC)
        {
            return;
        }

        try
        {
            NativeLibraries.load("LMDB", List.of(directory, NativeLibraries.temporaryDirectory()), () ->
            {
                Meta.version();
                libC = LibraryLoader.create(LibC.class).failImmediately()
                    .load(Platform.getNativePlatform().getStandardCLibraryName());
            });
        }
        catch (final LinkageError ex)
        {
            throw new IOException("LMDB cannot be loaded: " + Objects.requireNonNullElse(ex.getCause(), ex) + ". The bundled " +
                "library supports x86-64 and arm64 with glibc; select another build with JAVA_OPTS=-Dlmdbjava.native.lib=FILE",
                ex);
        }
    }

    /**
     * Writes back the dirty pages of a file in small ranges, so that the fsyncs of a journal on the same disk are not delayed for
     * long. This gives no durability guarantee and stops early on a slow disk: the following fsync writes the rest and reports
     * errors.
     */
    static void writeBackGradually(final Path file, final long length)
    {
        final int descriptor = libC.open(file.toString(), O_WRONLY);
        if (descriptor < 0)
        {
            return;
        }

        final long startNs = System.nanoTime();
        final long piece = Math.max(PIECE_BYTES_MIN, length / PIECES_MAX);
        long offset = 0;
        while (offset < length && System.nanoTime() - startNs < WRITE_BACK_NS_MAX &&
            0 == libC.sync_file_range(descriptor, offset, piece, WRITE_AND_WAIT))
        {
            offset += piece;
        }

        libC.close(descriptor);
    }

    /** Preallocates the file. Otherwise a write to its memory mapping would crash the process when the disk is full. */
    static synchronized void preallocate(final Path file, final long length) throws IOException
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
