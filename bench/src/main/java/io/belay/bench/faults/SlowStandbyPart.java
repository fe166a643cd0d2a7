package io.belay.bench.faults;

import static io.belay.bench.process.LocalCluster.OWNER;
import static io.belay.bench.process.LocalCluster.STANDBY;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

import io.belay.bench.change.RecoveryRun;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import io.belay.bench.process.RunProcesses;
import io.belay.bench.result.FaultGoals;
import io.belay.bench.result.Goal;
import io.belay.bench.run.Duration;
import io.belay.bench.run.Findings;
import io.belay.bench.run.Part;
import io.belay.bench.run.PartRecorder;
import io.belay.support.child.ChildProcess;

/** Measures a market at W=1 beside a slow standby that keeps trying to rejoin, and then beside a dead one. */
record SlowStandbyPart(Duration duration) implements Part<LinkedPair>
{
    private static final int RATE = 500;
    private static final int WRITE_DELAY_US = 1_500_000;
    /** The thread that writes the journal has one of these names, depending on the profile. */
    private static final Set<String> JOURNAL_THREADS = Set.of("belay-journal", "belay-io", "belay-node");

    @Override
    public String name()
    {
        return "slow-standby";
    }

    @Override
    public double seconds(final int rounds)
    {
        return rounds * (2 * duration.seconds() + 20);
    }

    @Override
    public List<Goal> goals(final Findings found)
    {
        return FaultGoals.slowStandby(found.results());
    }

    @Override
    public void measure(final LinkedPair pair, final PartRecorder notes, final int rounds)
        throws RunException, IOException, InterruptedException
    {
        pair.start(LinkedPair.RATE, RecoveryRun.DEGRADE_SOON);
        for (int round = 1; round <= rounds; round++)
        {
            try (ChildProcess strace = delayWrites(pair.cluster()))
            {
                pair.run().appendUntil(RATE, () -> !strace.isAlive() || pair.cluster().isLive(OWNER, 1));
                pair.cluster().processes().requireAlive(strace);
                pair.appendAtRate(RATE, duration).addTo(notes.found(), FaultGoals.SLOW_STANDBY, round, "slow standby");
                pair.cluster().processes().requireAlive(strace, pair.cluster().process(STANDBY));
                pair.run().killStandby();
            }

            pair.appendAtRate(RATE, duration).addTo(notes.found(), FaultGoals.DEAD_STANDBY, round, "dead standby");
            pair.run().restartStandby();
        }
    }

    /** Only one thread is traced, because tracing the others would take CPU time from the owner. */
    private static ChildProcess delayWrites(final LocalCluster cluster) throws RunException, IOException
    {
        final List<String> command =
            new ArrayList<>(List.of("strace", "-e", "trace=pwrite64", "-e", "inject=pwrite64:delay_enter=" + WRITE_DELAY_US));
        try (DirectoryStream<Path> threads =
            Files.newDirectoryStream(Path.of("/proc", Long.toString(cluster.process(STANDBY).pid()), "task")))
        {
            for (final Path thread : threads)
            {
                if (JOURNAL_THREADS.contains(threadName(thread)))
                {
                    command.add("--attach=" + thread.getFileName());
                }
            }
        }

        return cluster.processes().startProgram("strace", command, RunProcesses.IGNORE);
    }

    private static String threadName(final Path thread)
    {
        try
        {
            return Files.readString(thread.resolve("comm")).strip();
        }
        catch (final IOException ex)
        {
            return ""; // The thread has ended.
        }
    }
}
