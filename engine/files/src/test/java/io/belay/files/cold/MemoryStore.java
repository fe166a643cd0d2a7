package io.belay.files.cold;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

import io.belay.files.store.AccessRefusedException;
import io.belay.files.store.Content;
import io.belay.files.store.SegmentStore;
import io.belay.files.store.StoredObject;

/** An in-memory object store. A test can make it fail, lose responses or return stale listings. */
public final class MemoryStore implements SegmentStore
{
    public final NavigableMap<String, byte[]> objects = new TreeMap<>();
    /** The names of the created objects, in order of creation. */
    public final List<String> written = new ArrayList<>();
    private BooleanSupplier fails = () -> false;
    private NavigableMap<String, byte[]> listed = objects;
    private Runnable beforeNextRead;
    private Consumer<String> beforeEachRead = (name) -> { };
    private int callCount;
    private boolean refusesDeletes;

    /** The condition is evaluated before each operation, and again after each write or delete to imitate a lost response. */
    public void failWhen(final BooleanSupplier condition)
    {
        fails = condition;
    }

    /** While set, listings show the objects that existed at the time of this call. */
    public void freezeListings(final boolean isFrozen)
    {
        listed = isFrozen ? new TreeMap<>(objects) : objects;
    }

    /** Runs an action once, between a caller's listing and its read. */
    void beforeNextRead(final Runnable action)
    {
        beforeNextRead = action;
    }

    /** Runs an action whenever an object is about to be opened, and passes it the object's name. */
    public void beforeEachRead(final Consumer<String> action)
    {
        beforeEachRead = action;
    }

    void refuseDeletes()
    {
        refusesDeletes = true;
    }

    void allowDeletes()
    {
        refusesDeletes = false;
    }

    /** Returns a store with the same objects and no faults. */
    public MemoryStore copy()
    {
        final MemoryStore copy = new MemoryStore();
        copy.objects.putAll(objects);

        return copy;
    }

    int callCount()
    {
        return callCount;
    }

    private void mayFail() throws IOException
    {
        callCount++;
        if (fails.getAsBoolean())
        {
            throw new IOException(this + " does not answer");
        }
    }

    @Override
    public String type()
    {
        return "memory";
    }

    @Override
    public void init()
    {
    }

    @Override
    public List<StoredObject> list(final String prefix, final String after) throws IOException
    {
        mayFail();

        return listed.tailMap(after, false).entrySet().stream().filter((object) -> object.getKey().startsWith(prefix))
            .map((object) -> new StoredObject(object.getKey(), object.getValue().length)).toList();
    }

    @Override
    public InputStream open(final String name, final long offset, final long length) throws IOException
    {
        mayFail();
        beforeEachRead.accept(name);
        final Runnable action = beforeNextRead;
        beforeNextRead = null;
        if (null != action)
        {
            action.run();
        }

        final byte[] bytes = objects.get(name);
        if (null == bytes)
        {
            throw new NoSuchFileException(name);
        }

        final int from = (int)Math.min(offset, bytes.length);

        return new ByteArrayInputStream(bytes, from, (int)Math.min(length, bytes.length - from));
    }

    @Override
    public boolean write(final String name, final Content content) throws IOException
    {
        mayFail();
        final boolean isNew = !objects.containsKey(name);
        if (isNew)
        {
            try (InputStream in = content.open(0))
            {
                objects.put(name, in.readNBytes((int)content.length()));
            }

            written.add(name);
        }

        mayFail();

        return isNew;
    }

    @Override
    public void delete(final String name) throws IOException
    {
        mayFail();
        if (refusesDeletes)
        {
            throw new AccessRefusedException(name + " is locked");
        }

        objects.remove(name);
        mayFail();
    }

    @Override
    public void close()
    {
    }

    @Override
    public String toString()
    {
        return "a store in memory";
    }
}
