package io.belay.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.belay.kv.wire.ShardLog;

import java.util.concurrent.TimeUnit;

/** Creates the exceptions that explain why a call has failed. The caller holds the connection's lock. */
final class FailureMessages
{
    private final BelayStore.Context context;
    private final ClientCycle cycle;
    private final ShardLog log;

    FailureMessages(final BelayStore.Context context, final ClientCycle cycle, final ShardLog log)
    {
        this.context = context;
        this.cycle = cycle;
        this.log = log;
    }

    static String within(final long ns)
    {
        return " within " + TimeUnit.NANOSECONDS.toMillis(ns) + " ms";
    }

    StoreException noStore()
    {
        return new StoreException(Result.NO_STORE, cycle.replicas.describeUnavailability(System.nanoTime()));
    }

    /** Explains why a command could not be sent, or had no response. */
    StoreException notWritable()
    {
        return null == cycle.replicas.selected() ? noStore() : new StoreException(Result.NO_OWNER, noOwnerMessage());
    }

    private String noOwnerMessage()
    {
        return "no node has accepted appends to market '" + cycle.lastStatus().market() + "'" + within(context.timeoutNs) +
            (log.lastError().isEmpty() ? ": check 'belay status'" : ": " + log.lastError());
    }

    StoreException readTimeout()
    {
        final StoreReplicaConnection replica = cycle.replicas.selected();

        return null == replica ? noStore() :
            new StoreException(Result.NO_OWNER, "the replica at node '" + replica.status().node() + "' could not confirm" +
                within(context.timeoutNs) + " that it is up to date, because no read barrier was committed in market '" +
                replica.status().market() + "'" +
                (replica.status().trouble().isEmpty() ? "" : ": it " + replica.status().trouble()) +
                ". Check 'belay status'; possibly stale reads (applied) are still available");
    }

    StoreException watchTimeout()
    {
        final StoreReplicaConnection replica = cycle.replicas.selected();

        return null == replica ? noStore() : new StoreException(Result.NO_STORE, "the replica at node '" +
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
            0 != check.timestamp() ? new StoreException(Result.COMPACTED, "compaction has passed its start") : notWritable();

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
        return new StoreException(answer.result(), explain(answer, closeReason), answer.command(), null);
    }

    private String explain(final Answer answer, final String closeReason)
    {
        final String key = new String(answer.key(), UTF_8);

        return switch (answer.result())
        {
            case CONFLICT -> "the transaction could not commit" + within(context.timeoutNs) + " because other clients changed " +
                "data that it read, most recently key '" + key + "'";
            case COMPACTED -> "the command started before the compaction limit and has changed nothing: run it again";
            case FUTURE -> "the command started after the store's clock and has changed nothing: the store has lost writes " +
                "that this client has seen. Close the client, and connect again";
            case FULL -> explainFull();
            case TOO_LARGE -> "the command is too large and has changed nothing: at key '" + key + "' its ranges contain too " +
                "many keys, or it replaces too many bytes. Split the command";
            case OUT_OF_BOUNDS -> "the command has changed nothing, because an add to key '" + key + "', whose value is " +
                answer.sum() + ", would exceed its bounds";
            case OVERFLOW -> "the command has changed nothing, because an add to key '" + key + "', whose value is " +
                answer.sum() + ", would not fit into a 64-bit integer";
            case NOT_A_NUMBER -> "the command has changed nothing, because it adds to key '" + key + "', whose value is not a " +
                "64-bit integer such as 42 or -7. Check the value: a fraction, even as in 20.0, needs a transaction";
            case UNKNOWN -> "outcome unknown, the command may or may not have been applied: " + (0 != answer.timestamp() ?
                "compaction has removed its result. Read its keys to find out" : null != closeReason ? closeReason :
                notWritable().getMessage());
            case NO_DRIVER -> null != closeReason ? closeReason : "the media driver is lost";
            case INTERRUPTED -> "the thread was interrupted";
            default -> noOwnerMessage();
        };
    }

    private String explainFull()
    {
        final String size = "raise belay.kv." + context.store + ".size on all nodes and restart the replicas";

        return "store '" + context.store + "' is full and " + (cycle.replicas.isUpgraded() ?
            "accepts only deletes, and writes that enlarge no key: delete keys, or " + size :
            "accepts only deletes. In format 3, old and deleted values use space until they are compacted: run 'belay kv " +
            "upgrade', discard all history with 'belay kv compact --at now', or " + size);
    }
}
