package io.belay.bench.system;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

import io.belay.bench.fanout.FrameTimes;
import io.belay.bench.latency.StageTimes;
import io.belay.bench.load.AllocationMeter;
import io.belay.bench.load.ChildSpec;
import io.belay.bench.load.CompletionListener;
import io.belay.bench.load.LoadException;
import io.belay.bench.load.LoadIdleStrategies;
import io.belay.bench.load.LoadPlan;
import io.belay.bench.load.Target;
import io.belay.bench.process.LoadProcess;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.result.BenchFile;
import io.belay.bench.result.Goals;
import io.belay.bench.result.HistogramText;
import io.belay.bench.result.StageFigures;
import io.belay.client.BelayClient;
import io.belay.client.Held;
import io.belay.client.Market;
import io.belay.client.Outcome;
import io.belay.client.OutcomeHandler;
import org.HdrHistogram.Histogram;
import org.agrona.BitUtil;
import org.agrona.CloseHelper;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Belay's client as a load target: a request is an append, which completes with a DURABLE outcome. Any other outcome is a
 * failure.
 */
public final class BelayTarget implements Target, OutcomeHandler
{
    /** The setting in a report that shows whether the client batched its appends. */
    public static final String BATCH_SETTING = "client batchAppends";

    static final String OPTION_MARKETS = "markets";
    /** Option: the maximum number of appends in flight, or 0 for the client's default. */
    static final String OPTION_IN_FLIGHT = "inFlight";
    /** Option: 1 if the client should batch its appends. */
    static final String OPTION_BATCH = "batch";

    /** Option: the file for the times at which the owner committed the measured frames. */
    static final String OPTION_COMMITTED = "committedTimes";
    /**
     * Option: the readers' file. Readers connect just before a measured load, because they would fall behind at the warm-up's
     * rate.
     */
    static final String OPTION_READ = "readTimes";

    private static final long LIVE_TIMEOUT_NS = 60_000_000_000L;
    private static final long POLL_INTERVAL_NS = 2_000_000;
    private static final int WINDOW_MAX = 8192;

    /** Above this many in flight, stage times are sampled: recording all would cost Belay CPU time that no peer spends. */
    private static final int ALL_STAGES_IN_FLIGHT_MAX = 16;

    /** A prime, so that samples fall on every position of a batch. */
    private static final int STAGE_SAMPLE_INTERVAL = 61;

    private final CompletionListener listener;
    private final StageTimes stages = new StageTimes();
    private final Histogram earlyAckTimes = HistogramText.empty();
    private final List<BenchFile.Figure> figures = new ArrayList<>();
    private final UnsafeBuffer payload;
    private final int round;
    private final boolean batchesAppends;
    private final BelayClient client;
    private final Market[] markets;
    private final FrameTimes committed;
    private final FrameTimes read;
    private int next;
    private long windowStartNs;
    private long sequenceOfIdZero;
    private final AllocationMeter allocated = new AllocationMeter();
    private boolean isLoaded;
    private boolean isMeasured;
    private boolean isClosedLoop;
    private boolean samplesStages;
    private boolean announcesBursts;
    private int bytes;
    private int marketCount;

    private BelayTarget(final ChildSpec spec, final CompletionListener listener)
    {
        this.listener = listener;
        this.round = spec.round();
        payload = new UnsafeBuffer(new byte[spec.bytes()]);
        final BelayClient.Context context = new BelayClient.Context()
            .aeronDirectoryName(spec.aeron().toString())
            .node(LocalCluster.OWNER)
            .clientName("belay-bench")
            .outcomeTimeoutNs(LIVE_TIMEOUT_NS)
            .connectTimeoutNs(LIVE_TIMEOUT_NS)
            .outcomeHandler(this);
        final int inFlight = (int)spec.number(OPTION_IN_FLIGHT, 1);
        if (inFlight > 0)
        {
            context.window(windowFor(inFlight));
        }

        if (Goals.EARLY_ACK_SYSTEM.equals(spec.system()))
        {
            context.heldHandler(this::onHeld);
        }

        batchesAppends = 1 == spec.number(OPTION_BATCH, 0) && enableBatching(context);
        final IdleStrategy idle = LoadIdleStrategies.of(spec.idle());
        client = BelayClient.connect(null == idle ? context : context.idleStrategy(idle));
        markets = new Market[(int)spec.number(OPTION_MARKETS, 1)];
        final boolean isRead = spec.options().containsKey(OPTION_READ);
        committed = isRead ? FrameTimes.open(Path.of(spec.options().get(OPTION_COMMITTED))) : null;
        read = isRead ? FrameTimes.open(Path.of(spec.options().get(OPTION_READ))) : null;
        goLive();
    }

    /** Runs Belay's load generator process. */
    public static void main(final String[] args) throws InterruptedException
    {
        LoadProcess.run(args, BelayTarget::new);
    }

    /** Returns the window that the client requests for a number of appends in flight. */
    public static int windowFor(final int inFlight)
    {
        return Math.min(WINDOW_MAX, BitUtil.findNextPositivePowerOfTwo(inFlight));
    }

    /** Uses reflection, because this class also runs on the client library of a baseline, which may not batch. */
    private static boolean enableBatching(final BelayClient.Context context)
    {
        try
        {
            BelayClient.Context.class.getMethod("batchAppends", boolean.class).invoke(context, true);

            return true;
        }
        catch (final NoSuchMethodException ex)
        {
            return false;
        }
        catch (final ReflectiveOperationException ex)
        {
            throw new LoadException("cannot enable batchAppends: " + ex.getCause(), ex);
        }
    }

    @Override
    public Map<String, String> settings()
    {
        return Map.of(
            BATCH_SETTING, Boolean.toString(batchesAppends),
            "client library", BelayClient.class.getProtectionDomain().getCodeSource().getLocation().getPath());
    }

    private void goLive()
    {
        for (int i = 0; i < markets.length; i++)
        {
            markets[i] = client.market(BelaySystem.marketName(i));
            final Outcome outcome = markets[i].appendAndAwait(payload, 0, 1);
            if (!outcome.isDurable())
            {
                throw new LoadException("market " + markets[i].name() + " is not live: " + outcome);
            }
        }
    }

    /** Appends to the load's markets in round-robin order. */
    @Override
    public boolean send(final long id)
    {
        if (announcesBursts)
        {
            client.beginBatch();
        }

        final long sequence = markets[next].append(payload, 0, bytes);
        if (Market.TRY_LATER == sequence)
        {
            return false;
        }

        sequenceOfIdZero = sequence - id;
        next = next + 1 == marketCount ? 0 : next + 1;
        if (isMeasured)
        {
            allocated.count();
        }

        return true;
    }

    @Override
    public int poll()
    {
        return client.poll();
    }

    @Override
    public void await(final long timeoutNs)
    {
        client.await(timeoutNs);
    }

    private void onHeld(final Held held)
    {
        final long dueNs = isMeasured ? listener.dueNs(held.clientSequence() - sequenceOfIdZero) : 0;
        if (isMeasured && dueNs - windowStartNs >= 0)
        {
            earlyAckTimes.recordValue(Math.min(System.nanoTime() - dueNs, HistogramText.VALUE_NS_MAX));
        }
    }

    @Override
    public void onOutcome(final Outcome outcome)
    {
        if (!isLoaded)
        {
            return;
        }

        final long id = outcome.clientSequence() - sequenceOfIdZero;
        if (!outcome.isDurable())
        {
            listener.onFailed(id, outcome.toString());
            return;
        }

        final long dueNs = listener.dueNs(id);
        if (listener.onCompleted(id))
        {
            if (!samplesStages || 0 == id % STAGE_SAMPLE_INTERVAL)
            {
                stages.record(outcome, dueNs);
            }

            if (null != committed)
            {
                committed.recordTime(outcome.txid(), outcome.outcomeTimeNs());
            }
        }
    }

    @Override
    public void beginLoad(final LoadPlan plan)
    {
        if (null != read && plan.windowNs() > 0)
        {
            awaitReaders();
        }

        stages.reset();
        earlyAckTimes.reset();
        windowStartNs = System.nanoTime() + plan.warmupNs();
        isLoaded = true;
        isMeasured = plan.windowNs() > 0;
        isClosedLoop = LoadPlan.Kind.CLOSED == plan.kind();
        samplesStages = isClosedLoop && plan.inFlight() > ALL_STAGES_IN_FLIGHT_MAX;
        announcesBursts = batchesAppends && isClosedLoop && plan.inFlight() > 1;
        bytes = plan.bytes();
        marketCount = Math.min(plan.markets(), markets.length);
        next = 0;
        allocated.begin();
    }

    private void awaitReaders()
    {
        read.begin();
        final long startNs = System.nanoTime();
        while (!read.isFollowed())
        {
            if (System.nanoTime() - startNs > LIVE_TIMEOUT_NS)
            {
                throw new LoadException("timed out waiting for the readers to connect");
            }

            client.await(POLL_INTERVAL_NS);
        }
    }

    @Override
    public void endLoad()
    {
        isMeasured = false;
        if (earlyAckTimes.getTotalCount() > 0)
        {
            figures.add(new BenchFile.Figure(Goals.EARLY_ACK_P50, round + figures.size(), earlyAckTimes.getValueAtPercentile(50),
                "ns",
                String.format(Locale.ROOT, "p50 of early acknowledgements; p99 %,d", earlyAckTimes.getValueAtPercentile(99))));
        }
    }

    @Override
    public List<StageFigures> stages()
    {
        return stages.figures(isClosedLoop);
    }

    @Override
    public List<BenchFile.Figure> figures()
    {
        if (allocated.sampleCount() > 0)
        {
            figures.add(new BenchFile.Figure("allocated.client", round, allocated.median(), "B/append",
                String.format(Locale.ROOT, "client's thread, median of %d samples", allocated.sampleCount())));
        }

        return figures;
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(client, committed, read);
    }
}
