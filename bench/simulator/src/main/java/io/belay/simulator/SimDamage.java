package io.belay.simulator;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;

import io.belay.journal.CommonPoint;
import io.belay.journal.internal.PendingRepair;
import io.belay.sbe.wal.WalFrameEncoder;
import io.belay.wire.Crc32c;
import io.belay.wire.Entry;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Makes fsynced entries unreadable on both nodes, and disturbs their repair. A live entry is damaged only while the other node
 * has an intact copy. Entries that no other node has, such as superseded ones, are damaged too; their repair must not complete.
 */
final class SimDamage
{
    /** Enough for two of the longest intervals between requests. */
    private static final int REPAIR_BEATS_MAX = 1_300;

    private final SimWorld world;
    private final SimRandom random;

    SimDamage(final SimWorld world)
    {
        this.world = world;
        random = world.random();
    }

    /** Damages some or all entries of a complete file that is intact so far. */
    void damage()
    {
        final SimNode node = random.any(world.nodes());
        final NavigableMap<Long, UnsafeBuffer> entries = node.disk.entries();
        final long file = SimRepairs.fileOf(1L + random.nextInt(1 + entries.size()));
        final long end = file + SimRepairs.FILE_ENTRY_COUNT;
        final Set<Long> lost = node.disk.unreadable.subSet(file, end);
        if (end > entries.size() || !lost.isEmpty())
        {
            return;
        }

        final SimDisk other = world.node(SimWorld.ALPHA + SimWorld.BETA - node.nodeId).disk;
        final Map<Long, UnsafeBuffer> copies = other.entries();
        copies.keySet().removeAll(other.unreadable);
        final int oneIn = 1 + random.nextInt(4);
        entries.subMap(file, end).forEach((sequence, entry) ->
        {
            if (random.oneIn(oneIn) && (!node.disk.isLive(entry) || (copies.containsValue(entry) && other.isLive(entry))))
            {
                lost.add(sequence);
            }
        });
        world.inject(Fault.BIT_FLIP, () -> node + " cannot read sequences " + lost);
    }

    void scrub()
    {
        final SimNode node = random.any(world.nodes());
        if (node.isRunning())
        {
            node.repairs().scrub();
            node.stepSnapshots();
        }
    }

    /** Offers repairs entries for the right positions that are corrupt, of another cluster, or of an abandoned history. */
    void offerWrongEntries()
    {
        final SimNode node = random.any(world.nodes());
        if (node.isRunning() && !node.disk.unreadable.isEmpty())
        {
            node.repairs().scrub();
            final Map<Long, UnsafeBuffer> entries = node.disk.entries();
            node.disk.unreadable.forEach((sequence) -> offerWrongEntry(node, sequence, entries.get(sequence)));
        }
    }

    private void offerWrongEntry(final SimNode node, final long sequence, final UnsafeBuffer entry)
    {
        final PendingRepair repair = node.repairs().repairOf(sequence);
        if (null == repair || Entry.WAL_FRAME != Entry.templateId(entry, 0))
        {
            return;
        }

        final long origin = CommonPoint.origin(node.disk.journal().markets().get(Entry.marketId(entry, 0)).chain());
        final WrongEntry kind = random.any(List.of(WrongEntry.values()));
        entry.byteArray()[entry.capacity() - 1] ^= 1;
        if (WrongEntry.OTHER_HISTORY == kind && 0 == sequence % 3)
        {
            new WalFrameEncoder().wrap(entry, Entry.HEADER_LENGTH).txid(Entry.txid(entry, 0) + 1);
        }
        else if (WrongEntry.OTHER_HISTORY == kind)
        {
            new WalFrameEncoder().wrap(entry, Entry.HEADER_LENGTH).epoch(Entry.epoch(entry, 0) + 1);
        }

        if (WrongEntry.CORRUPT != kind)
        {
            new Crc32c().seal(entry, 0, entry.capacity());
        }

        world.inject(Fault.DAMAGED_MESSAGE, () -> node + " is offered a wrong entry for sequence " + sequence + ": " + kind);
        repair.offer(WrongEntry.OTHER_CLUSTER == kind ? ~origin : origin, entry, 0, entry.capacity());
    }

    private enum WrongEntry
    {
        CORRUPT, OTHER_CLUSTER, OTHER_HISTORY
    }

    /** Checks that every file that has lost only live entries is repaired, once all other faults are healed. */
    void checkRepaired()
    {
        world.nodes().forEach((node) -> node.repairs().scrub());
        for (final SimNode node : world.nodes())
        {
            final Map<Long, UnsafeBuffer> entries = node.disk.entries();
            for (final long file : node.disk.unreadable.stream().map(SimRepairs::fileOf).distinct().toList())
            {
                final Set<Long> lost = node.repairs().lostIn(file);
                if (lost.stream().map(entries::get).allMatch(node.disk::isLive))
                {
                    world.passUntil(REPAIR_BEATS_MAX, lost::isEmpty);
                    Property.REPAIRED.check(lost.isEmpty(), () -> node + " still lacks " + lost + ": " + node.repairs());
                }
            }
        }
    }
}
