package io.belay.runner;

import io.belay.client.Market;
import io.belay.client.log.LogAppender;
import io.belay.sbe.runner.MessageHeaderEncoder;
import io.belay.sbe.runner.RunnerConfirmEncoder;
import io.belay.sbe.runner.RunnerMessageDecoder;
import io.belay.wire.Entry;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.concurrent.TimeUnit;

/** Delivers a gateway's messages once and in order, and confirms them in the log, so that the replicas can discard them. */
final class MessageReceiver
{
    private static final int CONFIRM_BYTES = GatewayTable.BACKLOG_BYTES_MIN / 4;
    private static final long CONFIRM_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final MessageHandler handler;
    private final LogAppender log;
    private final Message message = new Message();
    private final UnsafeBuffer frame = new UnsafeBuffer(new byte[Entry.HEADER_LENGTH + RunnerConfirmEncoder.BLOCK_LENGTH]);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final RunnerConfirmEncoder confirm = new RunnerConfirmEncoder();
    private long last;
    /** A message whose handler has thrown is confirmed only with a later one, so a gateway that then ends gets it again. */
    private long handled;
    private long confirmed;
    private long unconfirmedBytes;
    private long confirmedNs;

    /** @param handler null if the gateway receives no messages. */
    MessageReceiver(final MessageHandler handler, final LogAppender log)
    {
        this.handler = handler;
        this.log = log;
    }

    /** Returns the number of the last message that was delivered, in this session or an earlier one. */
    long last()
    {
        return last;
    }

    /** Takes note of what the primary reports as confirmed. The first report is where the session starts. */
    void onConfirmed(final long number)
    {
        confirmed = number;
        last = Math.max(last, number);
        handled = Math.max(handled, number);
    }

    /** Returns false for a duplicate, and if an earlier message or reply was lost. The primary then sends them again. */
    boolean isNext(final RunnerMessageDecoder received, final long answered)
    {
        return null != handler && received.number() == last + 1 && received.afterSequence() <= answered;
    }

    void deliver(final RunnerMessageDecoder received)
    {
        last++;
        unconfirmedBytes += Sender.MESSAGE_HEADER_LENGTH + message.wrap(received).length();
        handler.onMessage(message);
        handled = last;
    }

    void confirmIfDue(final long session, final long nowNs)
    {
        final boolean isDue = unconfirmedBytes >= CONFIRM_BYTES || nowNs - confirmedNs >= CONFIRM_NS;
        if (confirmed == handled || (isDue && Market.TRY_LATER != confirm(session, false)))
        {
            confirmedNs = nowNs;
            unconfirmedBytes = 0;
        }
    }

    /** Returns the sequence of the append, or {@link Market#TRY_LATER}. */
    long confirm(final long session, final boolean closes)
    {
        return log.append(frame, confirm.wrapAndApplyHeader(frame, 0, header).session(session).lastMessage(handled)
            .closes(RunnerMessages.flag(closes)).limit());
    }
}
