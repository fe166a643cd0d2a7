package io.belay.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * The response to a command: its {@link Result}, its commit timestamp, and details of a failure.
 * <p>
 * An instance returned by a method of {@link BelayStore} belongs to the caller and does not change. The instance passed to the
 * {@linkplain BelayStore.Context#answerHandler answer handler} is reused for the next response, so it is valid only during that
 * call; use {@link #copy} to retain it. Not thread-safe.
 */
public final class Answer
{
    private static final byte[] NO_KEY = {};

    private long ticket;
    private Result result = Result.UNKNOWN;
    private long timestamp;
    private long count;
    private byte[] key = NO_KEY;
    private byte[] command;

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

        return this;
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
        return new Answer().reset(ticket, result, timestamp, count).key(key).command(command);
    }

    /**
     * Returns the request id that matches this response to a submitted batch.
     *
     * @return the value that {@link BelayStore#submit} returned for the command.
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
     * of the rejection, and for {@link BelayStore#compact} it is the compaction limit.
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
     *         the limit was exceeded; otherwise an empty array.
     */
    public byte[] key()
    {
        return key;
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
