package io.belay.files.pull;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;

import io.belay.files.peer.MemoryFile;
import io.belay.files.peer.PeerDownload;

/** Keeps the last version of each name in memory. */
final class FakeFileStore implements LocalFileStore
{
    /** Local files that have not yet been compared with their announcements. */
    final Map<String, MemoryFile> candidates = new HashMap<>();
    final Map<String, MemoryFile> files = new HashMap<>();
    boolean isReadOnly;
    private final Map<String, Announcement> versions = new HashMap<>();

    @Override
    public boolean has(final Announcement file)
    {
        return file.equals(versions.get(file.name())) && null != target(file).committed;
    }

    @Override
    public PeerDownload.ReceivedFile candidate(final Announcement file)
    {
        final MemoryFile found = candidates.remove(file.name());
        if (null != found && !found.isBroken)
        {
            versions.put(file.name(), file);
            files.put(file.name(), found);
        }

        return found;
    }

    @Override
    public MemoryFile target(final Announcement file)
    {
        if (!file.equals(versions.put(file.name(), file)))
        {
            files.put(file.name(), new MemoryFile(file.requestedContent()));
        }

        return files.get(file.name());
    }

    @Override
    public void remove(final Announcement removal)
    {
        if (isReadOnly)
        {
            throw new UncheckedIOException("Read-only file system", new IOException());
        }

        versions.remove(removal.name());
        files.remove(removal.name());
    }
}
