package io.belay.runner;

import io.belay.client.log.LogAppender;
import io.belay.sbe.runner.MessageHeaderEncoder;
import io.belay.sbe.runner.RunnerTimeoutEncoder;
import io.belay.wire.Entry;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.concurrent.TimeUnit;

/** Lets the primary close the sessions whose gateways are silent. Time in which it could not have heard them is not counted. */
final class SessionTimeouts
{
    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private final ReplicatedState state;
    private final LogAppender log;
    private final UnsafeBuffer frame = new UnsafeBuffer(new byte[Entry.HEADER_LENGTH + RunnerTimeoutEncoder.BLOCK_LENGTH]);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final RunnerTimeoutEncoder timeout = new RunnerTimeoutEncoder();
    private long checkedNs;

    SessionTimeouts(final ReplicatedState state, final LogAppender log)
    {
        this.state = state;
        this.log = log;
    }

    /** Gives every session its full timeout again. */
    void restart(final long nowNs)
    {
        checkedNs = nowNs;
        for (int i = 0; i < state.gateways.size(); i++)
        {
            state.gateways.get(i).silentNs = 0;
        }
    }

    /** @param isCommitting whether the primary's ticks are committed. Otherwise it may be the one that is cut off. */
    void doWork(final boolean isCommitting, final long nowNs)
    {
        if (nowNs - checkedNs < INTERVAL_NS)
        {
            return;
        }

        final long elapsedNs = Math.min(nowNs - checkedNs, 2 * INTERVAL_NS);
        checkedNs = nowNs;
        for (int i = 0; i < state.gateways.size(); i++)
        {
            final Sender sender = state.gateways.get(i);
            // The first interval is left out, because the gateway may have been heard at its very end.
            sender.silentNs = !isCommitting ? 0 : 0 == sender.silentNs ? 1 : sender.silentNs + elapsedNs;
            if (sender.isOpen() && sender.timeoutMs > 0 && sender.silentNs >= TimeUnit.MILLISECONDS.toNanos(sender.timeoutMs))
            {
                sender.silentNs -= RETRY_NS;
                log.append(frame, timeout.wrapAndApplyHeader(frame, 0, header).term(state.term).session(sender.session.id())
                    .usedTxid(sender.usedTxid).limit());
            }
        }
    }
}
