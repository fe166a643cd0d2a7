package io.belay.bench.floor;

import java.io.File;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongPredicate;

import io.aeron.Aeron;
import io.aeron.AeronVersion;
import io.aeron.CommonContext;
import io.aeron.ExclusivePublication;
import io.aeron.Publication;
import io.aeron.archive.Archive;
import io.aeron.archive.ArchiveThreadingMode;
import io.aeron.archive.client.AeronArchive;
import io.aeron.archive.status.RecordingPos;
import io.aeron.exceptions.AeronEvent;
import io.aeron.logbuffer.BufferClaim;
import io.belay.bench.fanout.FrameTimes;
import io.belay.bench.load.ChildSpec;
import io.belay.bench.load.LoadException;
import io.belay.bench.load.LoadPlan;
import io.belay.bench.load.Target;
import io.belay.bench.process.ChildMain;
import io.belay.bench.process.LineProtocol;
import io.belay.bench.result.BenchFile.Figure;
import io.belay.bench.result.FanoutGoals;
import io.belay.support.child.ChildProcess;
import io.belay.wake.Sleeper;
import org.HdrHistogram.Histogram;
import org.agrona.CloseHelper;
import org.agrona.collections.LongArrayQueue;

/**
 * Aeron Archive as a load target: a request is a message, which completes when the archive has fsynced it. From the first
 * measured load onward, a persistent subscription in another process follows the recording.
 * <p>
 * The archive runs on the load thread, so that thread sees the recorded position immediately and needs no wake-up.
 */
final class AeronRecording implements Target
{
    static final int STREAM_ID = 1001;

    private static final int SYNC_LEVEL = 1;
    private static final int SEGMENT_BYTES = 64 << 20;
    private static final long TIMEOUT_NS = TimeUnit.MINUTES.toNanos(2);

    private final Map<String, String> settings = new LinkedHashMap<>();
    private final BufferClaim claim = new BufferClaim();
    /** The end position of each message that has not completed yet. */
    private final LongArrayQueue ends = new LongArrayQueue(Long.MIN_VALUE);
    private final ChildSpec spec;
    private final int messageBytes;
    private final LongPredicate onAnswered;

    private Archive archive;
    private EchoIdler waiting;
    private Aeron aeron;
    private ExclusivePublication publication;
    private FrameTimes recordedTimes;
    private FrameTimes readTimes;
    private ChildProcess reader;
    private int counterId;
    private long recorded;
    private long answered;
    private Throwable failure;

    /**
     * Starts the archive and a reader process that idles as Belay's readers do. The option {@code profile} names the profile of
     * the running media driver.
     */
    AeronRecording(final ChildSpec spec, final LongPredicate onAnswered)
    {
        this.spec = spec;
        this.onAnswered = onAnswered;
        messageBytes = spec.bytesUpTo(EchoChannels.MTU_BYTES / 2);
        try
        {
            start();
        }
        catch (final RuntimeException ex)
        {
            close();
            throw new LoadException("Aeron Archive failed to start: " + ex.getMessage(), ex);
        }

        settings.put("archive", "Aeron " + AeronVersion.VERSION + ", file sync level " + SYNC_LEVEL +
            ", on the thread that publishes");
        settings.put("message", messageBytes + " bytes, claimed and written in place, through shared memory");
        settings.put("reader", "PersistentSubscription in a process of its own; takes a message when that is on disk");
        settings.put("media driver", "belay driver, profile " + spec.options().get("profile") + ", a process of its own");
    }

    private void start()
    {
        final String directory = spec.aeron().toString();
        archive = Archive.launch(new Archive.Context()
            .aeronDirectoryName(directory)
            .archiveDir(new File(spec.data()))
            .controlChannelEnabled(false)
            .archiveClientContext(client())
            .replicationChannel("aeron:udp?endpoint=" + EchoChannels.ANY_PORT)
            .recordingEventsEnabled(false)
            .threadingMode(ArchiveThreadingMode.INVOKER)
            .segmentFileLength(SEGMENT_BYTES)
            .fileSyncLevel(SYNC_LEVEL)
            .catalogFileSyncLevel(SYNC_LEVEL)
            .errorHandler(this::onError));
        waiting = new EchoIdler(Sleeper.ofCaller(spec.aeron()));
        aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(directory));
        try (AeronArchive client = AeronArchive.connect(client().aeron(aeron).agentInvoker(archive.invoker())))
        {
            publication = client.addRecordedExclusivePublication(CommonContext.IPC_CHANNEL, STREAM_ID);
        }

        waiting.writes(publication);
        final long deadlineNs = System.nanoTime() + TIMEOUT_NS;
        do
        {
            serve(deadlineNs);
            counterId = RecordingPos.findCounterIdBySession(
                aeron.countersReader(), publication.sessionId(), archive.context().archiveId());
        }
        while (Aeron.NULL_VALUE == counterId);

        recordedTimes = FrameTimes.create(Path.of(spec.shared(), "recorded-times"));
        readTimes = FrameTimes.create(Path.of(spec.shared(), "read-times"));
        reader = startReader(0);
    }

    /** Returns the context with which any process on this host connects to the archive. */
    static AeronArchive.Context client()
    {
        return new AeronArchive.Context()
            .controlRequestChannel(CommonContext.IPC_CHANNEL)
            .controlResponseChannel(CommonContext.IPC_CHANNEL);
    }

    private ChildProcess startReader(final long lastId)
    {
        final ChildProcess child = LineProtocol.start("reader", RecordingReader.class, List.of(
            spec.aeron().toString(),
            Path.of(spec.shared(), "read-times").toString(),
            Long.toString(RecordingPos.getRecordingId(aeron.countersReader(), counterId)),
            Integer.toString(counterId),
            Long.toString(lastId)));
        // The driver disconnects an archive that is not invoked for ten seconds, and a JVM may take longer to start.
        LineProtocol.await(child, ChildMain.READY, TIMEOUT_NS, this::work);

        return child;
    }

    /** Records a failure. An {@code AeronEvent} is only a notice, for example that a client has disconnected. */
    private void onError(final Throwable problem)
    {
        if (!(problem instanceof AeronEvent))
        {
            failure = problem;
        }
    }

    private int work()
    {
        final int work = archive.invoker().invoke();
        if (null != failure)
        {
            throw new LoadException("Aeron Archive failed: " + failure, failure);
        }

        return work;
    }

    /** Runs one duty cycle of the archive outside a load, while waiting for something else. Fails after the deadline. */
    private void serve(final long deadlineNs)
    {
        if (0 == work())
        {
            waiting.onBackPressure();
            LockSupport.parkNanos(PARK_NS);
        }

        if (System.nanoTime() - deadlineNs > 0)
        {
            throw new LoadException("timed out waiting for Aeron Archive");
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
        if (plan.windowNs() > 0)
        {
            readTimes.begin();
            final long deadlineNs = System.nanoTime() + TIMEOUT_NS;
            while (!readTimes.isFollowed() && reader.isAlive())
            {
                serve(deadlineNs);
            }
        }
    }

    @Override
    public boolean send(final long id)
    {
        final long result = publication.tryClaim(messageBytes, claim);
        if (result > 0)
        {
            ends.addLong(result);
            claim.buffer().putLong(claim.offset(), id + 1);
            claim.commit();
        }
        else if (Publication.BACK_PRESSURED == result)
        {
            waiting.onBackPressure();
        }
        else if (Publication.ADMIN_ACTION != result)
        {
            throw new LoadException("the recorded stream was lost: " + Publication.errorString(result));
        }

        return result > 0;
    }

    @Override
    public int poll()
    {
        final int work = work();
        final long position = aeron.countersReader().getCounterValue(counterId);
        if (position > recorded)
        {
            final long nowNs = System.nanoTime();
            recorded = position;
            waiting.wrote();
            while (!ends.isEmpty() && ends.peekLong() <= position)
            {
                ends.pollLong();
                if (onAnswered.test(answered++))
                {
                    recordedTimes.recordTime(answered, nowNs);
                }
            }
        }

        return work;
    }

    @Override
    public List<Figure> figures()
    {
        readTimes.end();
        LineProtocol.await(reader, ChildMain.DONE, TIMEOUT_NS, this::work);
        final Histogram trips = recordedTimes.until(readTimes);
        if (0 == trips.getTotalCount())
        {
            throw new LoadException("the persistent subscription received no messages");
        }

        return List.of(
            new Figure(FanoutGoals.ARCHIVE_TRIP, spec.round(), trips.getValueAtPercentile(50), "ns", String.format(Locale.ROOT,
                "p50 from fsync to a persistent subscription of Aeron Archive; p99 %,d", trips.getValueAtPercentile(99))));
    }

    /** Records messages as fast as possible, without a live reader. */
    void fill(final long count)
    {
        reader.close();
        readTimes.begin();
        long sent = 0;
        while (answered < count)
        {
            while (sent < count && send(sent))
            {
                sent++;
            }

            poll();
        }
    }

    /** Reads all recorded messages in a new process, and returns the messages per second. */
    double readAll()
    {
        try (ChildProcess late = startReader(answered))
        {
            final long deadlineNs = System.nanoTime() + TIMEOUT_NS;
            while (late.isAlive())
            {
                serve(deadlineNs);
            }

            final long tookNs = Long.parseLong(LineProtocol.await(late, ChildMain.DONE, TIMEOUT_NS));

            return answered * 1e9 / tookNs;
        }
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(reader, aeron, archive, waiting, readTimes, recordedTimes);
    }
}
