package io.belay.kv;

import io.belay.kv.wire.RangeTable;
import io.belay.kv.wire.StoreFormat;
import io.belay.kv.wire.UnroutableRanges;
import io.belay.sbe.kv.RangeStep;
import io.belay.sbe.kv.ReadMode;
import io.belay.sbe.kv.ReadSubject;
import org.agrona.CloseHelper;

import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/**
 * One attempt to move a range. It copies a snapshot, follows the changes until it has almost caught up, fences the range, and
 * copies the rest. The RELEASE at the source is the point of no return. All methods block.
 */
final class RangeTransfer
{
    private static final Duration PIN_DURATION = Duration.ofSeconds(30);
    /** The range is fenced once a round of catching up has had at most this many changes, or after the last round. */
    private static final int LAST_ROUND_CHANGES_MAX = 256;
    private static final int ROUNDS_MAX = 64;
    /** How long writes may wait for the locks in a fenced range. It allows for a lock resolver, even on a standby. */
    private static final long FENCE_TIMEOUT_NS = 5 * LockResolver.LOCK_AGE_NS;
    private static final long FENCE_RETRY_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long RAISE_RETRY_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Connection connection;
    private final Range range;
    private final ShardConnection source;
    private final ShardConnection destination;
    private final long transfer;
    private final LongConsumer onProgress;
    private final ImportWriter writer;
    private final MovePacer pacer;
    private boolean isPaced;
    private long resumedNs;
    private boolean isFenced;
    private Pin pin;

    /** @param onProgress receives the number of keys copied, frequently, except while the range is fenced. */
    RangeTransfer(
        final Connection connection,
        final RangeMove move,
        final long transfer,
        final MovePacer pacer,
        final LongConsumer onProgress)
    {
        this.pacer = pacer;
        this.connection = connection;
        this.transfer = transfer;
        this.onProgress = onProgress;
        range = move.range();
        source = connection.router.shard(connection.router.nameOf(move.source()));
        destination = connection.router.shard(connection.router.nameOf(move.destination()));
        writer = new ImportWriter(connection, destination, transfer, pacer.frameBytes(), this::onSent);
    }

    /**
     * Runs the transfer up to the RELEASE. Whether it returns or throws, {@link #settle} must follow.
     *
     * @return the timestamp of the RELEASE.
     */
    long run(final UnroutableRanges unroutable)
    {
        createDestination();
        awaitDestination(destination::connect, () -> connection.failures.notWritable(destination));
        upgradeDestination();
        final long sourceClock = sourceClock();
        reportProgress();
        while (begin(sourceClock, unroutable).count() > 0)
        {
            reportProgress();
        }

        reportProgress();
        final View snapshot = new View(connection, ReadMode.AT, sourceClock(), View.Purpose.EXPORT);
        pin = snapshot.pin(range, PIN_DURATION);
        reportProgress();
        isPaced = !pacer.isUnlimited();
        resumedNs = connection.nanoTime();
        snapshot.scan(range, (item) ->
        {
            writer.add(item, false);
            return true;
        });
        isPaced = false;
        writer.useLongFrames();
        try (Watch changes = connection.withLock(() -> connection.watch(range, snapshot.timestamp(), ReadSubject.EXPORT)))
        {
            int round = 0;
            while (copyChanges(changes, sourceClock()) > LAST_ROUND_CHANGES_MAX && round < ROUNDS_MAX)
            {
                round++;
            }

            isFenced = true;
            copyChanges(changes, fence());
        }

        markCopyComplete();

        return require(step(source, RangeStep.RELEASE, 0, destination.name, null), source).timestamp();
    }

    /** A destination that is far behind the source refuses the step, and then has its timestamps raised. */
    private Answer begin(final long sourceClock, final UnroutableRanges unroutable)
    {
        final long startNs = connection.nanoTime();
        Answer answer = step(destination, RangeStep.BEGIN, sourceClock, source.name, unroutable);
        while (Result.FUTURE == answer.result() && connection.nanoTime() - startNs < connection.timeoutNs())
        {
            reportProgress();
            connection.sleep(RAISE_RETRY_NS);
            answer = step(destination, RangeStep.BEGIN, sourceClock, source.name, unroutable);
        }

        return require(answer, destination);
    }

    /** The mark is in the same log as the imports, so a destination that loses some of them also loses the mark. */
    private void markCopyComplete()
    {
        final ControlFrames.Frame mark =
            ControlFrames.step(RangeStep.CANCEL, StoreFormat.copiedMark(transfer), range, transfer, source.name, null);
        require(connection.call(destination, (commands) -> commands.addFrame(mark)), destination);
    }

    private void requireCompleteCopy(final long releasedAt, final boolean expectsMark)
    {
        // Another mover may complete a long comparison first. Clients can then change the copy.
        if (hasUnmarkedCopy() && !hasEqualCopy(releasedAt, expectsMark) && hasUnmarkedCopy())
        {
            throw new StoreException(Result.ABORTED, "shard '" + destination.market() + "' may lack some of the keys " + range +
                ", which shard '" + source.market() + "' has released: run 'belay kv shards --check --repair'");
        }
    }

    private boolean hasUnmarkedCopy()
    {
        final RangeTable table = RangeTable.decode(connection.withLock(
            () -> ShardQueries.inspect(connection, destination, ReadSubject.RANGES, ReadMode.CURRENT)).record());

        return null == table || table.hasIncompleteCopy(transfer);
    }

    /** A copy without the mark is complete if the mover was of release 0.3.0, or if the destination has lost only the mark. */
    private boolean hasEqualCopy(final long releasedAt, final boolean expectsMark)
    {
        boolean isCopyRead = false;
        try
        {
            final Iterator<Item> copy = new FencedRangeReader(connection, destination, ReadSubject.EXPORT, 0).items(range);
            final Iterator<Item> items = copy.hasNext() ? copy : Collections.emptyIterator();
            isCopyRead = true;

            return RangeComparison.isComplete(
                items, new FencedRangeReader(connection, source, ReadSubject.EXPORT, releasedAt).items(range));
        }
        catch (final StoreException ex)
        {
            if (Result.CONFLICT != ex.result() && Result.COMPACTED != ex.result())
            {
                throw ex;
            }

            // A replica of release 0.3.0 refuses to show the copy. That release then completes its move as it always has.
            return !isCopyRead && !expectsMark;
        }
    }

    /** A spare market has no replica until its first frame, which makes each of its nodes open one. */
    private void createDestination()
    {
        final Collection<CopyStatus> replicas =
            connection.withLock(() -> new ReplicaSurvey(connection, destination).status()).values();
        if (replicas.stream().allMatch(Objects::isNull))
        {
            awaitDestination((nowNs) -> destination.log.open() && !destination.pendingCommands.isFull(),
                () -> null == destination.replicas.lastStatus() ? connection.failures.noStore(destination) :
                new StoreException(Result.NO_OWNER, connection.failures.noOwnerMessage(destination)));
            require(connection.call(() -> connection.cycle.commands.track(
                destination, destination.pendingCommands.addFrame(ControlFrames.create()))), destination);
        }
    }

    /** A range must keep the guarantees of its format. */
    private void upgradeDestination()
    {
        final int format = connection.withLock(() -> Math.max(connection.format(), source.replicas.format()));
        if (format > StoreFormat.DEFAULT)
        {
            StoreUpgrade.checkRespondingReplicas(connection, destination, format);
            require(StoreUpgrade.upgrade(connection, destination, format), destination);
        }
    }

    /** A new replica may take seconds to allocate its file. Without progress in the map, another mover would take over. */
    private void awaitDestination(final LongPredicate condition, final Supplier<StoreException> failure)
    {
        final long startNs = connection.nanoTime();
        final LongPredicate probing = (nowNs) ->
        {
            destination.replicas.probeIfDue(nowNs);
            return condition.test(nowNs);
        };
        do
        {
            reportProgress();
            if (connection.withLock(() -> connection.await(probing, RangeMover.TAKEOVER_NS / 10)))
            {
                return;
            }
        }
        while (connection.nanoTime() - startNs < connection.timeoutNs());

        throw connection.withLock(failure);
    }

    private long sourceClock()
    {
        return connection.withLock(() -> ShardQueries.currentTimestamp(connection, range, false));
    }

    private void onSent()
    {
        if (isPaced)
        {
            writer.awaitSent();
            reportProgress();
            connection.sleep(pacer.pauseNs(connection.nanoTime() - resumedNs));
            resumedNs = connection.nanoTime();
        }

        reportProgress();
    }

    private void reportProgress()
    {
        if (!isFenced)
        {
            onProgress.accept(writer.count());
        }
    }

    /** Copies the changes up to a timestamp of the source, and returns their number. */
    private long copyChanges(final Watch changes, final long timestamp)
    {
        final long countBefore = writer.count();
        long advancedNs = connection.nanoTime();
        while (changes.timestamp() < timestamp)
        {
            final long position = changes.timestamp();
            final Map<byte[], Change> lastByKey = new TreeMap<>(Arrays::compareUnsigned);
            changes.pollUpTo(timestamp).forEach((change) -> lastByKey.put(change.item().key(), change));
            lastByKey.values().forEach((change) -> writer.add(change.item(), Change.Kind.PUT != change.kind()));
            advancedNs = position == changes.timestamp() ? advancedNs : connection.nanoTime();
            if (connection.nanoTime() - advancedNs >= connection.timeoutNs())
            {
                throw null == source.replicas.selected() ? connection.failures.noStore(source) : stuckLock();
            }

            connection.withLock(() ->
            {
                pin.renewIfDue();
                return pin;
            });
            reportProgress();
        }

        writer.flush();

        return writer.count() - countBefore;
    }

    /** Returns a timestamp after which the range does not change. */
    private long fence()
    {
        final long startNs = connection.nanoTime();
        Answer answer = step(source, RangeStep.FENCE, 0, destination.name, null);
        while (Result.LOCKED == answer.result())
        {
            if (connection.nanoTime() - startNs >= FENCE_TIMEOUT_NS)
            {
                throw stuckLock();
            }

            connection.sleep(FENCE_RETRY_NS);
            answer = step(source, RangeStep.FENCE, 0, destination.name, null);
        }

        return require(answer, source).timestamp();
    }

    private StoreException stuckLock()
    {
        return new StoreException(
            Result.LOCKED, "a transaction keeps a key locked in shard '" + source.market() + "': check 'belay kv locks'");
    }

    /** Like the other method, for a transfer of this mover. */
    boolean settle(final long releasedAt)
    {
        return settle(releasedAt, true);
    }

    /**
     * Ends the transfer, whatever became of it and whichever mover has begun it: completes it if the source has released the
     * range, and otherwise cancels it.
     *
     * @param releasedAt  the result of {@link #run}, or 0 if that is not known.
     * @param expectsMark whether the mover that has worked on the transfer marks its copies.
     * @return whether the range has moved.
     * @throws StoreException if a shard is unavailable, so that the transfer must be settled later, or if the
     *                        released range has no complete copy, which takes a repair.
     */
    boolean settle(final long releasedAt, final boolean expectsMark)
    {
        try
        {
            final Answer cancel = 0 != releasedAt ? null : step(source, RangeStep.CANCEL, 0, destination.name, null);
            if (null == cancel || Result.CONFLICT == cancel.result())
            {
                if (null != cancel)
                {
                    requireCompleteCopy(cancel.timestamp(), expectsMark);
                }

                require(step(destination, RangeStep.ACQUIRE, null == cancel ? releasedAt : cancel.timestamp(), source.name, null),
                    destination);

                return true;
            }

            require(cancel, source);
            discard();

            return false;
        }
        finally
        {
            CloseHelper.close(pin);
        }
    }

    /** If the destination is unavailable, it keeps the copy until the next transfer to it, or a repair. */
    private void discard()
    {
        final boolean isAvailable = connection.withLock(() -> new ReplicaSurvey(connection, destination).status()).values()
            .stream().anyMatch((replica) -> null != replica && replica.isReady());
        try
        {
            if (isAvailable)
            {
                step(destination, RangeStep.DISCARD, 0, source.name, null);
            }
        }
        catch (final StoreException ignore)
        {
            // The source has cancelled the transfer, which is all that the store's data depends on.
        }
    }

    private Answer step(
        final ShardConnection shard, final RangeStep step, final long timestamp, final String peer, final UnroutableRanges closed)
    {
        return connection.call(
            shard, (commands) -> commands.addFrame(ControlFrames.step(step, transfer, range, timestamp, peer, closed)));
    }

    private Answer require(final Answer answer, final ShardConnection shard)
    {
        if (!answer.isDone())
        {
            throw failure(connection, answer, shard);
        }

        return answer;
    }

    /** Explains why a shard has rejected a step or an import. */
    static StoreException failure(final Connection connection, final Answer answer, final ShardConnection shard)
    {
        final String reason = switch (answer.result())
        {
            case FULL -> "has no space for the keys: move a smaller range, or raise belay.kv." + connection.store() + ".size";
            case LOCKED -> "has held this range before, and a pin still needs its old keys: wait until the pin is released";
            case FUTURE -> "has timestamps that are more than a minute behind those of the source. " + FailureMessages.NOT_RAISED;
            case TOO_LARGE -> "has taken part in too many recent moves: wait until compaction has passed them";
            case CONFLICT, ABORTED -> "does not have the ranges that the move expects, or its market has the data of another " +
                "store: run 'belay kv shards --check'";
            default -> null;
        };

        return null != reason ? new StoreException(answer.result(), "shard '" + shard.market() + "' " + reason) :
            Result.UNKNOWN == answer.result() ? connection.withLock(() -> connection.failures.notWritable(shard)) :
            connection.toException(answer);
    }
}
