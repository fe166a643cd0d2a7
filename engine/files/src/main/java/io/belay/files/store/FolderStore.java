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
 * Objects as files below a folder, which processes of several machines may share. The folder is never made here: where a disk was
 * not mounted, all would go to the one below it.
 */
public final class FolderStore implements SegmentStore
{
    private static final String TEMPORARY_PREFIX = ".writing-";
    /** The node's syncs may wait behind it, where the folder is on its disk. */
    private static final int FORCED_LENGTH = 1 << 20;
    private static final long ABANDONED_MS = TimeUnit.DAYS.toMillis(1);

    private final Path folder;
    private boolean isClosed;

    /**
     * @param folder that is there.
     */
    public FolderStore(final Path folder)
    {
        this.folder = folder;
    }

    @Override
    public String type()
    {
        return "folder";
    }

    @Override
    public void init() throws IOException
    {
        if (isClosed || !Files.isDirectory(folder))
        {
            throw new IOException(folder + (isClosed ? " is closed" : " is no folder: make it, or mount its disk"));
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

        return prefix.isEmpty() ? folder : file(prefix.substring(0, prefix.length() - 1));
    }

    /** Whatever has a valid name and cannot be read is an error: leaving it out would hide objects from a rebuild. */
    private static void collect(final Path place, final String prefix, final String after, final Consumer<StoredObject> found)
        throws IOException
    {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(place))
        {
            for (final Path file : files)
            {
                final String name = prefix + file.getFileName();
                final boolean isPassed = name.compareTo(after) <= 0 && !after.startsWith(name + '/');
                final BasicFileAttributes attributes = isPassed || !SegmentStore.isName(name) ? null : attributesOf(file);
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
            // Nothing was ever written there.
        }
        catch (final AccessDeniedException ex)
        {
            throw unreadable(ex);
        }
        catch (final DirectoryIteratorException ex)
        {
            throw new IOException(place + " cannot be listed: " + ex.getCause().getMessage(), ex);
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

    /** Null when it was deleted meanwhile. */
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

    /** To read an object at any place; the caller closes it. */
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
        final Path temporary = folder.resolve(TEMPORARY_PREFIX + UUID.randomUUID());
        Folders.make(file.getParent());
        try
        {
            try (FileChannel channel = FileChannel.open(temporary, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
                InputStream bytes = content.open(0))
            {
                final byte[] piece = new byte[(int)Math.min(FORCED_LENGTH, content.length() + 1)];
                int count = piece.length;
                while (count == piece.length)
                {
                    count = bytes.readNBytes(piece, 0, piece.length);
                    Channels.newOutputStream(channel).write(piece, 0, count);
                    channel.force(count < piece.length);
                }
            }

            final boolean isWritten = publish(temporary, file);
            DurableFiles.force(file.getParent());

            return isWritten;
        }
        catch (final IOException ex)
        {
            throw ex instanceof FileSystemException ? ex : new IOException(folder + " cannot be written: " + ex.getMessage(), ex);
        }
        finally
        {
            Files.deleteIfExists(temporary);
        }
    }

    /** A link fails where the name is taken. Without links a rename must do: two who race write the same entries. */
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

    /** Deletes what a writer that was killed has left more than a day ago. */
    public void sweep() throws IOException
    {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, TEMPORARY_PREFIX + "*"))
        {
            for (final Path file : files)
            {
                Folders.deleteIfOlder(file, ABANDONED_MS);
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
            throw new NoSuchFileException(name, null, "is no name of an object");
        }

        try
        {
            return Folders.below(folder, name);
        }
        catch (final NoSuchFileException ex)
        {
            throw notAnObject(ex.getFile()); // The object may exist behind the link, so it is not reported as absent.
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
        return folder.toString();
    }
}
