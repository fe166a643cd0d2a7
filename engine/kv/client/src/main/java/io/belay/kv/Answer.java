package io.belay.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.belay.kv.wire.StoreFormat;
import io.belay.support.api.PublicApi;

import java.util.Arrays;
import java.util.Objects;

/**
 * The response to a command or to a {@linkplain BelayStore#submitGet submitted read}: its {@link Result}, its timestamp, and
 * details of a failure.
 * <p>
 * An instance returned by a method of {@link BelayStore} belongs to the caller and does not change. The instance passed to the
 * {@linkplain BelayStore.Context#answerHandler answer handler} is reused for the next response, so it is valid only during that
 * call; use {@link #copy} to retain it. Not thread-safe.
 */
@PublicApi
public final class Answer
{
    private static final byte[] NO_KEY = {};
    private static final long[] NO_SUMS = {};

    /** The shard that has responded, or that the command was waiting for. */
    String shard = StoreFormat.FIRST_SHARD;
    /** Whether the command has changed nothing and must be sent to another shard. The result is then CONFLICT. */
    boolean isRedirected;
    private long ticket;
    private Result result = Result.UNKNOWN;
    private long timestamp;
    private long count;
    private byte[] key = NO_KEY;
    private byte[] command;
    private int w;
    private long txid;
    private long[] sums = NO_SUMS;
    private int sumCount;
    private Item item;
    private StoreLock lock;

    Answer()
    {
    }

    Answer reset(final long newTicket, final Result newResult, final long newTimestamp, final long newCount)
    {
        ticket = newTicket;
        result = newResult;
        timestamp = newTimestamp;
        count = newCount;
        key = NO_KEY;
        command = null;
        w = 0;
        txid = 0;
        sumCount = 0;
        item = null;
        lock = null;
        isRedirected = false;

        return this;
    }

    /** Makes this response equal to another one. */
    Answer set(final Answer other)
    {
        reset(other.ticket, other.result, other.timestamp, other.count).key(other.key).command(other.command).w(other.w)
            .txid(other.txid).item(other.item).lock(other.lock);
        shard = other.shard;
        isRedirected = other.isRedirected;
        for (int i = 0; i < other.sumCount; i++)
        {
            addSum(other.sums[i]);
        }

        return this;
    }

    Answer ticket(final long newTicket)
    {
        ticket = newTicket;
        return this;
    }

    Answer lock(final StoreLock blockingLock)
    {
        lock = blockingLock;
        return this;
    }

    Answer w(final int nodes)
    {
        w = nodes;
        return this;
    }

    Answer txid(final long acknowledged)
    {
        txid = acknowledged;
        return this;
    }

    Answer item(final Item found)
    {
        item = found;
        return this;
    }

    void addSum(final long sum)
    {
        sums = sumCount < sums.length ? sums : Arrays.copyOf(sums, 2 * sumCount + 1);
        sums[sumCount++] = sum;
    }

    Answer key(final byte[] bytes)
    {
        key = bytes;
        return this;
    }

    Answer command(final byte[] bytes)
    {
        command = bytes;
        return this;
    }

    /**
     * Copies this response, so that it can be retained after the answer handler has returned.
     *
     * @return a copy that does not change.
     */
    public Answer copy()
    {
        return new Answer().set(this);
    }

    /**
     * Returns the request id that matches this response to a submitted batch.
     *
     * @return the value that {@link BelayStore#submit} or {@link BelayStore#submitGet} returned.
     */
    public long ticket()
    {
        return ticket;
    }

    /**
     * Returns the outcome of the command.
     *
     * @return the result; never null.
     */
    public Result result()
    {
        return result;
    }

    /**
     * Returns whether the command was applied.
     *
     * @return true if the result is {@link Result#DONE}. False does not prove the opposite: see {@link Result#UNKNOWN}.
     */
    public boolean isDone()
    {
        return Result.DONE == result;
    }

    /**
     * Returns the commit timestamp, which all versions written by the command share. For a rejected command it is the timestamp
     * of the rejection, for a read the timestamp at which it read, and for {@link BelayStore#compact} the compaction limit.
     *
     * @return the timestamp, or 0 if no replica has responded.
     */
    public long timestamp()
    {
        return timestamp;
    }

    /**
     * Returns the number of writes that took effect. Deleting a key that has no value, or changing its TTL, does not count. For
     * {@link BelayStore#compact} it is the number of entries removed.
     *
     * @return the number of writes or removed entries.
     */
    public long count()
    {
        return count;
    }

    /**
     * Returns the key that caused the command to be rejected.
     *
     * @return for {@link Result#CONFLICT}, the first key found to have changed; for {@link Result#TOO_LARGE}, the key at which
     *         the limit was exceeded; for a rejected add, its key; otherwise an empty array.
     */
    public byte[] key()
    {
        return key;
    }

    /**
     * Returns W, the number of nodes that had fsynced the command when it was acknowledged. If the owner fails before it has said
     * so, the result is 1, which is certain.
     *
     * @return for a command that is {@link Result#DONE}, 2, or 1 while the market runs degraded; otherwise 0.
     */
    public int w()
    {
        return w;
    }

    /**
     * Returns the txid of the last frame that has carried the command. A replica whose {@link CopyStatus#txid} has reached it has
     * applied the command. In a sharded store it belongs to the market of the shard with the command's lowest key.
     *
     * @return the txid; 0 unless the command is {@link Result#DONE}, and if the owner has failed before it acknowledged the
     *         frame.
     */
    public long txid()
    {
        return txid;
    }

    /**
     * Returns the result of the command's first add; the same as {@code sum(0)}.
     *
     * @return the key's new value, or its unchanged value if the result is {@link Result#OUT_OF_BOUNDS}.
     * @throws IndexOutOfBoundsException if the response has no sum.
     */
    public long sum()
    {
        return sum(0);
    }

    /**
     * Returns the result of one add. If the result is {@link Result#OUT_OF_BOUNDS} or {@link Result#OVERFLOW}, there is only the
     * index 0, with the value to which the rejected add would have added.
     *
     * @param index the position among the adds of the batch, from 0.
     * @return the value of the key after that add.
     * @throws IndexOutOfBoundsException if the response has no such sum.
     */
    public long sum(final int index)
    {
        return sums[Objects.checkIndex(index, sumCount)];
    }

    /**
     * Returns the number of {@linkplain #sum(int) sums}.
     *
     * @return the number of adds of a command that is {@link Result#DONE}; 1 if an add exceeded a bound or overflowed; else 0.
     */
    public int sumCount()
    {
        return sumCount;
    }

    /**
     * Returns what a {@linkplain BelayStore#submitGet submitted read} has found. The item belongs to the caller. Check
     * {@link #isDone} first: only then does null mean that the key has no value.
     *
     * @return the item, or null.
     */
    public Item item()
    {
        return item;
    }

    /**
     * Returns the lock that has blocked the command or the read.
     *
     * @return the lock if the result is {@link Result#LOCKED} and the cause is a transaction, otherwise null.
     */
    public StoreLock lock()
    {
        return lock;
    }

    /**
     * Returns the encoded command, which {@link BelayStore#resend} accepts in this or any other process.
     *
     * @return the command if the result is {@link Result#UNKNOWN}, otherwise null.
     */
    public byte[] command()
    {
        return command;
    }

    @Override
    public String toString()
    {
        return result + " timestamp=" + timestamp + " count=" + count + (0 == key.length ? "" : " key=" + new String(key, UTF_8));
    }
}
