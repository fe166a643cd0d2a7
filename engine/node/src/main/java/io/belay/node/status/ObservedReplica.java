package io.belay.node.status;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;

import io.belay.node.NodeStatus;
import io.belay.runner.ReplicaStatus;
import io.belay.runner.Role;
import io.belay.runner.internal.KnownMachine;
import io.belay.runner.internal.MachineFiles;
import io.belay.support.text.JsonLine;

/**
 * A replica of a state machine, as the monitoring tools show it. A number that is unknown or stale is null.
 *
 * @param status     what the replica has published.
 * @param isRequired whether its node expects it to run until an operator retires it.
 */
public record ObservedReplica(ReplicaStatus status, boolean isRequired)
{
    /** The JSON key of a node's list of replicas. */
    public static final String JSON_KEY = "stateMachineReplicas";

    /** The replica's role, or the reason why it has none. */
    public enum State
    {
        PRIMARY, STANDBY, READ_ONLY, RECOVERING, STALLED, STOPPED, FAILED, UNKNOWN
    }

    public ObservedReplica(final ReplicaStatus status)
    {
        this(status, false);
    }

    /** Returns the replicas of a node, which need not be running. */
    public static List<ObservedReplica> of(final NodeStatus node)
    {
        return node.aeronDirectory().isEmpty() ? List.of() : of(Path.of(node.aeronDirectory()), node.nodeName());
    }

    /**
     * Returns the replicas of a node, sorted by name. They include the read-only replicas at the node's media driver that name no
     * node. If the driver's directory cannot be listed, the result is one unknown replica with the name "?".
     */
    public static List<ObservedReplica> of(final Path driverDirectory, final String node)
    {
        try
        {
            final MachineFiles files = new MachineFiles(driverDirectory, node);
            final Map<String, ObservedReplica> replicas = new TreeMap<>();
            ReplicaStatus.in(driverDirectory).stream().filter((status) -> status.node().isEmpty() || status.node().equals(node))
                .forEach((status) -> replicas.put(status.name(), new ObservedReplica(status)));
            KnownMachine.read(files.list()).stream().filter(KnownMachine::isRequired).map(KnownMachine::market)
                .forEach((market) -> replicas.compute(files.replicaName(market), (name, seen) ->
                    new ObservedReplica((null == seen ? unknown(market, name, "has not been started") : seen).status, true)));

            return List.copyOf(replicas.values());
        }
        catch (final NoSuchFileException | NotDirectoryException ex)
        {
            return List.of(); // The driver has stopped and deleted its directory.
        }
        catch (final IOException ex)
        {
            return List.of(unknown("", "?", "the replicas of state machines cannot be listed: " + ex));
        }
    }

    /** Returns a replica that has no status. */
    public static ObservedReplica unknown(final String market, final String name, final String problem)
    {
        return new ObservedReplica(new ReplicaStatus(
            market, name, "", 0, Role.STOPPED, Long.MAX_VALUE, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, problem));
    }

    /** Adds a node's replicas to its JSON object. A node without replicas gets no key. */
    public static void writeAll(final List<ObservedReplica> replicas, final JsonLine line)
    {
        if (!replicas.isEmpty())
        {
            line.objects(JSON_KEY, replicas, (replica) -> replica.writeTo(line));
        }
    }

    public String name()
    {
        return status.name();
    }

    /** Returns whether the replica is read-only, even if it is not running. All others are named MARKET@NODE. */
    public boolean isReadOnly()
    {
        return !status.name().contains("@");
    }

    public State state()
    {
        if (!status.isReadable() || status.isStalled())
        {
            return status.isReadable() ? State.STALLED : State.UNKNOWN;
        }

        return switch (status.role())
        {
            case PRIMARY -> State.PRIMARY;
            case STANDBY -> State.STANDBY;
            case READ_ONLY -> State.READ_ONLY;
            case RECOVERING -> State.RECOVERING;
            case STOPPED -> status.problem().isEmpty() ? State.STOPPED : State.FAILED;
        };
    }

    /** Returns whether the replica is running and not stalled. */
    public boolean isUp()
    {
        return isReady() || State.RECOVERING == state();
    }

    /** Returns whether the replica is up, and has reached the end of the log since it started. */
    public boolean isReady()
    {
        return State.PRIMARY == state() || State.STANDBY == state() || State.READ_ONLY == state();
    }

    public boolean isHealthy()
    {
        return isReady() && status.problem().isEmpty();
    }

    /** Returns what is wrong, or an empty string. */
    public String problem()
    {
        return !status.isStalled() ? status.problem() :
            "has made no progress for " + TimeUnit.NANOSECONDS.toSeconds(status.silentNs()) + " s; its last role was " +
            status.role() + (status.problem().isEmpty() ? "" : ", and it " + status.problem());
    }

    /** Returns a value that remains true while the replica is stalled or stopped, such as its version or its last txid. */
    public Long last(final ToLongFunction<ReplicaStatus> value)
    {
        return status.hasStarted() ? Long.valueOf(value.applyAsLong(status)) : null;
    }

    /** Returns a value that is valid only while the replica updates it, such as its lag. */
    public Long current(final ToLongFunction<ReplicaStatus> value)
    {
        return isUp() ? last(value) : null;
    }

    /** Returns the mean time to apply a command or timer since the replica started, or null if it has applied none. */
    public Long meanApplyNs()
    {
        return 0 == status.applyCount() ? null : last((known) -> known.applyNs() / known.applyCount());
    }

    /**
     * Returns the age of the newest snapshot; without one, that of the state machine. It is unknown before the first primary,
     * and to a recovering replica, which has not yet read the frames that record later snapshots.
     */
    public Long snapshotAgeMs()
    {
        return isReady() && 0 != status.logVersion() ? last(ReplicaStatus::snapshotAgeMs) : null;
    }

    private void writeTo(final JsonLine line)
    {
        line.text("replica", name());
        line.lead("market", status.market().isEmpty() ? null : status.market());
        line.numberOrNull("pid", status.isReadable() ? Long.valueOf(status.pid()) : null);
        line.text("role", state().name());
        line.flag("healthy", isHealthy());
        line.numberOrNull("txid", last(ReplicaStatus::txid));
        line.numberOrNull("lagNs", current(ReplicaStatus::lagNs));
        line.numberOrNull("applyCount", last(ReplicaStatus::applyCount));
        line.numberOrNull("meanApplyNs", meanApplyNs());
        line.numberOrNull("snapshotTxid", current(ReplicaStatus::snapshotTxid));
        line.numberOrNull("snapshotAgeMs", snapshotAgeMs());
        line.numberOrNull("snapshotIntervalMs", last(ReplicaStatus::snapshotIntervalMs));
        line.numberOrNull("version", last(ReplicaStatus::version));
        line.numberOrNull("logVersion", last(ReplicaStatus::logVersion));
        line.numberOrNull("timers", current(ReplicaStatus::timerCount));
        line.numberOrNull("gateways", current(ReplicaStatus::gatewayCount));
        line.numberOrNull("pendingOutputs", current(ReplicaStatus::pendingOutputCount));
        line.numberOrNull("foreignFrames", last(ReplicaStatus::foreignFrameCount));
        line.numberOrNull("divergedFromTxid", last(ReplicaStatus::divergedFromTxid));
        line.numberOrNull("divergedToTxid", last(ReplicaStatus::divergedToTxid));
        line.lead("problem", problem().isEmpty() ? null : problem());
        line.flag("required", isRequired);
    }
}
