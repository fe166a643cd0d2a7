package io.belay.files.pull;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Map;

/** The attributes of a file before it is copied, used to detect a change during the copy. */
final class SourceFile
{
    /** Includes ctime, because a writer can restore the modification time. */
    private static final String ATTRIBUTES = "unix:size,lastModifiedTime,ctime,ino,mode";
    private static final long RECENT_MS = 60_000;

    private final Path path;
    private final Map<String, Object> before;
    private final boolean isRecent;

    SourceFile(final Path path) throws IOException
    {
        this.path = path;
        before = Files.readAttributes(path, ATTRIBUTES);
        isRecent = System.currentTimeMillis() - ((FileTime)before.get("ctime")).toMillis() < RECENT_MS;
    }

    long size()
    {
        return (Long)before.get("size");
    }

    int mode()
    {
        return FileMode.published((Integer)before.get("mode"));
    }

    /**
     * Returns whether the file was written so recently that it may change without a new timestamp. Timestamps advance once per
     * clock tick and at the start of a write, and for a mapped page only on the first write after a writeback.
     */
    boolean isRecentlyWritten()
    {
        return isRecent;
    }

    void requireUnchanged() throws IOException
    {
        try
        {
            if (before.equals(Files.readAttributes(path, ATTRIBUTES)))
            {
                return;
            }
        }
        catch (final NoSuchFileException ignore)
        {
            // A deletion is a change too.
        }

        throw changed();
    }

    IOException changed()
    {
        return new IOException(
            path + " changed while it was being copied, and was not added: add it when its writer has finished");
    }
}
