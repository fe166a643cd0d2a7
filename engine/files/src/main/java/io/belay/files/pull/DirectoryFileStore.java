package io.belay.files.pull;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFileAttributes;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.belay.files.peer.PeerDownload;
import io.belay.files.peer.RequestedContent;
import io.belay.files.peer.ServedContent;
import io.belay.files.store.Directories;
import io.belay.files.store.RateLimiter;
import io.belay.journal.Sha256;
import io.belay.support.file.DurableFiles;
import io.belay.support.internal.IoErrors;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.IoUtil;

/**
 * Stores published files in a directory. A file that is being downloaded stays in {@code .belay/parts}, under a name derived from
 * its own name and digest, until it is complete.
 * <p>
 * Once a file has been verified against its digest, its modification time is set to the time of its announcement, with a
 * sub-millisecond part derived from the digest. So no list of verified files is needed, a restart reads no file content, and any
 * write to a file causes it to be verified again.
 */
public final class DirectoryFileStore implements LocalFileStore
{
    private static final long NANOS_PER_MILLISECOND = 1_000_000;

    private final Path directory;
    private final PartDirectory parts;
    private final RateLimiter rateLimiter;

    /**
     * Creates a file store.
     *
     * @param directory the files directory.
     * @param rateLimiter   limits the rate at which files are read and written.
     */
    public DirectoryFileStore(final Path directory, final RateLimiter rateLimiter)
    {
        this.directory = directory;
        this.rateLimiter = rateLimiter;
        parts = new PartDirectory(directory, rateLimiter);
    }

    private static FileTime stampOf(final Announcement file)
    {
        return FileTime.from(Instant.ofEpochMilli(file.timeMs()).plusNanos(nanosOf(file.sha256())));
    }

    private static long nanosOf(final Sha256 sha256)
    {
        return HexFormat.fromHexDigitsToLong(sha256.hex(), 0, 8) % NANOS_PER_MILLISECOND;
    }

    /**
     * Returns whether a file's modification time matches the digest. If not, the file was never published or has different
     * content.
     */
    private static boolean isStamped(final Path path, final Sha256 sha256) throws IOException
    {
        return nanosOf(sha256) == Files.getLastModifiedTime(path).to(TimeUnit.NANOSECONDS) % NANOS_PER_MILLISECOND;
    }

    /** Returns the final path of the named file. */
    public Path pathOf(final String name) throws NoSuchFileException
    {
        if (null != Announcement.validateName(name))
        {
            throw new NoSuchFileException(name);
        }

        try
        {
            return Directories.resolveUnder(directory, name);
        }
        catch (final InvalidPathException ex)
        {
            throw new NoSuchFileException(name, null, "cannot be encoded in the locale of this process: set LANG=C.UTF-8");
        }
    }

    /** Returns the attributes of the named file, or null if it is not an accessible regular file. */
    private PosixFileAttributes attributesOf(final String name)
    {
        try
        {
            final PosixFileAttributes attributes = Files.readAttributes(pathOf(name), PosixFileAttributes.class);

            return attributes.isRegularFile() ? attributes : null;
        }
        catch (final IOException ex)
        {
            return null; // Any error is reported when the file is written.
        }
    }

    @Override
    public boolean has(final Announcement file)
    {
        final PosixFileAttributes existing = attributesOf(file.name());

        return null != existing && existing.size() == file.length() && stampOf(file).equals(existing.lastModifiedTime()) &&
            (FileMode.DEFAULT == file.mode() || FileMode.permissions(file.mode()).equals(existing.permissions()));
    }

    @Override
    public PeerDownload.ReceivedFile candidate(final Announcement file)
    {
        final Path part = parts.partOf(file.name(), file.sha256());
        final PosixFileAttributes existing = attributesOf(file.name());
        if (part.toFile().length() == file.length())
        {
            return new FileCopy(file, part, true); // An empty file always takes this branch, and needs no peer.
        }

        return null != existing &&
            existing.size() == file.length() ? new FileCopy(file, directory.resolve(file.name()), false) : null;
    }

    @Override
    public PeerDownload.Target target(final Announcement file)
    {
        final Path part = parts.partOf(file.name(), file.sha256());

        return new PeerDownload.Target()
        {
            @Override
            public PeerDownload.ReceivedFile resume()
            {
                final long length = part.toFile().length();

                return 0 < length && length <= file.length() ? new FileCopy(file, part, true) : null;
            }

            @Override
            public PeerDownload.ReceivedFile create(final long totalLength)
            {
                IoUtil.delete(part.toFile(), true);

                return new FileCopy(file, part, true);
            }
        };
    }

    @Override
    public void remove(final Announcement removal)
    {
        final PosixFileAttributes existing = attributesOf(removal.name());
        if (null != existing && existing.lastModifiedTime().toMillis() <= removal.timeMs())
        {
            final Path finalPath = directory.resolve(removal.name());
            try
            {
                Files.deleteIfExists(finalPath);
            }
            catch (final IOException ex)
            {
                throw new UncheckedIOException(ex);
            }

            Path path = finalPath.getParent();
            // Also deletes the parent directories that have become empty.
            while (!directory.equals(path) && path.toFile().delete())
            {
                path = path.getParent();
            }
        }
    }

    /**
     * Copies a file into the parts directory, where this machine's downloader and file server find it. The copy is durable on
     * return. It moves to its final path only after it has been published, because until then the downloader would treat it as a
     * corrupt copy of the previous version.
     *
     * @return the announcement to append to the files market.
     */
    public Announcement stage(final Path source, final String name, final String origin) throws IOException
    {
        try (PartDirectory.StagedFile stagedFile = parts.copy(source, name, origin, (count) -> { }))
        {
            stagedFile.fsync();
            stagedFile.renameToPart();
            parts.fsync();

            return stagedFile.file();
        }
    }

    /**
     * Stores the content of a stream as the {@link #candidate} for a file. Returns false if the digest does not match.
     * Thread-safe.
     */
    boolean restore(final InputStream in, final Announcement file) throws IOException
    {
        return parts.restore(in, file);
    }

    /**
     * Reads a whole file and returns whether it matches its digest, or null if it does not exist. A corrupt file is marked, so
     * that the next scan downloads it again.
     */
    public Boolean verify(final Announcement file) throws IOException
    {
        if (null == attributesOf(file.name()))
        {
            return null;
        }

        final Path finalPath = pathOf(file.name());
        final boolean isIntact = file.sha256().equals(PartDirectory.digest(finalPath, rateLimiter));
        if (!isIntact && has(file))
        {
            Files.setLastModifiedTime(finalPath, FileTime.fromMillis(file.timeMs() - 1));
        }

        return isIntact;
    }

    /**
     * Opens a file for a peer, which verifies the digest itself. The part file is tried first, because it may be renamed to the
     * final path at any moment.
     */
    public ServedContent open(final RequestedContent requestedContent) throws IOException
    {
        for (final Path path :
            List.of(parts.partOf(requestedContent.name(), requestedContent.sha256()), pathOf(requestedContent.name())))
        {
            try
            {
                if (Files.isRegularFile(path) && Files.size(path) == requestedContent.length() &&
                    (path.startsWith(parts.path) || isStamped(path, requestedContent.sha256())))
                {
                    return ServedContent.of(FileChannel.open(path, LinkOption.NOFOLLOW_LINKS), 0, requestedContent.length());
                }
            }
            catch (final NoSuchFileException ignore)
            {
                // The file has just been renamed.
            }
        }

        throw new NoSuchFileException(requestedContent.name());
    }

    /** Deletes the part files that have not been written for a day, except those of the given missing files. */
    public void sweep(final Stream<Announcement> missing) throws IOException
    {
        parts.sweep(missing);
    }

    /** A part file, or a file at its final path that only needs to be verified. */
    private final class FileCopy implements PeerDownload.ReceivedFile
    {
        private final Announcement file;
        private final Path path;
        private final boolean isPart;
        private final Sha256.Running digest = new Sha256.Running();
        private final FileChannel channel;
        private ByteBuffer bytes = ByteBuffer.allocate(0);
        private long length;
        private long hashedLength;
        /** The length at which free space is checked again, because other files grow too. */
        private long nextSpaceCheckLength;

        FileCopy(final Announcement file, final Path path, final boolean isPart)
        {
            this.file = file;
            this.path = path;
            this.isPart = isPart;
            try
            {
                Directories.create(parts.path);
                channel = isPart ? parts.openToWrite(path, file.mode()) : FileChannel.open(path, LinkOption.NOFOLLOW_LINKS);
                length = channel.size();
            }
            catch (final IOException ex)
            {
                throw storageError(ex);
            }
        }

        private UncheckedIOException storageError(final IOException cause)
        {
            return new UncheckedIOException("the file cannot be stored in " + directory + ": " +
                IoErrors.describe(cause), cause);
        }

        @Override
        public long totalLength()
        {
            return file.length();
        }

        @Override
        public long length()
        {
            return length;
        }

        private ByteBuffer bufferFor(final int count)
        {
            bytes = count > bytes.capacity() ? ByteBuffer.allocate(count) : bytes;

            return bytes.clear().limit(count);
        }

        @Override
        public long rehash(final int lengthMax)
        {
            try
            {
                final int count = channel.read(bufferFor((int)Math.min(lengthMax, length - hashedLength)), hashedLength);
                digest.update(bytes.flip());
                hashedLength = count < 0 ? length : hashedLength + count; // A file truncated meanwhile fails the digest check.
                rateLimiter.acquire(bytes.limit());

                return length - hashedLength;
            }
            catch (final IOException ex)
            {
                throw storageError(ex);
            }
        }

        @Override
        public void append(final DirectBuffer buffer, final int offset, final int count)
        {
            buffer.getBytes(offset, bufferFor(count).array(), 0, count);
            digest.update(bytes);
            try
            {
                if (length >= nextSpaceCheckLength)
                {
                    Directories.requireFreeSpace(parts.path, file.length() - length);
                    nextSpaceCheckLength = length + parts.fsyncLength();
                }

                while (bytes.hasRemaining())
                {
                    channel.write(bytes, length + bytes.position());
                }

                if (length / parts.fsyncLength() != (length + count) / parts.fsyncLength())
                {
                    channel.force(false);
                }
            }
            catch (final IOException ex)
            {
                throw storageError(ex);
            }

            length += count;
            rateLimiter.acquire(count);
        }

        @Override
        public boolean commit()
        {
            if (!file.sha256().equals(digest.end(ByteBuffer.allocate(0))))
            {
                return false;
            }

            try
            {
                parts.setMode(path, file.mode());
                Files.setLastModifiedTime(path, stampOf(file));
                if (isPart)
                {
                    channel.force(true);
                    final Path finalPath = pathOf(file.name());
                    Directories.create(finalPath.getParent());
                    Files.move(path, finalPath, StandardCopyOption.ATOMIC_MOVE);
                    DurableFiles.fsync(finalPath.getParent());
                }

                return true;
            }
            catch (final IOException ex)
            {
                throw storageError(ex);
            }
        }

        @Override
        public void drop()
        {
            close();
            if (isPart)
            {
                IoUtil.delete(path.toFile(), true);
            }
        }

        @Override
        public void close()
        {
            CloseHelper.quietClose(channel);
        }
    }
}
