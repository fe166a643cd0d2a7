package io.belay.simulator;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

import io.belay.replication.log.OwnerState;
import io.belay.sbe.client.RefusalCode;
import io.belay.sbe.client.SnapshotCode;
import io.belay.sbe.wal.ResponseCode;
import io.belay.sbe.wal.StateReason;

/**
 * Statistics of one or many runs: the amount of work, the injected faults and the protocol coverage.
 */
final class Tally
{
    long seeds;
    long steps;
    long simulatedNs;
    long durableAppends;
    long batches;
    long bundles;
    long heldAppends;
    /** Early-acknowledged appends that were lost in a permitted way. */
    long heldAppendsLost;
    /** Number of times that a valid read lease was checked, and number of reads that were served under one. */
    long leaseSamples;
    long leaseReads;
    final Map<Fault, Long> faults = new EnumMap<>(Fault.class);
    final Set<OwnerState> ownerStates = EnumSet.noneOf(OwnerState.class);
    final Set<RefusalCode> refusals = EnumSet.noneOf(RefusalCode.class);
    final Set<ResponseCode> responses = EnumSet.noneOf(ResponseCode.class);
    final Set<StateReason> reasons = EnumSet.noneOf(StateReason.class);
    final Map<String, Long> commands = new TreeMap<>();
    final Set<SnapshotCode> snapshotCodes = EnumSet.noneOf(SnapshotCode.class);
    /** Number of snapshots stored by clients. */
    long snapshots;
    /** Number of times that a market was restored from a snapshot. */
    long bases;
    /** Number of key-value store responses, by kind. */
    final Map<String, Long> storeAnswers = new TreeMap<>();
    /** Number of events of a replicated state machine, by kind. */
    final Map<String, Long> runnerEvents = new TreeMap<>();
    /** The stored records, and the results of the commands on the market list while there were faults. */
    final Map<String, Long> marketEvents = new TreeMap<>();

    void add(final Tally other)
    {
        seeds += other.seeds;
        steps += other.steps;
        simulatedNs += other.simulatedNs;
        durableAppends += other.durableAppends;
        batches += other.batches;
        bundles += other.bundles;
        heldAppends += other.heldAppends;
        heldAppendsLost += other.heldAppendsLost;
        leaseSamples += other.leaseSamples;
        leaseReads += other.leaseReads;
        other.faults.forEach((fault, count) -> faults.merge(fault, count, Long::sum));
        ownerStates.addAll(other.ownerStates);
        refusals.addAll(other.refusals);
        responses.addAll(other.responses);
        reasons.addAll(other.reasons);
        snapshotCodes.addAll(other.snapshotCodes);
        snapshots += other.snapshots;
        bases += other.bases;
        other.commands.forEach((ending, count) -> commands.merge(ending, count, Long::sum));
        other.storeAnswers.forEach((kind, count) -> storeAnswers.merge(kind, count, Long::sum));
        other.runnerEvents.forEach((kind, count) -> runnerEvents.merge(kind, count, Long::sum));
        other.marketEvents.forEach((kind, count) -> marketEvents.merge(kind, count, Long::sum));
    }

    long faultCount()
    {
        return faults.values().stream().mapToLong(Long::longValue).sum();
    }

    /** Counts the result of an operator's command, with its numbers masked. */
    void onCommandEnded(final String ending)
    {
        commands.merge(ending.replaceAll("[0-9]+(\\.[0-9]+)?", "#"), 1L, Long::sum);
    }

    void onRunnerEvent(final String kind)
    {
        runnerEvents.merge(kind, 1L, Long::sum);
    }

    void onMarketEvent(final String kind)
    {
        marketEvents.merge(kind, 1L, Long::sum);
    }

    void onStoreAnswer(final String kind)
    {
        storeAnswers.merge(kind, 1L, Long::sum);
    }

    /** Returns the statistics as one line. */
    String inOneLine()
    {
        final String kinds = faults.entrySet().stream()
            .map((fault) -> String.format(Locale.ROOT, "%s %,d", fault.getKey().describe(), fault.getValue()))
            .collect(Collectors.joining(", "));

        return String.format(
            Locale.ROOT,
            "%,d seeds, %,d steps, %.1f simulated hours, %,d acknowledged appends, %,d faults (%s); " +
            "%d of %d owner states, %d of %d refusal codes, %d of %d response codes",
            seeds, steps, simulatedNs / 3_600e9, durableAppends, faultCount(), kinds,
            ownerStates.size(), OwnerState.values().length,
            refusals.size(), RefusalCode.values().length - 2,
            responses.size(), ResponseCode.values().length - 1);
    }

    /** Returns the statistics as a detailed table. */
    List<String> asTable()
    {
        final List<String> rows = new ArrayList<>();
        rows.add(row("seeds", seeds));
        rows.add(row("steps", steps));
        rows.add(row("simulated hours", Math.round(simulatedNs / 3_600e9)));
        rows.add(row("acknowledged appends", durableAppends));
        rows.add(row("batches sent to replicas", batches));
        rows.add(row("bundles sent in catch-ups", bundles));
        rows.add(row("early-acknowledged appends", heldAppends));
        rows.add(row("  lost in crashes before the fsync", heldAppendsLost));
        rows.add(row("valid read leases checked", leaseSamples));
        rows.add(row("reads under a lease", leaseReads));
        rows.add(row("faults", faultCount()));
        for (final Fault fault : Fault.values())
        {
            rows.add(row("  " + fault.describe(), faults.getOrDefault(fault, 0L)));
        }

        rows.add(row("snapshots stored", snapshots));
        rows.add(row("markets restored from a snapshot", bases));
        storeAnswers.forEach((kind, count) -> rows.add(row("key-value store: " + kind, count)));
        runnerEvents.forEach((kind, count) -> rows.add(row("state machine: " + kind, count)));
        marketEvents.forEach((kind, count) -> rows.add(row("market list: " + kind, count)));
        rows.add("owner states      " + ownerStates);
        rows.add("refusal codes     " + refusals);
        rows.add("response codes    " + responses);
        rows.add("replica reasons   " + reasons);
        rows.add("snapshot codes    " + snapshotCodes);
        rows.add("results of operator commands");
        commands.forEach((ending, count) -> rows.add(row("  " + ending, count)));

        return rows;
    }

    private static String row(final String name, final long count)
    {
        return String.format(Locale.ROOT, "%,15d  %s", count, name);
    }
}
