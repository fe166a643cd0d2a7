package io.belay.crash.kv;

import static io.belay.crash.kv.ShardedStore.NODES;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.belay.kv.BelayStore;
import io.belay.kv.StoreLock;
import org.agrona.CloseHelper;

/**
 * The concurrent clients of a test. Writers make random calls, and every second one has a timeout below the failover time. For
 * each node, a reader is pinned to its replica, and reads what a writer has just written. That exposes a stale read, in
 * particular at an owner that does not know yet that it was deposed.
 * <p>
 * Once the store is split, two writers stay with local histories, so that writes continue in the first shard while another one
 * has stopped. The others write distributed histories.
 */
final class Workload implements AutoCloseable
{
    private static final int WRITER_COUNT = 5;
    private static final int LOCAL_WRITER_COUNT = 2;
    private static final long SHORT_TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(ShardedStore.FAILOVER_MS * 3 / 5);
    /** Histories are short, because the checker's search is exponential at worst. */
    private static final int CALLS_PER_HISTORY = 40;
    /** The number of successful calls that counts as progress. */
    private static final int PROGRESS = 5;
    /** The time between two calls of a writer while a JVM starts, which needs the CPU. */
    private static final long THROTTLED_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(500);
    /** The time between two calls of a local writer in a split store, which leaves the CPU to the slower calls across shards. */
    private static final long LOCAL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(30);

    private final ShardedStore store;
    /** Resolves the unknown outcomes of the local writers, and makes the final reads. */
    private final BelayStore resender;
    /** Resolves those of the other writers, and may therefore wait for a shard that has stopped. */
    private final BelayStore distributedResender;
    private final List<RecordingClient> writers = new ArrayList<>();
    private final Map<String, Reader> readers = new HashMap<>();
    private final List<CompletableFuture<Void>> threads = new ArrayList<>();
    private final List<History> histories = new ArrayList<>();
    private final HistorySequence localHistories = new HistorySequence(false);
    private final HistorySequence distributedHistories = new HistorySequence(true);
    private ClientProcess clientProcess;
    private long historyCount;
    private boolean isDistributed;
    private volatile boolean isThrottled;
    private volatile boolean isClientProcessWanted;
    private volatile boolean isRunning;

    private record Write(History history, String key)
    {
    }

    /** The histories of one kind, of which the last is being recorded. */
    private final class HistorySequence
    {
        private final boolean hasDistributedKeys;
        private History last;
        private int callCount;

        HistorySequence(final boolean hasDistributedKeys)
        {
            this.hasDistributedKeys = hasDistributedKeys;
        }

        History forNextCall()
        {
            synchronized (Workload.this)
            {
                if (0 == callCount++ % CALLS_PER_HISTORY)
                {
                    last = new History(historyCount++, hasDistributedKeys);
                    histories.add(last);
                }

                return last;
            }
        }
    }

    private interface Call
    {
        void make() throws InterruptedException;
    }

    private record Reader(RecordingClient client, BlockingQueue<Write> writes)
    {
        void readNextWrite() throws InterruptedException
        {
            final Write write = writes.poll(50, TimeUnit.MILLISECONDS);
            if (null != write)
            {
                client.read(write.history(), write.key());
            }
        }
    }

    Workload(final ShardedStore store, final long seed)
    {
        this.store = store;
        resender = BelayStore.connect(store.context());
        distributedResender = BelayStore.connect(store.context());
        for (int i = 0; i < WRITER_COUNT; i++)
        {
            final long timeoutNs = 0 == i % 2 ? ShardedStore.TIMEOUT_NS : SHORT_TIMEOUT_NS;
            writers.add(new RecordingClient("w" + i, seed + 7919L * i, store.context().timeoutNs(timeoutNs),
                i < LOCAL_WRITER_COUNT ? resender : distributedResender, this::onWrite));
        }
        for (final String node : NODES)
        {
            final BelayStore.Context context = store.context().copy(node).timeoutNs(SHORT_TIMEOUT_NS);
            readers.put(node, new Reader(
                new RecordingClient("at-" + node, seed, context, resender, this::onWrite), new ArrayBlockingQueue<>(1)));
        }
    }

    /** Starts the clients on new histories, some of which are distributed if the store is split or about to be. */
    synchronized void start(final boolean isSplit)
    {
        isDistributed = isSplit;
        histories.clear();
        localHistories.callCount = 0;
        distributedHistories.callCount = 0;
        readers.values().forEach((reader) -> reader.writes().clear());
        isRunning = true;
        for (final RecordingClient writer : writers)
        {
            final boolean isLocal = localWriters().contains(writer);
            final long intervalNs = isLocal && isSplit ? LOCAL_INTERVAL_NS : 0;
            repeat(() -> true, () ->
            {
                LockSupport.parkNanos(isThrottled ? THROTTLED_INTERVAL_NS : intervalNs);
                writer.callAtRandom((isLocal ? localHistories : distributedHistories).forNextCall());
            });
        }
        readers.values().forEach((reader) -> repeat(() -> true, reader::readNextWrite));
    }

    private List<RecordingClient> localWriters()
    {
        return isDistributed ? writers.subList(0, LOCAL_WRITER_COUNT) : writers;
    }

    private void repeat(final BooleanSupplier isAlive, final Call call)
    {
        threads.add(CompletableFuture.runAsync(() ->
        {
            try
            {
                while (isRunning && isAlive.getAsBoolean())
                {
                    call.make();
                }
            }
            catch (final InterruptedException ex)
            {
                throw new CompletionException(ex);
            }
        }, (task) -> new Thread(task, "client").start()));
    }

    /** Restarts the processes that were killed, and waits until they are ready. */
    void restartMissing()
    {
        isThrottled = true;
        store.services.startAll();
        await("a process is not ready", store.services::areAllReady);
        isThrottled = false;
    }

    /** Adds a client in another process until it has been interrupted, and waits until it has written. */
    void startClientProcess()
    {
        if (null == clientProcess || clientProcess.isKilled())
        {
            isThrottled = true;
            clientProcess = new ClientProcess(store);
            isThrottled = false;
        }

        final ClientProcess client = clientProcess;
        isClientProcessWanted = true;
        repeat(() -> isClientProcessWanted && !client.isKilled(),
            () -> client.call((isDistributed ? distributedHistories : localHistories).forNextCall()));
        awaitClientProcess();
    }

    private void awaitClientProcess()
    {
        await("the client process does not write", growsBy(1, clientProcess.writeCount::get));
    }

    /**
     * Pauses the client process, in a split store at a moment when it holds a lock. It is then killed, or resumed once a lock
     * resolver has finished its transaction.
     */
    void interruptClientProcess(final boolean isKilled) throws InterruptedException
    {
        await("the client process is never paused with a lock", () ->
        {
            store.services.pause(List.of(clientProcess.pid()));
            final boolean isCaught = !isDistributed || hasClientProcessLock();
            if (!isCaught)
            {
                store.services.resume();
            }

            return isCaught;
        });
        if (isKilled)
        {
            clientProcess.kill();
        }

        await("the lock of the client process is not resolved", () -> !hasClientProcessLock());
        awaitWrites();
        store.services.resume();
        if (!isKilled)
        {
            awaitClientProcess();
        }

        // A scan covers all distributed histories, so a transaction with one could never commit beside these constant writes.
        isClientProcessWanted = false;
    }

    private boolean hasClientProcessLock()
    {
        return locks().stream().map((lock) -> new String(lock.key(), UTF_8)).anyMatch((key) ->
            key.startsWith(History.DISTRIBUTED + ClientProcess.MARKER) ||
            key.startsWith(History.DISTRIBUTED + ClientProcess.FIXED_MARKER));
    }

    private List<StoreLock> locks()
    {
        return resender.shards().map().shards().stream().flatMap((shard) -> resender.shards().locks(shard).stream()).toList();
    }

    private void onWrite(final History history, final String key)
    {
        for (final Reader reader : readers.values())
        {
            while (!reader.writes().offer(new Write(history, key)))
            {
                reader.writes().clear();
            }
        }
    }

    /**
     * Stops the clients once every outcome is known, requires that no lock is left, and ends each history with a scan, which
     * reveals a lost write. No write overlaps these scans, so they are linearizable across shards too.
     */
    void stop()
    {
        isRunning = false;
        await("a client has not stopped", () -> threads.stream().allMatch(CompletableFuture::isDone));
        threads.forEach(CompletableFuture::join);
        threads.clear();
        await("a lock is left", () -> locks().isEmpty());
        if (null != clientProcess)
        {
            clientProcess.resolve(resender);
        }
        for (final History history : histories())
        {
            final long startNs = System.nanoTime();
            final Step scan = RecordingClient.scan(resender, history);
            history.add(new Operation("final", startNs, System.nanoTime(), 0, List.of(scan)));
        }
    }

    /** Returns the histories since the last start. */
    synchronized List<History> histories()
    {
        return List.copyOf(histories);
    }

    /** Returns a line for each client, which shows why it makes no progress. */
    String describeClients()
    {
        return clients().map((client) -> client + "\n").collect(Collectors.joining());
    }

    /** Returns the sum of a counter over all clients. */
    long total(final Function<RecordingClient, AtomicLong> counter)
    {
        return clients().mapToLong((client) -> counter.apply(client).get()).sum();
    }

    /** Waits until every client has read successfully, and every writer has written. */
    void awaitProgressOfAll()
    {
        final List<BooleanSupplier> conditions = Stream.concat(
            clients().map((client) -> client.readCount), writers.stream().map((writer) -> writer.writeCount))
            .map((counter) -> growsBy(PROGRESS, counter::get)).toList();
        await("a client makes no progress", () -> conditions.stream().allMatch(BooleanSupplier::getAsBoolean));
    }

    /** Waits for more acknowledged writes in the first shard than can have been in flight. */
    void awaitWrites()
    {
        await("no write is acknowledged", growsBy(PROGRESS * localWriters().size(),
            () -> localWriters().stream().mapToLong((client) -> client.writeCount.get()).sum()));
    }

    /** Waits until a call of a local writer has timed out. */
    void awaitTimeout()
    {
        await("no call times out", growsBy(1,
            () -> localWriters().stream().mapToLong((client) -> client.failureCount.get() + client.unknownCount.get()).sum()));
    }

    /** Waits until the reader that is pinned to a node has begun and ended another read, successfully or not. */
    void awaitReadAt(final String node)
    {
        final RecordingClient reader = readers.get(node).client();
        await("no read ends at " + node, growsBy(2, () -> reader.readCount.get() + reader.failureCount.get()));
    }

    /** Waits for a condition, and fails as soon as a client has failed. */
    void await(final String failure, final BooleanSupplier condition)
    {
        store.services.await(failure, () ->
        {
            threads.stream().filter(CompletableFuture::isDone).forEach(CompletableFuture::join);
            return condition.getAsBoolean();
        });
    }

    private static BooleanSupplier growsBy(final int count, final LongSupplier counter)
    {
        final long wanted = counter.getAsLong() + count;

        return () -> counter.getAsLong() >= wanted;
    }

    private Stream<RecordingClient> clients()
    {
        return Stream.concat(writers.stream(), readers.values().stream().map(Reader::client));
    }

    /** Closing a client also ends a call that its thread is blocked in. */
    @Override
    public void close()
    {
        isRunning = false;
        CloseHelper.closeAll(
            Stream.concat(Stream.<AutoCloseable>of(clientProcess, resender, distributedResender), clients()).toList());
    }
}
