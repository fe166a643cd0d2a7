package io.belay.bench.demo;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

import io.belay.bench.process.NodeFile;
import io.belay.bench.process.RunDirectories;
import io.belay.bench.process.RunException;
import io.belay.bench.process.RunProcesses;
import io.belay.coordination.cluster.GroupMembers;
import io.belay.coordination.server.Coordinator;
import io.belay.coordination.server.CoordinatorInquiry;
import io.belay.node.cli.ExitCodes;
import io.belay.support.child.ChildProcess;
import io.belay.transport.TransportException;
import io.belay.transport.UdpPorts;
import org.agrona.IoUtil;

/**
 * The three coordinators of a demo, which decide who goes on alone: one inside each node, and one process of its own.
 */
final class DemoCoordinators
{
    /** The one that is a process of its own. */
    static final String THIRD = "c3";

    /** Where a node keeps the log of its own one. */
    private static final String INSIDE = "coordinator";
    private static final String KEY = "belay.coordination.";
    /** On a crowded machine each step of a question takes long, and a new one would begin at the first. */
    private static final long LOOK_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(20);
    private static final long LOOK_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long KNOWN_TIMEOUT_S = 60;

    private final GroupMembers members;
    private final CountDownLatch known = new CountDownLatch(1);

    private DemoCoordinators(final GroupMembers members)
    {
        this.members = members;
    }

    static DemoCoordinators onFreePorts()
    {
        return new DemoCoordinators(GroupMembers.parse(String.format(
            Locale.ROOT, "c1@127.0.0.1:%d,c2@127.0.0.1:%d,%s@127.0.0.1:%d", UdpPorts.free(GroupMembers.PORT_COUNT),
            UdpPorts.free(GroupMembers.PORT_COUNT), THIRD, UdpPorts.free(GroupMembers.PORT_COUNT))));
    }

    /** What the file of a node must say, so that it runs one of them. */
    List<String> configuration(final String node)
    {
        return List.of(
            KEY + "members=" + text(),
            KEY + "member=" + (NodeFile.OWNER.equals(node) ? "c1" : "c2"));
    }

    private String text()
    {
        return members.all().stream().map(GroupMembers.Member::toString).collect(Collectors.joining(","));
    }

    ChildProcess startThird(final RunProcesses processes, final RunDirectories directories) throws RunException
    {
        return processes.start(THIRD, List.of("coordinator", "-D" + KEY + "members=" + text(), "-D" + KEY + "member=" + THIRD,
            "-D" + KEY + "directory=" + directories.node(THIRD)), "READY coordinator", RunProcesses.IGNORE);
    }

    /** What those have left in memory that were killed last, or told to end while they began. */
    static void deleteShared(final RunDirectories directories)
    {
        for (final Path each : List.of(
            Coordinator.aeronDirectory("c1", directories.node(NodeFile.OWNER).resolve(INSIDE)),
            Coordinator.aeronDirectory("c2", directories.node(NodeFile.STANDBY).resolve(INSIDE)),
            Coordinator.aeronDirectory(THIRD, directories.node(THIRD))))
        {
            IoUtil.delete(each.toFile(), true);
        }
    }

    /**
     * Looks from now on whether they can let either node go on alone: both must have told them of each market, and all three must
     * be there, since one of them is killed with its node.
     */
    void watch(final List<String> markets, final RunDirectories directories)
    {
        final Thread thread = new Thread(() -> look(markets, directories.aeron().toString()), "demo-group");
        thread.setDaemon(true);
        thread.start();
    }

    private void look(final List<String> markets, final String aeronDirectory)
    {
        while (!isKnown(markets, aeronDirectory))
        {
            LockSupport.parkNanos(LOOK_INTERVAL_NS);
        }

        known.countDown();
    }

    /** Waits until they can. */
    void await(final RunDirectories directories) throws RunException, InterruptedException
    {
        if (!known.await(KNOWN_TIMEOUT_S, TimeUnit.SECONDS))
        {
            throw new RunException(ExitCodes.NOT_DURABLE, "the coordinators cannot decide yet, so no node is killed; see " +
                directories.log(THIRD));
        }
    }

    private boolean isKnown(final List<String> markets, final String aeronDirectory)
    {
        try (CoordinatorInquiry inquiry = new CoordinatorInquiry(members, aeronDirectory))
        {
            final CoordinatorInquiry.Findings findings = inquiry.look(LOOK_TIMEOUT_NS, LOOK_TIMEOUT_NS);

            return null != findings.leader() && markets.stream().allMatch(findings.state()::isKnownToBoth) &&
                members.all().stream().allMatch(findings::takesPart);
        }
        catch (final TransportException ex)
        {
            return false; // The driver did not answer in time: it is asked again.
        }
    }
}
