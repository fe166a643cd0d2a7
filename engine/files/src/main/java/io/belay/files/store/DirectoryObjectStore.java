package io.belay.files.store;

import io.belay.support.file.DurableFiles;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Stores objects as files under a directory, which processes on several machines may share. This class never creates that
 * directory: if its disk were not mounted, all objects would be written to the file system underneath the mount point.
 */
public final class DirectoryObjectStore implements SegmentStore
{
    private static final String TEMPORARY_PREFIX = ".writing-";
    /**
     * The number of bytes written between fsyncs. If the directory is on the node's disk, the node's fsyncs may have to wait for
     * this much data.
     */
    private static final int FSYNC_LENGTH = 1 << 20;
    private static final long ABANDONED_MS = TimeUnit.DAYS.toMillis(1);

    private final Path directory;
    private boolean isClosed;

    /**
     * Creates an object store without accessing the disk.
     *
     * @param directory an existing directory.
     */
    public DirectoryObjectStore(final Path directory)
    {
        this.directory = directory;
    }

    @Override
    public String type()
    {
        return "folder";
    }

    @Override
    public void init() throws IOException
    {
        if (isClosed || !Files.isDirectory(directory))
        {
            throw new IOException(directory + (isClosed ? " is closed" : " is not a directory: create it, or mount its disk"));
        }
    }

    @Override
    public List<StoredObject> list(final String prefix, final String after) throws IOException
    {
        final List<StoredObject> found = new ArrayList<>();
        collect(directoryOf(prefix), prefix, after, found::add);
        found.sort(Comparator.comparing(StoredObject::name));

        return found;
    }

    @Override
    public void scan(final String prefix, final Consumer<StoredObject> consumer) throws IOException
    {
        collect(directoryOf(prefix), prefix, "", consumer);
    }

    private Path directoryOf(final String prefix) throws IOException
    {
        init();

        return prefix.isEmpty() ? directory : file(prefix.substring(0, prefix.length() - 1));
    }

    /**
     * Lists a directory recursively. An unreadable file with a valid name is an error, because skipping it would hide objects
     * from a rebuild.
     */
    private static void collect(final Path parent, final String prefix, final String after, final Consumer<StoredObject> found)
        throws IOException
    {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(parent))
        {
            for (final Path file : files)
            {
                final String name = prefix + file.getFileName();
                final boolean isSkipped = name.compareTo(after) <= 0 && !after.startsWith(name + '/');
                final BasicFileAttributes attributes = isSkipped || !SegmentStore.isName(name) ? null : attributesOf(file);
                if (null == attributes)
                {
                    continue;
                }

                if (attributes.isDirectory())
                {
                    collect(file, name + '/', after, found);
                }
                else if (attributes.isRegularFile())
                {
                    found.accept(new StoredObject(name, attributes.size(), attributes.lastModifiedTime().toMillis()));
                }
                else
                {
                    throw notAnObject(file.toString());
                }
            }
        }
        catch (final NoSuchFileException ignore)
        {
            // Nothing has been written under this prefix.
        }
        catch (final AccessDeniedException ex)
        {
            throw unreadable(ex);
        }
        catch (final DirectoryIteratorException ex)
        {
            throw new IOException(parent + " cannot be listed: " + ex.getCause().getMessage(), ex);
        }
    }

    private static AccessRefusedException unreadable(final AccessDeniedException cause)
    {
        return new AccessRefusedException(cause.getFile() + " cannot be read: permission denied for user " +
            System.getProperty("user.name") + ". Grant read access, or run as the user that wrote it", cause);
    }

    private static AccessRefusedException notAnObject(final String file)
    {
        return new AccessRefusedException(file + " is a symbolic link or a special file, which a cold tier must not contain. " +
            "Replace it with the real file or directory, or remove it");
    }

    /** Returns the attributes of a file, or null if it has just been deleted. */
    private static BasicFileAttributes attributesOf(final Path file) throws IOException
    {
        try
        {
            return Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
        }
        catch (final NoSuchFileException ex)
        {
            return null;
        }
    }

    @Override
    public InputStream open(final String name, final long offset, final long length) throws IOException
    {
        return new FileRange(channel(name), offset, length, true);
    }

    /** Opens an object for random access. The caller must close the channel. */
    public FileChannel channel(final String name) throws IOException
    {
        init();
        try
        {
            return FileChannel.open(file(name), StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS);
        }
        catch (final AccessDeniedException ex)
        {
            throw unreadable(ex);
        }
    }

    @Override
    public boolean write(final String name, final Content content) throws IOException
    {
        init();
        final Path file = file(name);
        final Path temporary = directory.resolve(TEMPORARY_PREFIX + UUID.randomUUID());
        Directories.create(file.getParent());
        try
        {
            try (FileChannel channel = FileChannel.open(temporary, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
                InputStream bytes = content.open(0))
            {
                final byte[] chunk = new byte[(int)Math.min(FSYNC_LENGTH, content.length() + 1)];
                int count = chunk.length;
                while (count == chunk.length)
                {
                    count = bytes.readNBytes(chunk, 0, chunk.length);
                    Channels.newOutputStream(channel).write(chunk, 0, count);
                    channel.force(count < chunk.length);
                }

                if (channel.size() < content.length())
                {
                    throw new IOException("the content of " + name + " ends before its " + content.length() + " bytes");
                }
            }

            final boolean isWritten = publish(temporary, file);
            DurableFiles.fsync(file.getParent());

            return isWritten;
        }
        catch (final IOException ex)
        {
            throw ex instanceof FileSystemException ? ex :
                new IOException(directory + " cannot be written: " + ex.getMessage(), ex);
        }
        finally
        {
            Files.deleteIfExists(temporary);
        }
    }

    /**
     * Gives the temporary file its final name, and returns false if that name exists. Creating a hard link does this atomically.
     * Without hard links, a rename is good enough, because two racing writers write the same entries.
     */
    private static boolean publish(final Path temporary, final Path file) throws IOException
    {
        try
        {
            try
            {
                Files.createLink(file, temporary);
            }
            catch (final UnsupportedOperationException | FileSystemException ex)
            {
                Files.move(temporary, file);
            }

            return true;
        }
        catch (final FileAlreadyExistsException ex)
        {
            return false;
        }
    }

    /** Deletes the temporary files that killed writers left more than a day ago. */
    public void sweep() throws IOException
    {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, TEMPORARY_PREFIX + "*"))
        {
            for (final Path file : files)
            {
                Directories.deleteIfOlder(file, ABANDONED_MS);
            }
        }
    }

    @Override
    public void delete(final String name) throws IOException
    {
        init();
        Files.deleteIfExists(file(name));
    }

    private Path file(final String name) throws IOException
    {
        if (!SegmentStore.isName(name))
        {
            throw new NoSuchFileException(name, null, "is not a valid object name");
        }

        try
        {
            return Directories.resolveUnder(directory, name);
        }
        catch (final NoSuchFileException ex)
        {
            throw notAnObject(ex.getFile()); // The object may exist behind the symbolic link, so it is not reported as absent.
        }
    }

    @Override
    public void close()
    {
        isClosed = true;
    }

    @Override
    public String toString()
    {
        return directory.toString();
    }
}
