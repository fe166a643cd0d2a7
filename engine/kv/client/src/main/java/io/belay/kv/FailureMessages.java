package io.belay.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.belay.kv.wire.Holding;
import io.belay.kv.wire.RangeTable;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Creates the exceptions that explain why a call has failed. The caller holds the connection's lock. */
final class FailureMessages
{
    static final String NOT_RAISED = "Shards recover automatically after a clock was wrong, if all nodes and replicas run " +
        "this version and reach each other: check 'belay kv shards'";

    private final BelayStore.Context context;
    private final ShardRouter router;
    private final LongSupplier clock;

    FailureMessages(final BelayStore.Context context, final ShardRouter router, final LongSupplier clock)
    {
        this.context = context;
        this.router = router;
        this.clock = clock;
    }

    static String within(final long ns)
    {
        return " within " + TimeUnit.NANOSECONDS.toMillis(ns) + " ms";
    }

    StoreException noStore(final ShardConnection shard)
    {
        return new StoreException(Result.NO_STORE, shard.replicas.describeUnavailability(clock.getAsLong()));
    }

    /** Explains why a command could not be sent, or had no response. */
    StoreException notWritable(final ShardConnection shard)
    {
        return null == shard.replicas.selected() ? noStore(shard) : new StoreException(Result.NO_OWNER, noOwnerMessage(shard));
    }

    String noOwnerMessage(final ShardConnection shard)
    {
        final RangeTable table = shard.ranges.table();
        if (null != table && shard.log.lastError().isEmpty() && table.holdings().values().stream().anyMatch(
            (holding) -> Holding.Status.INCOMING == holding.status()))
        {
            return "shard '" + shard.market() + "' has not taken over a range that is being moved" + within(context.timeoutNs) +
                ": check 'belay kv shards' and 'belay status'";
        }

        return "no node has accepted appends to market '" + shard.market() + "'" + within(context.timeoutNs) +
            (shard.log.lastError().isEmpty() ? ": check 'belay status'" : ": " + shard.log.lastError());
    }

    /** Explains that the shards have not agreed on which of them holds a range. */
    StoreException unsettled()
    {
        return router.shards.stream().filter((shard) -> shard.ranges.isRefreshing() && null == shard.replicas.selected())
            .findFirst().map(this::noStore).orElseGet(() -> new StoreException(Result.NO_OWNER, "no shard has held a part of " +
            "the range" + within(context.timeoutNs) + ", which is being moved: check 'belay kv shards --check'"));
    }

    /** @param lock null if the range was being moved. */
    StoreException locked(final StoreLock lock)
    {
        return new StoreException(Result.LOCKED, explainLocked(lock)).lock(lock);
    }

    private String explainLocked(final StoreLock lock)
    {
        return "nothing was done" + within(context.timeoutNs) + ", because " + (null == lock ?
            "a range is being moved, or its shard has too many unfinished transactions: check 'belay kv shards' and " +
            "'belay kv locks'" : lock.primary().equals(lock.shard()) ? lock + ". It has reserved its keys after repeated " +
            "conflicts, for about a second at most: try again, or allow more time" :
            lock + ". A lock is released within seconds once its primary is available: check 'belay kv status'");
    }

    static String explainUnroutable(final byte[] key)
    {
        return "key '" + new String(key, UTF_8) + "' matches a partition rule, but belongs to none of its partitions, so " +
            "nothing was done. Check the key, or add its partition with 'belay kv partition add'";
    }

    StoreException readTimeout(final ShardConnection shard)
    {
        final StoreReplicaConnection replica = shard.replicas.selected();

        return null == replica ? noStore(shard) :
            new StoreException(Result.NO_OWNER, "the replica at node '" + replica.status().node() + "' could not confirm" +
                within(context.timeoutNs) + " that it is up to date, because no read barrier was committed in market '" +
                replica.status().market() + "'" +
                (replica.status().trouble().isEmpty() ? "" : ": it " + replica.status().trouble()) +
                ". Check 'belay status'; possibly stale reads (applied) are still available");
    }

    StoreException watchTimeout(final ShardConnection shard)
    {
        final StoreReplicaConnection replica = shard.replicas.selected();

        return null == replica ? noStore(shard) : new StoreException(Result.NO_STORE, "the replica at node '" +
            replica.status().node() + "' has not responded to a watch" + within(context.timeoutNs) + ": it " +
            (replica.status().trouble().isEmpty() ? "has not reached the watch's timestamp, or has too many watches" :
            replica.status().trouble()) + ". Check 'belay kv status'");
    }

    StoreException unsupported(final String feature)
    {
        return new StoreException(Result.UNSUPPORTED, feature + " needs format 4, but store '" + context.store +
            "' has format 3: run 'belay kv upgrade'. Nothing was done");
    }

    /** Explains that a transaction's reads could not be validated. The validation writes nothing, so nothing is in doubt. */
    StoreException unvalidated(final Answer check)
    {
        final StoreException cause = Result.UNKNOWN != check.result() ? of(check, null) :
            0 != check.timestamp() ? new StoreException(Result.COMPACTED, "compaction has passed its start") :
            notWritable(router.shard(check.shard));

        return new StoreException(cause.result(), "the transaction has written nothing, and the store could not confirm that " +
            "the data which made it abort is current: " + cause.getMessage());
    }

    /**
     * Explains a response whose result is not DONE.
     *
     * @param closeReason why the client has lost its media driver, or null.
     */
    StoreException of(final Answer answer, final String closeReason)
    {
        return new StoreException(answer.result(), explain(answer, closeReason), answer.command(), null).lock(answer.lock());
    }

    private String explain(final Answer answer, final String closeReason)
    {
        final String key = new String(answer.key(), UTF_8);

        return switch (answer.result())
        {
            case CONFLICT -> "the transaction could not commit" + within(context.timeoutNs) + " because other clients changed " +
                "data that it read, most recently key '" + key + "'";
            case COMPACTED -> "the command started before the compaction limit and has changed nothing: run it again";
            case FUTURE -> router.isSharded() ? "the command has changed nothing, because the timestamps of its shards are " +
                "more than a minute apart, or a shard has lost writes that this client has seen. " + NOT_RAISED :
                "the command started after the store's clock and has changed nothing: the store has lost writes that this " +
                "client has seen. Close the client, and connect again";
            case FULL -> explainFull(router.shard(answer.shard));
            case TOO_LARGE -> key.isEmpty() ? "the command does not fit into one frame and has changed nothing: split it" :
                "the command is too large and has changed nothing: at key '" + key + "' its ranges contain too many keys, or " +
                "it replaces too many bytes. Split the command";
            case OUT_OF_BOUNDS -> "the command has changed nothing, because an add to key '" + key + "', whose value is " +
                answer.sum() + ", would exceed its bounds";
            case OVERFLOW -> "the command has changed nothing, because an add to key '" + key + "', whose value is " +
                answer.sum() + ", would not fit into a 64-bit integer";
            case NOT_A_NUMBER -> "the command has changed nothing, because it adds to key '" + key + "', whose value is not a " +
                "64-bit integer such as 42 or -7. Check the value: a fraction, even as in 20.0, needs a transaction";
            case UNKNOWN -> "outcome unknown, the command may or may not have been applied: " + (0 != answer.timestamp() ?
                "compaction has removed its result. Read its keys to find out" : null != closeReason ? closeReason :
                notWritable(router.shard(answer.shard)).getMessage());
            case NO_DRIVER -> null != closeReason ? closeReason : "the media driver is lost";
            case INTERRUPTED -> "the thread was interrupted";
            case LOCKED -> explainLocked(answer.lock());
            case UNROUTABLE -> explainUnroutable(answer.key());
            case ABORTED -> "the transaction has changed nothing: it spans shards, and was aborted because it was not " +
                "committed " +
                "within a second of locking its keys, or it has waited behind such a transaction. After submit, call await " +
                "several times a second. Otherwise check the shards with 'belay kv status'. Then run it again";
            case NO_STORE -> noStore(router.shard(answer.shard)).getMessage();
            default -> noOwnerMessage(router.shard(answer.shard));
        };
    }

    private String explainFull(final ShardConnection shard)
    {
        final String size = "raise belay.kv." + context.store + ".size on all nodes and restart the replicas";

        if (router.isSharded())
        {
            return "shard '" + shard.market() + "' of store '" + context.store + "' is full and accepts only deletes, and " +
                "writes that enlarge no key: delete keys, run 'belay kv split', or " + size;
        }

        return "store '" + context.store + "' is full and " + (shard.replicas.isUpgraded() ?
            "accepts only deletes, and writes that enlarge no key: delete keys, or " + size :
            "accepts only deletes. In format 3, old and deleted values use space until they are compacted: run 'belay kv " +
            "upgrade', discard all history with 'belay kv compact --at now', or " + size);
    }
}
