package io.belay.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

/** What became of a command. What a handler is given is used again for the next answer: keep a {@link #copy}. */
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

    Answer begin(final long ofTicket, final Result end, final long at, final long changed)
    {
        ticket = ofTicket;
        result = end;
        timestamp = at;
        count = changed;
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
     * @return a copy that stays as it is.
     */
    public Answer copy()
    {
        return new Answer().begin(ticket, result, timestamp, count).key(key).command(command);
    }

    /**
     * @return what {@link BelayStore#submit} has returned for the command.
     */
    public long ticket()
    {
        return ticket;
    }

    /**
     * @return how it has ended.
     */
    public Result result()
    {
        return result;
    }

    /**
     * @return whether it is applied.
     */
    public boolean isDone()
    {
        return Result.DONE == result;
    }

    /**
     * @return the commit timestamp, which is that of all versions it has written; 0 when no copy has answered.
     */
    public long timestamp()
    {
        return timestamp;
    }

    /**
     * @return how many writes took effect: a delete or an expiry of a key that is not there takes none.
     */
    public long count()
    {
        return count;
    }

    /**
     * @return with CONFLICT the first key that has changed, with TOO_LARGE the one at which it was too much; else empty.
     */
    public byte[] key()
    {
        return key;
    }

    /**
     * @return with UNKNOWN what {@link BelayStore#resend} needs, also in another process; else null.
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
