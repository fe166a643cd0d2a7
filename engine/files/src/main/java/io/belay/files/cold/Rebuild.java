package io.belay.files.cold;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.belay.fanout.Archive;
import io.belay.fanout.ReadPosition;
import io.belay.files.segment.DamagedObjectException;
import io.belay.files.segment.ObjectName;
import io.belay.files.store.Folders;
import io.belay.files.store.SegmentStore;
import io.belay.journal.ChronicleJournal;
import io.belay.journal.FileSnapshotStore;
import io.belay.journal.Journal;
import io.belay.journal.JournalConfig;
import io.belay.journal.JournalFiles;
import io.belay.journal.MarketHistory;
import io.belay.journal.SnapshotConfig;
import io.belay.journal.SnapshotFiles;
import io.belay.journal.SnapshotStore;
import io.belay.journal.WriteMode;
import io.belay.journal.tools.KeptNames;
import io.belay.wire.Entry;
import io.belay.wire.MarketId;
import org.agrona.DirectBuffer;
import org.agrona.IoUtil;
import org.agrona.LangUtil;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.SleepingIdleStrategy;
import org.agrona.concurrent.SystemEpochClock;

/** Makes a node's directory of what a cold tier has. The journal is a new one, and is shown only when it is whole. */
public final class Rebuild
{
    /** The folder of a node's journal. */
    public static final String JOURNAL = "journal";

    private static final String UNFINISHED = ".rebuilding";
    /** The longest frame that any node takes, in its entry. */
    private static final int ENTRY_BYTES_MAX = (1 << 20) + (64 << 10);
    private static final int SYNCED_AT_ONCE = 1 << 16;
    private static final long HOUSEKEEPING_IDLE_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private final SegmentStore store;
    private final Function<String, RebuildGoal> goals;
    private final SortedMap<String, MarketPlan> plans = new TreeMap<>();

    /** What is done to a market behind its last entry. */
    @FunctionalInterface
    public interface Ending
    {
        /** @param highestEpoch of the market in any history that the cold tier has. */
        void append(Journal journal, long marketId, long highestEpoch);
    }

    /**
     * A market as it has come back.
     *
     * @param lastTxid     of its frames.
     * @param lastHlc      of its entries.
     * @param snapshotTxid of its newest snapshot; 0 for none.
     */
    public record Rebuilt(long lastTxid, long lastHlc, long snapshotTxid)
    {
    }

    /**
     * Makes the plans, and changes nothing.
     *
     * @param store   that is read.
     * @param markets names of those that are wanted; empty for all.
     * @param goals   of each, by its name.
     */
    public Rebuild(final SegmentStore store, final List<String> markets, final Function<String, RebuildGoal> goals)
        throws IOException
    {
        this.store = store;
        this.goals = goals;
        for (final String market : markets.isEmpty() ? allMarkets() : markets)
        {
            final MarketPlan plan = plan(market);
            if (!markets.isEmpty() || !plan.isBegunLater())
            {
                plans.put(market, plan);
            }
        }
    }

    /** Once more when a rest was merged meanwhile. */
    private MarketPlan plan(final String market) throws IOException
    {
        final long marketId = MarketId.of(market);
        final RebuildGoal goal = goals.apply(market);
        try
        {
            return new MarketPlan(store, marketId, ObjectName.list(store, marketId, 0), goal);
        }
        catch (final NoSuchFileException ex)
        {
            return new MarketPlan(store, marketId, ObjectName.list(store, marketId, 0), goal);
        }
    }

    /** Of which the store has entries. */
    public List<String> allMarkets() throws IOException
    {
        final Map<Long, List<ObjectName>> byMarket = ObjectName.of(store.list("", "")).stream()
            .collect(Collectors.groupingBy(ObjectName::marketId));
        final List<String> markets = new ArrayList<>();
        for (final List<ObjectName> names : byMarket.values())
        {
            if (names.stream().anyMatch(ObjectName::hasEntries))
            {
                markets.add(nameIn(names.get(0)));
            }
        }

        return markets;
    }

    /** An origin sorts first. */
    private String nameIn(final ObjectName origin) throws IOException
    {
        if (ObjectName.Kind.ORIGIN != origin.kind())
        {
            throw new IOException(store + " has lost the name of market " + MarketId.toHex(origin.marketId()) +
                ": name the markets with --market");
        }

        try (InputStream in = store.open(origin.toString(), 0, MarketId.NAME_LENGTH_MAX))
        {
            final String name = new String(in.readAllBytes(), UTF_8);
            if (MarketId.of(name) == origin.marketId())
            {
                return name;
            }
        }
        catch (final IllegalArgumentException ignore)
        {
            // No name at all.
        }

        throw new DamagedObjectException(store, origin, "does not have the name of its market");
    }

    /** By the name of the market. */
    public SortedMap<String, MarketPlan> plans()
    {
        return Collections.unmodifiableSortedMap(plans);
    }

    /**
     * @param directory that is to be a node's.
     * @throws IOException when anything is there.
     */
    public static void requireEmpty(final Path directory) throws IOException
    {
        if (Files.notExists(directory))
        {
            return;
        }

        try (Stream<Path> files = Files.isDirectory(directory) ? Files.list(directory) : Stream.of(directory))
        {
            if (files.anyMatch((file) -> !file.endsWith("lost+found") && !file.endsWith(UNFINISHED)))
            {
                throw new IOException(directory + " is there and not empty, and was left as it is: name a new directory");
            }
        }

        final Path journal = directory.resolve(UNFINISHED).resolve(JOURNAL);
        if (Files.isDirectory(journal) && JournalFiles.writerPid(journal) >= 0)
        {
            throw new IOException("another rebuild works in " + directory + ": wait for it, or name a new directory");
        }
    }

    /**
     * Carries out the plans, of which none may have a refusal. What fails leaves nothing behind.
     *
     * @param directory that is empty, or not there.
     * @param ending    of each market.
     * @param progress  told now and then how many entries were written.
     * @return by the name of the market.
     */
    public Map<String, Rebuilt> into(final Path directory, final Ending ending, final LongConsumer progress) throws IOException
    {
        requireEmpty(directory);
        final Path unfinished = directory.resolve(UNFINISHED);
        IoUtil.delete(unfinished.toFile(), false);
        Folders.make(unfinished);
        try
        {
            final Map<String, Rebuilt> rebuilt = write(unfinished, ending, progress);
            KeptNames.keep(unfinished, plans.keySet());
            try (Stream<Path> files = Files.list(unfinished))
            {
                for (final Path file : files.sorted(Comparator.comparing((each) -> each.endsWith(JOURNAL))).toList())
                {
                    Files.move(file, directory.resolve(file.getFileName()), StandardCopyOption.ATOMIC_MOVE);
                    Folders.force(directory);
                }
            }

            return rebuilt;
        }
        finally
        {
            IoUtil.delete(unfinished.toFile(), true);
        }
    }

    @SuppressWarnings("try") // The runner only has to run.
    private Map<String, Rebuilt> write(final Path directory, final Ending ending, final LongConsumer progress) throws IOException
    {
        final Map<String, Rebuilt> rebuilt = new TreeMap<>();
        final SnapshotStore snapshots = FileSnapshotStore.open(new SnapshotConfig(
            directory.resolve(SnapshotFiles.FOLDER), SnapshotConfig.KEPT_COUNT_DEFAULT, 0), LangUtil::rethrowUnchecked);
        try (ChronicleJournal journal = ChronicleJournal.open(JournalConfig.of(directory.resolve(JOURNAL))
            .withEntryBytesMax(ENTRY_BYTES_MAX).withWriteMode(WriteMode.DIRECT), SystemEpochClock.INSTANCE);
            AgentRunner housekeeping = keepHouse(journal))
        {
            for (final String market : plans.keySet())
            {
                final MarketPlan plan = append(market, journal, () -> onEntry(journal, progress));
                final MarketHistory history = journal.markets().get(plan.marketId());
                rebuilt.put(market, new Rebuilt(
                    history.lastTxid(), history.lastHlc(), plan.copySnapshots(snapshots, history.lastPosition())));
                ending.append(journal, plan.marketId(), plan.highestEpoch());
            }

            journal.sync();
        }

        return rebuilt;
    }

    /** The journal fails by itself for what that meets. */
    private static AgentRunner keepHouse(final ChronicleJournal journal)
    {
        final AgentRunner runner =
            new AgentRunner(new SleepingIdleStrategy(HOUSEKEEPING_IDLE_NS), (error) -> {}, null, journal.housekeeping());
        AgentRunner.startOnThread(runner);

        return runner;
    }

    private static void onEntry(final Journal journal, final LongConsumer progress)
    {
        if (0 == journal.appendedSequence() % SYNCED_AT_ONCE)
        {
            journal.sync();
            progress.accept(journal.appendedSequence());
        }
    }

    /** The market's writer may still run, and put a longer object in the place of a rest. */
    private MarketPlan append(final String market, final Journal journal, final Runnable onEntry) throws IOException
    {
        MarketPlan plan = plans.get(market);
        for (long before = -1; true;)
        {
            final MarketHistory history = journal.markets().get(plan.marketId());
            try
            {
                if (null == history)
                {
                    plan.appendTo(journal, onEntry, ReadAhead::new);
                }
                else
                {
                    goOn(market, history, plan.end().lastPosition(), journal, onEntry);
                }

                return plan;
            }
            catch (final NoSuchFileException ex)
            {
                plan = null == journal.markets().get(plan.marketId()) ? plan(market) : plan;
                if (before == journal.appendedSequence() || null != plan.refusal())
                {
                    throw new IOException(ex.getFile() + " was deleted from " + store + " while it was needed: try again", ex);
                }

                before = journal.appendedSequence();
            }
        }
    }

    private void goOn(
        final String market, final MarketHistory history, final long last, final Journal journal, final Runnable onEntry)
        throws IOException
    {
        final RebuildGoal goal = goals.apply(market);
        final ReadPosition from = new ReadPosition(history.lastEpoch(), history.lastPosition(), history.lastTxid());
        try (Archive.Entries entries = new ColdArchive(store).open(market, from))
        {
            DirectBuffer entry = entries.next();
            final boolean isSame =
                null != entry && from.position() == Entry.position(entry, 0) && from.epoch() == Entry.epoch(entry, 0);
            while (isSame && history.lastPosition() < last && null != (entry = entries.next()) && goal.isWanted(entry))
            {
                journal.append(entry, 0, entry.capacity());
                onEntry.run();
            }

            if (!isSame || null == entry)
            {
                throw new NoSuchFileException("what follows txid " + history.lastTxid() + " of market '" + market + "'");
            }
        }
    }
}
