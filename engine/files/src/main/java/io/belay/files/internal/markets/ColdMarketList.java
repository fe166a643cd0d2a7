package io.belay.files.internal.markets;

import io.belay.files.cold.Rehearsal;
import io.belay.files.segment.ObjectName;
import io.belay.files.store.Content;
import io.belay.files.store.SegmentStore;
import io.belay.files.store.StoredObject;
import io.belay.journal.Sha256;
import io.belay.journal.internal.markets.MarketList;
import io.belay.journal.internal.markets.MarketRecord;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/**
 * The market list in a cold tier. It is the union of immutable objects, so no writer can undo another's change. An object is
 * deleted only after a newer one has all its records. Names are unique, or two writers could each delete the other's copy.
 * Not thread-safe.
 */
public final class ColdMarketList
{
    public static final int OBJECTS_MAX = 64;

    private static final String PREFIX = "market-list/";
    private static final Pattern FORM = Pattern.compile(PREFIX + "[0-9a-f]{64}-[0-9a-f-]{36}\\.list");
    private static final int LISTINGS_MAX = 32;

    private final SegmentStore store;
    private final Set<String> merged = new HashSet<>();
    private final Map<String, String> corrupt = new TreeMap<>();
    private MarketList list = new MarketList();
    /** How many of the merged objects have been replaced. They remain if the object store refuses deletes. */
    private int compacted;

    public ColdMarketList(final SegmentStore store)
    {
        this.store = store;
    }

    /** Returns whether a record is about another cluster's market than the stored objects of the same name. */
    public static boolean isForeign(final MarketRecord market, final List<ObjectName> objects)
    {
        return 0 != market.originJournalId() && objects.stream().anyMatch((object) -> ObjectName.Kind.ORIGIN == object.kind() &&
            !Rehearsal.isMarked(object.epoch()) && object.epoch() != market.originJournalId());
    }

    /**
     * Reads the new objects, and returns the list without the records of {@link #corrupt} ones. A listing may miss both sides of
     * a concurrent compaction, so it is repeated until it stays the same.
     */
    public MarketList read() throws IOException
    {
        List<String> previous = null;
        for (int i = 0; i < LISTINGS_MAX; i++)
        {
            final List<String> names =
                store.list(PREFIX, "").stream().map(StoredObject::name).filter(FORM.asMatchPredicate()).toList();
            if (names.equals(previous))
            {
                return list;
            }

            previous = readAll(names) ? names : null;
        }

        throw new IOException("the market list in " + store + " kept changing while it was read: try again");
    }

    private boolean readAll(final List<String> names) throws IOException
    {
        corrupt.clear();
        if (!Set.copyOf(names).containsAll(merged))
        {
            merged.clear();
            compacted = 0;
            list = new MarketList();
        }

        for (final String name : names.stream().filter((each) -> !merged.contains(each)).toList())
        {
            try (InputStream in = store.open(name, 0, SegmentStore.TO_THE_END))
            {
                merge(name, in.readAllBytes());
            }
            catch (final NoSuchFileException ex)
            {
                return false;
            }
            catch (final IllegalArgumentException ex)
            {
                corrupt.put(name, name + " in " + store + " is corrupt: move it out of the cold tier. 'belay files run' " +
                    "uploads its records again; without them, a rebuild may reopen closed and deleted markets");
            }
        }

        return true;
    }

    private void merge(final String name, final byte[] bytes)
    {
        if (!name.startsWith(prefixOf(bytes)))
        {
            throw new IllegalArgumentException("the SHA-256 does not match");
        }

        MarketRecord.decode(bytes).forEach(list::merge);
        merged.add(name);
    }

    private static String prefixOf(final byte[] bytes)
    {
        return PREFIX + Sha256.digest(ByteBuffer.wrap(bytes)).hex();
    }

    /** Returns a message for each object that the last {@link #read} found to be corrupt, by object name. */
    public Map<String, String> corrupt()
    {
        return corrupt;
    }

    /** Stores records as one object. */
    public void add(final Collection<MarketRecord> records) throws IOException
    {
        if (!records.isEmpty())
        {
            final byte[] bytes = MarketRecord.encode(records);
            final String name = prefixOf(bytes) + '-' + UUID.randomUUID() + ".list";
            store.write(name, Content.of(bytes));
            merge(name, bytes);
        }
    }

    /** Replaces the objects that have been read with a single one, if there are many. */
    public void compact() throws IOException
    {
        if (merged.size() > OBJECTS_MAX + compacted)
        {
            final List<String> replaced = new ArrayList<>(merged);
            compacted = replaced.size();
            add(LongStream.of(list.ids()).mapToObj(list::get).toList());
            for (final String name : replaced)
            {
                store.delete(name);
            }
        }
    }
}
