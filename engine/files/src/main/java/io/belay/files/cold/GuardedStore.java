package io.belay.files.cold;

import io.belay.files.segment.CorruptObjectException;
import io.belay.files.segment.ObjectName;
import io.belay.files.store.AccessRefusedException;
import io.belay.files.store.Content;
import io.belay.files.store.SegmentStore;
import io.belay.files.store.StoredObject;
import io.belay.support.internal.IoErrors;
import io.belay.support.internal.log.Loggers;
import io.belay.wire.MarketId;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystemException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

import static java.lang.System.Logger.Level.WARNING;

/**
 * Wraps an object store for the cold tier's writers. Objects known to be corrupt are omitted from listings, so that they are
 * uploaded again. If deletes are disabled or the object store refuses one, the object remains and no exception is thrown. Not
 * thread-safe.
 */
public final class GuardedStore implements SegmentStore
{
    private final SegmentStore store;
    private final Predicate<String> mayDelete;
    private final Set<String> corrupt;
    private final System.Logger log;
    /** The market prefixes in which a delete has been refused since the last {@link #retryDeletes}. */
    private final Set<String> refusedPrefixes = new HashSet<>();
    private final Map<String, IOException> refusalsByPrefix = new HashMap<>();
    private boolean isRefusalLogged;

    /**
     * Wraps an object store.
     *
     * @param corrupt the names of corrupt objects; may be shared with other threads. A name is removed when its object is
     *                replaced.
     */
    public GuardedStore(final SegmentStore store, final boolean mayDelete, final Set<String> corrupt, final System.Logger log)
    {
        this(store, (name) -> mayDelete, corrupt, log);
    }

    /** @param mayDelete tests the name of an object. */
    public GuardedStore(
        final SegmentStore store, final Predicate<String> mayDelete, final Set<String> corrupt, final System.Logger log)
    {
        this.store = store;
        this.mayDelete = mayDelete;
        this.corrupt = corrupt;
        this.log = log;
    }

    /** The signature of release 0.3.0, which logs on the calling thread. */
    public GuardedStore(final SegmentStore store, final boolean mayDelete, final Set<String> corrupt, final Consumer<String> log)
    {
        this(store, mayDelete, corrupt, Loggers.to(log));
    }

    /**
     * Enables deletes again. After a refusal, deletes in that market are skipped until this call, by which time an object lock
     * may have expired.
     */
    public void retryDeletes()
    {
        refusedPrefixes.clear();
    }

    /** Returns why the last attempt to prune an object of a market was refused, or null if it was not. */
    public IOException deleteRefusal(final String market)
    {
        return refusalsByPrefix.isEmpty() ? null : refusalsByPrefix.get(MarketId.toHex(MarketId.of(market)));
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

    /**
     * Writes an object, replacing a corrupt one. If a corrupt segment cannot be deleted, its entries are written to a second
     * object with the other suffix ({@code .rest} or {@code .segment}).
     */
    @Override
    public boolean write(final String name, final Content content) throws IOException
    {
        if (!corrupt.contains(name))
        {
            return store.write(name, content);
        }

        final boolean isDeleted = mayDelete.test(name) && null == tryDelete(name);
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
            throw new CorruptObjectException(store, object, "is corrupt, and this process may not delete it");
        }

        store.write(second, content);

        return true;
    }

    @Override
    public void delete(final String name) throws IOException
    {
        final String marketPrefix = name.substring(0, name.indexOf('/'));
        if (!mayDelete.test(name) || refusedPrefixes.contains(marketPrefix))
        {
            return;
        }

        final IOException refusal = tryDelete(name);
        if (null == refusal)
        {
            refusalsByPrefix.remove(marketPrefix);
        }
        else
        {
            refusalsByPrefix.put(marketPrefix, refusal);
            refusedPrefixes.add(marketPrefix);
        }
    }

    /** Returns the refusal, or null if the object was deleted. */
    private IOException tryDelete(final String name) throws IOException
    {
        try
        {
            store.delete(name);
            return null;
        }
        catch (final AccessRefusedException | FileSystemException ex)
        {
            if (!isRefusalLogged)
            {
                log.log(WARNING, "WARNING old objects are not pruned because a delete was refused: " + IoErrors.describe(ex) +
                    ". Uploads continue. For a write-once object store, set belay.files.cold.snapshots=0");
            }

            isRefusalLogged = true;
            return ex;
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
