package io.belay.kv;

import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.belay.kv.wire.ShardDuties;
import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.RangeStep;
import io.belay.sbe.kv.ReadMode;
import io.belay.support.api.PublicApi;
import io.belay.support.internal.log.Loggers;

import java.util.LinkedHashSet;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Carries out the operation that is recorded in the shard map. Part of {@code belay kv serve}; applications have no use for it.
 * <p>
 * A mover runs beside each replica of the first shard. It claims the operation with a compare-and-set of the map, and keeps
 * writing its progress there. If the map stops changing, another mover takes over: it completes or cancels the transfer that was
 * in progress, and begins a cancelled one again. The shards reject the steps of a transfer that is over, so a mover that was only
 * slow can do no harm.
 */
@PublicApi
public final class RangeMover
{
    /** The default share of the time in which a mover copies keys, in percent. */
    public static final int DEFAULT_PACE_PERCENT = 33;

    /** How long the map must stay unchanged before a mover takes over from another one. */
    static final long TAKEOVER_NS = TimeUnit.SECONDS.toNanos(3);

    private static final long PROGRESS_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long IDLE_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final int ATTEMPTS_MAX = 3;
    private static final int MESSAGE_LENGTH_MAX = 2000;

    private final Connection connection;
    private final System.Logger logger;
    private final MovePacer pacer;
    private ShardMap map;
    private long changedNs;

    /** Signals that another mover has changed the map. */
    private static final class SupersededException extends RuntimeException
    {
        private static final long serialVersionUID = 1L;
    }

    /**
     * Creates a mover with the default pace.
     *
     * @param store  a client that nothing else uses.
     * @param logger receives a message when a move begins or ends.
     */
    public RangeMover(final BelayStore store, final Consumer<String> logger)
    {
        this(store, DEFAULT_PACE_PERCENT, Loggers.to(logger));
    }

    /**
     * Creates a mover.
     *
     * @param store       a client that nothing else uses.
     * @param pacePercent the share of the time in which the mover copies keys, from 1 to 100.
     * @param logger      receives a message when a move begins or ends.
     * @throws IllegalArgumentException if the pace is out of range.
     */
    public RangeMover(final BelayStore store, final int pacePercent, final System.Logger logger)
    {
        pacer = new MovePacer(pacePercent);
        connection = store.connection;
        this.logger = logger;
    }

    /**
     * Carries out the pending operation if it is this mover's turn, and otherwise waits briefly.
     *
     * @param duties the duties of this process's replicas, by the names of their shards in frames.
     * @throws StoreException if a shard is unavailable. The operation then stays in the map.
     */
    public void doWork(final Map<String, ShardDuties> duties)
    {
        final ShardMap current = connection.withLock(() ->
        {
            // The replica of a former owner would keep responding with the map that it had.
            connection.first.replicas.probeIfDue(connection.nanoTime());
            return ShardQueries.map(connection, ReadMode.APPLIED);
        });
        changedNs = null != map && map.version() == current.version() ? changedNs : connection.nanoTime();
        map = current;
        final long mover = map.isChanging() ? map.operation.progress().mover() : 0;
        final boolean isOwner = duties.getOrDefault(StoreFormat.FIRST_SHARD, ShardDuties.NONE).isOwner();
        if (!map.isChanging() ||
            !((0 == mover && isOwner) || connection.session() == mover || connection.nanoTime() - changedNs >= TAKEOVER_NS))
        {
            connection.sleep(IDLE_NS);
            return;
        }

        try
        {
            run();
        }
        catch (final SupersededException ex)
        {
            map = null;
        }
    }

    private void run()
    {
        final ShardOperation.Progress found = map.operation.progress();
        if (0 != found.transfer())
        {
            writeProgress(found.transfer(), found.attempts(), found.copiedKeys());
            if (new RangeTransfer(connection, map.pendingMoves().get(0), found.transfer(), pacer, (count) -> { })
                .settle(0, StoreFormat.marksCopies(found.mover())))
            {
                onMoved();
            }
            else if (found.attempts() >= ATTEMPTS_MAX)
            {
                cancel(Result.ABORTED, "it was interrupted " + found.attempts() + " times. Check the logs of 'belay kv serve'");
            }
        }

        while (!map.pendingMoves().isEmpty())
        {
            move();
        }

        while (map.isChanging())
        {
            changeRules();
        }
    }

    private void move()
    {
        final RangeMove move = map.pendingMoves().get(0);
        final long id = map.version() + 1;
        final int attempts = map.operation.progress().attempts() + 1;
        writeProgress(id, attempts, 0);
        logger.log(INFO, "moving " + move);
        final RangeTransfer transfer = new RangeTransfer(connection, move, id, pacer, (copiedKeys) ->
        {
            if (connection.nanoTime() - changedNs >= PROGRESS_NS)
            {
                writeProgress(id, attempts, copiedKeys);
            }
        });
        long releasedAt = 0;
        StoreException failure = null;
        try
        {
            releasedAt = transfer.run(PartitionRule.unroutable(map.rules()));
        }
        catch (final StoreException ex)
        {
            failure = ex;
        }
        catch (final IllegalArgumentException ex)
        {
            failure = new StoreException(Result.TOO_LARGE, ex.getMessage());
        }
        catch (final SupersededException ex)
        {
            transfer.settle(0);
            throw ex;
        }

        if (transfer.settle(releasedAt))
        {
            onMoved();
        }
        else if (null != failure && (!isTransient(failure.result()) || attempts >= ATTEMPTS_MAX))
        {
            cancel(failure.result(), Result.COMPACTED != failure.result() ? failure.getMessage() : "shard '" + move.source() +
                "' has shortened its history faster than its changes could be copied. Raise belay.kv." + connection.store() +
                ".size, or move the range while there are fewer writes");
        }
    }

    /** The source may have shortened its history during the copy, or its timestamps may have jumped. */
    private static boolean isTransient(final Result result)
    {
        return Result.COMPACTED == result || Result.FUTURE == result;
    }

    private void onMoved()
    {
        final RangeMove move = map.pendingMoves().get(0);
        write(map.afterMove());
        logger.log(INFO, "has moved " + move);
    }

    private void cancel(final Result result, final String reason)
    {
        final String message = "the move of " + map.pendingMoves().get(0) + ", was cancelled and has changed nothing: " + reason;
        end(Result.UNKNOWN == result ? Result.ABORTED : result, message);
    }

    private void end(final Result result, final String message)
    {
        write(map.afterOperation(result, message.substring(0, Math.min(message.length(), MESSAGE_LENGTH_MAX))));
        if (Result.DONE != result)
        {
            logger.log(WARNING, message);
        }
    }

    /** Makes one attempt. Only rules that reject no further keys concern several shards, and those cannot fail. */
    private void changeRules()
    {
        final ShardOperation.RuleChange change = map.operation.ruleChange();
        if (null == change)
        {
            end(Result.DONE, "");
            return;
        }

        writeProgress(0, 0, 0);
        final ControlFrames.Frame step = ControlFrames.step(RangeStep.RULES, map.version(), change.range(), 0,
            StoreFormat.FIRST_SHARD, PartitionRule.unroutable(change.rules()));
        for (final String market : new LinkedHashSet<>(map.shardsByRange.valuesIn(change.range().from, change.range().to)))
        {
            final Answer answer =
                connection.call(connection.router.shard(connection.router.nameOf(market)), (commands) -> commands.addFrame(step));
            if (Result.CONFLICT == answer.result())
            {
                end(Result.CONFLICT, "the partition rules were not changed, because they would reject key '" +
                    new String(answer.key(), UTF_8) + "', which has a value. Delete the keys " + change.range() + " first");
            }
            else if (!answer.isDone())
            {
                connection.sleep(IDLE_NS);
            }

            if (!answer.isDone())
            {
                return;
            }
        }

        end(Result.DONE, "");
    }

    private void writeProgress(final long transfer, final int attempts, final long copiedKeys)
    {
        write(map.with(map.operation.with(new ShardOperation.Progress(connection.session(), transfer, attempts, copiedKeys))));
    }

    private void write(final ShardMap next)
    {
        final Answer answer = connection.call(connection.first, (commands) -> commands.addFrame(ControlFrames.replaceMap(next)));
        if (Result.CONFLICT == answer.result())
        {
            throw new SupersededException();
        }

        connection.requireDone(answer);
        map = next;
        changedNs = connection.nanoTime();
    }
}
