package io.belay.runner;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.belay.sbe.runner.MessageHeaderEncoder;
import io.belay.sbe.runner.RunnerMessageEncoder;
import io.belay.sbe.runner.SessionCode;
import io.belay.support.api.PublicApi;
import io.belay.wire.Crc32c;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;

/**
 * The position in the log at which a command or a timer is being applied, and the effects that the state machine may have there.
 * Valid only during the call of the {@link StateMachine} that receives it; the methods with effects throw an
 * {@link IllegalStateException} at any other time. No method blocks or meets back pressure, and all bytes are copied.
 */
@PublicApi
public final class Step
{
    /** The maximum length of an output in bytes. {@link #outputLengthMax()} may be lower. */
    public static final int OUTPUT_LENGTH_MAX = 1 << 20;

    /** The sessions that the state machine has closed, and of whose end it has yet to learn. */
    final Queue<Sender> terminated = new ArrayDeque<>();
    /** Receives a description of each message and timer, for tools and tests; otherwise null. */
    Consumer<String> trace;

    private final ReplicatedState state;
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final RunnerMessageEncoder message = new RunnerMessageEncoder();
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
     * Returns the log's time, which is the same at every replica and never decreases. It is the wall clock of the market's owner.
     * It follows a step of that clock only after a minute, and runs 10 % slower while it is ahead.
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
     * @throws IllegalStateException outside {@link StateMachine#onCommand}.
     */
    public void reply(final DirectBuffer buffer, final int offset, final int length)
    {
        requireActive();
        if (!hasCommand)
        {
            throw new IllegalStateException("only a command has a sender to reply to: send a message or publish an output");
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
     * @param length its length in bytes, at most {@link #outputLengthMax()}.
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

        Arguments.length(length, state.outputLengthMax, "an output");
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
     * Returns the maximum length of an output.
     *
     * @return {@code belay.frame.length.max} of the primary's node, up to {@link #OUTPUT_LENGTH_MAX}.
     */
    public int outputLengthMax()
    {
        return state.outputLengthMax;
    }

    /**
     * Sends a message to a gateway, such as the fill of a resting order. It arrives exactly once, and in order with that
     * gateway's replies; the reply to the current command comes first. If the gateway has no open session, it gets the message
     * when it connects again. The result is the same at every replica.
     *
     * @param gateway the gateway's name.
     * @param buffer  contains the message.
     * @param offset  the index of its first byte.
     * @param length  its length in bytes.
     * @return false if nothing is sent, because the gateway is unknown, has no {@linkplain Gateway.Context#messageHandler
     *         message handler}, or has a full backlog of messages.
     * @throws IllegalArgumentException if the message is longer than {@link Message#LENGTH_MAX}.
     */
    public boolean send(final String gateway, final DirectBuffer buffer, final int offset, final int length)
    {
        requireActive();
        final Sender receiver = state.gateways.find(gateway);

        return enqueue(null == receiver || receiver.name.isEmpty() ? null : receiver, buffer, offset, length);
    }

    /**
     * Sends a message, as {@link #send(String, DirectBuffer, int, int)} does.
     *
     * @param gateway the gateway's name.
     * @param bytes   the message.
     * @return whether the message was accepted.
     */
    public boolean send(final String gateway, final byte[] bytes)
    {
        array.wrap(bytes);

        return send(gateway, array, 0, bytes.length);
    }

    /**
     * Sends a message, as {@link #send(String, DirectBuffer, int, int)} does. Allocates.
     *
     * @param gateway the gateway's name.
     * @param text    the message, which is encoded as UTF-8.
     * @return whether the message was accepted.
     */
    public boolean send(final String gateway, final String text)
    {
        return send(gateway, text.getBytes(UTF_8));
    }

    /**
     * Sends a message as {@link #send(String, DirectBuffer, int, int)} does, to an open session. Its gateway needs no name.
     *
     * @param session the session's {@linkplain Session#id id}.
     * @param buffer  contains the message.
     * @param offset  the index of its first byte.
     * @param length  its length in bytes.
     * @return whether the message was accepted; false also if the session is unknown or has ended.
     */
    public boolean send(final long session, final DirectBuffer buffer, final int offset, final int length)
    {
        requireActive();

        return enqueue(findOpen(session), buffer, offset, length);
    }

    /**
     * Sends a message, as {@link #send(long, DirectBuffer, int, int)} does.
     *
     * @param session the session's id.
     * @param bytes   the message.
     * @return whether the message was accepted.
     */
    public boolean send(final long session, final byte[] bytes)
    {
        array.wrap(bytes);

        return send(session, array, 0, bytes.length);
    }

    /**
     * Sends a message, as {@link #send(long, DirectBuffer, int, int)} does. Allocates.
     *
     * @param session the session's id.
     * @param text    the message, which is encoded as UTF-8.
     * @return whether the message was accepted.
     */
    public boolean send(final long session, final String text)
    {
        return send(session, text.getBytes(UTF_8));
    }

    private Sender findOpen(final long session)
    {
        final Sender sender = state.gateways.findSession(session);

        return null != sender && sender.isOpen() && state.isUpgraded() ? sender : null;
    }

    private boolean enqueue(final Sender receiver, final DirectBuffer buffer, final int offset, final int length)
    {
        Arguments.length(length, Message.LENGTH_MAX, "a message");
        buffer.boundsCheck(offset, length);
        final int recordLength = Sender.MESSAGE_HEADER_LENGTH + length;
        final int target =
            null == receiver || !receiver.receivesMessages ? -1 : state.gateways.reserveMessage(receiver, recordLength);
        if (null != trace)
        {
            trace.accept((target < 0 ? "refused " : "") + "message to " +
                (null == receiver ? "an unknown session" : LogText.of(receiver.session)) + ": " +
                LogText.of(buffer, offset, length));
        }

        if (target >= 0)
        {
            final RecordQueue messages = receiver.messages;
            message.wrapAndApplyHeader(messages.writableBuffer(), target, header).number(messages.last())
                .afterSequence(Math.max(receiver.received, receiver.replies.last())).epoch(state.epoch).txid(state.txid)
                .putBytes(buffer, offset, length);
            state.addToDigest(receiver.session.id());
            state.addToDigest(crc.compute(messages.buffer(), target, recordLength));
        }

        return target >= 0;
    }

    /**
     * Ends a session. Its gateway still receives the replies and messages so far, and no later command of it is applied.
     * {@link StateMachine#onSessionClose} is called after the current call has returned.
     *
     * @param session the session, of which only the id counts.
     * @return false if the session is unknown or has ended.
     */
    public boolean close(final Session session)
    {
        requireActive();
        final Sender sender = findOpen(session.id());
        if (null != sender)
        {
            sender.code = SessionCode.TERMINATED;
            terminated.add(sender);
            state.addToDigest(session.id());
        }

        return null != sender;
    }

    /**
     * Schedules a timer, or moves the one that has this id. It fires once, at the first frame whose {@linkplain #timeMs time} has
     * reached the deadline, before that frame's command. Timers fire in the order of their deadlines, and then of their ids. For
     * a timeout, which must not depend on the wall clock, use {@link #scheduleAfter}.
     *
     * @param id         any number.
     * @param deadlineMs the deadline in milliseconds since the Unix epoch.
     */
    public void schedule(final long id, final long deadlineMs)
    {
        requireActive();
        state.addToDigest(id);
        state.addToDigest(deadlineMs);
        state.delays.cancel(id);
        state.timers.schedule(id, deadlineMs);
        if (null != trace)
        {
            trace.accept("schedule timer " + id + " at " + Instant.ofEpochMilli(deadlineMs));
        }
    }

    /**
     * Schedules a timer with a delay, or moves the one that has this id. The delay is measured with monotonic clocks, so the
     * timer never fires early, whatever happens to wall clocks or owners. It is normally late by at most 5 % of the delay, up to
     * half a second, plus 2 ms and an fsync. Time during which no replica runs is not counted.
     *
     * @param id      any number. Both kinds of timer share the ids.
     * @param delayMs the delay in milliseconds. A negative one counts as 0.
     */
    public void scheduleAfter(final long id, final long delayMs)
    {
        requireActive();
        final long boundedMs = Math.max(0, Math.min(delayMs, LogClock.MS_MAX));
        if (!state.isUpgraded())
        {
            schedule(id, timeMs() + boundedMs);
            return;
        }

        state.addToDigest(id);
        state.addToDigest(~boundedMs);
        state.timers.cancel(id);
        state.delays.schedule(id, boundedMs, state.txid);
        if (null != trace)
        {
            trace.accept("schedule timer " + id + " after " + boundedMs + " ms");
        }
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
        if (null != trace)
        {
            trace.accept("cancel timer " + id);
        }

        return state.timers.cancel(id) || state.delays.cancel(id);
    }

    private void requireActive()
    {
        if (Thread.currentThread() != thread)
        {
            throw new IllegalStateException("a Step may be used only during the call that receives it, and on its thread");
        }
    }
}
