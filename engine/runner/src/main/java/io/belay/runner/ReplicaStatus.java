package io.belay.runner;

import io.belay.sbe.runner.MessageHeaderDecoder;
import io.belay.sbe.runner.RunnerReplicaDecoder;
import io.belay.support.api.PublicApi;
import io.belay.support.internal.JdkAccess;
import org.agrona.DirectBuffer;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The status of a {@link Replica}, which it updates ten times a second and at every change of its role. Immutable.
 * <p>
 * Check {@link #isReadable}, {@link #hasStarted} and {@link #isStalled} before you rely on the role and the numbers.
 *
 * @param market             the market that is the state machine's log.
 * @param name               the replica's name, which is also that of its reader; empty for an anonymous read-only replica.
 * @param node               the node that the replica follows; empty if it was not configured for a read-only replica.
 * @param pid                the id of the replica's process.
 * @param role               the role; {@link Role#STOPPED} also if the process has died.
 * @param silentNs           the time since the status was updated. It grows while the replica's thread is blocked.
 * @param version            the version of the application.
 * @param logVersion         the version whose behaviour applies at the last applied frame; 0 before the first primary.
 * @param txid               the last applied frame.
 * @param lagNs              the time since the replica had last applied everything that its node knew to be committed.
 * @param applyCount         the number of commands and timers that were applied since the replica started.
 * @param applyNs            the total time that reading and applying them took.
 * @param snapshotTxid       the txid of the market's newest snapshot; 0 if there is none.
 * @param snapshotAgeMs      the age of that snapshot; without one, the age of the state machine.
 * @param snapshotIntervalMs the configured maximum time between snapshots.
 * @param timerCount         the number of scheduled timers.
 * @param gatewayCount       the number of gateways that the state machine remembers, whether or not they are connected.
 * @param pendingOutputCount the number of outputs that the log does not yet record as stored in the output market.
 * @param foreignFrameCount  the number of frames that were ignored, because no gateway or replica wrote them.
 * @param divergedFromTxid   the first txid at which this replica may have diverged from the primary; 0 if it has not.
 * @param divergedToTxid     the txid at which the difference was found; 0 if there is none.
 * @param problem            what is wrong, beginning with a verb; empty if nothing is. Empty for a replica that was closed.
 */
@PublicApi
public record ReplicaStatus(
    String market,
    String name,
    String node,
    long pid,
    Role role,
    long silentNs,
    int version,
    int logVersion,
    long txid,
    long lagNs,
    long applyCount,
    long applyNs,
    long snapshotTxid,
    long snapshotAgeMs,
    long snapshotIntervalMs,
    long timerCount,
    int gatewayCount,
    long pendingOutputCount,
    long foreignFrameCount,
    long divergedFromTxid,
    long divergedToTxid,
    String problem)
{
    private static final String DIED = "has exited without being closed";
    /** Twenty missed updates. */
    private static final long STALLED_NS = TimeUnit.SECONDS.toNanos(2);

    /**
     * Lists the replicas on this machine.
     *
     * @param driverDirectory the directory of the media driver that their nodes use.
     * @return the replicas that are running, and those that have stopped, sorted by name.
     * @throws IOException if the directory cannot be read.
     */
    public static List<ReplicaStatus> in(final Path driverDirectory) throws IOException
    {
        JdkAccess.requireBuffers();
        return ReplicaStatusFile.readAll(driverDirectory);
    }

    /**
     * Removes a stopped replica from the result of {@link #in}. Its reader is not affected.
     *
     * @param driverDirectory the directory of the media driver.
     * @param name            the replica's name.
     * @return false if the replica is running, in which case nothing is removed.
     * @throws IOException if its files cannot be deleted.
     */
    public static boolean forget(final Path driverDirectory, final String name) throws IOException
    {
        return ReplicaStatusFile.forget(driverDirectory, name);
    }

    /** Decodes a valid RunnerReplica message. */
    static ReplicaStatus decode(final DirectBuffer buffer, final int offset, final boolean isAlive)
    {
        final RunnerReplicaDecoder in = new RunnerReplicaDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
        final Role written = Role.of(in.role());
        final boolean hasDied = !isAlive && Role.STOPPED != written;
        final String market = in.market();
        final String name = in.name();
        final String node = in.node();

        return new ReplicaStatus(market, name, node, in.pid(), hasDied ? Role.STOPPED : written,
            Math.max(0, System.nanoTime() - in.writtenNs()), in.applicationVersion(), in.logVersion(), in.txid(), in.lagNs(),
            in.applyCount(), in.applyNs(), in.snapshotTxid(), in.snapshotAgeMs(), in.snapshotIntervalMs(), in.timerCount(),
            in.gatewayCount(), in.pendingOutputCount(), in.foreignFrameCount(), in.divergedFromTxid(), in.divergedToTxid(),
            hasDied ? DIED : in.problem());
    }

    /** Returns the status of a replica of which only the name is known. */
    static ReplicaStatus unreadable(final String name, final boolean isAlive, final String problem)
    {
        final int at = name.indexOf('@'); // The name of a read-only replica says neither its market nor its node.

        return new ReplicaStatus(at < 0 ? "" : name.substring(0, at), name, at < 0 ? "" : name.substring(at + 1), 0,
            isAlive ? Role.RECOVERING : Role.STOPPED, Long.MAX_VALUE, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, problem);
    }

    /**
     * Returns whether the replica's status file could be read.
     *
     * @return false if only the name and the problem are known. The role then tells only whether the replica has stopped.
     */
    public boolean isReadable()
    {
        return 0 != pid;
    }

    /**
     * Returns whether the replica has loaded its snapshot, or has started without one.
     *
     * @return false if the versions, txids, durations and counts are unknown, and therefore 0.
     */
    public boolean hasStarted()
    {
        return 0 != snapshotIntervalMs;
    }

    /**
     * Returns whether the replica's thread is blocked or its process is suspended. Loading a snapshot does not count.
     *
     * @return true if a running replica has not updated its status for two seconds, so that the role and the numbers are stale.
     */
    public boolean isStalled()
    {
        return hasStarted() && Role.STOPPED != role && silentNs >= STALLED_NS;
    }

    /**
     * Returns whether the replica has found that it differs from the primary.
     *
     * @return true until the replica restarts, or stores a snapshot on request.
     */
    public boolean hasDiverged()
    {
        return 0 != divergedToTxid;
    }
}
