package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.STORE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import io.aeron.driver.status.SystemCounterDescriptor;
import io.belay.client.BelayClient;
import io.belay.client.BelayException;
import io.belay.client.Market;
import io.belay.fanout.BelayReader;
import io.belay.fanout.ReaderException;
import io.belay.fixture.Child;
import io.belay.fixture.Cluster;
import io.belay.fixture.Failures;
import io.belay.kv.BelayStore;
import io.belay.kv.Result;
import io.belay.kv.StoreException;
import io.belay.transport.AeronStreams;
import io.belay.transport.Await;
import io.belay.transport.Channels;
import io.belay.transport.CncFile;
import io.belay.transport.TransportException;
import io.belay.transport.UdpPorts;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Interrupts, closes, second threads and pauses in programs that use the client, the reader and the store's client. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class LibraryCallsTest
{
    private static final String BTC = "BTC-USD";
    /** Longer than the test may take, so a call that waits for it fails the test. */
    private static final long HOUR_NS = TimeUnit.HOURS.toNanos(1);
    /** More than the node's ring holds, so readers need the journal's files. */
    private static final int FRAME_COUNT = 24;
    private static final int FRAME_LENGTH = 900_000;

    @TempDir
    private static Path directory;
    private static Cluster cluster;
    private final List<Long> txids = new ArrayList<>();

    @BeforeAll
    static void start()
    {
        cluster = Cluster.withDriver(directory).withStore(STORE)
            .with("belay.replica.timeout", "30s");
        cluster.startAll();
        final Market market = cluster.connect(ALPHA).market(BTC);
        for (int i = 0; i < FRAME_COUNT; i++)
        {
            assertTrue(market.appendAndAwait(new UnsafeBuffer(new byte[FRAME_LENGTH]), 0, FRAME_LENGTH).isDurable());
        }
    }

    @AfterAll
    static void stop()
    {
        cluster.close();
    }

    private static BelayReader.Context reader()
    {
        return new BelayReader.Context().aeronDirectoryName(cluster.aeronDirectory()).node(ALPHA).markets(BTC);
    }

    /** A call on a thread of its own that has begun to wait. */
    private record Blocked<T>(Thread thread, FutureTask<T> task)
    {
        static <T> Blocked<T> in(final String method, final Callable<T> call)
        {
            final FutureTask<T> task = new FutureTask<>(call);
            final Thread thread = new Thread(task, "trading");
            thread.start();
            Await.until("it waits in " + method, () ->
                Stream.of(thread.getStackTrace()).anyMatch((frame) -> method.equals(frame.getMethodName())));

            return new Blocked<>(thread, task);
        }

        T interrupt() throws Exception
        {
            thread.interrupt();

            return task.get();
        }
    }

    private static <T extends Throwable> T failsWithFlag(final Class<T> type, final Executable call)
    {
        final T failure = assertThrows(type, call);
        assertTrue(Thread.currentThread().isInterrupted(), "the flag is kept");

        return failure;
    }

    /** Repeats a step until it returns true, while another thread interrupts this one at random moments. */
    private static void underInterrupts(final BooleanSupplier step)
    {
        final Thread target = Thread.currentThread();
        final AtomicBoolean isDone = new AtomicBoolean();
        final CompletableFuture<Void> interrupts = CompletableFuture.runAsync(() ->
        {
            final Random random = new Random(51);
            for (int i = 1; !isDone.get(); i++)
            {
                target.interrupt();
                LockSupport.parkNanos(random.nextInt(0 == i % 64 ? 400_000_000 : 4_000_000)); // Sometimes a connect gets through.
            }
        }, (task) -> new Thread(task).start());
        try
        {
            while (!step.getAsBoolean())
            {
                Thread.interrupted();
            }
        }
        finally
        {
            isDone.set(true);
            interrupts.join();
            Thread.interrupted();
        }
    }

    @Test
    void shouldReportInterruptedConnect() throws Exception
    {
        final String nowhere = directory.resolve("nowhere").toString();
        for (final BelayClient.Context context :
            List.of(cluster.context("absent"), cluster.context(ALPHA).aeronDirectoryName(nowhere)))
        {
            assertEquals(BelayException.Code.INTERRUPTED, Blocked.in("parkNanos", () -> failsWithFlag(
                BelayException.class, () -> BelayClient.connect(context.connectTimeoutNs(HOUR_NS)))).interrupt().code());
        }

        assertEquals(Result.INTERRUPTED, Blocked.in("idle", () -> failsWithFlag(StoreException.class,
            () -> BelayStore.connect(cluster.stores().context("absent").connectTimeoutNs(HOUR_NS)))).interrupt().result());
        assertEquals(ReaderException.Code.INTERRUPTED, Blocked.in("awaitStart", () -> failsWithFlag(ReaderException.class,
            () -> BelayReader.connect(reader().from("127.0.0.1:" + UdpPorts.free())))).interrupt().code());
    }

    @Test
    void shouldReadJournalFilesOnInterruptedThread()
    {
        try (BelayReader reader = BelayReader.connect(reader()))
        {
            Thread.currentThread().interrupt();
            while (txids.size() < FRAME_COUNT)
            {
                reader.await((frame) -> txids.add(frame.txid()), 1, HOUR_NS);
            }
        }

        assertTrue(Thread.interrupted());
        assertEquals(LongStream.rangeClosed(1, FRAME_COUNT).boxed().toList(), txids);
    }

    @Test
    void shouldWriteDropCopyUnderInterrupts()
    {
        final Path copy = directory.resolve("copy");
        try (BelayReader reader = BelayReader.connect(reader().journal(copy)))
        {
            underInterrupts(() ->
            {
                reader.await((frame) -> txids.add(frame.txid()), 1, HOUR_NS);
                reader.store();

                return FRAME_COUNT == txids.size();
            });
        }

        assertEquals(LongStream.rangeClosed(1, FRAME_COUNT).boxed().toList(), txids);
        assertEquals(0, CommandRun.of("verify", copy.toString()).code());
    }

    /** Aeron's own blocking calls answer an interrupt by terminating the Aeron client. */
    @Test
    void shouldKeepTheDriverConnectionWhenAnInterruptedThreadOpensStreams()
    {
        try (AeronStreams aeron = AeronStreams.connect(cluster.aeronDirectory(), "test", HOUR_NS, (error) -> {}))
        {
            Thread.currentThread().interrupt();
            for (int opened = 0; opened < 3;)
            {
                try
                {
                    aeron.ofCaller(null).outbound(Channels.ipc(1 << 20), 51).close();
                    opened++;
                }
                catch (final TransportException ex)
                {
                    assertTrue(ex.getMessage().startsWith("interrupted"), ex::toString); // The driver was slow.
                }
            }

            assertTrue(Thread.interrupted());
            assertFalse(aeron.hasEnded());
        }
    }

    @Test
    void shouldKeepAStoreUsableUnderInterrupts()
    {
        final BelayStore store = cluster.stores().connect(STORE);
        final Set<Result> failures = EnumSet.noneOf(Result.class);
        final AtomicInteger calls = new AtomicInteger();
        underInterrupts(() ->
        {
            try
            {
                store.put("interrupted", "value");
                store.get("interrupted");
            }
            catch (final StoreException ex)
            {
                assertTrue(Thread.currentThread().isInterrupted(), ex::toString);
                assertEquals(Result.UNKNOWN == ex.result(), null != ex.command());
                failures.add(ex.result());
            }

            return calls.incrementAndGet() >= 100 && failures.contains(Result.UNKNOWN);
        });

        failures.removeAll(Set.of(Result.UNKNOWN, Result.INTERRUPTED));
        assertEquals(Set.of(), failures);
        assertEquals(0, store.inFlight());
        assertEquals(store.put("interrupted", "last"), store.get("interrupted").timestamp());
    }

    @Test
    void shouldEndAStoresWaitsByAnInterruptOrAClose() throws Exception
    {
        final BelayStore store = cluster.stores().connect(cluster.stores().context(STORE).copy("absent").timeoutNs(HOUR_NS));
        assertEquals(0, Blocked.in("idle", () -> store.await(HOUR_NS)).interrupt());

        final Blocked<Exception> first =
            Blocked.in("idle", () -> assertThrows(IllegalStateException.class, () -> store.get("a")));
        assertEquals(Result.INTERRUPTED,
            Blocked.in("tryLock", () -> failsWithFlag(StoreException.class, () -> store.put("a", "1"))).interrupt().result());
        assertFalse(first.task().isDone(), "an interrupt ends only its own call");

        store.close();
        assertEquals("this store is closed", first.task().get().getMessage());
    }

    @Test
    void shouldDeliverNothingMoreWhenAHandlerClosesItsReader()
    {
        final BelayReader reader = BelayReader.connect(reader());
        while (reader.isOpen())
        {
            reader.await((frame) ->
            {
                txids.add(frame.txid());
                if (3 == frame.txid())
                {
                    reader.close();
                    assertEquals(0, frame.buffer().getByte(frame.offset()), "the frame is still readable");
                }
            }, 100, HOUR_NS);
        }

        assertEquals(List.of(1L, 2L, 3L), txids);
        assertEquals(3, reader.positions().get(BTC).txid());
        assertThrows(IllegalStateException.class, () -> reader.poll((frame) -> {}, 1));
    }

    @Test
    void shouldRefuseASecondThreadButLetItClose() throws Exception
    {
        final BelayClient client = cluster.connect(ALPHA);
        final Market market = client.market(BTC);
        final BelayReader reader = BelayReader.connect(reader().liveOnly(true));
        final Blocked<Integer> appending = Blocked.in("idle", () -> client.await(HOUR_NS));
        Failures.assertRefused(IllegalStateException.class, "thread 'trading'", () -> market.append(new UnsafeBuffer(), 0, 0));
        final Blocked<Integer> reading = Blocked.in("idle", () -> reader.await((frame) -> {}, 1, HOUR_NS));
        Failures.assertRefused(IllegalStateException.class, "thread 'trading'", () -> reader.poll((frame) -> {}, 1));

        client.close();
        reader.close();

        assertEquals(0, appending.task().get());
        assertEquals(0, reading.task().get());
        assertFalse(client.isUsable() || reader.isOpen());
    }

    @Test
    void shouldTellPausedProcessesThatTheyWerePaused() throws IOException
    {
        final String driver = cluster.aeronDirectory();
        final String endpoint = "127.0.0.1:" + UdpPorts.free();
        try (Child server = Child.belay("serve", "--aeron-dir", driver, "--listen", endpoint);
            Child program = Child.start(Child.java(PausedProgram.class.getName(), driver, STORE).redirectErrorStream(true));
            CncFile cnc = CncFile.open(Path.of(driver)))
        {
            server.awaitLine("READY");
            program.awaitLine("READY");
            server.signal("STOP");
            program.signal("STOP");
            final int timeouts = SystemCounterDescriptor.CLIENT_TIMEOUTS.id();
            Await.until("the driver drops three clients", () -> cnc.counters().getCounterValue(timeouts) >= 3);
            server.signal("CONT");
            program.signal("CONT");

            assertEquals(0, program.awaitExit(), program::output);
            assertEquals(2, program.output().lines().filter((line) -> line.startsWith("this process was paused")).count(),
                program::output);
            assertEquals(4, server.awaitExit(), server::output);
            assertTrue(server.output().contains("this process was paused"), server::output);
        }
    }

    /** Prints why its client and its store stop working. */
    public static final class PausedProgram
    {
        private PausedProgram()
        {
        }

        public static void main(final String[] args)
        {
            final BelayClient client = BelayClient.connect(
                new BelayClient.Context().aeronDirectoryName(args[0]).node(ALPHA).connectTimeoutNs(HOUR_NS));
            final BelayStore store =
                BelayStore.connect(new BelayStore.Context(args[1]).aeronDirectoryName(args[0]).connectTimeoutNs(HOUR_NS));
            System.out.println("READY");
            client.await(HOUR_NS);
            System.out.println(assertThrows(BelayException.class, () -> client.market(BTC)).getMessage());
            store.await(HOUR_NS);
            System.out.println(assertThrows(StoreException.class, () -> store.get("a")).getMessage());
        }
    }
}
