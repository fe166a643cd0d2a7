package io.belay.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.belay.client.BelayClient;
import io.belay.driver.LinkConfig;
import io.belay.kv.wire.Keys;
import io.belay.kv.wire.RangeMap;
import io.belay.kv.wire.StoreFormat;
import io.belay.kv.wire.StoreStreams;
import io.belay.sbe.kv.OpKind;
import io.belay.sbe.kv.ReadMode;
import io.belay.sbe.kv.ReadSubject;
import io.belay.support.api.PublicApi;
import io.belay.support.internal.JdkAccess;
import io.belay.support.internal.log.Loggers;
import io.belay.support.thread.Interrupts;
import io.belay.transport.HostAddress;
import io.belay.transport.internal.DevLookup;
import io.belay.wire.LibraryVersions;
import org.agrona.ErrorHandler;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A client of a replicated, multi-version key-value store. Every write goes through the log of the store's market, so a write
 * that has returned is as durable as a DURABLE append. Transactions are strictly serializable, and the store can be read as of
 * any timestamp that compaction has not passed (by default, the last 30 minutes).
 * <pre>{@code
 * try (BelayStore store = BelayStore.connect(new BelayStore.Context("risk").aeronDirectoryName("/dev/shm/belay")))
 * {
 *     long timestamp = store.put("limit/anna", "100");
 *     store.put("limit/anna", "70");
 *
 *     Item latest = store.get("limit/anna");                 // 70
 *     Item earlier = store.at(timestamp).get("limit/anna");  // 100
 *     List<Item> limits = store.scan(Range.prefix("limit/"));
 * }
 * }</pre>
 * <p>
 * <b>Reads.</b> The methods inherited from {@link Reads} are linearizable, and each call reads at its own timestamp. Use a
 * {@link View} for several reads at one timestamp ({@link #current}), for faster but possibly stale reads ({@link #applied}), or
 * to read the past ({@link #at(long)}).
 * <p>
 * <b>Writes.</b> {@code put}, {@code delete} and {@link #expire} change one key. {@link #commit} applies a {@link Batch}
 * atomically, {@link #transaction} combines reads and writes, and {@code add} changes a counter without conflicts. Keys have 1 to
 * 500 bytes, and a command must fit into one frame ({@code belay.frame.length.max}, at most 1 MiB); anything else is rejected
 * with {@link IllegalArgumentException} before it is sent. Arrays are copied, so the caller may reuse them after the call.
 * Strings are encoded as UTF-8.
 * <p>
 * <b>Pipelining and changes.</b> {@link #submit} and {@link #submitGet} keep many writes and reads in flight. {@link #watch}
 * follows the changes of a range. Methods that need format 4 fail with {@link Result#UNSUPPORTED} until an older store is
 * {@linkplain #upgrade upgraded}.
 * <p>
 * <b>Shards.</b> A store may be divided into {@linkplain #shards shards}. All methods work across them: a batch or a transaction
 * stays atomic, and a scan reads one snapshot. A command that spans shards takes two appends instead of one.
 * <p>
 * <b>Blocking and failures.</b> Unless a method says otherwise, it blocks until it has a response. It retries through a failover
 * or the loss of a replica until {@link Context#timeoutNs} expires, and then throws {@link StoreException}. A write that fails
 * with {@link Result#UNKNOWN} may or may not have been applied; {@link #resend} resolves that. After {@link #close}, calls that
 * need the store throw {@link IllegalStateException}.
 * <p>
 * <b>Thread safety.</b> This class is thread-safe, but one lock serializes all calls, so a thread waits for the calls of other
 * threads. Give a latency-sensitive thread its own instance. Requests and responses are processed only on the threads that call
 * the store.
 * <p>
 * <b>Interrupts.</b> An interrupt ends the current call with {@link Result#INTERRUPTED}, or with {@link Result#UNKNOWN} if a
 * write was already sent. The interrupt flag stays set. The store remains usable, and other threads are not affected.
 */
@PublicApi
public final class BelayStore extends Reads implements AutoCloseable
{
    /**
     * Returned by {@link #submit} and {@link #submitGet} as back pressure: 1,024 commands, or 1,024 gets, are in flight, and
     * nothing was submitted. Call {@link #await}, then try again. Requests that have waited half a second for a shard do not
     * count against those for other shards.
     */
    public static final long TRY_LATER = -1;

    final Connection connection;
    private final TransactionRunner transactionRunner;
    private final Batch singleWrite = new Batch();

    private BelayStore(final Context context, final ClientEnvironment environment)
    {
        connection = new Connection(context, environment);
        transactionRunner = new TransactionRunner(connection, context.timeoutNs);
    }

    /**
     * Connects to a store. Blocks until a replica responds or {@link Context#connectTimeoutNs} expires. The connection to the
     * market's owner is opened later, by the first write.
     *
     * @param context the settings; they are copied, so later changes have no effect.
     * @return the connected client, which the caller must close.
     * @throws StoreException with {@link Result#NO_DRIVER}, {@link Result#NO_STORE} or {@link Result#INTERRUPTED}.
     */
    public static BelayStore connect(final Context context)
    {
        JdkAccess.requireBuffers();
        if (Interrupts.isPending())
        {
            throw StoreException.interrupted(null);
        }

        final Context copy = new Context(context);
        copy.aeronDirectoryName = DevLookup.orDevDriver(copy.aeronDirectoryName, null != copy.link, !copy.addresses.isEmpty());

        try
        {
            return LibraryVersions.checkDuring(() -> create(copy, AeronEnvironment::new));
        }
        catch (final RuntimeException ex)
        {
            throw Interrupts.isPending() ? StoreException.interrupted(ex) : ex;
        }
    }

    static BelayStore create(final Context context, final Function<Context, ClientEnvironment> environment)
    {
        final BelayStore store = new BelayStore(context, environment.apply(context));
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
     * Creates a view for linearizable reads. The view includes every write, by any client, that completed before its first read.
     * That first read requires the market to have an owner. It takes one round trip while the replica's node holds a read lease,
     * and otherwise about as long as a put, because a read barrier must pass through the log. This method itself does not block.
     *
     * @return a new view.
     */
    public View current()
    {
        return new View(connection, ReadMode.CURRENT, 0, View.Purpose.GENERAL);
    }

    /**
     * Like {@link #current}, but linearizable only for the keys of the view's first get or scan, so that it needs only their
     * shards. Later reads see the same snapshot, which may lack recent writes to other shards. If the view is asked for
     * its timestamp or pinned before any read, it behaves like {@link #current}.
     *
     * @return a new view.
     */
    public View currentForFirstRead()
    {
        return new View(connection, ReadMode.CURRENT, 0, View.Purpose.SINGLE_CALL);
    }

    /**
     * Creates a view for possibly stale reads, served from whatever the replica has applied. A read takes one round trip to the
     * replica and does not require the market to have an owner. The view includes everything that this client has written or read
     * before, but may lack recent writes of other clients. If the first read finds its shard idle while others are written, it
     * also appends to that shard, at most once a second, or ten times for scans across shards. This method itself does not block.
     *
     * @return a new view.
     */
    public View applied()
    {
        return new View(connection, ReadMode.APPLIED, 0, View.Purpose.GENERAL);
    }

    /**
     * Creates a view of the store as of a timestamp. Its reads wait until the replica has reached that timestamp. They fail with
     * {@link Result#COMPACTED} if it is below the compaction limit, and with {@link Result#FUTURE} if it is more than 5 s ahead
     * of the store's clock. This method itself does not block.
     *
     * @param timestamp a commit timestamp, the timestamp of another view, or a result of {@link Timestamps#of}.
     * @return a new view.
     * @throws IllegalArgumentException if the timestamp is before 1975, which suggests that it is a Unix time instead.
     */
    public View at(final long timestamp)
    {
        return new View(connection, ReadMode.AT, Timestamps.checked(timestamp), View.Purpose.GENERAL);
    }

    /**
     * Creates a view of the store as of a wall-clock time; otherwise the same as {@link #at(long)}. For up to 3 s after a
     * failover, commit timestamps run ahead of the wall clock, so a view of the present time may lack a write that has just
     * completed.
     *
     * @param time the time to read at; the view includes all writes of that millisecond.
     * @return a new view.
     * @throws IllegalArgumentException if the time is outside the range of {@link Timestamps#of}.
     */
    public View at(final Instant time)
    {
        return new View(connection, ReadMode.AT, Timestamps.of(time.plusMillis(1)) - 1, View.Purpose.GENERAL);
    }

    @Override
    Item find(final byte[] key, final boolean isKeyOnly)
    {
        return new View(connection, ReadMode.CURRENT, 0, View.Purpose.SINGLE_CALL).find(key, isKeyOnly);
    }

    @Override
    void scanRange(final Range range, final boolean isReverse, final Predicate<Item> handler)
    {
        new View(connection, ReadMode.CURRENT, 0, View.Purpose.SINGLE_CALL).scanRange(range, isReverse, handler);
    }

    /**
     * Sets the value of a key and removes any TTL. Blocks until the write is durable and applied.
     *
     * @param key   the key, 1 to 500 bytes.
     * @param value the new value; may be empty.
     * @return the commit timestamp.
     * @throws StoreException if the write is rejected, for example with {@link Result#FULL}, or its outcome is unknown.
     */
    public long put(final byte[] key, final byte[] value)
    {
        return put(key, value, null);
    }

    /**
     * Sets the value of a key and removes any TTL. Blocks until the write is durable and applied.
     *
     * @param key   the key, 1 to 500 bytes in UTF-8.
     * @param value the new value, encoded as UTF-8; may be empty.
     * @return the commit timestamp.
     * @throws StoreException if the write is rejected, for example with {@link Result#FULL}, or its outcome is unknown.
     */
    public long put(final String key, final String value)
    {
        return put(key.getBytes(UTF_8), value.getBytes(UTF_8));
    }

    /**
     * Sets the value of a key with a time to live (TTL). Blocks until the write is durable and applied. Expiry is evaluated
     * against the timestamp of each read, so a view of the past still sees the value.
     *
     * @param key   the key, 1 to 500 bytes.
     * @param value the new value; may be empty.
     * @param ttl  the TTL, counted from the commit timestamp: 1 ms to 100 years, or null for no expiry.
     * @return the commit timestamp.
     * @throws IllegalArgumentException if the TTL is out of range.
     * @throws StoreException if the write is rejected, for example with {@link Result#FULL}, or its outcome is unknown.
     */
    public long put(final byte[] key, final byte[] value, final Duration ttl)
    {
        return write(OpKind.PUT, key, value, ttl);
    }

    /** Writes one key without allocating. Returns the commit timestamp for a put, and otherwise the number of keys changed. */
    private long write(final OpKind kind, final byte[] key, final byte[] value, final Duration ttl)
    {
        connection.lock.acquire();
        try
        {
            final Batch batch = switch (kind)
            {
                case PUT -> singleWrite.clear().put(key, value, ttl);
                case EXPIRE -> singleWrite.clear().expire(key, ttl);
                default -> singleWrite.clear().delete(key);
            };
            final Answer answer = connection.requireDone(connection.awaitResponse(connection.submit(batch, 0)));

            return OpKind.PUT == kind ? answer.timestamp() : answer.count();
        }
        finally
        {
            connection.lock.release();
        }
    }

    /**
     * Replaces the TTL of a key, which creates a new version with the same value. Blocks until the write is durable and applied.
     *
     * @param key  the key, 1 to 500 bytes.
     * @param ttl the new TTL, counted from the commit timestamp: 1 ms to 100 years, or null for no expiry.
     * @return true if the key had a value, false if nothing was changed.
     * @throws IllegalArgumentException if the TTL is out of range.
     * @throws StoreException if the write is rejected or its outcome is unknown.
     */
    public boolean expire(final byte[] key, final Duration ttl)
    {
        return write(OpKind.EXPIRE, key, null, ttl) > 0;
    }

    /**
     * Adds to the number in a key; see {@link Batch#add(byte[], long, long, long)}. Blocks until the write is durable and
     * applied. Needs format 4.
     *
     * @param key    the key, 1 to 500 bytes.
     * @param addend the number to add; may be negative.
     * @return the new value.
     * @throws StoreException if the write is rejected, for example with {@link Result#NOT_A_NUMBER}, or its outcome is unknown.
     */
    public long add(final byte[] key, final long addend)
    {
        connection.lock.acquire();
        try
        {
            final long ticket = connection.submit(singleWrite.clear().add(key, addend), 0);

            return connection.requireDone(connection.awaitResponse(ticket)).sum();
        }
        finally
        {
            connection.lock.release();
        }
    }

    /**
     * Adds to the number in a key unless the sum would be out of bounds; see {@link Batch#add(byte[], long, long, long)}. Blocks
     * until it has a result. Needs format 4.
     * <pre>{@code
     * Answer answer = store.add("limit/anna".getBytes(UTF_8), -30, 0, Long.MAX_VALUE);
     * System.out.println((answer.isDone() ? "reserved 30, left: " : "not reserved, left: ") + answer.sum());
     * }</pre>
     *
     * @param key    the key, 1 to 500 bytes.
     * @param addend the number to add; may be negative.
     * @param min    the lowest allowed sum.
     * @param max    the highest allowed sum.
     * @return the response, whose result is {@link Result#DONE} or {@link Result#OUT_OF_BOUNDS}, and whose {@link Answer#sum()}
     *         is the key's value in both cases.
     * @throws IllegalArgumentException if {@code min} is above {@code max}.
     * @throws StoreException for any other result.
     */
    public Answer add(final byte[] key, final long addend, final long min, final long max)
    {
        return connection.withLock(() -> commit(singleWrite.clear().add(key, addend, min, max)));
    }

    /**
     * Deletes a key. Blocks until the write is durable and applied. Earlier versions stay readable until they are compacted.
     *
     * @param key the key, 1 to 500 bytes.
     * @return true if the key had a value.
     * @throws StoreException if the write is rejected or its outcome is unknown.
     */
    public boolean delete(final byte[] key)
    {
        return write(OpKind.DELETE, key, null, null) > 0;
    }

    /**
     * Deletes a key. Blocks until the write is durable and applied. Earlier versions stay readable until they are compacted.
     *
     * @param key the key, 1 to 500 bytes in UTF-8.
     * @return true if the key had a value.
     * @throws StoreException if the write is rejected or its outcome is unknown.
     */
    public boolean delete(final String key)
    {
        return delete(key.getBytes(UTF_8));
    }

    /**
     * Deletes all keys with a prefix, and blocks until that is complete. The delete is atomic if it fits into one command (see
     * {@link Result#TOO_LARGE}). Otherwise it is split into several commands, each with its own timestamp, and a failure may
     * leave it partly done. Use {@link Batch#deletePrefix} if it must be atomic.
     *
     * @param prefix    the prefix of the keys to delete; empty for all keys.
     * @param exclusion the prefix of keys to keep, which must begin with {@code prefix}; null to keep none.
     * @return the number of keys deleted.
     * @throws IllegalArgumentException if the two prefixes have no key in common.
     * @throws StoreException if a command is rejected or its outcome is unknown.
     */
    public long deletePrefix(final byte[] prefix, final byte[] exclusion)
    {
        return new PrefixDeletion(connection).run(prefix, exclusion);
    }

    /**
     * Applies a batch atomically, and blocks until it has a result. A failed {@linkplain Batch#expect condition} or bound is
     * returned, not thrown, so the caller must check the result of a batch that has either.
     *
     * @param batch the batch; it may be changed or reused after the call.
     * @return the response, whose result is {@link Result#DONE}, {@link Result#CONFLICT} or {@link Result#OUT_OF_BOUNDS}.
     * @throws IllegalArgumentException if the batch does not fit into one frame.
     * @throws StoreException for any other result.
     */
    public Answer commit(final Batch batch)
    {
        return requireDoneOrUnmet(send(batch));
    }

    /**
     * Resolves the outcome of a command that ended with {@link Result#UNKNOWN} by sending it again, and blocks until it has a
     * result. This is idempotent: if the command has already been decided, the original response is returned, and otherwise the
     * command is executed now, or aborted if it spans shards. Any client of the same store may resend it, in any process.
     * <pre>{@code
     * try
     * {
     *     store.put("limit/anna", "100");
     * }
     * catch (StoreException ex)
     * {
     *     if (Result.UNKNOWN != ex.result())
     *     {
     *         throw ex;
     *     }
     *     store.resend(ex.command()); // Can be repeated if the outcome is unknown again.
     * }
     * }</pre>
     *
     * @param command the bytes from {@link StoreException#command} or {@link Answer#command}.
     * @return the response, whose result is {@link Result#DONE}, {@link Result#CONFLICT} or {@link Result#OUT_OF_BOUNDS}. In a
     *         sharded store it is also {@code CONFLICT} if the keys have moved to another shard, and {@link Result#ABORTED} or
     *         {@link Result#LOCKED} for a transaction across shards. Only {@code DONE} means that the command was applied.
     * @throws IllegalArgumentException if the bytes are not a store command.
     * @throws StoreException for any other result. Once compaction has passed the time at which the command was first submitted,
     *         the result is permanently {@link Result#UNKNOWN}.
     */
    public Answer resend(final byte[] command)
    {
        final Answer answer = connection.call(() -> connection.submitResend(command));

        return Result.ABORTED == answer.result() || Result.LOCKED == answer.result() ? answer : requireDoneOrUnmet(answer);
    }

    /**
     * Submits a batch without waiting for its result. <b>Call {@link #await} afterwards:</b> submitted batches are buffered so
     * that up to 64 can share a frame, and that call sends them and delivers their responses to the
     * {@linkplain Context#answerHandler answer handler}. Responses can arrive in any order: match them by {@link Answer#ticket}.
     * <p>
     * Each batch is a separate command. This client's commands take effect in the order of submission, also across a
     * failover. A command that fails does not stop later ones. If its result is {@link Result#UNKNOWN}, it may still take effect
     * after them, for example through {@link #resend}. In a store of format 3, a command that is sent again may be overtaken.
     * In a sharded store, commands for different shards may overtake each other, and one that spans shards runs alone.
     * However, once it waits for a shard that has not responded for half a second, it keeps its order only with commands that
     * share a key with it.
     * <p>
     * This method blocks while another thread uses the store, and while the client connects to the market's owner. After half a
     * second without a response, it also waits for one round trip to the replica, but for no longer than half a second.
     * <pre>{@code
     * BelayStore.Context context = new BelayStore.Context("risk")
     *     .answerHandler((answer) -> System.out.println(answer.ticket() + ": " + answer.result()));
     * try (BelayStore store = BelayStore.connect(context))
     * {
     *     Batch batch = new Batch();
     *     for (int i = 0; i < 10_000; i++)
     *     {
     *         batch.clear().put("position/" + i, "0");
     *         while (BelayStore.TRY_LATER == store.submit(batch))
     *         {
     *             store.await(1_000_000);
     *         }
     *     }
     *     while (store.inFlight() > 0)
     *     {
     *         store.await(1_000_000);
     *     }
     * }
     * }</pre>
     *
     * @param batch the batch; it may be changed or reused after the call.
     * @return the request id, which {@link Answer#ticket} repeats, or {@link #TRY_LATER} if too many commands are in flight.
     * @throws IllegalArgumentException if the batch does not fit into one frame.
     * @throws StoreException if the first connection to the owner fails within the timeout, or the batch needs a newer format;
     *         the batch was not submitted.
     */
    public long submit(final Batch batch)
    {
        connection.lock.acquireToSubmit();
        try
        {
            return connection.isFull(batch) ? TRY_LATER : connection.submitPipelined(batch);
        }
        finally
        {
            connection.lock.release();
        }
    }

    /**
     * Submits a linearizable read of one key without waiting for its result. <b>Call {@link #await} afterwards,</b> which
     * delivers a response with {@link Answer#item} to the {@linkplain Context#answerHandler answer handler}. The read sees all
     * writes that this client has submitted before it, and may see later ones. Responses can arrive in any order.
     * <p>
     * This method blocks only while another thread uses the store.
     *
     * @param key the key, 1 to 500 bytes.
     * @return the request id, which {@link Answer#ticket} repeats, or {@link #TRY_LATER} if too many gets are in flight.
     */
    public long submitGet(final byte[] key)
    {
        return queueGet(key, true);
    }

    /**
     * Like {@link #submitGet}, but the read does not wait for this client's writes that are in flight, and may not see them. It
     * is still linearizable. This suits a server that shares one client among independent requests. A get that follows a
     * {@link #submitGet} waits for the same writes.
     *
     * @param key the key, 1 to 500 bytes.
     * @return the request id, which {@link Answer#ticket} repeats, or {@link #TRY_LATER} if too many gets are in flight.
     */
    public long submitUnorderedGet(final byte[] key)
    {
        return queueGet(key, false);
    }

    private long queueGet(final byte[] key, final boolean isAfterWrites)
    {
        connection.lock.acquireToSubmit();
        try
        {
            return connection.submitGet(Keys.checked(key), isAfterWrites);
        }
        finally
        {
            connection.lock.release();
        }
    }

    /**
     * Watches the changes of a range from now on: the watch includes every write that begins after this call has returned. Blocks
     * like a linearizable read. Needs format 4.
     *
     * @param range as for {@link #watch(Range, long)}.
     * @return the watch, which the caller should close.
     * @throws StoreException if the read fails, or as for {@link #watch(Range, long)}.
     */
    public Watch watch(final Range range)
    {
        final long timestamp = connection.withLock(() ->
        {
            final long present =
                connection.router.isSharded() ? ShardQueries.currentTimestamp(connection, range, true) : current().timestamp();
            ShardQueries.raiseClocks(connection, range, present);
            return present;
        });

        return watch(range, timestamp);
    }

    /**
     * Watches the changes of a range after a timestamp. This method does not wait for a replica; {@link Watch#poll} reports a
     * timestamp that is too old. Needs format 4.
     *
     * @param range     the keys to watch, without a limit; see {@link Range#key(String)} for a single key. With
     *                  {@link Range#keysOnly} the changes have no values.
     * @param timestamp the last timestamp to leave out: that of a view, of a write, or from {@link Watch#timestamp}.
     * @return the watch, which the caller should close.
     * @throws IllegalArgumentException if the range has a limit, or the timestamp is before 1975.
     * @throws StoreException with {@link Result#TOO_LARGE} if this client has 16,384 open watches.
     */
    public Watch watch(final Range range, final long timestamp)
    {
        if (Long.MAX_VALUE != range.limit)
        {
            throw new IllegalArgumentException("a watch has no end, so its range must not have a limit");
        }

        return connection.withLock(() -> connection.watch(range, Timestamps.checked(timestamp), ReadSubject.KEYS));
    }

    /**
     * Sends the submitted batches and gets, and delivers the available responses to the
     * {@linkplain Context#answerHandler answer handler}. Every other blocking call does the same as a side effect. Each
     * submission gets exactly one response; failures and timeouts are also delivered as responses. The call also ends when a
     * {@link Watch} of this client has received changes, so that one thread can wait for many watches.
     *
     * @param waitNs how long to wait for the first response, in nanoseconds; 0 to poll without waiting for one.
     * @return the number of responses delivered since the last call of this method, including those delivered during other calls.
     *         It may be 0 if the thread is interrupted.
     * @throws StoreException with {@link Result#NO_DRIVER} if an earlier call has lost the media driver.
     * @throws RuntimeException if the answer handler has thrown it, and no other call has reported it yet.
     */
    public int await(final long waitNs)
    {
        return connection.awaitResponses(waitNs);
    }

    /** Makes the current call of {@link #await} return, or else the next one. Never blocks, and may be called by any thread. */
    public void wakeUp()
    {
        connection.wakeUp();
    }

    /**
     * Describes why a submitted batch or get has failed, and what to do. Must not be called from the answer handler.
     *
     * @param answer a response of this client whose result is not {@link Result#DONE}.
     * @return the message that a blocking call would have thrown.
     */
    public String explain(final Answer answer)
    {
        return connection.toException(answer).getMessage();
    }

    /**
     * Tells to which shard this client would send a key now, which can be outdated while the key's range moves. Submitted batches
     * for one shard take effect in order. Blocks only while another thread uses the store.
     *
     * @param key the key.
     * @return an identifier that is equal for the keys of one shard; see {@link #ownerOf} for the shard's market.
     */
    public String routeOf(final byte[] key)
    {
        connection.lock.acquireUninterruptibly();
        try
        {
            final RangeMap<String> routes = connection.router.routes();

            return routes.value(1 == routes.size() ? 0 : routes.indexOf(key));
        }
        finally
        {
            connection.lock.release();
        }
    }

    /**
     * Returns the number of commands and gets in flight. Blocks only while another thread uses the store.
     *
     * @return the number of submissions whose responses have not been delivered.
     */
    public int inFlight()
    {
        connection.lock.acquireUninterruptibly();
        try
        {
            return connection.inFlight();
        }
        finally
        {
            connection.lock.release();
        }
    }

    /**
     * Runs a strictly serializable transaction with optimistic concurrency control, and blocks until it has committed. The body
     * is run again whenever something that it has read changes before the commit. After two such conflicts its keys are locked
     * while it runs, so that it gets its turn. See {@link Transaction} for an example.
     * <p>
     * If the body throws, nothing is written. Its exception is rethrown only once the store has confirmed that the data which the
     * body read was current. If the data was stale, the body is run again; if that cannot be established, this method throws
     * {@link StoreException}.
     *
     * @param body the transaction, run on the calling thread. It may run several times, so it should have no other side effects.
     * @return the commit timestamp; for a read-only transaction, a timestamp at which all of its reads were valid.
     * @throws StoreException with {@link Result#CONFLICT} if it still conflicts when the timeout expires, or with the result of
     *         any other failure.
     */
    public long transaction(final Consumer<Transaction> body)
    {
        return commitTransaction(body).timestamp();
    }

    /**
     * Runs a transaction like {@link #transaction}, and returns the whole response, which includes W and the sums of the adds.
     *
     * @param body the transaction, run on the calling thread. It may run several times, so it should have no other side effects.
     * @return the response, whose result is {@link Result#DONE}. Its W may be 0 if the transaction has written nothing.
     * @throws StoreException as for {@link #transaction}.
     */
    public Answer commitTransaction(final Consumer<Transaction> body)
    {
        return transactionRunner.run(body, body.getClass());
    }

    /**
     * Runs a transaction like {@link #transaction}, and returns a value computed by its body.
     * <pre>{@code
     * long id = store.compute((transaction) ->
     * {
     *     Item last = transaction.get("last-id");
     *     long next = null == last ? 1 : Long.parseLong(last.text()) + 1;
     *     transaction.put("last-id", Long.toString(next));
     *     return next;
     * });
     * }</pre>
     *
     * @param body the transaction, run on the calling thread. It may run several times, so it should have no other side effects.
     * @param <T>  the type of the value.
     * @return the value returned by the attempt that committed.
     * @throws StoreException as for {@link #transaction}.
     */
    public <T> T compute(final Function<Transaction, T> body)
    {
        final List<T> last = new ArrayList<>(Collections.nCopies(1, null));
        transactionRunner.run((transaction) -> last.set(0, body.apply(transaction)), body.getClass());

        return last.get(0);
    }

    /**
     * Raises the compaction limit on all replicas, and blocks until the versions that only earlier reads would need are removed.
     * The work is done in steps, between which other clients can write. Afterwards, reads below the limit fail with
     * {@link Result#COMPACTED}, and {@link #resend} cannot resolve earlier commands. A store also compacts automatically,
     * according to {@code belay.kv.NAME.history}.
     *
     * @param timestamp the new limit. The limit never decreases, and stays below the store's clock and every {@link Pin}, so
     *                  {@link Long#MAX_VALUE} discards all history that is not pinned.
     * @return a response whose {@link Answer#timestamp} is the resulting limit and whose {@link Answer#count} is the number of
     *         entries removed. In a sharded store they are the lowest limit and the total of all shards. The count is a lower
     *         bound: if the response to a step is lost, as in a failover, the step is repeated, and the up to 1,000 entries of
     *         its first execution are not counted. The compaction is complete nevertheless.
     * @throws StoreException if a step fails; calling this method again is safe.
     */
    public Answer compact(final long timestamp)
    {
        return new StoreCompaction(connection).run(timestamp);
    }

    /**
     * Requests the status of all known replicas. Waits up to one second for their responses, and up to one more for replicas that
     * are discovered through those responses. In a sharded store it covers the first shard; see {@link Shards#statistics}.
     *
     * @return a new map from node name (or address, if the name is unknown) to status. The value is null for a replica that did
     *         not respond.
     * @throws StoreException with {@link Result#NO_DRIVER} or {@link Result#INTERRUPTED}.
     */
    public Map<String, CopyStatus> status()
    {
        return connection.withLock(new ReplicaSurvey(connection, connection.first)::status);
    }

    /**
     * Requests the status, gauges and counters of all known replicas. Waits up to one second longer than {@link #status}.
     *
     * @return a new map like that of {@link #status}.
     * @throws StoreException with {@link Result#NO_DRIVER} or {@link Result#INTERRUPTED}.
     */
    public Map<String, ReplicaStatistics> statistics()
    {
        return connection.withLock(new ReplicaSurvey(connection, connection.first)::statistics);
    }

    /**
     * Tells where a key lives. Blocks like a linearizable read.
     *
     * @param key the key, 1 to 500 bytes; it need not have a value.
     * @return the shard that holds the key, and the node that owns that shard.
     * @throws StoreException with {@link Result#UNROUTABLE} if a partition rule rejects the key, or if the read fails.
     */
    public KeyOwner ownerOf(final byte[] key)
    {
        return connection.withLock(() ->
        {
            exists(key);
            final ShardConnection shard = connection.read.shard;
            final String node = new ReplicaSurvey(connection, shard).status().values().stream()
                .filter((replica) -> null != replica && replica.isOwner()).max(Comparator.comparingLong(CopyStatus::epoch))
                .map(CopyStatus::node).orElse("");

            return new KeyOwner(shard.market(), node);
        });
    }

    /**
     * Returns the operations that inspect and change the store's shards. Does not block.
     *
     * @return an object that uses this client's connection.
     */
    public Shards shards()
    {
        return new Shards(connection);
    }

    /**
     * Returns the maximum length of an encoded command. Blocks until the client is connected to the market's owner.
     *
     * @return the owner's {@code belay.frame.length.max}, in bytes.
     * @throws StoreException if no replica or no owner is reachable within the timeout.
     */
    public int commandLengthMax()
    {
        return connection.withLock(connection::commandLengthMax);
    }

    /**
     * Returns the format of the store, as far as this client knows. Blocks only while another thread uses the store.
     *
     * @return 3 for a store that version 0.2 has created and that is not {@linkplain #upgrade upgraded}, otherwise 4 or 5.
     */
    public int format()
    {
        return connection.withLock(connection::format);
    }

    /**
     * Switches the store to format 4, at one position in its log, and blocks until that is durable. First checks that the replica
     * of every node responds and supports that format. <b>This cannot be undone:</b> replicas of version 0.2 cannot serve the
     * store afterwards. Clients of that version keep working. Idempotent.
     *
     * @param nodesWithoutReplica the nodes that run no {@code belay kv serve}, and therefore need not respond.
     * @return a response whose {@link Answer#count} is 1 if this command has upgraded the store, and 0 if an earlier one has.
     * @throws IllegalArgumentException if a name is not that of a node.
     * @throws StoreException with {@link Result#NO_STORE} if a replica does not respond or runs an older version, in which case
     *         nothing was changed; or with the result of any other failure.
     */
    public Answer upgrade(final Set<String> nodesWithoutReplica)
    {
        return upgrade(StoreFormat.DEFAULT, nodesWithoutReplica);
    }

    /**
     * Like {@link #upgrade(Set)}, but to a given format. Format 5, in which no key expires early, needs version 0.4 for all nodes
     * and replicas. The shards are switched one after the other; after a failure, call this method again.
     *
     * @param format              4 or 5. A store that has a later format keeps it.
     * @param nodesWithoutReplica the nodes that run no {@code belay kv serve}, and therefore need not respond.
     * @return the response of the first shard, which is switched last.
     * @throws IllegalArgumentException if the format is not supported, or a name is not that of a node.
     * @throws StoreException as for {@link #upgrade(Set)}, or with {@link Result#CONFLICT} while a range is moving.
     */
    public Answer upgrade(final int format, final Set<String> nodesWithoutReplica)
    {
        return connection.withLock(() ->
        {
            final Answer answer = connection.requireDone(StoreUpgrade.run(connection, format, nodesWithoutReplica));
            connection.first.onUpgraded(format);

            return answer;
        });
    }

    private Answer send(final Batch batch)
    {
        return connection.call(batch, 0);
    }

    private Answer requireDoneOrUnmet(final Answer answer)
    {
        final boolean isUnmet = Result.CONFLICT == answer.result() || Result.OUT_OF_BOUNDS == answer.result();

        return isUnmet ? answer : connection.requireDone(answer);
    }

    /**
     * Closes the client without waiting for responses. Each command in flight completes with {@link Result#UNKNOWN} if it may
     * have been sent, and otherwise with {@link Result#NO_OWNER}. Calls blocked in other threads end too. Idempotent.
     *
     * @throws IllegalStateException if called from the answer handler, or if another thread's call or answer handler does not
     *         return within 5 s.
     * @throws RuntimeException if the answer handler has thrown it, and no other call has reported it yet. The client is closed.
     */
    @Override
    public void close()
    {
        connection.close();
    }

    /**
     * The settings for {@link BelayStore#connect}, which copies them. Only the name of the store is required. Not thread-safe.
     * <pre>{@code
     * // A client on a machine that runs no node.
     * BelayStore.Context context = new BelayStore.Context("risk")
     *     .remote("10.0.0.7:20130")
     *     .remote("10.0.0.8:20130")
     *     .timeoutNs(TimeUnit.SECONDS.toNanos(10));
     * }</pre>
     */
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
        ErrorHandler errorHandler = Loggers.debugHandler(BelayStore.class);

        /**
         * Creates a context with default settings.
         *
         * @param store the name of the store: NAME in {@code belay.kv.NAME.markets}.
         * @throws IllegalArgumentException unless the name consists of 1 to 32 letters, digits, underscores or hyphens.
         */
        public Context(final String store)
        {
            if (!StoreStreams.isName(store))
            {
                throw new IllegalArgumentException("invalid store name '" + store + "': " + StoreStreams.NAME_RULE);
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
         * Sets the directory of the media driver that the node uses. The default is Aeron's default directory.
         *
         * @param name the path of the directory, or null for the default.
         * @return this context.
         */
        public Context aeronDirectoryName(final String name)
        {
            aeronDirectoryName = name;
            return this;
        }

        /**
         * Pins the client to one replica, which then serves all of its reads and responses. By default the client uses the
         * replica on the owner's node, or another replica while the owner's is unavailable. A standby's replica learns of the
         * latest write up to 0.1 s later than the owner's.
         *
         * @param node the name of the replica's node, or null for the default.
         * @return this context.
         */
        public Context copy(final String node)
        {
            copy = node;
            return this;
        }

        /**
         * Sets whether the client may connect to other machines, so that it can follow the owner after a failover. It learns
         * their addresses from the local replica: {@code belay.node.NAME.kv} for reads and responses, and
         * {@code belay.node.NAME.clients} for appends.
         *
         * @param isAllowed true to allow remote connections; the default is false.
         * @return this context.
         */
        public Context remote(final boolean isAllowed)
        {
            isRemote = isAllowed;
            return this;
        }

        /**
         * Adds the address of a replica, for a client on a machine that has none, and allows remote connections. The client
         * discovers the other replicas through it. May be called several times. If no media driver is running and no directory is
         * set, the client launches an embedded driver.
         *
         * @param address the replica's {@code belay.node.NAME.kv}, as {@code host:port}.
         * @return this context.
         * @throws IllegalArgumentException if the address is not of that form.
         */
        public Context remote(final String address)
        {
            if (!HostAddress.isEndpoint(address))
            {
                throw new IllegalArgumentException(
                    "invalid store address '" + address + "': specify its host and port, as in 10.0.0.7:20130");
            }

            addresses.add(address);

            return remote(true);
        }

        /**
         * Sets the shared secret for encrypted links, as {@link BelayClient.Context#link} does. Applies only to a remote client.
         *
         * @param config the link settings, or null (the default) to use the system property {@code belay.link.secret.file} or the
         *               environment variable {@code BELAY_LINK_SECRET_FILE}.
         * @return this context.
         */
        public Context link(final LinkConfig config)
        {
            link = config;
            return this;
        }

        /**
         * Sets the timeout of operations. It applies separately to each read request, to the wait until a command can be sent, to
         * the wait for its response, and to the retries of a transaction.
         *
         * @param ns the timeout in nanoseconds; the default is 30 s.
         * @return this context.
         * @throws IllegalArgumentException if the timeout is not positive.
         */
        public Context timeoutNs(final long ns)
        {
            timeoutNs = positive(ns);
            return this;
        }

        /**
         * Sets how long {@link BelayStore#connect} waits for the media driver, and then again for a replica.
         *
         * @param ns the timeout in nanoseconds; the default is 5 s.
         * @return this context.
         * @throws IllegalArgumentException if the timeout is not positive.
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
         * Sets the handler for the responses to {@link BelayStore#submit} and {@link BelayStore#submitGet}. By default they
         * are discarded.
         * The handler runs on whichever thread is calling the store, with the store's lock held, and must not call the store. Its
         * {@link Answer} is valid only until it returns.
         * <p>
         * If the handler throws, the other responses are still delivered, and a blocking write or a transaction still returns its
         * own result. The current or next {@link BelayStore#await} or blocking read, or else {@link BelayStore#close}, throws the
         * exception. Until then, further exceptions are logged as warnings.
         *
         * @param handler the handler; not null.
         * @return this context.
         */
        public Context answerHandler(final Consumer<Answer> handler)
        {
            answerHandler = Objects.requireNonNull(handler, "handler");
            return this;
        }

        /**
         * Sets the handler for asynchronous transport errors. By default they are logged at DEBUG. The handler
         * may run on any thread.
         *
         * @param handler the handler; not null.
         * @return this context.
         */
        public Context errorHandler(final ErrorHandler handler)
        {
            errorHandler = Objects.requireNonNull(handler, "handler");
            return this;
        }
    }
}
