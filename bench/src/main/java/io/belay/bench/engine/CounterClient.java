package io.belay.bench.engine;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

import com.sun.management.ThreadMXBean;
import io.belay.bench.compare.AlternatingRunner;
import io.belay.bench.compare.BlockingCallTarget;
import io.belay.bench.load.CompletionListener;
import io.belay.bench.load.LoadException;
import io.belay.bench.load.LoadPlan;
import io.belay.bench.load.Target;
import io.belay.bench.process.LoadProcess;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import io.belay.bench.process.Until;
import io.belay.bench.result.HistogramText;
import io.belay.runner.Gateway;
import io.belay.runner.Reply;
import org.HdrHistogram.Histogram;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The only sender of a {@link CounterMachine}, with the callback API. Requests are numbered from 0, so the reply to request n
 * must carry the count n + 1. Any other reply makes the poll throw a {@link LoadException}. Not thread-safe.
 */
public final class CounterClient implements AutoCloseable
{
    private static final long WAIT_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final UnsafeBuffer request = new UnsafeBuffer(new byte[AlternatingRunner.REQUEST_BYTES]);
    private final ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
    private final Gateway gateway;
    private final AlternatingRunner.Loaded requests;
    /** Receives the number of each request that has its reply; null if nothing is measured. */
    private LongConsumer replyListener;
    private long sentCount;
    private long replyCount;
    private long allocatedBytes;
    private boolean isClosed;

    /** Connects, and waits for a primary. */
    CounterClient(final LocalCluster cluster)
    {
        gateway = BlockingCallTarget.guarded(() -> Gateway.connect(
            context(cluster.directories().aeron()).replyHandler(this::onReply).answerHandler(this::onAnswer)));
        requests = BlockingCallTarget.of(cluster.processes(), Pipeline::new);
    }

    /** Connects for {@link #main}, with only the methods that the gateway of version 0.3 has. */
    private CounterClient(final Path driverDirectory)
    {
        gateway = Gateway.connect(context(driverDirectory).replyHandler(this::onReply));
        requests = null;
    }

    /** Runs a gateway as a {@link LoadProcess}. */
    public static void main(final String[] args) throws InterruptedException
    {
        LoadProcess.run(args, (spec, listener) -> new CounterClient(spec.aeron()).new Pipeline(listener));
    }

    private static Gateway.Context context(final Path driverDirectory)
    {
        final Duration timeout = Duration.ofNanos(EngineSystem.TIMEOUT_NS);

        return new Gateway.Context().aeronDirectoryName(driverDirectory.toString()).market(EngineSystem.MARKET)
            .connectTimeout(timeout).timeout(timeout);
    }

    /** Connects the gateway for {@link #callWithMessage}. The caller closes it. */
    Gateway connectPassive(final LocalCluster cluster)
    {
        return BlockingCallTarget.guarded(() -> Gateway.connect(context(cluster.directories().aeron())
            .name(CounterMachine.PASSIVE_GATEWAY).messageHandler((message) -> verify(sentCount - 1, message.buffer()))));
    }

    /** Submits a request, and waits for its message at another gateway and then for its reply. */
    void callWithMessage(final Gateway passive)
    {
        request.putByte(Long.BYTES, (byte)1);
        while (!offer())
        {
            gateway.await(WAIT_NS);
        }

        request.putByte(Long.BYTES, (byte)0);
        final long startNs = System.nanoTime();
        do
        {
            gateway.poll();
            if (System.nanoTime() - startNs > EngineSystem.TIMEOUT_NS)
            {
                throw new LoadException("a message has not arrived at the passive gateway");
            }
        }
        while (0 == passive.await(WAIT_NS));

        drain();
    }

    /** Queries the count, and waits for the answer. No request may be in flight. */
    void query()
    {
        gateway.query(request, 0, request.capacity());
        while (gateway.inFlight() > 0)
        {
            gateway.await(WAIT_NS);
        }
    }

    private void onAnswer(final Reply answer)
    {
        if (answer.isOk())
        {
            verify(replyCount - 1, answer.buffer());
        }
        else if (!isClosed)
        {
            throw new LoadException(answer.toString());
        }
    }

    /** Returns a load of requests. */
    AlternatingRunner.Loaded requests()
    {
        return requests;
    }

    long replyCount()
    {
        return replyCount;
    }

    /** Returns the bytes that the gateway's thread has allocated during all loads of {@link #requests}. */
    long allocatedBytes()
    {
        return allocatedBytes;
    }

    /** Submits a request, and returns false on back pressure. */
    boolean offer()
    {
        if (null != gateway.failure())
        {
            throw new LoadException(gateway.failure().getMessage(), gateway.failure());
        }

        request.putLong(0, sentCount);
        if (Gateway.TRY_LATER == gateway.offer(request, 0, request.capacity()))
        {
            return false;
        }

        sentCount++;

        return true;
    }

    int poll()
    {
        return gateway.poll();
    }

    /** Submits a request, and waits for its reply and thus for all earlier ones. The gateway's timeout limits the wait. */
    void call()
    {
        while (!offer())
        {
            gateway.await(WAIT_NS);
        }

        drain();
    }

    private void drain()
    {
        while (replyCount < sentCount)
        {
            gateway.await(WAIT_NS);
        }
    }

    /**
     * Sends requests at a fixed rate until a condition holds. Unlike with a {@link LoadPlan}, the duration need not be known.
     *
     * @return the latency of each request that was due by then, measured from that time. There is at least one.
     */
    Histogram atRate(final int rate, final Until.Condition<RunException> isOver) throws RunException, InterruptedException
    {
        final Histogram times = HistogramText.empty();
        final double intervalNs = 1e9 / rate;
        final long first = sentCount;
        final long startNs = System.nanoTime();
        replyListener = (number) -> times.recordValue(
            Math.min(System.nanoTime() - startNs - (long)((number - first) * intervalNs), HistogramText.VALUE_NS_MAX));
        long endNs = Long.MAX_VALUE;
        for (long dueNs = 0; dueNs <= endNs; dueNs = (long)((sentCount - first) * intervalNs))
        {
            final long elapsedNs = System.nanoTime() - startNs;
            if (Long.MAX_VALUE == endNs && isOver.holds())
            {
                endNs = elapsedNs;
            }

            if (dueNs > elapsedNs)
            {
                gateway.await(dueNs - elapsedNs);
            }
            else if (!offer())
            {
                gateway.await(WAIT_NS);
            }
        }

        drain();
        replyListener = null;

        return times;
    }

    private void onReply(final Reply reply)
    {
        if (isClosed)
        {
            return;
        }

        if (!reply.isOk())
        {
            throw new LoadException("a request failed: " + reply +
                (null == gateway.failure() ? "" : "; " + gateway.failure().getMessage()));
        }

        verify(replyCount, reply.buffer());
        if (null != replyListener)
        {
            replyListener.accept(replyCount);
        }

        replyCount++;
    }

    /** Checks the reply to the request with the given number. */
    static void verify(final long number, final DirectBuffer reply)
    {
        if (number != reply.getLong(0) || number + 1 != reply.getLong(Long.BYTES))
        {
            throw new LoadException("the requests were not counted exactly once and in order: expected the count " +
                (number + 1) + " for request " + number + ", but received " + reply.getLong(Long.BYTES) + " for request " +
                reply.getLong(0));
        }
    }

    @Override
    public void close()
    {
        isClosed = true;
        gateway.close();
    }

    private final class Pipeline implements Target
    {
        private final LongConsumer onCompleted;
        private long numberOfIdZero;
        private long allocatedBefore;

        Pipeline(final CompletionListener listener)
        {
            onCompleted = (number) -> listener.onCompleted(number - numberOfIdZero);
        }

        @Override
        public void beginLoad(final LoadPlan plan)
        {
            replyListener = onCompleted;
            allocatedBefore = threads.getCurrentThreadAllocatedBytes();
        }

        @Override
        public boolean send(final long id)
        {
            numberOfIdZero = sentCount - id;

            return offer();
        }

        @Override
        public int poll()
        {
            return gateway.poll();
        }

        @Override
        public void await(final long timeoutNs)
        {
            gateway.await(timeoutNs);
        }

        @Override
        public void endLoad()
        {
            allocatedBytes += threads.getCurrentThreadAllocatedBytes() - allocatedBefore;
            replyListener = null;
        }
    }
}
