package io.belay.runner;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.belay.support.api.PublicApi;
import io.belay.wire.Crc32c;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The position in the log at which a command or a timer is being applied, and the effects that the state machine may have there.
 * Valid only during {@link StateMachine#onCommand} and {@link StateMachine#onTimer}; the methods with effects throw an
 * {@link IllegalStateException} at any other time. No method blocks or meets back pressure, and all bytes are copied.
 */
@PublicApi
public final class Step
{
    /** The maximum length of an output in bytes. The nodes' {@code belay.frame.length.max} may be lower. */
    public static final int OUTPUT_LENGTH_MAX = 1 << 20;

    private final ReplicatedState state;
    private final boolean mayPublish;
    private final Crc32c crc = new Crc32c();
    private final UnsafeBuffer reply = new UnsafeBuffer(new byte[Reply.LENGTH_MAX]);
    private final UnsafeBuffer array = new UnsafeBuffer(new byte[0]);
    private int replyLength;
    private boolean hasCommand;
    private Thread thread;

    Step(final ReplicatedState state, final boolean mayPublish)
    {
        this.state = state;
        this.mayPublish = mayPublish;
    }

    void begin(final boolean isCommand)
    {
        thread = Thread.currentThread();
        hasCommand = isCommand;
        replyLength = 0;
    }

    void end()
    {
        thread = null;
    }

    DirectBuffer replyBuffer()
    {
        return reply;
    }

    /** Returns the length of the last command's reply. If that is above the maximum, the bytes were not kept. */
    int replyLength()
    {
        return replyLength;
    }

    /**
     * Returns the position in the log. Timers share the txid of the frame before which they fire.
     *
     * @return the txid of the current frame. Txids increase, but have gaps where the runner has frames of its own.
     */
    public long txid()
    {
        return state.txid;
    }

    /**
     * Returns the log's time, which is the same at every replica and never decreases. It is the wall clock of the market's owner,
     * except that it may be up to 3 s ahead after a change of owner.
     *
     * @return milliseconds since the Unix epoch.
     */
    public long timeMs()
    {
        return state.timeMs();
    }

    /**
     * Returns the version of the application whose behaviour applies at this position. An upgraded application uses it to apply
     * older commands as the older version did.
     *
     * @return the highest {@linkplain Replica.Context#version version} that any primary has had up to here.
     */
    public int version()
    {
        return state.version;
    }

    /**
     * Sets the reply to the current command, and replaces any earlier one. Without a call, the reply is empty. If it is longer
     * than {@link Reply#LENGTH_MAX}, the sender gets {@link Reply.Code#REPLY_TOO_LONG} instead.
     *
     * @param buffer contains the reply.
     * @param offset the index of its first byte.
     * @param length its length in bytes.
     * @throws IllegalStateException during a timer, which has no sender.
     */
    public void reply(final DirectBuffer buffer, final int offset, final int length)
    {
        requireActive();
        if (!hasCommand)
        {
            throw new IllegalStateException("a timer has no sender to reply to: publish an output instead");
        }

        buffer.boundsCheck(offset, length);
        replyLength = length;
        if (length <= Reply.LENGTH_MAX)
        {
            reply.putBytes(0, buffer, offset, length);
        }
    }

    /**
     * Sets the reply, as {@link #reply(DirectBuffer, int, int)} does.
     *
     * @param bytes the reply.
     */
    public void reply(final byte[] bytes)
    {
        array.wrap(bytes);
        reply(array, 0, bytes.length);
    }

    /**
     * Sets the reply, as {@link #reply(DirectBuffer, int, int)} does. Allocates.
     *
     * @param text the reply, which is encoded as UTF-8.
     */
    public void reply(final String text)
    {
        reply(text.getBytes(UTF_8));
    }

    /**
     * Publishes an event, such as a trade. It becomes one frame of the {@linkplain Replica.Context#outputMarket output market},
     * exactly once and in order. That happens asynchronously, so the reply may arrive first.
     *
     * @param buffer contains the event.
     * @param offset the index of its first byte.
     * @param length its length in bytes, at most {@link #OUTPUT_LENGTH_MAX}.
     * @throws IllegalArgumentException if the event is too long.
     * @throws IllegalStateException if the replica has no output market.
     */
    public void publish(final DirectBuffer buffer, final int offset, final int length)
    {
        requireActive();
        if (!mayPublish)
        {
            throw new IllegalStateException("the replica has no output market: set Replica.Context.outputMarket");
        }

        if (length > OUTPUT_LENGTH_MAX)
        {
            throw new IllegalArgumentException(
                "an output of " + length + " bytes is longer than the maximum of " + OUTPUT_LENGTH_MAX + ": split it");
        }

        state.addToDigest(crc.compute(buffer, offset, length));
        state.outputs.add(buffer, offset, length);
    }

    /**
     * Publishes an event, as {@link #publish(DirectBuffer, int, int)} does.
     *
     * @param bytes the event.
     */
    public void publish(final byte[] bytes)
    {
        array.wrap(bytes);
        publish(array, 0, bytes.length);
    }

    /**
     * Publishes an event, as {@link #publish(DirectBuffer, int, int)} does. Allocates.
     *
     * @param text the event, which is encoded as UTF-8.
     */
    public void publish(final String text)
    {
        publish(text.getBytes(UTF_8));
    }

    /**
     * Schedules a timer, or moves the one that has this id. It fires once, at the first frame whose {@linkplain #timeMs time} has
     * reached the deadline, before that frame's command. Timers fire in the order of their deadlines, and then of their ids. At
     * most 1,024 fire at one frame; the others follow at the next frames.
     *
     * @param id         any number.
     * @param deadlineMs the deadline in milliseconds since the Unix epoch, normally {@link #timeMs()} plus a delay.
     */
    public void schedule(final long id, final long deadlineMs)
    {
        requireActive();
        state.addToDigest(id);
        state.addToDigest(deadlineMs);
        state.timers.schedule(id, deadlineMs);
    }

    /**
     * Cancels a timer. It does not fire afterwards, even if it is already due.
     *
     * @param id the timer's id.
     * @return false if no such timer was scheduled.
     */
    public boolean cancel(final long id)
    {
        requireActive();
        state.addToDigest(~id);

        return state.timers.cancel(id);
    }

    private void requireActive()
    {
        if (Thread.currentThread() != thread)
        {
            throw new IllegalStateException("a Step may be used only during onCommand or onTimer, and only on their thread");
        }
    }
}
