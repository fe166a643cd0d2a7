package io.belay.cli.site;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.belay.fanout.Archive;
import io.belay.journal.JournalFiles;
import io.belay.journal.MarketHistory;
import io.belay.journal.MarketReader;
import io.belay.journal.MarketReader.EntryClassifier.Liveness;
import io.belay.journal.Markets;
import io.belay.journal.SnapshotFiles;
import io.belay.journal.StoredSnapshot;
import io.belay.kv.backup.ShardLog;
import io.belay.node.NodeConfig;
import io.belay.wire.Entry;
import io.belay.wire.MarketId;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Reads the logs and snapshots in the directory of a follower that receives no more entries. */
final class LocalLogs
{
    private static final int POLL_LIMIT = 1024;

    private final JournalFiles journal;
    private final SnapshotFiles snapshots;
    private final Markets markets = new Markets();

    LocalLogs(final Path nodeDirectory) throws IOException
    {
        journal = JournalFiles.open(NodeConfig.journalIn(nodeDirectory));
        snapshots = new SnapshotFiles(nodeDirectory.resolve(SnapshotFiles.FOLDER));
        journal.replayInto(markets);
    }

    MarketHistory history(final String market)
    {
        return markets.getOrCreate(MarketId.of(market));
    }

    /** Opens the live entries from a position on or, if that is gone, from the first one that the journal has. */
    Archive.Entries entries(final String market, final long fromPosition)
    {
        return new Cursor(history(market), fromPosition);
    }

    /** A shard has frames, and a snapshot of those that the journal lacks. */
    boolean mayBeShard(final String market) throws IOException
    {
        final MarketHistory history = history(market);

        return history.lastTxid() > 0 && (1 == firstTxid(history) ||
            snapshots.all(history.marketId()).stream().anyMatch((each) -> each.txid() + 1 >= firstTxid(history)));
    }

    private long firstTxid(final MarketHistory history)
    {
        return Math.max(journal.firstTxid(history.marketId()), history.chain().baseTxid() + 1);
    }

    /** Returns a shard's log from its newest snapshot on, or else as much of it as the journal and the snapshots provide. */
    ShardLog shardLog(final String market, final boolean isFromNewest) throws IOException
    {
        final MarketHistory history = history(market);
        final long firstTxid = firstTxid(history);
        final List<StoredSnapshot> usable = new ArrayList<>(snapshots.all(history.marketId()));
        usable.removeIf((each) -> each.txid() + 1 < firstTxid || each.position() > history.lastPosition() ||
            (each.epoch() != history.chain().epochAt(each.position()) && !history.chain().isTrimmedAt(each.position())));
        if (0 == history.lastTxid() || (1 == firstTxid && (usable.isEmpty() || !isFromNewest)))
        {
            return new ShardLog(0, 0, 0, InputStream::nullInputStream, (from) -> entries(market, from));
        }

        if (usable.isEmpty())
        {
            throw new IOException("market " + market + " begins at txid " + firstTxid + ", and has no snapshot before that");
        }

        final StoredSnapshot base = usable.get(isFromNewest ? 0 : usable.size() - 1);
        try (Archive.Entries following = entries(market, base.position()))
        {
            final DirectBuffer first = following.next();

            return new ShardLog(base.position(), base.txid(), null == first ? history.lastHlc() : Entry.hlc(first, 0),
                () -> Channels.newInputStream(snapshots.open(base).position(base.headLength())), (from) -> entries(market, from));
        }
    }

    private final class Cursor implements Archive.Entries, MarketReader.Handler
    {
        private final ExpandableArrayBuffer copy = new ExpandableArrayBuffer();
        private final UnsafeBuffer entry = new UnsafeBuffer(0, 0);
        private final long lastPosition;
        private final MarketReader reader;
        private boolean hasEntry;

        Cursor(final MarketHistory history, final long fromPosition)
        {
            lastPosition = history.lastPosition();
            reader = new MarketReader(journal.newReader(journal.sequenceNotAfter(history.marketId(), fromPosition)),
                history.marketId(), fromPosition, (buffer, offset) -> history.chain().holds(buffer, offset) ||
                history.chain().hasTrimmed(Entry.epoch(buffer, offset), Entry.position(buffer, offset)) ?
                Liveness.LIVE : Liveness.DEAD, this);
        }

        @Override
        public DirectBuffer next()
        {
            hasEntry = false;
            boolean hasMore = reader.nextPosition() <= lastPosition;
            while (hasMore && !hasEntry)
            {
                hasMore = reader.poll(POLL_LIMIT) > 0;
            }

            return hasEntry ? entry : null;
        }

        @Override
        public boolean onEntry(final DirectBuffer buffer, final int offset, final int length)
        {
            if (hasEntry)
            {
                return false;
            }

            copy.putBytes(0, buffer, offset, length);
            entry.wrap(copy.byteArray(), 0, length);
            hasEntry = true;

            return true;
        }

        @Override
        public void onMissing(final long expected, final DirectBuffer buffer, final int offset)
        {
            // Retention deletes only the beginning of a log, and a shard's log is read from a snapshot that covers it.
        }

        @Override
        public void close()
        {
            reader.close();
        }
    }
}
