package io.belay.files.cold;

import java.io.IOException;
import java.util.function.Supplier;

import io.belay.files.segment.CorruptObjectException;
import io.belay.files.segment.ObjectName;
import io.belay.files.segment.PackedSegment;
import io.belay.files.segment.SegmentHead;
import io.belay.files.store.RateLimiter;
import io.belay.files.store.SegmentStore;

/**
 * The resources shared by the writers of all markets in one cold tier.
 *
 * @param config    the upload and retention settings.
 * @param store     the object store to write to.
 * @param spools    creates an empty spool.
 * @param snapshots the snapshots of the node.
 * @param rateLimiter      limits the rate of compression and upload.
 */
public record ColdTarget(ColdConfig config, SegmentStore store, Supplier<Spool> spools, NodeSnapshots snapshots,
    RateLimiter rateLimiter)
{
    public ColdTarget with(final ColdConfig other)
    {
        return new ColdTarget(other, store, spools, snapshots, rateLimiter);
    }

    /**
     * Uploads a segment. If the object already exists, from the other node or from an attempt whose response was lost, its header
     * must be identical.
     */
    void write(final PackedSegment segment, final ObjectName.Kind kind) throws IOException
    {
        final ObjectName name = segment.head().name(kind);
        if (!store.write(name.toString(), rateLimiter.throttle(segment)) && !segment.head().equals(SegmentHead.of(store, name)))
        {
            throw new CorruptObjectException(store, name, "has different entries than this node at the same positions");
        }
    }
}
