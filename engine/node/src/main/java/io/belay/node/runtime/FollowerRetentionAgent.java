package io.belay.node.runtime;

import io.belay.journal.ChronicleJournal;
import io.belay.journal.EntryHolder;
import io.belay.node.NodeConfig;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

import java.util.List;
import java.util.function.IntToLongFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Prevents retention from deleting journal files that followers still need, up to {@code belay.readers.keep.bytes}. A follower
 * that stays away for longer continues from a snapshot. Runs on a thread that may block.
 */
final class FollowerRetentionAgent implements Agent
{
    private final Supplier<NodeConfig> config;
    private final IntToLongFunction neededSequence;
    private final NanoClock clock;
    private final EntryHolder holder;
    private long checkedNs;
    private volatile List<RetentionProbe.Hold> holds = List.of();

    /** @param neededSequence returns the first journal sequence that a node needs, given its id. */
    FollowerRetentionAgent(
        final Supplier<NodeConfig> config,
        final ChronicleJournal journal,
        final IntToLongFunction neededSequence,
        final NanoClock clock)
    {
        this.config = config;
        this.neededSequence = neededSequence;
        this.clock = clock;
        holder = journal.newHolder("followers", config.get().readersKeepBytes());
        holder.holdFrom(1);
        checkedNs = clock.nanoTime();
    }

    @Override
    public int doWork()
    {
        if (clock.nanoTime() - checkedNs >= ReaderRetentionAgent.CHECK_INTERVAL_NS)
        {
            checkedNs = clock.nanoTime();
            holds = config.get().nodes().values().stream().map((node) -> new RetentionProbe.Hold("follower " + node.name(),
                neededSequence.applyAsLong(node.id()), "let it catch up, or remove it from belay.market.followers")).toList();
            holder.holdFrom(holds.stream().mapToLong(RetentionProbe.Hold::sequence).min().orElse(Long.MAX_VALUE));
        }

        return 0; // This work is never urgent.
    }

    /** Returns what each follower needs. Thread-safe. */
    Stream<RetentionProbe.Hold> holds()
    {
        return holds.stream();
    }

    @Override
    public String roleName()
    {
        return "follower-holds";
    }
}
