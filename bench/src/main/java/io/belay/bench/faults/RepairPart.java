package io.belay.bench.faults;

import static io.belay.bench.process.LocalCluster.NODES;
import static io.belay.bench.process.LocalCluster.OWNER;
import static io.belay.bench.process.LocalCluster.STANDBY;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import io.belay.bench.result.FaultGoals;
import io.belay.bench.result.Goal;
import io.belay.bench.run.Findings;
import io.belay.bench.run.Part;
import io.belay.bench.run.PartRecorder;
import io.belay.journal.JournalFiles;
import io.belay.node.history.Event;
import io.belay.node.history.EventFile;

/** Damages different entries in the first journal file of both nodes during appends, and measures their repair. */
final class RepairPart implements Part<LinkedPair>
{
    private static final int RATE = 1_000;
    /** Enough for a journal file of the default length. */
    private static final int FILL_FRAMES = 200_000;
    private static final int SECTOR_BYTES = 4096;
    private static final long POLL_INTERVAL_MS = 200;

    @Override
    public String name()
    {
        return "repair";
    }

    @Override
    public double seconds(final int rounds)
    {
        return 10 + rounds * 25;
    }

    @Override
    public List<Goal> goals(final Findings found)
    {
        return FaultGoals.repair(found.results());
    }

    @Override
    public void measure(final LinkedPair pair, final PartRecorder notes, final int rounds)
        throws RunException, IOException, InterruptedException
    {
        pair.start(RATE, List.of("belay.journal.scrub.interval=1ms"));
        pair.run().append(FILL_FRAMES);
        pair.run().awaitSealed();
        final LocalCluster cluster = pair.cluster();
        final long epoch = pair.epoch();
        for (int round = 1; round <= rounds; round++)
        {
            final int count = round;
            pair.run().trade(RATE, () -> damageAndAwaitRepair(cluster, count))
                .addTo(notes.found(), "belay-repair", round, "repair");
            final long slowestNs = Math.max(repairsNs(cluster, OWNER).get(round - 1), repairsNs(cluster, STANDBY).get(round - 1));
            notes.figure(FaultGoals.REPAIR, round, slowestNs / 1e9, "s", "from detection to repair, on the slower node");
        }

        notes.figure(FaultGoals.REPAIR + FaultGoals.NEW_EPOCH, 1, epoch == pair.epoch() ? 0 : 1, "", "markets with a new epoch");
        for (final String node : NODES)
        {
            final List<String> command = List.of("verify", cluster.directories().node(node).toString());
            cluster.processes().awaitDone(
                cluster.processes().start("verify-" + node, command), TimeUnit.NANOSECONDS.toMillis(LinkedPair.TIMEOUT_NS));
        }
    }

    private static void damageAndAwaitRepair(final LocalCluster cluster, final int count)
        throws RunException, IOException, InterruptedException
    {
        zeroSector(cluster.directories().journal(OWNER), 0.3);
        zeroSector(cluster.directories().journal(STANDBY), 0.6);
        cluster.await("the files are not repaired", POLL_INTERVAL_MS, LinkedPair.TIMEOUT_NS,
            () -> repairsNs(cluster, OWNER).size() >= count && repairsNs(cluster, STANDBY).size() >= count);
    }

    private static void zeroSector(final Path journal, final double fractionOfFile) throws IOException
    {
        try (FileChannel file = FileChannel.open(JournalFiles.open(journal).cycles().get(0).path(), StandardOpenOption.WRITE))
        {
            final long sector = (long)(file.size() * fractionOfFile / SECTOR_BYTES);
            file.write(ByteBuffer.allocate(SECTOR_BYTES), sector * SECTOR_BYTES);
            file.force(false);
        }
    }

    /** Returns the durations of a node's repairs, oldest first. */
    private static List<Long> repairsNs(final LocalCluster cluster, final String node) throws IOException
    {
        final List<Event> events = new ArrayList<>();
        new EventFile(cluster.directories().node(node)).readAll(events::add);

        return events.stream().filter((event) -> Event.Kind.REPAIRED.storedName().equals(event.kind()))
            .map(Event::durationNs).toList();
    }
}
