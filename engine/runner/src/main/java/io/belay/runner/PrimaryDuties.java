package io.belay.runner;

import io.belay.client.Market;
import io.belay.client.log.LogAppender;
import io.belay.sbe.runner.Flag;
import io.belay.sbe.runner.MessageHeaderEncoder;
import io.belay.sbe.runner.RunnerTermEncoder;
import io.belay.sbe.runner.RunnerTickEncoder;
import io.belay.transport.RetryTimer;
import io.belay.wire.Entry;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Appends what only the replica beside the owner appends: the frame that begins its term, ticks, and outputs. */
final class PrimaryDuties
{
    private static final long HEARTBEAT_NS_MAX = TimeUnit.MILLISECONDS.toNanos(500);
    private static final int HEARTBEATS_PER_TAKEOVER = 4;
    /** A frame that has not been applied after this time is appended again. Duplicates do no harm. */
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(200);
    /** A tick reports the stored outputs early if there are this many, or if the queue is this long, so that it stays short. */
    private static final int OUTPUTS_PER_TICK = 16 << 10;
    private static final int OUTPUT_BYTES_PER_TICK = 4 << 20;
    private static final long OUTCOME_POLL_NS = TimeUnit.MICROSECONDS.toNanos(50);
    private static final LogAppender.Listener IGNORE_OUTCOMES = (sequence, txid, w) -> { };

    private final Replica.Context config;
    private final ReplicatedState state;
    private final FrameApplier applier;
    private final LogAppender log;
    private final long instance;
    private final long heartbeatNs;
    private final long hashIntervalNs;
    private final RetryTimer retry = new RetryTimer(RETRY_NS);
    private final UnsafeBuffer frame = new UnsafeBuffer(new byte[Entry.HEADER_LENGTH + RunnerTickEncoder.BLOCK_LENGTH]);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final RunnerTickEncoder tick = new RunnerTickEncoder();
    private Supplier<OutputWriter> newWriter;
    private OutputWriter outputs;
    private long outputsId;
    private long tickNs;
    private long tickMs;
    private long hashNs;
    private long hashedStepCount;

    PrimaryDuties(
        final Replica.Context config,
        final ReplicatedState state,
        final FrameApplier applier,
        final LogAppender log,
        final long instance)
    {
        this.config = config;
        this.state = state;
        this.applier = applier;
        this.log = log;
        this.instance = instance;
        heartbeatNs = config.takeoverAfter.isZero() ?
            HEARTBEAT_NS_MAX : Math.min(HEARTBEAT_NS_MAX, config.takeoverAfter.toNanos() / HEARTBEATS_PER_TAKEOVER);
        hashIntervalNs = config.stateHashInterval.toNanos();
    }

    /** Asks to become the primary. When the replica applies this frame, it has applied everything before it. */
    void requestTerm(final int nodeId, final long nowNs)
    {
        log.poll(IGNORE_OUTCOMES);
        if (retry.isDue(nowNs) && log.open())
        {
            append(new RunnerTermEncoder().wrapAndApplyHeader(frame, 0, header).instance(instance).previousTerm(state.term)
                .nodeId(nodeId).applicationVersion(config.version).format(ReplicatedState.FORMAT).limit(), nowNs);
        }
    }

    /** @param writers creates a writer for the current numbering of outputs, or returns null if there is no output market. */
    void begin(final Supplier<OutputWriter> writers, final long nowNs)
    {
        newWriter = writers;
        outputs = newWriter.get();
        outputsId = state.outputsId;
        tickNs = nowNs;
        hashNs = nowNs;
        retry.reset();
    }

    /** Allows the next frame, because the last one has been applied. */
    void onApplied()
    {
        retry.reset();
    }

    void doWork(final long nowNs, final long nowMs)
    {
        if (null != outputs && outputsId != state.outputsId)
        {
            outputs.close();
            outputs = newWriter.get();
            outputsId = state.outputsId;
        }

        if (null != outputs)
        {
            outputs.doWork(nowNs);
        }

        if (retry.isDue(nowNs) && isTickDue(nowNs, nowMs))
        {
            final boolean requestsHash = nowNs - hashNs >= hashIntervalNs && hashedStepCount != applier.stepCount();
            if (appendTick(requestsHash, false, nowNs))
            {
                tickNs = nowNs;
                tickMs = nowMs;
                hashNs = requestsHash ? nowNs : hashNs;
                hashedStepCount = requestsHash ? applier.stepCount() : hashedStepCount;
            }
        }
    }

    private boolean isTickDue(final long nowNs, final long nowMs)
    {
        // If this machine's clock is ahead of the log's, a tick does not fire the timer. Try at most once per millisecond.
        final long deadlineMs = nextDeadlineMs();
        final boolean isTimerDue = deadlineMs <= state.timeMs() || (deadlineMs <= nowMs && nowMs != tickMs);
        final long unreported = outputsStored() - (state.outputs.first() - 1);

        return isTimerDue || needsRestart() || nowNs - tickNs >= heartbeatNs || unreported >= OUTPUTS_PER_TICK ||
            (unreported > state.outputs.size() / 2 && state.outputs.bytes() >= OUTPUT_BYTES_PER_TICK);
    }

    private boolean needsRestart()
    {
        return null != outputs && outputs.needsRestart();
    }

    private long nextDeadlineMs()
    {
        return applier.isOutputFull() ? Long.MAX_VALUE : state.timers.nextDeadlineMs();
    }

    private long outputsStored()
    {
        return null == outputs ? 0 : Math.min(outputs.stored(), state.outputs.last());
    }

    /** Ends the term, so that the standby need not wait before it takes over. Returns false if nothing was appended. */
    boolean resign(final long nowNs)
    {
        return appendTick(false, true, nowNs);
    }

    private boolean appendTick(final boolean requestsHash, final boolean resigns, final long nowNs)
    {
        final DivergenceCheck check = applier.divergence();

        return append(tick.wrapAndApplyHeader(frame, 0, header).term(state.term).outputsStored(outputsStored())
            .digestTxid(check.digest.txid).digest(check.digest.value).hashTxid(check.hash.txid).hash(check.hash.value)
            .requestsHash(requestsHash ? Flag.T : Flag.F).resigns(resigns ? Flag.T : Flag.F)
            .outputsId(outputsId).restartsOutputs(needsRestart() ? Flag.T : Flag.F).limit(), nowNs);
    }

    private boolean append(final int length, final long nowNs)
    {
        final boolean isAccepted = Market.TRY_LATER != log.append(frame, length);
        if (isAccepted)
        {
            retry.onSent(nowNs);
        }

        return isAccepted;
    }

    /** Returns how long the primary may sleep if no frame arrives. */
    long sleepNs(final long nowNs, final long nowMs)
    {
        if (null != outputs && outputs.isWaitingForOutcome())
        {
            return OUTCOME_POLL_NS;
        }

        return retry.isDue(nowNs) ?
            TimeUnit.MILLISECONDS.toNanos(Math.max(nextDeadlineMs(), nowMs + 1) - nowMs) : heartbeatNs;
    }

    /** Returns whether the outputs up to a number are durable in the output market. */
    boolean hasStoredOutputsUpTo(final long number)
    {
        return null == outputs || outputs.stored() >= number;
    }

    String problem()
    {
        return null == outputs ? "" : outputs.problem();
    }

    void end()
    {
        CloseHelper.quietClose(outputs);
        outputs = null;
        retry.reset();
    }
}
