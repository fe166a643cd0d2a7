package io.belay.crash.kv;

import static io.belay.bench.process.LocalCluster.NODES;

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
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

import io.belay.bench.process.RunException;
import io.belay.kv.BelayStore;
import org.agrona.CloseHelper;

/**
 * The concurrent clients of a test. Writers make random calls, and every second one has a timeout below the failover time. For
 * each node, a reader is pinned to its replica, and reads what a writer has just written. That exposes a stale read, in
 * particular at an owner that does not know yet that it was deposed.
 */
final class Workload implements AutoCloseable
{
    private static final int WRITER_COUNT = 4;
    private static final long SHORT_TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(TwoMachines.FAILOVER_MS * 3 / 5);
    /** Histories are short, because the checker's search is exponential at worst. */
    private static final int CALLS_PER_HISTORY = 40;
    /** The number of successful calls that counts as progress. */
    private static final int PROGRESS = 5;

    private final TwoMachines machines;
    private final BelayStore resender;
    private final List<RecordingClient> writers = new ArrayList<>();
    private final Map<String, Reader> readers = new HashMap<>();
    private final List<CompletableFuture<Void>> threads = new ArrayList<>();
    private final List<History> histories = new ArrayList<>();
    private long historyCount;
    private int callCount;
    private volatile boolean isRunning;

    private record Write(History history, String key)
    {
    }

    private record Reader(RecordingClient client, BlockingQueue<Write> writes)
    {
        void readNextWrite()
        {
            try
            {
                final Write write = writes.poll(50, TimeUnit.MILLISECONDS);
                if (null != write)
                {
                    client.read(write.history(), write.key());
                }
            }
            catch (final InterruptedException ex)
            {
                throw new CompletionException(ex);
            }
        }
    }

    Workload(final TwoMachines machines, final long seed)
    {
        this.machines = machines;
        resender = BelayStore.connect(machines.context());
        for (int i = 0; i < WRITER_COUNT; i++)
        {
            final long timeoutNs = 0 == i % 2 ? TwoMachines.TIMEOUT_NS : SHORT_TIMEOUT_NS;
            writers.add(new RecordingClient(
                "w" + i, seed + 7919L * i, machines.context().timeoutNs(timeoutNs), resender, this::onWrite));
        }
        for (final String node : NODES)
        {
            final BelayStore.Context context = machines.context().copy(node).timeoutNs(SHORT_TIMEOUT_NS);
            readers.put(node, new Reader(
                new RecordingClient("at-" + node, seed, context, resender, this::onWrite), new ArrayBlockingQueue<>(1)));
        }
    }

    /** Starts the clients on new histories. */
    synchronized void start()
    {
        histories.clear();
        callCount = 0;
        readers.values().forEach((reader) -> reader.writes().clear());
        isRunning = true;
        writers.forEach((writer) -> repeat(() -> writer.callAtRandom(historyForNextCall())));
        readers.values().forEach((reader) -> repeat(reader::readNextWrite));
    }

    private void repeat(final Runnable call)
    {
        threads.add(CompletableFuture.runAsync(() ->
        {
            while (isRunning)
            {
                call.run();
            }
        }, (task) -> new Thread(task, "client").start()));
    }

    private synchronized History historyForNextCall()
    {
        if (0 == callCount++ % CALLS_PER_HISTORY)
        {
            histories.add(new History("h" + historyCount++ + "/"));
        }

        return histories.get(histories.size() - 1);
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

    /** Stops the clients once every outcome is known, and ends each history with a scan, which reveals a lost write. */
    void stop() throws RunException, InterruptedException
    {
        isRunning = false;
        await("a client has not stopped", () -> threads.stream().allMatch(CompletableFuture::isDone));
        threads.forEach(CompletableFuture::join);
        threads.clear();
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

    /** Returns the sum of a counter over all clients. */
    long total(final Function<RecordingClient, AtomicLong> counter)
    {
        return clients().mapToLong((client) -> counter.apply(client).get()).sum();
    }

    /** Waits until every client has read successfully, and every writer has written. */
    void awaitProgressOfAll() throws RunException, InterruptedException
    {
        final List<BooleanSupplier> conditions = Stream.concat(
            clients().map((client) -> client.readCount), writers.stream().map((writer) -> writer.writeCount))
            .map((counter) -> growsBy(PROGRESS, counter::get)).toList();
        await("a client makes no progress", () -> conditions.stream().allMatch(BooleanSupplier::getAsBoolean));
    }

    /** Waits for more acknowledged writes than can have been in flight. */
    void awaitWrites() throws RunException, InterruptedException
    {
        await("no write is acknowledged", growsBy(PROGRESS * WRITER_COUNT, () -> total((client) -> client.writeCount)));
    }

    /** Waits until a call has timed out. */
    void awaitTimeout() throws RunException, InterruptedException
    {
        await("no call times out",
            growsBy(1, () -> total((client) -> client.failureCount) + total((client) -> client.unknownCount)));
    }

    /** Waits until the reader that is pinned to a node has begun and ended another read, successfully or not. */
    void awaitReadAt(final String node) throws RunException, InterruptedException
    {
        final RecordingClient reader = readers.get(node).client();
        await("no read ends at " + node, growsBy(2, () -> reader.readCount.get() + reader.failureCount.get()));
    }

    /** Waits for a condition, and fails as soon as a client has failed. */
    void await(final String failure, final BooleanSupplier condition) throws RunException, InterruptedException
    {
        machines.await(failure, () ->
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
        CloseHelper.closeAll(Stream.concat(Stream.<AutoCloseable>of(resender), clients()).toList());
    }
}
