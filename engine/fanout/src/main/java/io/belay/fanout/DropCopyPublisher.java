package io.belay.fanout;

import io.belay.journal.ChronicleJournal;
import io.belay.journal.EntryHandler;
import io.belay.journal.Watermarks;
import io.belay.wake.Sleeper;
import io.belay.wire.Entry;
import io.belay.wire.MarketId;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Publishes a reader's own journal to the other readers on its machine, in the same way as a node. Every entry is already
 * committed. Commits are published by txid, as on a standby, because this journal may lack entries that its readers have already
 * read elsewhere. Used only on the reader's thread.
 */
final class DropCopyPublisher implements EntryHandler, AutoCloseable
{
    private static final long HEARTBEAT_INTERVAL_NS = 100_000_000L;

    private final Path file;
    private final LiveLogWriter writer;
    private final Sleeper sleeper;
    private final Sleeper.Route route;
    private final ChronicleJournal journal;
    private final Map<Long, Integer> rows = new HashMap<>();
    private final Long2ObjectHashMap<Watermarks.Mirror> watermarks = new Long2ObjectHashMap<>();
    private long heartbeatNs = System.nanoTime();

    /**
     * Creates the shared memory file and publishes it.
     *
     * @param driverDirectory the media driver's directory, in which other readers look for the journal.
     * @param name            the reader's name, by which other readers select the journal.
     * @param journal         the journal to publish.
     * @param directory       the journal's directory.
     * @param markets         the markets that the journal receives.
     */
    DropCopyPublisher(
        final Path driverDirectory,
        final String name,
        final ChronicleJournal journal,
        final Path directory,
        final List<String> markets)
    {
        this.journal = journal;
        final int id = LiveLog.dropCopyId(journal.journalId());
        final long instance = ThreadLocalRandom.current().nextLong();
        file = LiveLogWriter.file(driverDirectory, id);
        try
        {
            writer = LiveLogWriter.create(file, id, name, instance, directory, ReaderStatusFile.MARKETS_MAX);
        }
        catch (final IOException ex)
        {
            throw new ReaderException(ReaderException.Code.NO_JOURNAL, "the reader's own journal cannot be published to other " +
                "readers in " +
                driverDirectory + ": " + ex + ". Free some space there, or run the reader without a name", ex);
        }

        sleeper = Sleeper.ofCaller(driverDirectory);
        route = LiveLogWriter.route(instance);
        sleeper.writes(route);
        // There is no advance notice of commits, so wake these readers too.
        sleeper.writes(LiveLogWriter.nearCommitRoute(instance));
        try
        {
            markets.forEach(this::addMarket);
        }
        catch (final ReaderException ex)
        {
            close();
            throw ex;
        }

        writer.open(journal.appendedSequence());
    }

    /** Publishes a market, unless that has been done. */
    void addMarket(final String market)
    {
        final long marketId = MarketId.of(market);
        try
        {
            final int row = rows.computeIfAbsent(marketId, (id) -> writer.addMarket(market));
            final Watermarks.Mirror watermark = writer.mirror(row, () -> { }, () -> { }, () -> sleeper.wrote(route));
            watermark.onFrameCommitted(journal.markets().getOrCreate(marketId).lastTxid());
            watermarks.put(marketId, watermark);
        }
        catch (final UncheckedIOException ex)
        {
            throw new ReaderException(ReaderException.Code.NO_JOURNAL, ex.getMessage(), ex);
        }
    }

    void removeMarket(final long marketId)
    {
        if (null != watermarks.remove(marketId))
        {
            writer.removeMarket(rows.remove(marketId));
        }
    }

    /** Publishes an entry that has been appended to the journal. */
    @Override
    public boolean onEntry(final long sequence, final DirectBuffer buffer, final int offset, final int length)
    {
        writer.onEntry(sequence, buffer, offset, length);
        final Watermarks.Mirror watermark = watermarks.get(Entry.marketId(buffer, offset));
        if (null != watermark && Entry.WAL_FRAME == Entry.templateId(buffer, offset))
        {
            watermark.onFrameCommitted(Entry.txid(buffer, offset));
        }

        return true;
    }

    /** Publishes a heartbeat if one is due. */
    void heartbeat()
    {
        final long nowNs = System.nanoTime();
        if (nowNs - heartbeatNs >= HEARTBEAT_INTERVAL_NS)
        {
            heartbeatNs = nowNs;
            writer.heartbeat();
        }
    }

    /**
     * Deletes the shared memory file. Call this before the journal is closed, since another reader may then open the journal and
     * publish it under the same id.
     */
    @Override
    public void close()
    {
        try
        {
            Files.deleteIfExists(file);
        }
        catch (final IOException ignore)
        {
            // A leftover file is harmless: readers see that the journal has no writer.
        }

        CloseHelper.quietClose(sleeper);
    }
}
