package io.belay.simulator;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

import io.belay.journal.MemoryJournal;
import io.belay.journal.internal.PendingRepair;
import io.belay.journal.internal.RepairPlan;
import io.belay.journal.internal.RepairPlanner;
import io.belay.journal.internal.RepairRefusedException;
import io.belay.journal.internal.Spool;
import io.belay.replication.Replication;
import io.belay.replication.internal.repair.RepairAgent;
import io.belay.wire.Entry;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The repairs of one node process. The production classes plan each repair, and fetch and check its entries. This class stands in
 * for the scrubber, with files of a fixed number of entries, and compares each result with what was lost.
 */
final class SimRepairs
{
    static final int FILE_ENTRY_COUNT = 16;

    private final SimWorld world;
    private final SimNode node;
    private final RepairAgent agent;
    /** The repairs that wait for entries, by the first sequence of their file. */
    private final Map<Long, RepairPlan> plans = new TreeMap<>();
    private final Map<Long, String> refusals = new TreeMap<>();

    SimRepairs(final SimWorld world, final SimNode node, final Replication replication)
    {
        this.world = world;
        this.node = node;
        agent = replication.enableRepair(() -> List.copyOf(plans.values()));
    }

    /** Returns the first sequence of the file that contains a sequence. */
    static long fileOf(final long sequence)
    {
        return sequence - (sequence - 1) % FILE_ENTRY_COUNT;
    }

    RepairAgent agent()
    {
        return agent;
    }

    /** Returns the repair of the file that contains a sequence, or null if none is waiting. */
    PendingRepair repairOf(final long sequence)
    {
        return plans.get(fileOf(sequence));
    }

    /** Returns the unreadable sequences of a file, as a view. */
    Set<Long> lostIn(final long file)
    {
        return node.disk.unreadable.subSet(file, file + FILE_ENTRY_COUNT);
    }

    /** Plans the repair of every damaged file that has not been found yet. */
    void scrub()
    {
        node.disk.unreadable.stream().map(SimRepairs::fileOf).distinct()
            .filter((file) -> !plans.containsKey(file) && !refusals.containsKey(file)).forEach(this::plan);
    }

    private void plan(final long file)
    {
        final long last = file + FILE_ENTRY_COUNT - 1;
        final MemoryJournal journal = node.disk.journal();
        final RepairPlanner planner =
            new RepairPlanner(file, last, journal.cutBehind(file - 1).markets(), journal.cutBehind(last).markets());
        final Map<Long, UnsafeBuffer> intact = node.disk.entries().subMap(file, last + 1);
        intact.keySet().removeAll(lostIn(file));
        intact.forEach((sequence, entry) -> planner.onEntry(sequence, entry, 0, entry.capacity()));
        try
        {
            plans.put(file, planner.plan(Spool.inMemory()));
            Property.RESTORED.checkEqual((long)lostIn(file).size(),
                plans.get(file).missing().stream().mapToLong((range) -> range.lastPosition() - range.firstPosition() + 1).sum(),
                () -> "the number of entries with which " + node + " plans to repair sequences " + lostIn(file));
        }
        catch (final RepairRefusedException ex)
        {
            refusals.put(file, ex.getMessage());
            world.trace(() -> node + " refuses to repair sequences " + lostIn(file) + ": " + ex.getMessage());
        }
    }

    void step()
    {
        agent.doWork();
        plans.keySet().stream().filter((file) -> plans.get(file).isComplete()).toList().forEach(this::complete);
    }

    /** A repair may interleave the markets differently, but each market must have the same entries in the same order. */
    private void complete(final long file)
    {
        final RepairPlan plan = plans.remove(file);
        final Map<Long, UnsafeBuffer> original = node.disk.entries().subMap(file, file + FILE_ENTRY_COUNT);
        final Map<Long, UnsafeBuffer> repaired = new TreeMap<>(original);
        for (final long sequence : lostIn(file))
        {
            final DirectBuffer entry = plan.take(sequence);
            final byte[] bytes = new byte[entry.capacity()];
            entry.getBytes(0, bytes);
            repaired.put(sequence, new UnsafeBuffer(bytes));
        }

        Property.RESTORED.check(byMarket(original).equals(byMarket(repaired)),
            () -> node + " has repaired sequences " + lostIn(file) + " with other entries than it lost");
        world.trace(() -> node + " repairs sequences " + lostIn(file));
        lostIn(file).clear();
        agent.onFileRepaired();
    }

    private static Map<Long, List<UnsafeBuffer>> byMarket(final Map<Long, UnsafeBuffer> entries)
    {
        return entries.values().stream().collect(Collectors.groupingBy((entry) -> Entry.marketId(entry, 0)));
    }

    @Override
    public String toString()
    {
        return "refused " + refusals + ", missing " + plans.values().stream().map(RepairPlan::missing).toList();
    }
}
