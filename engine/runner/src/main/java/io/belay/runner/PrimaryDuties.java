package io.belay.runner;

import io.belay.client.Market;
import io.belay.client.log.LogAppender;
import io.belay.sbe.runner.Flag;
import io.belay.sbe.runner.MessageHeaderEncoder;
import io.belay.sbe.runner.RunnerTermEncoder;
import io.belay.sbe.runner.RunnerTickEncoder;
import io.belay.sbe.runner.RunnerTimedTickEncoder;
import io.belay.transport.RetryTimer;
import io.belay.wire.Entry;
import io.belay.wire.MarketId;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Appends what only the replica beside the owner appends: the frame that begins its term, ticks, timeouts and outputs. */
final class PrimaryDuties
{
    private static final long HEARTBEAT_NS_MAX = TimeUnit.MILLISECONDS.toNanos(500);
    private static final int HEARTBEATS_PER_TAKEOVER = 4;
    /** A frame that has not been applied after this time is appended again. Duplicates do no harm. */
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(200);
    /**
     * A tick reports the stored outputs early if there are this many, or if the queue is this long, so that it stays short. A
     * site promotion discards the unconfirmed outputs, which the deduplication table can undo only for a few thousand.
     */
    private static final int OUTPUTS_PER_TICK = 1 << 10;
    private static final int OUTPUT_BYTES_PER_TICK = 4 << 20;
    /** The interval between ticks while only they advance the time: at first, and if that lasts. */
    private static final long CLOCK_TICK_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long LATER_CLOCK_TICK_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long FREQUENT_TICKS_NS = TimeUnit.SECONDS.toNanos(10);
    /** A delay waits at most this fraction of itself for the tick that starts it. */
    private static final int DELAY_DIVISOR = 20;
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
    private final RunnerTimedTickEncoder timedTick = new RunnerTimedTickEncoder();
    private final ExpandableArrayBuffer envelope = new ExpandableArrayBuffer();
    private final ClockMeasurement clock;
    private final SessionTimeouts timeouts;
    private final long outputMarketId;
    private Supplier<OutputWriter> newWriter;
    private OutputWriter outputs;
    private long outputsId;
    private long tickNs;
    private long tickMs;
    private long hashNs;
    private long hashedStepCount;
    private boolean isHashWanted;
    private long appliedNs;
    private long followedNs;

    PrimaryDuties(
        final Replica.Context config,
        final ReplicatedState state,
        final FrameApplier applier,
        final LogAppender log,
        final ClockMeasurement clock,
        final long instance)
    {
        this.config = config;
        this.state = state;
        this.applier = applier;
        this.log = log;
        this.instance = instance;
        this.clock = clock;
        timeouts = new SessionTimeouts(state, log);
        outputMarketId = null == config.outputMarket ? 0 : MarketId.of(config.outputMarket);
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
            // Replicas of an older version of the application stop at this term anyway, so only then may the format change.
            final int format = config.version > state.version ? config.format : state.format;
            append(frame, new RunnerTermEncoder().wrapAndApplyHeader(frame, 0, header).instance(instance).previousTerm(state.term)
                .nodeId(nodeId).applicationVersion(config.version).format(format).limit(), nowNs);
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
        followedNs = nowNs;
        hashedStepCount = -1;
        retry.reset();
        timeouts.restart(nowNs);
        if (state.isUpgraded())
        {
            appendTick(false, false, nowNs); // The term's commands need the time.
            log.flush();
        }
    }

    /** Makes the next tick compare the state hashes, which lets the standby take a snapshot. */
    void requestHash()
    {
        isHashWanted = true;
    }

    /** Allows the next frame, because the last one has been applied. */
    void onApplied(final long nowNs)
    {
        appliedNs = nowNs;
        timeouts.onCommit();
        retry.reset();
    }

    void doWork(final long nowNs)
    {
        final long nowMs = clock.timeMs();
        followedNs = state.clock.followsTimestamps() ? nowNs : followedNs;
        timeouts.doWork(nowNs - appliedNs < heartbeatNs + 2 * RETRY_NS ? 0 : nowNs - appliedNs, nowNs);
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
            final boolean requestsHash =
                isHashWanted || (nowNs - hashNs >= hashIntervalNs && hashedStepCount != applier.stepCount());
            if (appendTick(requestsHash, false, nowNs))
            {
                tickNs = nowNs;
                tickMs = nowMs;
                isHashWanted = false;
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

        return isTimerDue || needsRestart() || untilTickNs(nowNs) <= 0 || unreported >= OUTPUTS_PER_TICK ||
            (unreported > state.outputs.size() / 2 && state.outputs.bytes() >= OUTPUT_BYTES_PER_TICK);
    }

    /** Returns the time until a heartbeat is due, or until the log's clocks need a tick. */
    private long untilTickNs(final long nowNs)
    {
        if (!state.isUpgraded())
        {
            return heartbeatNs - (nowNs - tickNs);
        }

        final long clockNs = !state.clock.isKnown() ? 0 :
            state.clock.followsTimestamps() && clock.agreesWithTimestamps() ? heartbeatNs :
            Math.min(heartbeatNs, nowNs - followedNs < FREQUENT_TICKS_NS ? CLOCK_TICK_NS : LATER_CLOCK_TICK_NS);
        final long startNs = TimeUnit.MILLISECONDS.toNanos(Math.max(1, state.delays.shortestWaitingMs() / DELAY_DIVISOR));
        final long untilDelayMs =
            applier.isOutputFull() ? Long.MAX_VALUE : state.delays.started.nextDeadlineMs() - clock.elapsedMs();

        return Math.min(Math.min(clockNs, startNs) - (nowNs - tickNs), TimeUnit.MILLISECONDS.toNanos(untilDelayMs));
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
        tick.wrapAndApplyHeader(frame, 0, header).term(state.term).outputsStored(outputsStored())
            .digestTxid(check.digest.txid).digest(check.digest.value).hashTxid(check.hash.txid).hash(check.hash.value)
            .requestsHash(requestsHash ? Flag.T : Flag.F).resigns(resigns ? Flag.T : Flag.F)
            .outputsId(outputsId).restartsOutputs(needsRestart() ? Flag.T : Flag.F);
        if (!state.isUpgraded())
        {
            return append(frame, tick.limit(), nowNs);
        }

        return append(envelope, clock.encode(timedTick.wrapAndApplyHeader(envelope, 0, header)).outputMarketId(outputMarketId)
            .outputLengthMax(log.lengthMax()).putTick(frame, 0, tick.limit()).limit(), nowNs);
    }

    private boolean append(final DirectBuffer buffer, final int length, final long nowNs)
    {
        final boolean isAccepted = Market.TRY_LATER != log.append(buffer, length);
        if (isAccepted)
        {
            retry.onSent(nowNs);
        }

        return isAccepted;
    }

    /** Returns how long the primary may sleep if no frame arrives. */
    long sleepNs(final long nowNs)
    {
        if (null != outputs && outputs.isWaitingForOutcome())
        {
            return OUTCOME_POLL_NS;
        }

        final long nowMs = clock.timeMs();
        final long untilDeadlineNs = TimeUnit.MILLISECONDS.toNanos(Math.max(nextDeadlineMs(), nowMs + 1) - nowMs);

        return retry.isDue(nowNs) ?
            Math.max(TimeUnit.MILLISECONDS.toNanos(1), Math.min(untilDeadlineNs, untilTickNs(nowNs))) : heartbeatNs;
    }

    /** Returns whether the outputs up to a number are durable in the output market. */
    boolean hasStoredOutputsUpTo(final long number)
    {
        return null == outputs || outputs.stored() >= number;
    }

    /** See {@link OutputWriter#hasCheckedMarket}. */
    boolean hasCheckedOutputs()
    {
        return null == outputs || outputs.hasCheckedMarket();
    }

    /** Returns whether the last primary has named another output market than this replica has. */
    boolean hasOtherOutputMarket()
    {
        return 0 != state.outputMarketId && outputMarketId != state.outputMarketId;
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
