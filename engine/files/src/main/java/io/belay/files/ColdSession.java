package io.belay.files;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

import io.belay.fanout.BelayReader;
import io.belay.fanout.CommittedFrame;
import io.belay.fanout.ReadPosition;
import io.belay.fanout.ReaderException;
import io.belay.files.cold.ColdMarket;
import io.belay.files.cold.ColdTarget;
import io.belay.files.cold.FileSpool;
import io.belay.files.cold.ForeignStoreException;
import io.belay.files.store.FolderStore;
import io.belay.files.store.Pace;
import io.belay.files.store.SegmentStore;
import io.belay.journal.Markets;
import io.belay.wire.MarketId;
import org.agrona.CloseHelper;

/**
 * Reads all markets of the node, and writes them into the cold tier. While the store refuses, nothing more is read: then the node
 * keeps it for this reader, and shows the lag.
 */
final class ColdSession implements Duty.Session
{
    private static final int BATCH = 4_096;
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    /** A backlog is read so many times as fast as it is packed: that costs less, but not nothing. */
    private static final int READ_RATES = 4;
    private static final int OWNER_LOOKS_A_REST = 10;

    private final FilesConfig config;
    private final NodeHere node;
    private final String driverDirectory;
    private final SegmentStore store;
    private final Pace pace;
    private final Pace reading;
    private final Map<String, ColdMarket> markets = new TreeMap<>();
    /** Whose next entry the node has deleted, until the store has one behind that gap. */
    private final Set<String> retired = new HashSet<>();
    private Set<String> owned = Set.of();
    private long ownedNs;
    private long checkedNs = System.nanoTime();
    private long checkCount;
    private long spoolCount;
    private long readBytes;
    private boolean isStale;

    ColdSession(
        final FilesConfig config, final NodeHere node, final String driverDirectory, final SegmentStore store, final Pace pace)
    {
        this.config = config;
        this.node = node;
        this.driverDirectory = driverDirectory;
        this.store = store;
        this.pace = pace;
        reading = new Pace(Math.min(config.bytesPerSecond(), Long.MAX_VALUE / READ_RATES) * READ_RATES);
    }

    @Override
    public void run(final Duty duty) throws IOException
    {
        try
        {
            final BelayReader.Context context = config.reader(driverDirectory)
                .positions(resume()).wholeEntries(true).name("files-" + config.name());
            try (BelayReader reader = BelayReader.connect(context.markets(markets.keySet().toArray(String[]::new))))
            {
                follow(reader, duty);
            }
        }
        catch (final ReaderException ex)
        {
            write(duty, true);
            if (ex.market().isEmpty() || !retired.add(ex.market()))
            {
                throw ex;
            }

            duty.say("GAP in market '" + ex.market() + "': the node has deleted entries that " + store + " lacks. Unless the " +
                "other node's process writes them, a rebuild needs a new snapshot. belay.readers.keep.bytes keeps them longer");
        }
        finally
        {
            CloseHelper.closeAll(markets.values());
            markets.clear();
        }
    }

    private Map<String, ReadPosition> resume() throws IOException
    {
        final Set<String> names;
        try (BelayReader look = BelayReader.connect(config.reader(driverDirectory).liveOnly(true)))
        {
            names = look.positions().keySet();
        }

        if (store instanceof FolderStore folder)
        {
            folder.init();
            folder.sweep();
        }

        final Path spools = new FilesFolder(config.folder()).newSpools();
        final ColdTarget target = new ColdTarget(
            config.cold(), store, () -> new FileSpool(spools.resolve(Long.toString(++spoolCount))), node.snapshots(), pace);
        final Markets journal = node.markets();
        final Map<String, ReadPosition> positions = new HashMap<>();
        for (final String name : names)
        {
            final ColdMarket market = new ColdMarket(target, name);
            markets.put(name, market);
            market.resume(journal.get(MarketId.of(name)), retired.contains(name), System.nanoTime());
            positions.put(name, market.position());
        }

        return positions;
    }

    /** A node that has begun anew may keep other markets. */
    private void follow(final BelayReader reader, final Duty duty) throws IOException
    {
        isStale = false;
        lookAtOwner();
        while (!duty.isToEnd() && !isStale && 0 == reader.reconnectCount())
        {
            readBytes = 0;
            reader.await(this::onEntry, BATCH, POLL_NS);
            reading.take(readBytes);
            if (System.nanoTime() - ownedNs >= config.cold().restNs() / OWNER_LOOKS_A_REST)
            {
                lookAtOwner();
            }

            write(duty, false);
            if (System.nanoTime() - checkedNs >= config.cold().restNs() && hasForgotten())
            {
                duty.say(store + " has lost what was written there. It gets again what the node still has");

                return;
            }
        }

        if (duty.isToEnd())
        {
            reader.poll(this::onEntry, BATCH);
        }

        write(duty, true);
    }

    private void onEntry(final CommittedFrame frame)
    {
        try
        {
            readBytes += frame.entry().capacity();
            isStale |= !markets.get(frame.market()).onEntry(frame.entry(), System.nanoTime());
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex.getMessage(), ex);
        }
    }

    /** One market each time. */
    private boolean hasForgotten()
    {
        checkedNs = System.nanoTime();
        final List<ColdMarket> stored = markets.values().stream().filter((market) -> market.storedPosition() > 0).toList();
        try
        {
            return !stored.isEmpty() && stored.get((int)(checkCount++ % stored.size())).isForgotten();
        }
        catch (final IOException ex)
        {
            return false; // The next write says it, and loses nothing.
        }
    }

    private void lookAtOwner()
    {
        owned = node.owned().get();
        ownedNs = System.nanoTime();
    }

    /** What is due, or all: it tries until that is written, or the process ends. */
    private void write(final Duty duty, final boolean isAll) throws IOException
    {
        for (final Map.Entry<String, ColdMarket> market : markets.entrySet())
        {
            while (!tryToWrite(duty, market.getKey(), market.getValue(), isAll))
            {
                if (duty.isToEnd())
                {
                    return;
                }
            }
        }

        if (!isAll)
        {
            duty.onWell();
        }
    }

    private boolean tryToWrite(final Duty duty, final String name, final ColdMarket market, final boolean isAll)
        throws ForeignStoreException
    {
        try
        {
            if (isAll)
            {
                market.flush(System.nanoTime());
            }
            else
            {
                market.doWork(System.nanoTime(), owned.contains(name));
            }
        }
        catch (final ForeignStoreException ex)
        {
            throw ex;
        }
        catch (final IOException ex)
        {
            duty.pause(ex);

            return false;
        }

        if (market.storedPosition() > 0)
        {
            retired.remove(name);
        }

        return true;
    }
}
