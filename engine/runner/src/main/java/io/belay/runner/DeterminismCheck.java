package io.belay.runner;

import io.belay.fanout.BelayReader;
import io.belay.fanout.CommittedFrame;
import io.belay.runner.RecordedReplay.Effects;
import io.belay.support.api.PublicApi;
import io.belay.support.internal.JdkAccess;
import io.belay.support.thread.Interrupts;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * Replays a market on new instances of a {@link StateMachine}, to find out whether it is deterministic and its snapshots are
 * complete. After each frame, the replies, outputs, timers and {@linkplain StateMachine#stateHash state hash} of one instance are
 * compared with:
 * <ul>
 * <li>those of a second instance, which applies the frame at least a millisecond later;
 * <li>those of a third instance, which is replaced from time to time by a new one that starts from its snapshot;
 * <li>the digests and state hashes that the primary has written to the log.
 * </ul>
 * <p>
 * The check only reads the market, and can find only what the commands in it provoke. It is meant for tests: it allocates freely,
 * keeps snapshots in memory, and calls {@code stateHash} after every command. Instances get no role but {@link Role#STOPPED},
 * when they are discarded.
 */
@PublicApi
public final class DeterminismCheck
{
    private static final int FRAMES_PER_BATCH = 256;
    /** Each of the first commands and timers is followed by a snapshot. Then their number grows by a tenth between snapshots. */
    private static final int STEPS_WITH_SNAPSHOT = 100;
    private static final int SNAPSHOT_GROWTH_DIVISOR = 10;
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(10);
    /** Ten heartbeats of a primary. If the log is silent for this long, the primary is assumed to have died. */
    private static final long PRIMARY_SILENCE_NS = TimeUnit.SECONDS.toNanos(5);
    private static final String CAUSES = "Look for a use of the clock (use Step.timeMs), a random number without a replicated " +
        "seed, a static variable, or iteration over objects that are hashed by identity";
    private static final String SNAPSHOT_REMEDY = "Check that onSnapshot writes the whole state, and that onStart restores it " +
        "with the same iteration order";

    private final Replica.Context config;
    private final Supplier<? extends StateMachine> machines;
    private final List<RecordedReplay> instances = new ArrayList<>();
    /** The frames that the first instance has applied, and the others have not. */
    private final Deque<Expected> pending = new ArrayDeque<>();
    private RecordedReplay first;
    private RecordedReplay second;
    private RecordedReplay restored;
    private long stepCount;
    private long lastStepTxid;
    private long nextSnapshotStep = 1;
    private long snapshotTxid;
    private int snapshotCount;

    /**
     * What a successful check has compared.
     *
     * @param txid                  the last frame that was replayed.
     * @param commandCount          the number of commands that were applied.
     * @param snapshotCount         how often an instance was restored from a snapshot.
     * @param isComparedWithPrimary whether the log had the primary's digests for all commands and timers that it contained at the
     *                              start. The primary logs them within a second, unless it stops first.
     */
    public record Result(long txid, long commandCount, int snapshotCount, boolean isComparedWithPrimary)
    {
    }

    /** @param divergence describes a difference from the primary that was known after the frame, or is empty. */
    private record Expected(Effects effects, String divergence)
    {
    }

    private DeterminismCheck(final Replica.Context config, final Supplier<? extends StateMachine> machines)
    {
        this.config = config;
        this.machines = machines;
    }

    /**
     * Replays a market from its first frame to its current end, on the calling thread. If the primary is running, this waits
     * about a second for its digests of the last commands.
     *
     * @param context  the settings of a replica. They select the market, the node, the application's version and the commands to
     *                 skip.
     * @param machines returns a new instance on each call.
     * @return what was compared.
     * @throws AssertionError if there is a difference. The message names the first txid with one, and what differs.
     * @throws StateMachineException if the first instance throws, the log has no commands or has lost its beginning, the node
     *                               is unavailable for the connect timeout, or the thread is interrupted.
     * @throws io.belay.fanout.ReaderException if the node or the market is not found, or the journal cannot be read.
     * @throws IllegalArgumentException if the supplier returns an instance that is in use.
     */
    public static Result run(final Replica.Context context, final Supplier<? extends StateMachine> machines)
    {
        JdkAccess.requireBuffers();
        final DeterminismCheck check = new DeterminismCheck(context.copy(), Objects.requireNonNull(machines, "machines"));
        try (BelayReader leading = check.connect(); BelayReader trailing = check.connect())
        {
            return check.replay(leading, trailing);
        }
        finally
        {
            check.instances.forEach(RecordedReplay::close);
        }
    }

    private BelayReader connect()
    {
        return BelayReader.connect(new BelayReader.Context().aeronDirectoryName(config.aeronDirectoryName).node(config.node)
            .from(config.server).link(config.link).markets(config.market));
    }

    private Result replay(final BelayReader leading, final BelayReader trailing)
    {
        first = start(null);
        second = start(null);
        restored = start(null);
        long activeNs = System.nanoTime();
        do
        {
            activeNs = replayBatch(leading, trailing) ? System.nanoTime() : requireActiveSince(activeNs);
        }
        while (!leading.isCaughtUp());

        if (0 == stepCount)
        {
            throw new StateMachineException(StateMachineException.Code.LOG,
                "market '" + config.market + "' has no commands to replay: submit some before the check");
        }

        final long endTxid = lastStepTxid;
        final DivergenceCheck.Checkpoint digest = first.applier().divergence().digest;
        activeNs = System.nanoTime();
        while (digest.matchedTxid() < endTxid && first.state().isTermOpen && System.nanoTime() - activeNs < PRIMARY_SILENCE_NS)
        {
            final long term = first.state().term;
            final long tickTxid = digest.txid;
            replayBatch(leading, trailing);
            // Other frames do not count, because gateways and foreign writers may append without a primary.
            activeNs = term == first.state().term && tickTxid == digest.txid ? activeNs : System.nanoTime();
        }

        return new Result(first.state().txid, first.state().commandCount, snapshotCount, digest.matchedTxid() >= endTxid);
    }

    /** Returns whether there was a frame. */
    private boolean replayBatch(final BelayReader leading, final BelayReader trailing)
    {
        requireNoInterrupt();
        if (0 == leading.await(this::applyToFirst, FRAMES_PER_BATCH, POLL_NS))
        {
            return false;
        }

        // Instances that apply a frame in the same millisecond would agree even if they used the wall clock.
        final long appliedMs = System.currentTimeMillis();
        while (System.currentTimeMillis() == appliedMs)
        {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }

        long activeNs = System.nanoTime();
        while (!pending.isEmpty())
        {
            requireNoInterrupt();
            activeNs = trailing.await(this::applyToOthers, pending.size(), POLL_NS) > 0 ?
                System.nanoTime() : requireActiveSince(activeNs);
        }

        return true;
    }

    private void applyToFirst(final CommittedFrame frame)
    {
        if (0 == first.state().txid && frame.txid() > 1)
        {
            throw new StateMachineException(StateMachineException.Code.LOG, "market '" + config.market + "' cannot be " +
                "replayed, because retention has deleted the frames before txid " + frame.txid());
        }

        final Effects effects = first.apply(frame);
        pending.add(new Expected(effects, first.applier().divergence().problem()));
    }

    private void applyToOthers(final CommittedFrame frame)
    {
        final Expected expected = pending.remove();
        final Effects effects = expected.effects();
        compare(effects, second, frame, "is not deterministic: two instances have applied the same log, but", CAUSES);
        compare(effects, restored, frame, 0 == snapshotCount ?
            "is not deterministic: two instances have applied the same log, but" :
            "probably has incomplete snapshots: one instance has applied the whole log, and another was restored from " +
            "snapshots, last as of txid " + snapshotTxid + ", but", 0 == snapshotCount ? CAUSES : SNAPSHOT_REMEDY);
        if (!expected.divergence().isEmpty())
        {
            throw failure(expected.divergence() + ". The replayed instances agree with each other, so look for a use of the " +
                "clock, the role, a file, or anything else that was different for the primary", null);
        }

        if (!effects.steps().isEmpty())
        {
            stepCount += effects.steps().size();
            lastStepTxid = effects.txid();
            if (stepCount >= nextSnapshotStep)
            {
                nextSnapshotStep = stepCount + (stepCount < STEPS_WITH_SNAPSHOT ? 1 : stepCount / SNAPSHOT_GROWTH_DIVISOR);
                restore(effects);
            }
        }
    }

    private void compare(
        final Effects expected, final RecordedReplay other, final CommittedFrame frame, final String finding, final String remedy)
    {
        final String difference;
        try
        {
            difference = expected.differenceFrom(other.apply(frame));
        }
        catch (final StateMachineException ex)
        {
            throw failure(finding + " at " + expected.place() + " only the second has thrown " +
                Objects.requireNonNullElse(ex.getCause(), ex) + ". " + remedy, ex);
        }

        if (!difference.isEmpty())
        {
            throw failure(finding + " at " + expected.place() + " " + difference + ". " + remedy, null);
        }
    }

    private void restore(final Effects effects)
    {
        final RecordedReplay old = restored;
        try (InputStream snapshot = old.snapshot())
        {
            if (old.applier().stateHash() != effects.hash())
            {
                throw failure("changes its state hash in onSnapshot, after " + effects.place() +
                    ". Only commands and timers may change the state", null);
            }

            restored = start(snapshot);
        }
        catch (final StateMachineException ex)
        {
            throw failure("cannot be restored from its snapshot after " + effects.place() + ": " + ex.getMessage(), ex);
        }
        catch (final IOException ex)
        {
            throw failure("cannot write a snapshot after " + effects.place() + ": " + ex, ex);
        }

        instances.remove(old);
        old.close();
        snapshotCount++;
        snapshotTxid = effects.txid();
        final long hash = restored.applier().stateHash();
        if (hash != effects.hash())
        {
            throw failure("has incomplete snapshots: after " + effects.place() + " its state hash is " + effects.hash() +
                ", but that of an instance that was restored from its snapshot is " + hash + ". " + SNAPSHOT_REMEDY, null);
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private RecordedReplay start(final InputStream snapshot)
    {
        final StateMachine machine = Objects.requireNonNull(machines.get(), "the supplier has returned null");
        for (final RecordedReplay instance : instances)
        {
            if (instance.machine() == machine)
            {
                throw new IllegalArgumentException("the supplier must return a new state machine on each call");
            }
        }

        final RecordedReplay instance = new RecordedReplay(config, machine, snapshot);
        instances.add(instance);

        return instance;
    }

    private AssertionError failure(final String finding, final Throwable cause)
    {
        return new AssertionError("the state machine of market '" + config.market + "' " + finding, cause);
    }

    private long requireActiveSince(final long activeNs)
    {
        if (System.nanoTime() - activeNs > config.connectTimeout.toNanos())
        {
            throw new StateMachineException(StateMachineException.Code.TIMEOUT, "market '" + config.market +
                "' cannot be replayed, because no node has delivered it for " + config.connectTimeout.toMillis() + " ms");
        }

        return activeNs;
    }

    private static void requireNoInterrupt()
    {
        if (Interrupts.isPending())
        {
            throw new StateMachineException(
                StateMachineException.Code.INTERRUPTED, "the thread was interrupted during the replay");
        }
    }
}
