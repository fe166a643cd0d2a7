package io.belay.files.pull;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.belay.files.store.Directories;
import io.belay.files.store.RateLimiter;
import io.belay.journal.Sha256;
import io.belay.support.file.DurableFiles;

/**
 * The directory {@code .belay/parts}, where files stay until the downloader has verified them and moved them to their final
 * paths. The name of a part file is derived from the name and the digest of the published file. Thread-safe.
 */
final class PartDirectory
{
    private static final long ABANDONED_MS = TimeUnit.DAYS.toMillis(1);
    private static final int COPY_LENGTH = 1 << 20;
    private static final Set<StandardOpenOption> TO_WRITE =
        Set.of(StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);

    final Path path;

    private final RateLimiter rateLimiter;
    private volatile Set<PosixFilePermission> defaultPermissions;

    /** Receives each chunk that is read. */
    @FunctionalInterface
    interface Sink
    {
        void accept(ByteBuffer chunk) throws IOException;
    }

    /** A complete copy of a file under a temporary name, before it is renamed to the part file. */
    record StagedFile(Announcement file, Path temporary, Path part) implements AutoCloseable
    {
        void fsync() throws IOException
        {
            DurableFiles.fsync(temporary);
        }

        /**
         * Renames the copy to the part file. Call {@link #fsync} first, because this may replace the part file of an already
         * published file.
         */
        void renameToPart() throws IOException
        {
            Files.move(temporary, part, StandardCopyOption.ATOMIC_MOVE);
        }

        /** Deletes the copy unless it has been renamed. */
        @Override
        public void close() throws IOException
        {
            Files.deleteIfExists(temporary);
        }
    }

    PartDirectory(final Path directory, final RateLimiter rateLimiter)
    {
        this.rateLimiter = rateLimiter;
        path = directory.resolve(Announcement.STATE_DIRECTORY).resolve("parts");
    }

    long fsyncLength()
    {
        return rateLimiter.fsyncLength();
    }

    Path partOf(final String name, final Sha256 sha256)
    {
        return path.resolve(Sha256.digest(ByteBuffer.wrap((sha256.hex() + name).getBytes(UTF_8))).hex());
    }

    /** Opens or creates a part file. If the mode restricts access, the restriction applies before the first byte is written. */
    FileChannel openToWrite(final Path part, final int mode) throws IOException
    {
        Directories.create(path);
        if (Files.exists(part))
        {
            setMode(part, FileMode.DEFAULT == mode ? mode : mode | FileMode.OWNER_WRITE);
        }

        return create(part, mode);
    }

    private static FileChannel create(final Path part, final int mode) throws IOException
    {
        return FileMode.DEFAULT == mode ? FileChannel.open(part, TO_WRITE) : FileChannel.open(
            part, TO_WRITE, PosixFilePermissions.asFileAttribute(FileMode.permissions(mode | FileMode.OWNER_WRITE)));
    }

    void setMode(final Path file, final int mode) throws IOException
    {
        final Set<PosixFilePermission> wanted = FileMode.DEFAULT == mode ? defaultPermissions() : FileMode.permissions(mode);
        if (!wanted.equals(Files.getPosixFilePermissions(file)))
        {
            Files.setPosixFilePermissions(file, wanted);
        }
    }

    /** Returns the permissions of a newly created file, which depend on the umask or on a default ACL. */
    private Set<PosixFilePermission> defaultPermissions() throws IOException
    {
        if (null == defaultPermissions)
        {
            Directories.create(path);
            final Path probe = Files.createFile(temporary());
            defaultPermissions = Files.getPosixFilePermissions(probe);
            Files.delete(probe);
        }

        return defaultPermissions;
    }

    private Path temporary()
    {
        return path.resolve("adding-" + UUID.randomUUID());
    }

    /**
     * Copies a file to a temporary file. The caller must then fsync, rename and close the copy, and call {@link #fsync}.
     *
     * @param progress receives the length of each chunk.
     * @throws IOException if the copy fails, or the source changes while it is being copied.
     */
    StagedFile copy(final Path source, final String name, final String origin, final IntConsumer progress) throws IOException
    {
        final SourceFile state = new SourceFile(source);
        Directories.create(path);
        final Path copy = temporary();
        try (InputStream in = Files.newInputStream(source); FileChannel out = create(copy, state.mode()))
        {
            Directories.requireFreeSpace(path, state.size());
            final Sha256 sha256 = digest(in, state.size(), rateLimiter, (chunk) ->
            {
                state.requireUnchanged();
                write(chunk, out);
                progress.accept(chunk.limit());
            });
            if (state.isRecentlyWritten() && -1 != Files.mismatch(source, copy))
            {
                throw state.changed();
            }

            final Announcement file = new Announcement(name, out.size(), sha256, origin, false, 0, state.mode());

            return new StagedFile(file, copy, partOf(name, sha256));
        }
        catch (final IOException | RuntimeException ex)
        {
            Files.deleteIfExists(copy);
            throw ex;
        }
    }

    /**
     * Copies a stream into the part file of a published file. Returns false, and stores nothing, if the digest does not match.
     */
    boolean restore(final InputStream in, final Announcement file) throws IOException
    {
        final Path copy = temporary();
        try (FileChannel out = openToWrite(copy, file.mode()))
        {
            Directories.requireFreeSpace(path, file.length());
            if (!file.sha256().equals(digest(in, file.length(), rateLimiter, (chunk) -> write(chunk, out))))
            {
                return false;
            }

            Files.move(copy, partOf(file.name(), file.sha256()), StandardCopyOption.ATOMIC_MOVE);

            return true;
        }
        finally
        {
            Files.deleteIfExists(copy);
        }
    }

    private void write(final ByteBuffer chunk, final FileChannel out) throws IOException
    {
        while (chunk.hasRemaining())
        {
            out.write(chunk);
        }

        if (COPY_LENGTH == chunk.limit() && 0 == out.position() % fsyncLength())
        {
            out.force(false);
        }
    }

    static Sha256 digest(final Path file, final RateLimiter rateLimiter) throws IOException
    {
        try (InputStream in = Files.newInputStream(file))
        {
            return digest(in, Files.size(file), rateLimiter, (chunk) -> { });
        }
    }

    /**
     * Reads a stream to its end and returns its digest. The sink is called after every read, including the last one, and so at
     * least once.
     */
    private static Sha256 digest(final InputStream in, final long expectedLength, final RateLimiter rateLimiter, final Sink sink)
        throws IOException
    {
        final Sha256.Running digest = new Sha256.Running();
        final byte[] bytes = new byte[(int)Math.min(COPY_LENGTH - 1, expectedLength) + 1];
        int count = bytes.length;
        while (count == bytes.length)
        {
            count = in.readNBytes(bytes, 0, bytes.length);
            digest.update(ByteBuffer.wrap(bytes, 0, count));
            rateLimiter.acquire(count); // Throttle first, so that the reported progress includes the wait.
            sink.accept(ByteBuffer.wrap(bytes, 0, count));
        }

        return digest.end(ByteBuffer.allocate(0));
    }

    /** Fsyncs the directory, which makes the names of all part files durable. */
    void fsync() throws IOException
    {
        DurableFiles.fsync(path);
    }

    /** Deletes the part files that have not been written for a day, except those of the given missing files. */
    void sweep(final Stream<Announcement> missing) throws IOException
    {
        Directories.create(path);
        final Set<Path> needed = missing.map((file) -> partOf(file.name(), file.sha256())).collect(Collectors.toSet());
        try (DirectoryStream<Path> files = Files.newDirectoryStream(path, (file) -> !needed.contains(file)))
        {
            for (final Path file : files)
            {
                Directories.deleteIfOlder(file, ABANDONED_MS);
            }
        }
    }
}
