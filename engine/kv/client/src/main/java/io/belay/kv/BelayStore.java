package io.belay.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

import io.belay.client.BelayClient;
import io.belay.driver.LinkConfig;
import io.belay.kv.wire.StoreStreams;
import io.belay.sbe.kv.OpKind;
import io.belay.sbe.kv.ReadMode;
import io.belay.support.thread.Interrupts;
import io.belay.transport.HostAddress;
import io.belay.wire.LibraryVersions;
import org.agrona.ErrorHandler;

/**
 * A key-value store whose writes are frames of a market: one that has returned is DURABLE, as an append. It keeps the
 * versions of the last while, so it can be read as of any timestamp since. Transactions are strictly serialisable.
 * <p>
 * The reads of this class are {@link #current}. A call waits through the loss of a node or of a store process, up to
 * {@link Context#timeoutNs}, and then throws {@link StoreException}. What is too long is refused before anything is sent, by
 * {@link IllegalArgumentException}.
 * <p>
 * Threads that share one take turns, so each waits for the calls of the others: give a thread that must be quick its own.
 * <p>
 * An interrupt ends the current call with {@link Result#INTERRUPTED}, or with {@link Result#UNKNOWN} if a write was sent. It
 * leaves the interrupt flag set, and affects neither later calls nor other threads.
 */
public final class BelayStore extends Reads implements AutoCloseable
{
    /** Nothing was submitted, since 1,024 commands await their answers. Take those, and try again. */
    public static final long TRY_LATER = -1;

    /** Milliseconds or microseconds since 1970 lie below it, and would read an empty store. */
    private static final long TIMESTAMP_MIN = Timestamps.of(Instant.parse("1975-01-01T00:00:00Z"));


    private final Connection connection;
    private final Attempts attempts;
    private final Batch single = new Batch();

    private BelayStore(final Context context)
    {
        connection = new Connection(context);
        attempts = new Attempts(connection, context.timeoutNs);
    }

    /**
     * Connects to the processes of a store. Blocks until one answers, up to the connect timeout.
     *
     * @param context of which a copy is taken.
     * @return the store; the caller closes it.
     * @throws StoreException with NO_DRIVER, NO_STORE or INTERRUPTED.
     */
    public static BelayStore connect(final Context context)
    {
        if (Interrupts.isPending())
        {
            throw StoreException.interrupted(null);
        }

        try
        {
            return LibraryVersions.checkDuring(() -> create(context));
        }
        catch (final RuntimeException ex)
        {
            throw Interrupts.isPending() ? StoreException.interrupted(ex) : ex;
        }
    }

    private static BelayStore create(final Context context)
    {
        final BelayStore store = new BelayStore(new Context(context));
        try
        {
            store.connection.open();
            return store;
        }
        catch (final RuntimeException ex)
        {
            store.close();
            throw ex;
        }
    }

    /**
     * @return the store with all that anybody has written by the time of the view's first read. That takes as long as a put.
     */
    public View current()
    {
        return new View(connection, ReadMode.CURRENT, 0);
    }

    /**
     * @return the store as far as the copy has applied it, without a way through the log. That includes all that this client has
     *         written or read; what others have written may be missing.
     */
    public View applied()
    {
        return new View(connection, ReadMode.APPLIED, 0);
    }

    /**
     * @param timestamp of a write or a view, or by {@link Timestamps#of}.
     * @return the store as it was then. Its reads wait until the copy has reached that timestamp.
     */
    public View at(final long timestamp)
    {
        if (timestamp < TIMESTAMP_MIN)
        {
            throw new IllegalArgumentException(timestamp + " is no timestamp: for a time of the clock give an Instant");
        }

        return new View(connection, ReadMode.AT, timestamp);
    }

    /**
     * @param time of the clock.
     * @return the store as it was at the end of that millisecond.
     */
    public View at(final Instant time)
    {
        return new View(connection, ReadMode.AT, Timestamps.of(time.plusMillis(1)) - 1);
    }

    @Override
    Item find(final byte[] key, final boolean isKeyOnly)
    {
        return current().find(key, isKeyOnly);
    }

    @Override
    void walk(final Range range, final boolean isReverse, final Predicate<Item> handler)
    {
        current().walk(range, isReverse, handler);
    }

    /**
     * @param key   to write.
     * @param value that it has from now on; may be empty.
     * @return the commit timestamp.
     */
    public long put(final byte[] key, final byte[] value)
    {
        return put(key, value, null);
    }

    /**
     * @param key   to write.
     * @param value that it has from now on; may be empty.
     * @return the commit timestamp.
     */
    public long put(final String key, final String value)
    {
        return put(key.getBytes(UTF_8), value.getBytes(UTF_8));
    }

    /**
     * @param key   to write.
     * @param value that it has for a while.
     * @param life  from the commit timestamp on, 1 ms to 100 years; null for ever.
     * @return the commit timestamp.
     */
    public long put(final byte[] key, final byte[] value, final Duration life)
    {
        return write(OpKind.PUT, key, value, life);
    }

    /** Without garbage. Answers the timestamp of a put, else the count. */
    private long write(final OpKind kind, final byte[] key, final byte[] value, final Duration life)
    {
        connection.takeTurn();
        try
        {
            final Batch batch = switch (kind)
            {
                case PUT -> single.clear().put(key, value, life);
                case EXPIRE -> single.clear().expire(key, life);
                default -> single.clear().delete(key);
            };
            final Answer answer = done(connection.answerTo(connection.submit(batch, 0)));

            return OpKind.PUT == kind ? answer.timestamp() : answer.count();
        }
        finally
        {
            connection.turn.unlock();
        }
    }

    /**
     * @param key  whose value gets another life.
     * @param life from the commit timestamp on, 1 ms to 100 years; null for ever.
     * @return whether it had a value.
     */
    public boolean expire(final byte[] key, final Duration life)
    {
        return write(OpKind.EXPIRE, key, null, life) > 0;
    }

    /**
     * @param key that has no value from now on.
     * @return whether it had one.
     */
    public boolean delete(final byte[] key)
    {
        return write(OpKind.DELETE, key, null, null) > 0;
    }

    /**
     * @param key that has no value from now on.
     * @return whether it had one.
     */
    public boolean delete(final String key)
    {
        return delete(key.getBytes(UTF_8));
    }

    /**
     * Deletes keys: all at one timestamp, or piece by piece where that is more than one command may replace.
     *
     * @param prefix    of the keys; empty for all.
     * @param exclusion prefix of keys that stay, which begins with the other; null for none.
     * @return how many had a value.
     */
    public long deletePrefix(final byte[] prefix, final byte[] exclusion)
    {
        final Answer whole = send(new Batch().deletePrefix(prefix, exclusion));

        return Result.TOO_LARGE != whole.result() ? done(whole).count() :
            Range.prefixWithout(prefix, exclusion).stream().mapToLong(this::deleteInPieces).sum();
    }

    private long deleteInPieces(final Range range)
    {
        long count = 0;
        byte[] from = range.from;
        byte[] to = range.to;
        while (true)
        {
            final Answer piece = send(new Batch().deleteRange(from, to));
            if (Result.TOO_LARGE == piece.result())
            {
                to = piece.key();
                continue;
            }

            count += done(piece).count();
            if (Arrays.equals(to, range.to))
            {
                return count;
            }

            from = to;
            to = range.to;
        }
    }

    /**
     * Applies a batch, and waits for that.
     *
     * @param batch that may be changed afterwards.
     * @return DONE, or CONFLICT where it expects what is not so; each other end is thrown.
     */
    public Answer commit(final Batch batch)
    {
        return decided(send(batch));
    }

    /**
     * Sends a command again that has ended UNKNOWN, from this client or any other. If it was applied, it is not applied again.
     *
     * @param command as {@link StoreException#command} or {@link Answer#command} gave it.
     * @return its first answer, as by {@link #commit}. It stays UNKNOWN for good once compaction has passed its start.
     */
    public Answer resend(final byte[] command)
    {
        return decided(connection.call(() -> connection.submitAgain(command)));
    }

    /**
     * Takes a batch, and does not wait for its answer. <b>Call {@link #await} next:</b> that sends all that was submitted, in few
     * frames, and brings answers. Each batch is a command of its own. They are applied in their order, unless one has to be sent
     * again. Waits only to connect, or after a pause for a word of the store.
     *
     * @param batch that may be changed afterwards.
     * @return the ticket by which its answer is known, or {@link #TRY_LATER}.
     */
    public long submit(final Batch batch)
    {
        if (!Interrupts.isPending() || !connection.turn.tryLock()) // An interrupt matters only to a call that must wait.
        {
            connection.takeTurn();
        }

        try
        {
            return connection.isFull() ? TRY_LATER : connection.submit(batch, 0);
        }
        finally
        {
            connection.turn.unlock();
        }
    }

    /**
     * Sends what was submitted, and hands answers to {@link Context#answerHandler}, as each call does that waits. Each submitted
     * batch gets exactly one.
     *
     * @param waitNs for the first one; 0 for not at all.
     * @return how many were handed over since this was last called; may be 0 if the thread is interrupted.
     */
    public int await(final long waitNs)
    {
        return connection.answers(waitNs);
    }

    /**
     * @return how many submitted batches await their answers.
     */
    public int inFlight()
    {
        connection.turn.lock();
        try
        {
            return connection.inFlight();
        }
        finally
        {
            connection.turn.unlock();
        }
    }

    /**
     * Runs a transaction, again and again until nothing that it has read has changed before its commit.
     *
     * @param body that may run several times, so it should change nothing else. What it throws ends the transaction without any
     *             write, once that is known not to come from old data.
     * @return the commit timestamp; for one that writes nothing, a timestamp at which it holds.
     * @throws StoreException with CONFLICT when it has not won within the timeout.
     */
    public long transaction(final Consumer<Transaction> body)
    {
        return attempts.run(body);
    }

    /**
     * Runs a transaction as {@link #transaction} does.
     *
     * @param body that may run several times.
     * @param <T>  what it finds out.
     * @return what the attempt has returned that was committed.
     */
    public <T> T compute(final Function<Transaction, T> body)
    {
        final List<T> last = new ArrayList<>(Collections.nCopies(1, null));
        transaction((transaction) -> last.set(0, body.apply(transaction)));

        return last.get(0);
    }

    /**
     * Removes now what only reads below a timestamp need, in steps between which others write. Such reads are refused from then
     * on.
     *
     * @param timestamp the new limit, unless the limit is beyond it; one ahead of the store's clock counts as that.
     * @return the limit as its timestamp, and how many entries were removed.
     */
    public Answer compact(final long timestamp)
    {
        long limit = timestamp;
        long count = 0;
        Answer step;
        do
        {
            final long wanted = limit;
            step = done(connection.call(() -> connection.submitCompaction(wanted)));
            limit = step.timestamp();
            count += step.count();
        }
        while (step.count() > 0);

        return new Answer().begin(0, Result.DONE, limit, count);
    }

    /**
     * Asks all copies that can be reached, and waits up to a second for them.
     *
     * @return each by the name of its node, or by its address where that is not known; null for one that is silent.
     */
    public Map<String, CopyStatus> status()
    {
        return connection.inTurn(connection::status);
    }

    private Answer send(final Batch batch)
    {
        return connection.call(batch, 0);
    }

    private Answer decided(final Answer answer)
    {
        return Result.CONFLICT == answer.result() ? answer : done(answer);
    }

    private Answer done(final Answer answer)
    {
        if (!answer.isDone())
        {
            throw connection.refusal(answer);
        }

        return answer;
    }

    /**
     * Ends each batch that has no answer by now: as UNKNOWN, if it was sent. Calls of other threads end too. Idempotent.
     *
     * @throws IllegalStateException if called by the answer handler, or if that does not return in another thread.
     */
    @Override
    public void close()
    {
        connection.close();
    }

    /** What a client of a store is made of. Each setter answers this context; a connect takes a copy. */
    public static final class Context
    {
        final String store;
        final List<String> addresses = new ArrayList<>();
        String aeronDirectoryName;
        String copy;
        boolean isRemote;
        LinkConfig link;
        long timeoutNs = TimeUnit.SECONDS.toNanos(30);
        long connectTimeoutNs = TimeUnit.SECONDS.toNanos(5);
        Consumer<Answer> answerHandler = (answer) -> { };
        ErrorHandler errorHandler = (error) -> { };

        /**
         * @param store by its name: NAME in {@code belay.kv.NAME.markets}.
         */
        public Context(final String store)
        {
            if (!StoreStreams.isName(store))
            {
                throw new IllegalArgumentException("no store can be called '" + store + "': " + StoreStreams.NAME_IN_WORDS);
            }

            this.store = store;
        }

        Context(final Context other)
        {
            store = other.store;
            addresses.addAll(other.addresses);
            aeronDirectoryName = other.aeronDirectoryName;
            copy = other.copy;
            isRemote = other.isRemote;
            link = other.link;
            timeoutNs = other.timeoutNs;
            connectTimeoutNs = other.connectTimeoutNs;
            answerHandler = other.answerHandler;
            errorHandler = other.errorHandler;
        }

        /**
         * @param name of the directory of the media driver which the node uses; Aeron's default when it is not set.
         * @return this.
         */
        public Context aeronDirectoryName(final String name)
        {
            aeronDirectoryName = name;
            return this;
        }

        /**
         * @param node whose copy alone reads and answers; by default the owner's, or any other while that is away. A standby's
         *             copy hears of the last write up to 0.1 s late.
         * @return this.
         */
        public Context copy(final String node)
        {
            copy = node;
            return this;
        }

        /**
         * Lets the client go to other machines, as the store's process on this one names them: {@code belay.node.NAME.kv} for
         * reads and answers, {@code belay.node.NAME.clients} for appends.
         *
         * @param isAllowed whether it may; by default it may not.
         * @return this.
         */
        public Context remote(final boolean isAllowed)
        {
            isRemote = isAllowed;
            return this;
        }

        /**
         * Says where a process of the store is, for a machine that has none, and allows the client to go there. That process
         * names the others. May be called for several. Where no media driver runs, the client has its own.
         *
         * @param address host and port: a {@code belay.node.NAME.kv}.
         * @return this.
         */
        public Context remote(final String address)
        {
            if (!HostAddress.isEndpoint(address))
            {
                throw new IllegalArgumentException(
                    "a store cannot be at '" + address + "': name its host and port, as in 10.0.0.7:20130");
            }

            addresses.add(address);

            return remote(true);
        }

        /**
         * @param config of the cluster's secret, as for {@link BelayClient.Context#link}; counts for a remote client only.
         * @return this.
         */
        public Context link(final LinkConfig config)
        {
            link = config;
            return this;
        }

        /**
         * @param ns for which a read waits, a command waits to be sent and then for its answer, and a transaction is tried again;
         *           30 s by default.
         * @return this.
         */
        public Context timeoutNs(final long ns)
        {
            timeoutNs = positive(ns);
            return this;
        }

        /**
         * @param ns for which a connect waits for the media driver, and then for a process of the store; 5 s by default.
         * @return this.
         */
        public Context connectTimeoutNs(final long ns)
        {
            connectTimeoutNs = positive(ns);
            return this;
        }

        private static long positive(final long ns)
        {
            if (ns <= 0)
            {
                throw new IllegalArgumentException("a timeout of " + ns + " ns is not positive");
            }

            return ns;
        }

        /**
         * @param handler of the answers to what was submitted, on any thread that calls the store. It must not call the store.
         * @return this.
         */
        public Context answerHandler(final Consumer<Answer> handler)
        {
            answerHandler = Objects.requireNonNull(handler, "handler");
            return this;
        }

        /**
         * @param handler of errors of the transport, on any thread.
         * @return this.
         */
        public Context errorHandler(final ErrorHandler handler)
        {
            errorHandler = Objects.requireNonNull(handler, "handler");
            return this;
        }
    }
}
