package io.belay.simulator;

import io.belay.journal.FileSnapshotStore;
import io.belay.journal.PlaceholderSnapshot;
import io.belay.journal.SnapshotException;
import io.belay.journal.SnapshotReader;
import io.belay.journal.StoredSnapshot;
import io.belay.sbe.client.SnapshotCode;
import io.belay.sbe.client.SnapshotPutAnswerDecoder;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.Arrays;
import java.util.List;

/**
 * Models the applications that store snapshots: an application's state after a txid is a function of the frames up to it. Checks
 * that every snapshot that a node publishes equals that state, byte for byte.
 */
final class SimArchive
{
    private static final int BYTES_PER_FRAME = 3 * Long.BYTES;

    private final SimWorld world;

    SimArchive(final SimWorld world)
    {
        this.world = world;
    }

    /** Returns the state of a market's application after a committed txid. */
    byte[] stateAfter(final SimMarket market, final long txid)
    {
        final UnsafeBuffer state = new UnsafeBuffer(new byte[(int)txid * BYTES_PER_FRAME]);
        final List<SimEntry> committed = market.committed(world);
        for (int i = 0; i < txid; i++)
        {
            final SimEntry frame = committed.get(i);
            state.putLong(i * BYTES_PER_FRAME, frame.txid);
            state.putLong(i * BYTES_PER_FRAME + Long.BYTES, frame.clientSequence);
            state.putLong(i * BYTES_PER_FRAME + 2 * Long.BYTES, frame.hlc);
        }

        return state.byteArray();
    }

    /** Checks a node's response to a snapshot upload. */
    void onAnswer(final SimNode node, final SnapshotPutAnswerDecoder answer)
    {
        final SnapshotCode code = answer.code();
        final long marketId = answer.marketId();
        final long txid = answer.txid();
        world.tally().snapshotCodes.add(code);
        if (SnapshotCode.RECEIVED != code && SnapshotCode.AGAIN != code)
        {
            world.trace(() -> "the client at " + node + " gets a response for its snapshot as of txid " + txid + ": " + code);
        }

        if (SnapshotCode.STORED == code)
        {
            world.tally().snapshots++;
            final StoredSnapshot newest = node.snapshots().newest(marketId);
            Property.S13.check(null != newest && newest.txid() >= txid,
                () -> node + " reports that a snapshot as of txid " + txid + " is stored, but has " + newest);
        }
    }

    /** Checks a snapshot that a node has stored or has received from another node. */
    void check(final SimNode node, final FileSnapshotStore store, final StoredSnapshot snapshot)
    {
        world.refreshDurable();
        final SimMarket market = world.ledger().market(snapshot.marketId());
        final List<SimEntry> committed = market.committed(world);
        Property.S13.check(snapshot.txid() <= committed.size(),
            () -> node + " has a snapshot of " + market + " as of txid " + snapshot.txid() + ", which is not committed");
        final SimEntry last = committed.get((int)snapshot.txid() - 1);
        if (world.mix().hasPlainStreams())
        {
            final boolean isBeforeNextFrame =
                snapshot.txid() == committed.size() || snapshot.position() < committed.get((int)snapshot.txid()).position;
            Property.S13.check(
                PlaceholderSnapshot.isPlaceholder(snapshot.sha256()) && last.position <= snapshot.position() && isBeforeNextFrame,
                () -> node + " has " + snapshot + " of a plain stream, which is not a placeholder after " + last);
            return;
        }

        Property.S13.check(last.position == snapshot.position() && last.epoch == snapshot.epoch(),
            () -> node + " has a snapshot as of " + last + ", but records it at position " + snapshot.position());

        final byte[] stored = new byte[(int)snapshot.bytesLength()];
        try (SnapshotReader reader = store.open(snapshot))
        {
            reader.read(snapshot.headLength(), new UnsafeBuffer(stored), 0, stored.length);
        }
        catch (final SnapshotException ex)
        {
            throw new Violation(Property.S13, node + " publishes a snapshot that cannot be read: " + ex.getMessage(), ex);
        }

        Property.S13.check(Arrays.equals(stateAfter(market, snapshot.txid()), stored),
            () -> node + " has a snapshot of " + market + " as of txid " + snapshot.txid() + " with " + stored.length +
                " bytes that differ from what its client stored");
    }
}
