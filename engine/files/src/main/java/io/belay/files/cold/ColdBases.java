package io.belay.files.cold;

import io.belay.clock.Hlc;
import io.belay.files.segment.ObjectName;
import io.belay.files.segment.SegmentHead;
import io.belay.files.store.Content;
import io.belay.journal.EpochChain;
import io.belay.journal.MarketHistory;
import io.belay.journal.PlaceholderSnapshot;
import io.belay.journal.SnapshotHead;
import io.belay.journal.SnapshotHeadCodec;
import io.belay.journal.StoredSnapshot;
import io.belay.sbe.wal.Alone;
import io.belay.wire.Entry;
import io.belay.wire.Epoch;
import org.agrona.DirectBuffer;

import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;

/** Writes the snapshot object from which a rebuild starts directly before a segment, when the earlier entries are gone. */
final class ColdBases
{
    private final ColdTarget target;

    /** Receives only the entries that start or establish an epoch. */
    private final MarketHistory epochs;

    ColdBases(final ColdTarget target, final long marketId)
    {
        this.target = target;
        epochs = new MarketHistory(marketId);
    }

    void reset(final EpochChain ofNode)
    {
        epochs.chain().clear();
        epochs.chain().addFirst(ofNode, ofNode.size());
    }

    void onEntry(final DirectBuffer entry)
    {
        final int templateId = Entry.templateId(entry, 0);
        if (Entry.EPOCH_START == templateId)
        {
            epochs.chain().truncateFrom(Entry.position(entry, 0));
        }

        if (Entry.EPOCH_START == templateId || Entry.EPOCH_ESTABLISHED == templateId)
        {
            epochs.onEntry(templateId, entry, 0);
        }
    }

    /** Writes a placeholder for all entries before a segment, and verifies it. */
    void writePlaceholder(final SegmentHead next, final MarketHistory clients) throws IOException
    {
        write(PlaceholderSnapshot.head(numbers(next), chain(next), clients), Content.of(PlaceholderSnapshot.content()), 0);
        ObjectCheck.readAll(target.store(), nameOf(numbers(next)));
    }

    /** Copies the node's snapshot to the start of the newest run, if only control entries are missing between the two. */
    void moveSnapshot(final StoredSnapshot snapshot, final ObjectName uploaded, final ColdHistory history) throws IOException
    {
        final ColdHistory.Run run = history.runs().get(history.runs().size() - 1);
        final SegmentHead next = history.head(run.pieces().get(0).name());
        if (snapshot.position() < run.first() - 1 && snapshot.txid() == next.txidBefore() &&
            epochs.chain().epochAt(snapshot.position()) == snapshot.epoch() &&
            epochs.chain().epochAt(run.first() - 1) == next.previousEpoch() && history.snapshots(run).isEmpty())
        {
            final SnapshotHead head = new SnapshotObject(target.store(), uploaded).head
                .with(snapshot.bytesLength(), snapshot.sha256()).movedTo(numbers(next), chain(next));
            try (NodeSnapshots.OpenSnapshot file = target.snapshots().open(snapshot))
            {
                write(head, file, snapshot.headLength());
            }
        }
    }

    private SnapshotHead.Numbers numbers(final SegmentHead next)
    {
        return new SnapshotHead.Numbers(
            next.marketId(), next.txidBefore(), next.firstPosition() - 1, next.previousEpoch(), next.previousEpoch(),
            next.txidBefore(), next.firstHlc() - 1, 0, ColdMarketWriter.originOf(epochs), Hlc.millis(next.firstHlc()));
    }

    /** Returns the epochs before a segment. If the node no longer knows the last of them, that epoch stands for all. */
    private EpochChain chain(final SegmentHead next)
    {
        final EpochChain chain = epochs.copy().chain();
        chain.truncateFrom(next.firstPosition());
        if (chain.epochAt(next.firstPosition()) != next.previousEpoch() || chain.isTrimmed(chain.size() - 1))
        {
            chain.clear();
            chain.add(next.previousEpoch(), 1, 1, ColdMarketWriter.originOf(epochs), 0);
            chain.keptBy(Epoch.nodeId(next.previousEpoch()), 0, 1, Alone.OWNER);
            chain.establish(next.previousEpoch());
        }

        return chain;
    }

    private static ObjectName nameOf(final SnapshotHead.Numbers at)
    {
        return new ObjectName(ObjectName.Kind.SNAPSHOT, at.marketId(), at.position(), at.position(), at.epoch());
    }

    private void write(final SnapshotHead head, final Content data, final long dataOffset) throws IOException
    {
        target.store().write(nameOf(head.numbers()).toString(), target.rateLimiter().throttle(
            new WithHead(Content.of(SnapshotHeadCodec.encode(head).array()), data, dataOffset)));
    }

    private record WithHead(Content head, Content data, long dataOffset) implements Content
    {
        @Override
        public long length()
        {
            return head.length() + data.length() - dataOffset;
        }

        @Override
        public InputStream open(final long offset) throws IOException
        {
            final long inHead = Math.min(offset, head.length());

            return new SequenceInputStream(head.open(inHead), data.open(dataOffset + offset - inHead));
        }
    }
}
