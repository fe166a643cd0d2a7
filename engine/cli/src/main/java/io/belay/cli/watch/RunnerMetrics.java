package io.belay.cli.watch;

import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

import io.belay.node.status.ObservedReplica;
import io.belay.runner.ReplicaStatus;
import io.belay.runner.Role;

/**
 * Writes the metrics of the replicas of state machines. A value that is unknown or stale has no sample. The role is a metric
 * rather than a label, so that a failover starts no new series.
 */
final class RunnerMetrics
{
    private final Map<String, List<ObservedReplica>> replicasByNode;
    private final MetricWriter out;

    private RunnerMetrics(final Map<String, List<ObservedReplica>> replicasByNode, final MetricWriter out)
    {
        this.replicasByNode = replicasByNode;
        this.out = out;
    }

    /** Writes the metrics, or nothing if the machine has no replica. */
    static void write(final Map<String, List<ObservedReplica>> replicasByNode, final MetricWriter out)
    {
        if (replicasByNode.values().stream().allMatch(List::isEmpty))
        {
            return;
        }

        out.begin("belay_expected_state_machine", "gauge",
            "always 1: a market for which a replica that can become the primary was observed on this machine");
        replicasByNode.values().stream().flatMap(List::stream).filter((replica) -> !replica.isReadOnly())
            .map((replica) -> replica.status().market()).distinct().sorted()
            .forEach((market) -> out.sample(MetricWriter.labels("market", market), 1));
        final RunnerMetrics metrics = new RunnerMetrics(replicasByNode, out);
        metrics.state();
        metrics.progress();
        metrics.contents();
    }

    private void state()
    {
        flag("belay_runner_up", "the state machine's replica is running and not stalled", ObservedReplica::isUp);
        flag("belay_runner_ready", "the replica is up, and has reached the end of the log since it started",
            ObservedReplica::isReady);
        flag("belay_runner_healthy", "the replica is ready, and 'belay status' shows no problem for it",
            ObservedReplica::isHealthy);
        flag("belay_runner_primary", "the replica is up, and is the primary",
            (replica) -> ObservedReplica.State.PRIMARY == replica.state());
        flag("belay_runner_standby", "the replica is up, and is the standby",
            (replica) -> ObservedReplica.State.STANDBY == replica.state());
        knownState("belay_runner_failed", "the replica has stopped because of an error, or its process has died",
            ObservedReplica.State.FAILED);
        knownState("belay_runner_stalled", "the replica's thread has made no progress for 2 s", ObservedReplica.State.STALLED);
        divergence("belay_runner_diverged_from_txid",
            "first txid at which the replica may have diverged from the primary; 0 if it has not diverged",
            ReplicaStatus::divergedFromTxid);
        divergence("belay_runner_diverged_to_txid",
            "txid at which the replica was found to differ from the primary; 0 if it has not diverged",
            ReplicaStatus::divergedToTxid);
        current("belay_runner_version", "version of the replica's application", ReplicaStatus::version);
        current("belay_runner_log_version", "version of the application whose behaviour applies at the last applied frame",
            ReplicaStatus::logVersion);
    }

    private void progress()
    {
        current("belay_runner_applied_txid", "txid of the last frame that the replica has applied", ReplicaStatus::txid);
        current("belay_runner_lag_seconds", "how long the replica has been behind the end of its node's log",
            ReplicaStatus::lagNs);
        current("belay_runner_applied_total", "commands and timers that the replica has applied since it started",
            ReplicaStatus::applyCount);
        current("belay_runner_apply_seconds_total", "time that the replica has spent on reading and applying commands and timers",
            ReplicaStatus::applyNs);
        current("belay_runner_snapshot_txid", "txid of the newest snapshot that the replica knows; 0 if there is none",
            ReplicaStatus::snapshotTxid);
        family("belay_runner_snapshot_age_seconds", "age of the newest snapshot; without one, age of the state machine",
            (replica) -> nanosOf(replica.snapshotAgeMs()));
        family("belay_runner_snapshot_interval_seconds", "configured maximum time between snapshots",
            (replica) -> nanosOf(replica.current(ReplicaStatus::snapshotIntervalMs)));
    }

    private void contents()
    {
        current("belay_runner_timers", "timers that are scheduled", ReplicaStatus::timerCount);
        current("belay_runner_gateways", "gateways that the state machine remembers, whether or not they are connected",
            ReplicaStatus::gatewayCount);
        current("belay_runner_pending_outputs", "outputs that the log does not yet record as stored in the output market",
            ReplicaStatus::pendingOutputCount);
        current("belay_runner_foreign_frames_total", "frames that were ignored, because no gateway or replica wrote them",
            ReplicaStatus::foreignFrameCount);
    }

    private static Long nanosOf(final Long ms)
    {
        return null == ms ? null : Long.valueOf(TimeUnit.MILLISECONDS.toNanos(ms));
    }

    private void flag(final String name, final String help, final Predicate<ObservedReplica> isSet)
    {
        family(name, help, (replica) -> isSet.test(replica) ? 1L : 0L);
    }

    private void knownState(final String name, final String help, final ObservedReplica.State state)
    {
        family(name, help, (replica) -> replica.status().isReadable() ? Long.valueOf(state == replica.state() ? 1 : 0) : null);
    }

    /** A divergence outlasts a stall, but not the replica's process. */
    private void divergence(final String name, final String help, final ToLongFunction<ReplicaStatus> txid)
    {
        family(name, help, (replica) -> Role.STOPPED == replica.status().role() ? null : replica.last(txid));
    }

    private void current(final String name, final String help, final ToLongFunction<ReplicaStatus> value)
    {
        family(name, help, (replica) -> replica.current(value));
    }

    /** @param valueOf returns null for no sample, and nanoseconds if the metric's name denotes a duration. */
    private void family(final String name, final String help, final Function<ObservedReplica, Long> valueOf)
    {
        out.begin(name, name.endsWith("_total") ? "counter" : "gauge", help);
        replicasByNode.forEach((node, replicas) -> replicas.forEach((replica) ->
        {
            final String labels =
                MetricWriter.labels("node", node, "market", replica.status().market(), "replica", replica.name());
            final Long value = valueOf.apply(replica);
            if (null != value && name.contains("_seconds"))
            {
                out.seconds(labels, value);
            }
            else if (null != value)
            {
                out.sample(labels, value);
            }
        }));
    }
}
