package io.belay.kv.serve;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.clock.Hlc;
import io.belay.fanout.NodeFollower;
import io.belay.fanout.ReadPosition;
import io.belay.fanout.ReaderException;
import io.belay.kv.state.CommandResult;
import io.belay.kv.state.MemoryStore;
import io.belay.kv.state.OrderedStore;
import io.belay.kv.state.ShardState;
import io.belay.kv.state.TestCommand;
import io.belay.kv.state.TestShard;
import io.belay.kv.state.TestShardFrames;
import io.belay.kv.state.VersionedStore;
import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.RangeStep;
import io.belay.sbe.kv.ResultCode;
import io.belay.support.internal.log.Loggers;
import io.belay.transport.InboundStream;
import io.belay.transport.MessageHandler;
import io.belay.transport.OutboundStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjLongConsumer;

/** Runs a {@link ReplicaCycle} on the owner's node, in simulated time and without Aeron. */
final class TestReplica implements ReplicaCycle.Host
{
    static final long HISTORY_MS = 24_000;

    final List<String> logged = new ArrayList<>();
    final VersionedStore store;
    final ShardState state;
    /** The code of the last command. */
    ResultCode code;
    /** How far the timestamps of frames are ahead of the wall clock. */
    long aheadMs;
    /** How far the replica's wall clock is ahead of the one from which the timestamps come. */
    long wallErrorMs;
    /** Unless null, it runs instead of the duty cycle, with the time in nanoseconds. */
    ObjLongConsumer<ReplicaCycle> insteadOfWork;
    /** Unless null, opening the log fails with it. */
    ReaderException readerFailure;
    boolean hasTransactionSpace = true;
    boolean mayCommit = true;
    private final StoreConfig config;
    final TestFollower follower = new TestFollower();
    private final TestLog log = new TestLog();
    private final Requests requests = new Requests();
    private final List<TestClient> clients = new ArrayList<>();
    ReplicaCycle cycle;
    private long nowMs;
    private long sequence;

    private static final class Requests implements InboundStream
    {
        private final Deque<DirectBuffer> queue = new ArrayDeque<>();
        private int sourceId = 1;

        @Override
        public int poll(final MessageHandler handler, final int countLimit)
        {
            int count = 0;
            for (; count < countLimit && !queue.isEmpty(); count++)
            {
                final DirectBuffer request = queue.remove();
                assertTrue(handler.onMessage(request, 0, request.capacity(), sourceId));
            }

            return count;
        }

        @Override
        public int sourceCount()
        {
            return 1;
        }

        @Override
        public void close()
        {
            queue.clear();
        }
    }

    TestReplica()
    {
        this(new MemoryStore(), 64 << 20, StoreFormat.NEWEST);
    }

    /** Creates the store, and runs until it is ready. */
    TestReplica(final OrderedStore tables, final long sizeBytes, final int format)
    {
        this(tables, new StoreConfig("stock", "stock", sizeBytes, TimeUnit.MILLISECONDS.toNanos(HISTORY_MS), 1, format));
        run(100);
    }

    /** Does not run the replica yet. */
    TestReplica(final OrderedStore tables, final StoreConfig config)
    {
        this.config = config;
        store = new VersionedStore(tables, TestShard.MARKET_ID);
        state = store.state();
        restart();
    }

    /** Discards everything but the tables. */
    void restart()
    {
        cycle = new ReplicaCycle(config, new ReplicaCycle.Identity("alpha", List.of(), -++sequence), store, log, this,
            TimeUnit.MILLISECONDS.toNanos(nowMs));
    }

    /** Connects a client whose session id is one of release 4599dc31. */
    TestClient connect()
    {
        return connect(0);
    }

    /** Connects a client that supports shards. */
    TestClient connectRouting()
    {
        return connect(StoreFormat.sessionOf(0) - 1);
    }

    TestClient connect(final long sessionBase)
    {
        clients.add(new TestClient(this, sessionBase + clients.size() + 1));

        return clients.get(clients.size() - 1).refresh();
    }

    /** Makes the following requests come from another request stream. */
    void useSource(final int sourceId)
    {
        requests.sourceId = sourceId;
    }

    void send(final DirectBuffer request, final int length)
    {
        requests.queue.add(new UnsafeBuffer(request, 0, length));
    }

    long wallMs()
    {
        return Hlc.millis(TestShard.FIRST_HLC) + nowMs;
    }

    /** Commits a frame, which the replica has yet to apply. */
    void append(final byte[] frame)
    {
        follower.append(frame, Hlc.of(wallMs() + aheadMs, 0));
    }

    /** Commits a command, and returns its frame. */
    byte[] append(final TestCommand command)
    {
        final byte[] frame = state.isUpgraded() ? command.transaction(++sequence, state.clock(), Hlc.of(wallMs(), 0)) :
            command.frame(++sequence, state.clock());
        append(frame);

        return frame;
    }

    /** Applies a command, and returns the store's clock. */
    long apply(final TestCommand command)
    {
        append(command);
        settle();

        return state.clock();
    }

    /** Applies a frame, and returns the store's clock. */
    long apply(final byte[] frame)
    {
        append(frame);
        settle();

        return state.clock();
    }

    /** Prepares a secondary's part of a new transaction. */
    TestShardFrames.CommandId lock(final TestCommand part)
    {
        final TestShardFrames.CommandId id = new TestShardFrames.CommandId(state.clock(), ++sequence);
        apply(TestShardFrames.prepare(id, part, id.start()));
        assertEquals(ResultCode.DONE, code);

        return id;
    }

    /** Fences and releases a range, and returns the timestamp of the release. */
    long release(final long transfer, final String from, final String to)
    {
        apply(TestShardFrames.step(RangeStep.FENCE, transfer, from, to, 0));

        return apply(TestShardFrames.step(RangeStep.RELEASE, transfer, from, to, 0));
    }

    long put(final String key, final String value)
    {
        return apply(TestCommand.putting(key, value));
    }

    /** Runs one duty cycle, and returns whether the replica is busy. */
    boolean doWork()
    {
        if (null != insteadOfWork)
        {
            insteadOfWork.accept(cycle, TimeUnit.MILLISECONDS.toNanos(nowMs));
            return false;
        }

        try
        {
            return ReplicaCycle.BUSY == cycle.doWork(TimeUnit.MILLISECONDS.toNanos(nowMs), wallMs() + wallErrorMs);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    /** Runs until the replica is idle, while no time passes. */
    void settle()
    {
        for (int i = 0; doWork() || !log.frames.isEmpty(); i++)
        {
            assertTrue(i < 10_000, "the replica never becomes idle");
            commitOwnFrames();
        }
    }

    /** Commits the frames that the replica has appended. */
    void commitOwnFrames()
    {
        while (!log.frames.isEmpty())
        {
            append(log.frames.remove());
        }
    }

    void passMs(final long ms)
    {
        nowMs += ms;
    }

    void run(final long ms)
    {
        for (int i = 0; i < ms / 50; i++)
        {
            passMs(50);
            settle();
        }
    }

    @Override
    public OutboundStream open(final String endpoint, final int streamId)
    {
        return clients.get(streamId - 1);
    }

    @Override
    public int pollRequests(final StoreServer server, final long nowNs)
    {
        return server.poll(requests, true, nowNs);
    }

    @Override
    public NodeFollower openReader(final ReadPosition from)
    {
        if (null != readerFailure)
        {
            throw readerFailure;
        }

        return follower;
    }

    @Override
    public String onUnreadable(final RuntimeException failure, final long txid)
    {
        throw failure;
    }

    @Override
    public void onReadable()
    {
        logged.add("resumed");
    }

    @Override
    public void onResult(final CommandResult result)
    {
        code = result.isCommand() ? result.code() : code;
    }

    @Override
    public void wakeClients()
    {
        // The clients do not sleep.
    }

    @Override
    public void letOthersRun()
    {
        // There is only one thread.
    }

    @Override
    public boolean hasTransactionSpace()
    {
        return hasTransactionSpace;
    }

    @Override
    public boolean mayCommit()
    {
        return mayCommit;
    }

    @Override
    public boolean isSnapshotDue(final boolean isOwner, final long nowNs, final long timeMs)
    {
        return false;
    }

    @Override
    public void storeSnapshot()
    {
        throw new UnsupportedOperationException();
    }

    @Override
    public long snapshotTxid()
    {
        return 0;
    }

    @Override
    public String snapshotProblem()
    {
        return "";
    }

    @Override
    public System.Logger logger()
    {
        return Loggers.to(logged::add);
    }
}
