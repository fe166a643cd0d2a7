package io.belay.bench.followers;

import java.util.List;
import java.util.concurrent.TimeUnit;

import io.belay.bench.change.PacedTrader;
import io.belay.bench.network.HostLink;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import io.belay.bench.result.FollowerGoals;
import io.belay.bench.result.Goal;
import io.belay.bench.result.HistogramText;
import io.belay.bench.run.Duration;
import io.belay.bench.run.Findings;
import io.belay.bench.run.Part;
import io.belay.bench.run.PartRecorder;
import io.belay.fanout.BelayReader;
import io.belay.fanout.FrameHandler;
import io.belay.node.cli.ExitCodes;
import org.HdrHistogram.Histogram;
import org.agrona.collections.Long2LongHashMap;

/** Measures the time from each acknowledgement until a reader beside a distant follower has the frame, which is then fsynced. */
record LagPart(Duration warmup, Duration duration) implements Part<Trio>
{
    private static final int DELAY_MS = 20;
    private static final double LOSS_PERCENT = 0.1;
    private static final long DRAIN_NS = TimeUnit.SECONDS.toNanos(30);
    private static final int READ_LIMIT = 1024;
    private static final long WAIT_NS = TimeUnit.MILLISECONDS.toNanos(10);

    @Override
    public String name()
    {
        return "lag";
    }

    @Override
    public double seconds(final int rounds)
    {
        return warmup.seconds() + rounds * duration.seconds();
    }

    @Override
    public List<Goal> goals(final Findings found)
    {
        return FollowerGoals.lag(found.results());
    }

    @Override
    public void measure(final Trio trio, final PartRecorder notes, final int rounds) throws RunException, InterruptedException
    {
        final List<String> markets = List.of(PacedTrader.MARKET);
        final List<HostLink> links = trio.network().links();
        final HostLink distant = links.get(Trio.NODES.indexOf(Trio.FOLLOWER));
        trio.start(markets, List.of());
        try (SteadyClient client = new SteadyClient(trio.cluster(), markets); BelayReader reader = connect(trio.cluster()))
        {
            client.start();
            final long droppedBefore = distant.droppedPackets();
            distant.delayBothWays(DELAY_MS);
            distant.dropAtRandom(LOSS_PERCENT);
            links.get(Trio.NODES.indexOf(LocalCluster.OWNER)).dropAtRandomFrom(distant, LOSS_PERCENT);
            measure(client, reader, notes, rounds);
            notes.figure("lag.dropped", 1, (double)(distant.droppedPackets() - droppedBefore), "packets", "lost to the follower");
        }
        catch (final UnsupportedOperationException ex)
        {
            throw new RunException(ExitCodes.PRECONDITION, ex.getMessage(), ex);
        }
        finally
        {
            links.forEach(HostLink::heal);
        }
    }

    private static BelayReader connect(final LocalCluster cluster)
    {
        return BelayReader.connect(new BelayReader.Context().node(Trio.FOLLOWER).markets(PacedTrader.MARKET).liveOnly(true)
            .aeronDirectoryName(cluster.directories().aeron(Trio.FOLLOWER).toString()));
    }

    /** The rounds follow each other without a break. The last one includes the frames before the load ends. */
    private void measure(final SteadyClient client, final BelayReader reader, final PartRecorder notes, final int rounds)
        throws RunException, InterruptedException
    {
        final AckLog acks = client.acks();
        final Long2LongHashMap readNs = new Long2LongHashMap(Long.MIN_VALUE);
        final FrameHandler handler = (frame) -> readNs.put(frame.txid(), System.nanoTime());
        final long[] ends = new long[rounds + 1];
        for (int round = 0; round <= rounds; round++)
        {
            final long startNs = System.nanoTime();
            while (System.nanoTime() - startNs < (0 == round ? warmup : duration).ns())
            {
                reader.await(handler, READ_LIMIT, WAIT_NS);
            }

            ends[round] = acks.count();
        }

        client.stopAppending();
        final long endNs = System.nanoTime();
        while ((client.isRunning() || !readNs.containsKey(acks.txid(acks.count()))) && System.nanoTime() - endNs < DRAIN_NS)
        {
            reader.await(handler, READ_LIMIT, WAIT_NS);
        }

        client.finish();
        ends[rounds] = acks.count();
        for (int round = 1; round <= rounds; round++)
        {
            final Histogram lags = lags(acks, readNs, ends[round - 1] + 1, ends[round]);
            notes.figure("lag.p50", round, lags.getValueAtPercentile(50) / 1e6, "ms", "follower's lag, p50");
            notes.figure(FollowerGoals.LAG, round, lags.getValueAtPercentile(99) / 1e6, "ms", "follower's lag, p99");
            notes.figure("lag.max", round, lags.getMaxValue() / 1e6, "ms", "follower's lag, maximum");
        }
    }

    private static Histogram lags(final AckLog acks, final Long2LongHashMap readNs, final long first, final long last)
        throws RunException
    {
        if (last < first)
        {
            throw new RunException(ExitCodes.NOT_DURABLE, "no append was acknowledged in a round");
        }

        final Histogram lags = HistogramText.empty();
        for (long sequence = first; sequence <= last; sequence++)
        {
            final long txid = acks.txid(sequence);
            if (!readNs.containsKey(txid))
            {
                throw new RunException(ExitCodes.NOT_DURABLE, "the reader beside the follower has not received txid " + txid);
            }

            lags.recordValue(Math.max(0, Math.min(readNs.get(txid) - acks.timeNs(sequence), HistogramText.VALUE_NS_MAX)));
        }

        return lags;
    }
}
