package io.belay.bench.peers;

import java.io.File;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.aeron.AeronVersion;
import io.aeron.Publication;
import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.client.EgressListener;
import io.aeron.cluster.codecs.EventCode;
import io.aeron.logbuffer.Header;
import io.belay.bench.load.ChildSpec;
import io.belay.bench.load.CompletionListener;
import io.belay.bench.load.LoadException;
import io.belay.bench.load.LoadPlan;
import io.belay.bench.load.Target;
import io.belay.bench.process.Until;
import io.belay.bench.result.BenchFile.Figure;
import io.belay.bench.result.ClusterThreads;
import io.belay.bench.result.EngineGoals;
import io.belay.bench.result.Goals;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.YieldingIdleStrategy;

/**
 * Aeron Cluster with three members in this process, each with its own media driver, archive and files. A response arrives once a
 * majority has recorded the message. With a file sync level above 0, that majority has also fsynced it.
 * <p>
 * As with Belay's batching client, the requests between two polls travel in batches, each of which has one response. A load
 * without a measurement window tunes the batch length for the later loads with as many requests in flight.
 */
public final class AeronClusterPeer implements Target, EgressListener
{
    private static final long ATTEMPT_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long KEEP_ALIVE_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long NO_LEADER_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(15);
    private static final long JOIN_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(60);
    private static final long JOIN_POLL_INTERVAL_MS = 10;
    private static final int BATCH_BYTES = 1 << 20;
    private static final int UNTUNED_BATCH_REQUESTS = 64;

    private final Map<String, String> settings;
    private final AtomicReference<Throwable> error = new AtomicReference<>();
    private final List<ClusterMember> members = new ArrayList<>();
    private final UnsafeBuffer batch = new UnsafeBuffer(ByteBuffer.allocateDirect(BATCH_BYTES));
    private final String system;
    private final ClusterThreads threads;
    private final int messageBytes;
    private final boolean isCounter;
    private final CompletionListener listener;
    private final ClusterResources site;
    private final Map<Integer, Integer> batchRequestsByInFlight = new TreeMap<>();
    private AeronCluster client;
    private BatchTuner tuner; // Null in a measured load.
    private int inFlight;
    private int batchLengthMax = BATCH_BYTES;
    private String lost;
    private int batchLength;
    private long completed;
    private long keepAliveNs;
    private long refusedSinceNs;
    private boolean isRefused;

    /** Starts the members with a file sync level from 0 to 2, and connects the client. */
    AeronClusterPeer(final int syncLevel, final ChildSpec spec, final CompletionListener listener) throws InterruptedException
    {
        this.listener = listener;
        messageBytes = spec.bytesUpTo(ClusterLayout.MTU_BYTES / 2);
        isCounter = 1 == spec.number(EngineGoals.OPTION_COUNTER, 0);
        system = spec.system();
        threads = ClusterThreads.of(system);
        site = new ClusterResources(spec, syncLevel);
        settings = describe(syncLevel);
        try
        {
            start();
        }
        catch (final RuntimeException ex)
        {
            close();
            final Throwable first = error.get();
            throw new LoadException("Aeron Cluster failed to start: " + ex.getMessage() +
                (null == first ? "" : "; first error: " + first), ex);
        }
    }

    private Map<String, String> describe(final int syncLevel)
    {
        final Map<String, String> settings = PeersMain.commonSettings("Aeron Cluster " + AeronVersion.VERSION);
        settings.put("members", ClusterLayout.MEMBERS + ", in one JVM with the client, appointed leader 0");
        settings.put("file sync level", syncLevel + " for archive, catalogue and consensus module: " +
            (0 == syncLevel ? "an answer promises the page cache only" : "an answer promises the disk of a majority"));
        settings.put("threads", threads.text());
        settings.put("batch", "the requests between two polls, in batches of " + UNTUNED_BATCH_REQUESTS +
            " unless a metric gives a tuned length");
        settings.put("idle strategy", "yielding everywhere while it is loaded");
        settings.put("media driver", "Java, one a member; sparse terms of " +
            (ClusterLayout.LOG_TERM_BYTES >> 20) + " MiB");
        settings.put("client", "ingress and egress through the leader's shared memory (IPC)");
        settings.put("fragment limits", ClusterLayout.FRAGMENT_LIMIT + " for ingress and log");
        settings.put("archive", "segments of " + (ClusterLayout.SEGMENT_BYTES >> 20) + " MiB");
        settings.put("network", "UDP, MTU " + site.layout().hosts().datagramBytes() + ", window and socket buffers " +
            (ClusterLayout.WINDOW_BYTES >> 20) + " MiB");
        settings.put("service", (isCounter ? "a counter that " : "") + "answers with " + EchoService.responseLength(isCounter) +
            " bytes to a batch of requests of " + messageBytes + " bytes");

        return settings;
    }

    private void start() throws InterruptedException
    {
        for (int i = 0; i < ClusterLayout.MEMBERS; i++)
        {
            site.layout().hosts().enter(i);
            members.add(new ClusterMember(site.layout(), ClusterTuning.RATE, i, "member-" + i, threads,
                new EchoService(isCounter, messageBytes), this::onError));
        }

        site.layout().hosts().enter(0);

        client = site.connect(() -> new AeronCluster.Context()
            .messageTimeoutNs(ATTEMPT_TIMEOUT_NS)
            .idleStrategy(YieldingIdleStrategy.INSTANCE)
            .errorHandler(this::onError)
            .egressListener(this));
        keepAliveNs = System.nanoTime();

        // A majority accepts the client, so the third member may still be in the election.
        if (!Until.holds(JOIN_POLL_INTERVAL_MS, JOIN_TIMEOUT_NS, this::haveAllJoined))
        {
            throw new LoadException("a member did not join within " + TimeUnit.NANOSECONDS.toSeconds(JOIN_TIMEOUT_NS) + " s");
        }

        for (final ClusterMember member : members)
        {
            member.enterSteadyState();
        }
    }

    private boolean haveAllJoined()
    {
        poll();

        return members.stream().allMatch((member) -> member.serves(client.clusterSessionId()));
    }

    private void onError(final Throwable problem)
    {
        if (!ClusterMember.isWarning(problem))
        {
            error.compareAndSet(null, problem);
        }
    }

    @Override
    public Map<String, String> settings()
    {
        return settings;
    }

    @Override
    public void beginLoad(final LoadPlan plan)
    {
        YieldUnderLoad.isResting = false;
        inFlight = plan.inFlight();
        tuner = 0 == plan.windowNs() ? new BatchTuner(inFlight, System.nanoTime(), completed) : null;
        limitBatches(batchRequestsByInFlight.getOrDefault(inFlight, UNTUNED_BATCH_REQUESTS));
    }

    private void limitBatches(final int requests)
    {
        batchLengthMax = Math.min(BATCH_BYTES, requests * messageBytes);
    }

    @Override
    public List<Figure> figures()
    {
        return batchRequestsByInFlight.entrySet().stream().map((each) -> new Figure(system + Goals.BATCH_REQUESTS + each.getKey(),
            1, each.getValue(), "requests", system + ": longest batch with " + each.getKey() + " in flight")).toList();
    }

    @Override
    public void endLoad()
    {
        YieldUnderLoad.isResting = true;
        if (null != tuner)
        {
            batchRequestsByInFlight.put(inFlight, tuner.best());
            tuner = null;
        }

        if (0 == site.layout().syncLevel())
        {
            IntStream.range(0, ClusterLayout.MEMBERS).forEach(this::deleteFullSegments);
        }
    }

    /**
     * Deletes a member's full segments. Without fsync a load leaves gigabytes of dirty pages, whose writeback would slow this
     * system and the next.
     */
    private void deleteFullSegments(final int member)
    {
        // Names end in the segment's position, without leading zeros.
        Stream.of(site.layout().dataOf(member).resolve("archive").toFile().listFiles((folder, name) -> name.endsWith(".rec")))
            .sorted(Comparator.comparingInt((File file) -> file.getName().length()).thenComparing(File::getName).reversed())
            .skip(1)
            .forEach((file) -> IoUtil.delete(file, false));
    }

    @Override
    public boolean send(final long id)
    {
        if (batchLength + messageBytes > batchLengthMax && !flush())
        {
            return false;
        }

        batch.putLong(batchLength, id);
        batchLength += messageBytes;

        return true;
    }

    private boolean flush()
    {
        final long result = client.offer(batch, 0, batchLength);
        if (result > 0)
        {
            isRefused = false;
            batchLength = 0;

            return true;
        }
        if (Publication.CLOSED == result || Publication.MAX_POSITION_EXCEEDED == result)
        {
            throw failure(Publication.errorString(result));
        }
        if (Publication.NOT_CONNECTED == result)
        {
            awaitLeader();
        }

        return false;
    }

    /** Tolerates a leader election, and fails only if there is no leader within the timeout. */
    private void awaitLeader()
    {
        final long nowNs = System.nanoTime();
        if (!isRefused)
        {
            isRefused = true;
            refusedSinceNs = nowNs;
        }
        else if (nowNs - refusedSinceNs > NO_LEADER_TIMEOUT_NS)
        {
            throw failure("no leader for " + TimeUnit.NANOSECONDS.toSeconds(NO_LEADER_TIMEOUT_NS) + " s");
        }
    }

    @Override
    public int poll()
    {
        int work = batchLength > 0 && flush() ? 1 : 0;
        for (int polled = client.pollEgress(); polled > 0; polled = client.pollEgress()) // One poll returns at most 10 fragments.
        {
            work += polled;
        }

        final long nowNs = System.nanoTime();
        if (null != tuner)
        {
            limitBatches(tuner.poll(nowNs, completed));
        }

        if (nowNs - keepAliveNs > KEEP_ALIVE_INTERVAL_NS)
        {
            keepAliveNs = nowNs;
            client.sendKeepAlive();
            if (null != lost || null != error.get() || client.isClosed())
            {
                throw failure(null == lost ? "the client was closed or a component failed" : lost);
            }
        }

        return work;
    }

    @Override
    public void onMessage(
        final long clusterSessionId,
        final long timestamp,
        final DirectBuffer buffer,
        final int offset,
        final int length,
        final Header header)
    {
        final long requests = buffer.getLong(offset) + 1;
        final long counted = isCounter ? buffer.getLong(offset + Long.BYTES) : requests;
        while (completed < requests)
        {
            if (counted == requests)
            {
                listener.onCompleted(completed++);
            }
            else
            {
                listener.onFailed(completed++, "the counter is " + counted + " after " + requests + " requests");
            }
        }
    }

    @Override
    public void onSessionEvent(
        final long correlationId,
        final long clusterSessionId,
        final long leadershipTermId,
        final int leaderMemberId,
        final EventCode code,
        final String detail)
    {
        if (EventCode.OK != code)
        {
            lost = "the session ended: " + code + " " + detail;
        }
    }

    private LoadException failure(final String reason)
    {
        final Throwable first = error.get();

        return new LoadException("Aeron Cluster failed: " + reason +
            (null == first ? "" : "; first error: " + first), first);
    }

    @Override
    public void close()
    {
        members.forEach(ClusterMember::leaveSteadyState);
        CloseHelper.quietClose(client);
        site.close(members);
    }
}
