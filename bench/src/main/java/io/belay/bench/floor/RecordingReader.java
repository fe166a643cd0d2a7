package io.belay.bench.floor;

import java.nio.file.Path;

import io.aeron.Aeron;
import io.aeron.CommonContext;
import io.aeron.RethrowingErrorHandler;
import io.aeron.archive.client.PersistentSubscription;
import io.aeron.logbuffer.ControlledFragmentHandler;
import io.aeron.logbuffer.Header;
import io.belay.bench.fanout.FrameTimes;
import io.belay.bench.load.LoadException;
import io.belay.bench.process.ChildMain;
import io.belay.bench.process.Until;
import io.belay.wake.Sleeper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.status.CountersReader;

/**
 * The child process that reads what Aeron Archive records. A live stream delivers a message before it is on disk, so this reader
 * waits for the recording position, to match the guarantee of Belay's readers. Before exiting, it prints the nanoseconds since
 * its first message.
 */
public final class RecordingReader implements ControlledFragmentHandler
{
    private static final int REPLAY_STREAM_ID = 1002;
    private static final int BATCH = 256;
    private static final long WAIT_NS = 50_000_000;
    private static final long POLL_INTERVAL_MS = 2;

    private final FrameTimes times;
    private final CountersReader counters;
    private final int counterId;
    private final long lastId;
    private long recorded;
    private long firstNs;
    private long id;

    RecordingReader(
        final FrameTimes times, final CountersReader counters, final int counterId, final long lastId)
    {
        this.times = times;
        this.counters = counters;
        this.counterId = counterId;
        this.lastId = lastId;
    }

    /**
     * Runs the reader.
     *
     * @param args the media driver's directory, the {@link FrameTimes} file, the recording id, the id of the recording position
     *             counter, and the last message to read starting from the first (0 to follow live messages until the benchmark
     *             ends).
     */
    public static void main(final String[] args) throws InterruptedException
    {
        ChildMain.run((parent) -> read(args));
    }

    private static void read(final String[] args) throws InterruptedException
    {
        final long lastId = Long.parseLong(args[4]);
        try (FrameTimes times = FrameTimes.open(Path.of(args[1]));
            EchoIdler waiting = new EchoIdler(Sleeper.ofAgent(Path.of(args[0])));
            Aeron aeron = Aeron.connect(new Aeron.Context()
                .aeronDirectoryName(args[0])
                .subscriberErrorHandler(RethrowingErrorHandler.INSTANCE)
                .availableImageHandler(EchoIdler.listener(waiting))))
        {
            System.out.println(ChildMain.READY);
            Until.holds(POLL_INTERVAL_MS, times::hasBegun);
            try (PersistentSubscription messages = PersistentSubscription.create(new PersistentSubscription.Context()
                .aeron(aeron)
                .aeronArchiveContext(AeronRecording.client())
                .recordingId(Long.parseLong(args[2]))
                .startPosition(0 == lastId ? PersistentSubscription.FROM_LIVE : PersistentSubscription.FROM_START)
                .liveChannel(CommonContext.IPC_CHANNEL)
                .liveStreamId(AeronRecording.STREAM_ID)
                .replayChannel(CommonContext.IPC_CHANNEL)
                .replayStreamId(REPLAY_STREAM_ID)))
            {
                final RecordingReader reader =
                    new RecordingReader(times, aeron.countersReader(), Integer.parseInt(args[3]), lastId);
                reader.follow(messages, waiting);
                System.out.println(ChildMain.DONE + (System.nanoTime() - reader.firstNs));
            }
        }
    }

    private void follow(final PersistentSubscription messages, final EchoIdler waiting)
    {
        while (0 == lastId ? !times.hasEnded() : id < lastId)
        {
            if (messages.controlledPoll(this, BATCH) > 0)
            {
                waiting.reset();
            }
            else
            {
                waiting.idle(WAIT_NS);
            }

            if (!times.isFollowed() && messages.isLive())
            {
                times.followed();
            }

            if (messages.hasFailed())
            {
                throw new LoadException("the persistent subscription has failed: " + messages.failureReason());
            }
        }
    }

    @Override
    public Action onFragment(final DirectBuffer buffer, final int offset, final int length, final Header header)
    {
        if (header.position() > recorded)
        {
            recorded = counters.getCounterValue(counterId);
            if (header.position() > recorded)
            {
                return Action.ABORT;
            }
        }

        final long next = buffer.getLong(offset);
        if (0 == firstNs)
        {
            firstNs = System.nanoTime();
        }
        else if (id + 1 != next)
        {
            throw new LoadException("message " + next + " is out of order; the previous message was " + id);
        }

        id = next;
        if (0 == lastId)
        {
            times.recordTime(id, System.nanoTime());
        }

        return Action.CONTINUE;
    }
}
