package io.belay.fanout;

import io.belay.journal.CorruptJournalException;
import io.belay.journal.EntryHandler;
import io.belay.journal.EpochChain;
import io.belay.journal.Journal;
import io.belay.journal.JournalException;
import io.belay.journal.JournalFullException;
import io.belay.journal.MarketHistory;
import io.belay.journal.Watermarks;
import io.belay.support.api.Internal;
import io.belay.support.thread.Interrupts;
import io.belay.wire.Entry;
import io.belay.wire.MarketId;
import org.agrona.DirectBuffer;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongUnaryOperator;

/**
 * Stores frames in the reader's own journal before delivering them. Whole entries from the upstream source are appended and
 * fsynced as they arrive, and the handler's frames are read back from the journal. The journal is therefore complete regardless
 * of the handler's progress, and each of the two resumes from its own position.
 */
@Internal
public final class JournaledFrames implements FrameSource
{
    private static final int BATCH = 256;

    private final Journal journal;
    private final FrameSource source;
    private final CommittedFrames frames = new CommittedFrames();
    private final FrameHandler onEntry = this::store;
    private final LongUnaryOperator storedTxid;
    private final Map<String, ReadPosition> added = new HashMap<>();
    /** The deleted markets whose stored frames may still have to be delivered, by id. */
    private final Map<Long, String> deleted = new HashMap<>();
    /** The handled positions of the markets that the source did not have at the start. */
    private final Map<String, ReadPosition> absent;
    private JournalLog log;
    private Consumer<Map<String, ReadPosition>> addedHandler = (starts) -> { };
    private Consumer<Map<Long, String>> droppedHandler = (names) -> { };
    private boolean hasSourceFailed;
    private EntryHandler listener = (sequence, buffer, offset, length) -> true;

    /**
     * Opens the upstream source at the end of the journal, and prepares delivery from the handled positions.
     *
     * @param journal the reader's journal, which must have no other writer.
     * @param handled the last handled frame of each market. For a market that is not in the journal yet, this is also where the
     *                journal starts.
     * @param opener  opens a source of {@linkplain CommittedFrames#CommittedFrames(boolean) whole entries} at the given
     *                positions.
     */
    public JournaledFrames(
        final Journal journal,
        final Map<String, ReadPosition> handled,
        final Function<Map<String, ReadPosition>, FrameSource> opener)
    {
        this(journal, handled, opener, new MarketChanges());
    }

    /** @param changes the changes that the upstream source reports. */
    JournaledFrames(
        final Journal journal,
        final Map<String, ReadPosition> handled,
        final Function<Map<String, ReadPosition>, FrameSource> opener,
        final MarketChanges changes)
    {
        this.journal = journal;
        storedTxid = (marketId) -> lastTxid(journal.markets().getOrCreate(marketId));
        source = opener.apply(endPositions(handled));
        final Map<String, ReadPosition> starts = new TreeMap<>(source.positions());
        handled.keySet().stream().filter(changes::isDeleted).forEach((market) -> deleted.put(MarketId.of(market), market));
        deleted.values().forEach((market) -> starts.put(market, handled.get(market)));
        changes.listener(this::onChange);
        starts.replaceAll(handled::getOrDefault);
        starts.forEach(frames::add);
        absent = new HashMap<>(handled);
        absent.keySet().removeAll(starts.keySet());
        openLog(starts);
    }

    private void openLog(final Map<String, ReadPosition> starts)
    {
        long from = journal.durableSequence() + 1;
        for (final Map.Entry<String, ReadPosition> market : starts.entrySet())
        {
            from = Math.min(
                from, journal.sequenceNotAfter(MarketId.of(market.getKey()), Math.max(1, market.getValue().position())));
        }

        final Watermarks watermarks = new Watermarks();
        watermarks.commit(Long.MAX_VALUE); // This journal receives only committed entries.
        log = new JournalLog(journal, (marketId) -> watermarks, () -> 0, from);
        frames.follow(log);
    }

    /** Sets a listener for each entry that is appended from now on. Its return value is ignored. */
    void listener(final EntryHandler next)
    {
        listener = next;
    }

    /** Sets the handlers of new markets, before their first entry is stored, and of deleted ones, after their last frame. */
    void marketHandlers(final Consumer<Map<String, ReadPosition>> onAdded, final Consumer<Map<Long, String>> onDropped)
    {
        addedHandler = onAdded;
        droppedHandler = onDropped;
    }

    private void onChange(final MarketChanges.Change change)
    {
        final long marketId = MarketId.of(change.market());
        if (null == change.start())
        {
            added.remove(change.market());
            deleted.put(marketId, change.market());
        }
        else if (!frames.follows(marketId))
        {
            added.put(change.market(), absent.getOrDefault(change.market(), change.start()));
        }
    }

    private void addMarkets()
    {
        if (!added.isEmpty())
        {
            addedHandler.accept(added);
            added.forEach(frames::add);
            if (absent.keySet().removeAll(added.keySet()))
            {
                log.close(); // It has skipped the stored frames of those markets.
                openLog(frames.positions());
            }

            added.clear();
        }
    }

    private void dropMarkets()
    {
        final Map<Long, String> dropped = new HashMap<>(deleted);
        dropped.keySet().removeIf((id) -> frames.follows(id) && frames.hasLag(id, storedTxid.applyAsLong(id)));
        droppedHandler.accept(dropped);
        dropped.keySet().forEach(frames::remove);
        deleted.keySet().removeAll(dropped.keySet());
    }

    private Map<String, ReadPosition> endPositions(final Map<String, ReadPosition> handled)
    {
        final Map<String, ReadPosition> endPositions = new HashMap<>(handled);
        endPositions.replaceAll((market, position) ->
        {
            final MarketHistory history = journal.markets().getOrCreate(MarketId.of(market));

            return 0 == history.lastPosition() ? position : new ReadPosition(
                history.lastEpoch(), history.lastPosition(), Math.max(lastTxid(history), position.txid()), history.lastHlc());
        });

        return endPositions;
    }

    /** Returns a market's last txid. A history that starts after a snapshot may not contain any frame yet. */
    private static long lastTxid(final MarketHistory history)
    {
        final EpochChain chain = history.chain();

        return chain.isEmpty() ? history.lastTxid() : Math.max(history.lastTxid(), chain.firstTxid(chain.size() - 1) - 1);
    }

    @Override
    public int poll(final FrameHandler handler, final int limit)
    {
        ReaderException error = null;
        try
        {
            hasSourceFailed = true;
            source.poll(onEntry, BATCH);
            addMarkets();
            hasSourceFailed = false;
        }
        catch (final ReaderException ex)
        {
            // The error will recur, so first deliver the frames that precede it.
            error = ReaderException.Code.INTERRUPTED == ex.code() ? null : ex;
        }

        try
        {
            journal.sync();
        }
        catch (final JournalException ex)
        {
            throw toReaderException(ex);
        }

        if (!deleted.isEmpty())
        {
            dropMarkets();
        }

        final int count = frames.poll(handler, limit);
        if (null != error && 0 == count && !hasUndelivered())
        {
            throw ReaderException.Code.ANOTHER_HISTORY != error.code() ? error : new ReaderException(error.code(),
                error.affectedMarket(), error.getMessage() + ". The reader's own journal is from another cluster or a " +
                "discarded history: keep that journal, and start a new one in an empty directory", error);
        }

        return count;
    }

    /** Appends an entry to the journal. A market's last stored entry is received again first, and must match. */
    private void store(final CommittedFrame frame)
    {
        addMarkets();
        final MarketHistory history = journal.markets().getOrCreate(frame.marketId());
        final long ahead = frame.position() - history.lastPosition();
        if ((0 == ahead && frame.hlc() != history.lastHlc()) || (ahead > 1 && 0 != history.lastPosition()))
        {
            throw new ReaderException(ReaderException.Code.ANOTHER_HISTORY, "market '" + frame.market() + "' does not continue " +
                "the reader's own journal after position " + history.lastPosition());
        }

        if (ahead > 0)
        {
            if (!frames.follows(frame.marketId()))
            {
                frames.add(frame.market(), ReadPosition.BEGINNING); // The node has restarted with an additional market.
            }

            if (0 != history.lastPosition() || canBeginJournal(frame))
            {
                append(frame.entry());
            }
        }
    }

    /** A market's history takes its txid only from a frame or an EpochStart. Without that txid the reader could not resume. */
    private boolean canBeginJournal(final CommittedFrame frame)
    {
        final int templateId = Entry.templateId(frame.entry(), 0);

        return Entry.WAL_FRAME == templateId || Entry.EPOCH_START == templateId ||
            !ReadPosition.BEGINNING.equals(frames.positions().get(frame.market()));
    }

    private void append(final DirectBuffer entry)
    {
        try
        {
            listener.onEntry(journal.append(entry, 0, entry.capacity()), entry, 0, entry.capacity());
        }
        catch (final JournalFullException ex)
        {
            if (Interrupts.isPending())
            {
                throw ReaderException.interrupted(ex); // The interrupt stopped the preparation of the next file.
            }

            throw new ReaderException(ReaderException.Code.NO_JOURNAL, "the disk of the reader's own journal is full. The " +
                "journal is intact: free some space and resume reading, and no frame will be missing", ex);
        }
        catch (final JournalException ex)
        {
            throw toReaderException(ex);
        }
    }

    static ReaderException toReaderException(final JournalException ex)
    {
        return new ReaderException(
            ex instanceof CorruptJournalException ? ReaderException.Code.DAMAGED : ReaderException.Code.NO_JOURNAL,
            ex.getMessage(), ex);
    }

    private boolean hasUndelivered()
    {
        return log.nextSequence() <= journal.durableSequence();
    }

    @Override
    public void idle(final long leftNs)
    {
        if (!hasUndelivered())
        {
            source.idle(leftNs);
        }
    }

    @Override
    public void reset()
    {
        source.reset();
    }

    @Override
    public boolean isBehind()
    {
        return hasUndelivered() || source.isBehind();
    }

    @Override
    public boolean isAtHead()
    {
        return !hasSourceFailed && source.isAtHead() && !frames.hasMore() && !hasUndelivered() && frames.isConfirmed();
    }

    @Override
    public boolean isStale()
    {
        return source.isStale();
    }

    @Override
    public long lagFrames()
    {
        final long unstored = hasSourceFailed ? BelayReader.UNKNOWN_LAG : source.lagFrames();
        final long stored = frames.lagFrames(storedTxid);

        return BelayReader.UNKNOWN_LAG == unstored || BelayReader.UNKNOWN_LAG == stored ?
            BelayReader.UNKNOWN_LAG : unstored + stored;
    }

    @Override
    public Map<String, ReadPosition> positions()
    {
        return frames.positions();
    }

    @Override
    public String nodeName()
    {
        return source.nodeName();
    }

    @Override
    public long reconnectCount()
    {
        return source.reconnectCount();
    }

    @Override
    public void close()
    {
        source.close();
        log.close();
    }
}
