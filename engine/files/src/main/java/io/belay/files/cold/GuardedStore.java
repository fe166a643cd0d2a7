package io.belay.files.cold;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystemException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

import io.belay.files.segment.DamagedObjectException;
import io.belay.files.segment.ObjectName;
import io.belay.files.store.AccessRefusedException;
import io.belay.files.store.Content;
import io.belay.files.store.SegmentStore;
import io.belay.files.store.StoredObject;

/**
 * A store as the cold tier's writers use it. Objects that are known to be corrupt are left out of listings, so that they are
 * written again. A delete that is not configured or is refused leaves the object and fails nothing. Of one thread.
 */
public final class GuardedStore implements SegmentStore
{
    private final SegmentStore store;
    private final boolean mayDelete;
    private final Set<String> corrupt;
    private final Consumer<String> log;
    /** Market folders in which a delete was refused since {@link #retryDeletes}. */
    private final Set<String> refusing = new HashSet<>();
    private boolean isRefusalLogged;

    /**
     * @param corrupt names of corrupt objects; may be shared with other threads. A name is removed when its object is replaced.
     */
    public GuardedStore(final SegmentStore store, final boolean mayDelete, final Set<String> corrupt, final Consumer<String> log)
    {
        this.store = store;
        this.mayDelete = mayDelete;
        this.corrupt = corrupt;
        this.log = log;
    }

    /** After a refusal, deletes in that market are skipped until this is called: a lock may have expired by then. */
    public void retryDeletes()
    {
        refusing.clear();
    }

    @Override
    public String type()
    {
        return store.type();
    }

    @Override
    public void init() throws IOException
    {
        store.init();
    }

    @Override
    public List<StoredObject> list(final String prefix, final String after) throws IOException
    {
        return store.list(prefix, after).stream().filter((object) -> !corrupt.contains(object.name())).toList();
    }

    @Override
    public InputStream open(final String name, final long offset, final long length) throws IOException
    {
        return store.open(name, offset, length);
    }

    /** A corrupt segment that cannot be deleted gets a second object, with the other suffix. */
    @Override
    public boolean write(final String name, final Content content) throws IOException
    {
        if (!corrupt.contains(name))
        {
            return store.write(name, content);
        }

        final boolean isDeleted = mayDelete && tryDelete(name);
        if (store.write(name, content) || isDeleted)
        {
            corrupt.remove(name);
            return true;
        }

        final ObjectName object = ObjectName.parse(name);
        final String second = new ObjectName(
            ObjectName.Kind.SEGMENT == object.kind() ? ObjectName.Kind.REST : ObjectName.Kind.SEGMENT,
            object.marketId(), object.first(), object.last(), object.epoch()).toString();
        if (!object.hasEntries() || corrupt.contains(second))
        {
            throw new DamagedObjectException(store, object, "is corrupt, and this process may not delete it");
        }

        store.write(second, content);

        return true;
    }

    @Override
    public void delete(final String name) throws IOException
    {
        final String folder = name.substring(0, name.indexOf('/'));
        if (mayDelete && !refusing.contains(folder) && !tryDelete(name))
        {
            refusing.add(folder);
        }
    }

    private boolean tryDelete(final String name) throws IOException
    {
        try
        {
            store.delete(name);
            return true;
        }
        catch (final AccessRefusedException | FileSystemException ex)
        {
            if (!isRefusalLogged)
            {
                log.accept("WARNING old objects stay, because a delete was refused: " + ex.getMessage() +
                    ". Uploads continue. For a write-once store set belay.files.cold.snapshots=0");
            }

            isRefusalLogged = true;
            return false;
        }
    }

    @Override
    public void close()
    {
        store.close();
    }

    @Override
    public String toString()
    {
        return store.toString();
    }
}
