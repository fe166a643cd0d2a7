package io.belay.bench.peers;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;

import io.belay.bench.network.Hosts;
import io.belay.bench.process.ParentGuard;
import io.belay.bench.process.Until;
import io.belay.bench.result.BenchJson;
import io.belay.bench.result.ClusterThreads;

/**
 * Runs one Aeron Cluster member in a separate process, so that it can be killed.
 */
final class ClusterMemberMain
{
    /** The line printed once the member has joined the cluster. */
    static final String READY = "READY member";

    private static final long POLL_INTERVAL_MS = 10;

    private ClusterMemberMain()
    {
    }

    /** Returns the arguments for {@link #main}. */
    static List<String> arguments(final ClusterLayout layout, final int id, final int start)
    {
        return List.of(layout.data().toString(), layout.memory().toString(), Integer.toString(layout.firstPort()),
            Integer.toString(layout.syncLevel()), Integer.toString(id), Integer.toString(start), BenchJson.line(layout.hosts()));
    }

    /**
     * Runs until this process is killed or its parent exits.
     *
     * @param args as returned by {@link #arguments}.
     * @throws InterruptedException if the main thread is interrupted.
     */
    public static void main(final String[] args) throws InterruptedException
    {
        new ParentGuard(List.of());
        final ClusterLayout layout = new ClusterLayout(
            Path.of(args[0]), Path.of(args[1]), Integer.parseInt(args[2]), Integer.parseInt(args[3]),
            BenchJson.ofLine(args[6], Hosts.class));
        final int id = Integer.parseInt(args[4]);
        try (ClusterMember member = new ClusterMember(
            layout, ClusterTuning.FAILOVER, id, "member-" + id + "-" + args[5], ClusterThreads.FOUR,
            new EchoService(false, ClusterFailover.MESSAGE_BYTES), ClusterMemberMain::onError))
        {
            Until.holds(POLL_INTERVAL_MS, member::hasJoined);
            System.out.println(READY);
            new CountDownLatch(1).await();
        }
    }

    private static void onError(final Throwable problem)
    {
        if (!ClusterMember.isWarning(problem))
        {
            System.out.println(problem);
        }
    }
}
