package io.belay.journal.powercut;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The storage that holds a journal and loses power: one volume, or one volume inside another.
 * <p>
 * Nested volumes imitate a disk with a volatile cache. Writes that the inner file system has not flushed are in the page cache of
 * the outer one, and are lost with it.
 */
final class Storage implements AutoCloseable
{
    private static final long VOLUME_BYTES = 3L << 30;

    private final Volume outer;
    private final Volume inner;
    private final Thread atExit = new Thread(this::closeQuietly, "unmount");

    private Storage(final Volume outer, final Volume inner)
    {
        this.outer = outer;
        this.inner = inner;
        Runtime.getRuntime().addShutdownHook(atExit);
    }

    static Storage create(final FileSystem fileSystem, final boolean hasVolatileCache, final Path directory)
        throws IOException
    {
        Volume outer = null;
        try
        {
            Files.createDirectories(directory);
            if (hasVolatileCache)
            {
                outer = Volume.create(
                    FileSystem.EXT4, directory.resolve("outer.img"), VOLUME_BYTES + (1L << 30),
                    directory.resolve("outer"));
            }

            final Path folder = null == outer ? directory : outer.root();

            return new Storage(outer, Volume.create(
                fileSystem, folder.resolve("volume.img"), VOLUME_BYTES, directory.resolve("volume")));
        }
        catch (final IOException ex)
        {
            if (null != outer)
            {
                outer.close();
            }

            throw ex;
        }
    }

    Path journal()
    {
        return inner.root().resolve("journal");
    }

    /** Returns one file in each file system to shut down. The outer one is first, so that the inner one cannot write any more. */
    List<Path> power()
    {
        return null == outer ? List.of(inner.power()) : List.of(outer.power(), inner.power());
    }

    /** The image whose writes are in the volatile cache, or null. */
    Path cached()
    {
        return null == outer ? null : inner.image();
    }

    /** Restores power by mounting the volumes again. */
    void restart() throws IOException
    {
        inner.unmount();
        if (null != outer)
        {
            outer.unmount();
            outer.mount();
        }

        inner.mount();
    }

    @Override
    public void close() throws IOException
    {
        if (Thread.currentThread() != atExit)
        {
            Runtime.getRuntime().removeShutdownHook(atExit);
        }

        try
        {
            inner.close();
        }
        finally
        {
            if (null != outer)
            {
                outer.close();
            }
        }
    }

    private void closeQuietly()
    {
        try
        {
            close();
        }
        catch (final IOException ex)
        {
            System.err.println("a mount may be left: " + ex.getMessage());
        }
    }
}
