package io.belay.kv.lmdb;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.TimeUnit;

import io.belay.support.process.NativeLibraries;
import jnr.ffi.LastError;
import jnr.ffi.LibraryLoader;
import jnr.ffi.Platform;
import org.lmdbjava.Meta;

/** Loads the LMDB native library, which must first be extracted from its jar, and makes the file system calls that Java lacks. */
public final class NativeCode
{
    private static final int O_WRONLY = 1;
    private static final int ENOSPC = 28;
    private static final int EDQUOT = 122;
    private static final int WRITE_AND_WAIT = 7;
    private static final int MADV_WILLNEED = 3;
    /** The kernel shortens a request that exceeds the disk's read-ahead window, which is this long by default. */
    private static final long READ_AHEAD_BYTES = 128 << 10;
    private static final int ZEROS_BYTES = 4 << 20;
    private static final long PIECE_BYTES_MIN = 256 << 10;
    private static final long PIECES_MAX = 1 << 15;
    private static final long WRITE_BACK_NS_MAX = TimeUnit.SECONDS.toNanos(3);

    private static LibC libC;

    /** The required functions of the C library. */
    public interface LibC
    {
        int open(String path, int flags);

        int fallocate(int descriptor, int mode, long offset, long length);

        int madvise(long address, long length, int advice);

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

        selectBuild(System.getProperties(), Path.of("/proc/self/maps"));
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
                "builds are for x86-64 and arm64, with glibc or musl; select another with JAVA_OPTS=-Dlmdbjava.native.lib=FILE",
                ex);
        }
    }

    /**
     * Selects the bundled musl build of LMDB if the process runs on musl, unless the user has selected a build. The default is
     * always the glibc build.
     *
     * @param maps lists the files that the process has mapped.
     */
    static void selectBuild(final Properties properties, final Path maps) throws IOException
    {
        // LMDB ignores this property if the user has named a file with lmdbjava.native.lib.
        if (Files.isReadable(maps) && Files.readString(maps, StandardCharsets.ISO_8859_1).contains("/ld-musl-"))
        {
            properties.putIfAbsent("lmdbjava.embedded.lib",
                "org/lmdbjava/native/" + properties.getProperty("os.arch").replace("amd64", "x86_64") + "-linux-musl.so");
        }
    }

    /** Asks the kernel to start reading a range of mapped memory from the disk. Parts that are not mapped are ignored. */
    static void readAhead(final long address, final long length)
    {
        for (long offset = 0; offset < length; offset += READ_AHEAD_BYTES)
        {
            libC.madvise(address + offset, Math.min(READ_AHEAD_BYTES, length - offset), MADV_WILLNEED);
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

        // posix_fallocate has no fallback in musl, and its fallback in glibc would rewrite the file at every start.
        final int error = 0 == libC.fallocate(descriptor, 0, 0, length) ? 0 :
            LastError.getLastError(jnr.ffi.Runtime.getRuntime(libC));
        libC.close(descriptor);
        if (ENOSPC == error || EDQUOT == error)
        {
            throw new IOException(length + " bytes cannot be reserved for " + file + ": " +
                (ENOSPC == error ? "the disk is full" : "the disk quota is exceeded"));
        }

        if (0 != error)
        {
            extendWithZeros(file, length);
        }
    }

    /** Fsyncs after each piece, so that the fsyncs of a journal on the same disk are not delayed for long. */
    private static void extendWithZeros(final Path file, final long length) throws IOException
    {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.APPEND))
        {
            final ByteBuffer zeros = ByteBuffer.allocate(ZEROS_BYTES);
            long size = channel.size();
            while (size < length)
            {
                size += channel.write(zeros.clear().limit((int)Math.min(ZEROS_BYTES, length - size)));
                channel.force(false);
            }
        }
        catch (final IOException ex)
        {
            throw new IOException(length + " bytes cannot be reserved for " + file + ": " + ex.getMessage(), ex);
        }
    }
}
