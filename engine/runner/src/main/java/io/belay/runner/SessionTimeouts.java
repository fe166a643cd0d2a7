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
    /** After this time without a commit, healthy gateways may have to connect again. */
    private static final long OUTAGE_NS = TimeUnit.SECONDS.toNanos(3);

    private final ReplicatedState state;
    private final LogAppender log;
    private final UnsafeBuffer frame = new UnsafeBuffer(new byte[Entry.HEADER_LENGTH + RunnerTimeoutEncoder.BLOCK_LENGTH]);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final RunnerTimeoutEncoder timeout = new RunnerTimeoutEncoder();
    private long checkedNs;
    /** The time that has been counted since the last commit. */
    private long unconfirmedNs;

    SessionTimeouts(final ReplicatedState state, final LogAppender log)
    {
        this.state = state;
        this.log = log;
    }

    /** Gives every session its full timeout again. */
    void restart(final long nowNs)
    {
        checkedNs = nowNs;
        unconfirmedNs = 0;
        for (int i = 0; i < state.gateways.size(); i++)
        {
            state.gateways.get(i).silentNs = 0;
        }
    }

    /** Must be called when a frame has been applied, which shows that the primary was not cut off until then. */
    void onCommit()
    {
        unconfirmedNs = 0;
    }

    /** @param stalledNs the time since the last commit if the next one is overdue, or else 0. The primary may be cut off then. */
    void doWork(final long stalledNs, final long nowNs)
    {
        if (nowNs - checkedNs < INTERVAL_NS)
        {
            return;
        }

        if (stalledNs >= OUTAGE_NS)
        {
            restart(nowNs);
            return;
        }

        // A short stall only takes back the time since the last commit, so that recurring ones cannot keep a dead session open.
        final long elapsedNs = stalledNs > 0 ? -unconfirmedNs : Math.min(nowNs - checkedNs, 2 * INTERVAL_NS);
        unconfirmedNs += elapsedNs;
        checkedNs = nowNs;
        for (int i = 0; i < state.gateways.size(); i++)
        {
            final Sender sender = state.gateways.get(i);
            // The first interval is left out, because the gateway may have been heard at its very end.
            sender.silentNs = 0 == sender.silentNs ? 1 : Math.max(0, sender.silentNs + elapsedNs);
            if (sender.isOpen() && sender.timeoutMs > 0 && sender.silentNs >= TimeUnit.MILLISECONDS.toNanos(sender.timeoutMs))
            {
                sender.silentNs -= RETRY_NS;
                log.append(frame, timeout.wrapAndApplyHeader(frame, 0, header).term(state.term).session(sender.session.id())
                    .usedTxid(sender.usedTxid).limit());
            }
        }
    }
}
