package io.belay.files.cold;

import java.io.IOException;
import java.util.function.Supplier;

import io.belay.files.segment.DamagedObjectException;
import io.belay.files.segment.ObjectName;
import io.belay.files.segment.PackedSegment;
import io.belay.files.segment.SegmentHead;
import io.belay.files.store.Pace;
import io.belay.files.store.SegmentStore;

/**
 * What all markets share that are written into one cold tier.
 *
 * @param config    of the writing.
 * @param store     that is written.
 * @param spools    makes an empty one.
 * @param snapshots of the node.
 * @param pace      of packing and uploading.
 */
public record ColdTarget(ColdConfig config, SegmentStore store, Supplier<Spool> spools, NodeSnapshots snapshots, Pace pace)
{
    /** One that is there already must be the same: it may be of an attempt whose answer was lost, or of the other node. */
    void write(final PackedSegment segment, final ObjectName.Kind kind) throws IOException
    {
        final ObjectName name = segment.head().name(kind);
        if (!store.write(name.toString(), pace.of(segment)) && !segment.head().equals(SegmentHead.of(store, name)))
        {
            throw new DamagedObjectException(store, name, "has other entries than this node at the same positions");
        }
    }
}
