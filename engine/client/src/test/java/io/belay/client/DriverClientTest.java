package io.belay.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

import io.aeron.Aeron;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.belay.driver.BelayDriver;
import io.belay.transport.AeronStreams;
import io.belay.transport.Await;
import io.belay.transport.NodeCounter;
import org.agrona.CloseHelper;
import org.agrona.concurrent.AgentTerminationException;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.YieldingIdleStrategy;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The client over a real media driver.
 */
class DriverClientTest
{
    private static final long AWAIT_NS = TimeUnit.SECONDS.toNanos(20);

    /** Longer than a busy machine may leave the driver's thread unscheduled. */
    private static final long DRIVER_TIMEOUT_MS = 5_000;

    private final List<Throwable> errors = new CopyOnWriteArrayList<>();
    private final List<Outcome> outcomes = new ArrayList<>();
    private final UnsafeBuffer bytes = new UnsafeBuffer(new byte[256 * 1024]);
    @TempDir
    private Path folder;
    private MediaDriver driver;
    private AeronStreams nodeStreams;
    private FakeNode node;
    private Thread nodeThread;
    private volatile boolean isStopping;

    @BeforeEach
    void launch()
    {
        driver = MediaDriver.launch(new MediaDriver.Context()
            .performStorageChecks(false) // In a plain chroot Java finds no file store.
            .aeronDirectoryName(folder.resolve("driver").toString())
            .threadingMode(ThreadingMode.SHARED)
            .sharedIdleStrategy(new YieldingIdleStrategy())
            .publicationLingerTimeoutNs(TimeUnit.MILLISECONDS.toNanos(50))
            .timerIntervalNs(TimeUnit.MILLISECONDS.toNanos(10))
            .dirDeleteOnStart(true)
            .dirDeleteOnShutdown(true)
            .errorHandler(errors::add));
        nodeStreams = connect();
    }

    @AfterEach
    void close() throws InterruptedException
    {
        stopNode();
        CloseHelper.closeAll(nodeStreams, driver);
        // When the driver is lost, Aeron also says that its conductor has ended.
        errors.removeIf((error) ->
            AeronStreams.isDriverLost(error) || error instanceof AgentTerminationException);
        assertEquals(List.of(), errors);
    }

    @Test
    void shouldReportMissingDriver()
    {
        final String directory = folder.resolve("nowhere").toString();

        final BelayException ex = failure(
            BelayException.Code.NO_DRIVER, context().aeronDirectoryName(directory).connectTimeoutNs(50_000_000));

        assertTrue(ex.getMessage().contains(directory) && ex.getMessage().contains("belay driver"), ex.getMessage());
    }

    @Test
    void shouldReportMissingNode()
    {
        failure(BelayException.Code.NO_NODE, context().connectTimeoutNs(50_000_000));
        announce("alpha", FakeNode.APPEND_STREAM_ID);

        final BelayException ex =
            failure(BelayException.Code.NO_NODE, context().node("beta").connectTimeoutNs(50_000_000));

        assertTrue(ex.getMessage().contains("beta"), ex.getMessage());
        assertTrue(ex.getMessage().endsWith(". Appends can go through alpha, too: any node redirects a client to the owner of " +
            "a market"),
            ex.getMessage());
    }

    @Test
    void shouldStartTheConnectTimeoutOnceTheDriverIsLaunched()
    {
        final long launchNs = TimeUnit.SECONDS.toNanos(3);
        final long timeoutNs = TimeUnit.MILLISECONDS.toNanos(50);
        final AtomicLong nowNs = new AtomicLong();
        final BelayClient.Context context = context().streams(nodeStreams).remote(true).connectTimeoutNs(timeoutNs)
            .idleStrategy(new YieldingIdleStrategy());
        context.park = nowNs::addAndGet;
        final Supplier<BelayDriver> slowLauncher = () ->
        {
            nowNs.addAndGet(launchNs);

            return null;
        };

        final BelayException ex =
            assertThrows(BelayException.class, () -> BelayClient.launchAndConnect(context, nowNs::get, slowLauncher, false));

        assertEquals(BelayException.Code.NO_NODE, ex.code(), ex.getMessage());
        assertEquals(launchNs + timeoutNs, nowNs.get());
    }

    /** Loading Aeron's classes takes seconds on a busy machine. The nodes have not been asked anything by then. */
    @Test
    void shouldNotCountTheStartOfTheAeronClientAgainstTheNodes()
    {
        final long timeoutNs = TimeUnit.MILLISECONDS.toNanos(50);
        final Set<Thread> threadsBefore = Thread.getAllStackTraces().keySet();
        final AtomicLong waitedNs = new AtomicLong();
        final NanoClock jumpsWhenAeronStarts =
            () -> waitedNs.get() + (threadsBefore.containsAll(Thread.getAllStackTraces().keySet()) ? 0 : AWAIT_NS);
        final BelayClient.Context context =
            context().remote(true).connectTimeoutNs(timeoutNs).idleStrategy(new YieldingIdleStrategy());
        context.park = waitedNs::addAndGet;

        final BelayException ex = assertThrows(
            BelayException.class, () -> BelayClient.launchAndConnect(context, jumpsWhenAeronStarts, () -> null, false));

        assertEquals(BelayException.Code.NO_NODE, ex.code(), ex.getMessage());
        assertEquals(timeoutNs, waitedNs.get());
    }

    @Test
    void shouldNameTheNodesWhenThereAreSeveral()
    {
        announce("alpha", 1);
        announce("beta", 2);

        final BelayException ex = failure(BelayException.Code.SEVERAL_NODES, context());

        assertTrue(ex.getMessage().contains("alpha, beta"), ex.getMessage());
    }

    @Test
    void shouldReportNodeThatIsNotListening()
    {
        announce("alpha", FakeNode.APPEND_STREAM_ID);

        failure(BelayException.Code.TIMEOUT, context().connectTimeoutNs(300_000_000));
    }

    /** A starting node needs the CPU more than the clients that wait for it. */
    @Test
    void shouldNotSpinWhileNoNodeResponds()
    {
        assertWaitsWithoutSpinning(BelayException.Code.NO_NODE);

        node = new FakeNode(nodeStreams, "alpha", FakeNode.APPEND_STREAM_ID); // It never responds.
        announce("alpha", FakeNode.APPEND_STREAM_ID);
        assertWaitsWithoutSpinning(BelayException.Code.TIMEOUT);
    }

    private void assertWaitsWithoutSpinning(final BelayException.Code code)
    {
        final long timeoutNs = 600_000_000;
        final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        final long before = threads.getCurrentThreadCpuTime();
        failure(code, context().connectTimeoutNs(timeoutNs));
        final long usedNs = threads.getCurrentThreadCpuTime() - before;

        assertTrue(usedNs < timeoutNs / 4, () -> code + " after " + usedNs + " ns of the processor");
    }

    @Test
    void shouldFindNewestInstanceOfRestartedNode()
    {
        announce("alpha", 999);
        startNode();
        announce("beta", 998);

        try (BelayClient client = BelayClient.connect(context().node("alpha")))
        {
            assertEquals("alpha", client.nodeName());
            assertEquals("BTC-USD", client.market("BTC-USD").name());
        }
    }

    @Test
    void shouldGetEachOutcomeOnceWhenManyAreInFlight()
    {
        final int count = 20_000;
        final long seed = Long.getLong("belay.test.seed", 1);
        final Random random = new Random(seed);
        startNode();
        final BelayClient.Context context = context().outcomeTimeoutNs(AWAIT_NS);
        try (BelayClient client = BelayClient.connect(context))
        {
            final Market market = client.market("BTC-USD");
            int sent = 0;
            final long deadlineNs = System.nanoTime() + AWAIT_NS;
            while (outcomes.size() < count && System.nanoTime() - deadlineNs < 0)
            {
                final int length = random.nextInt(100) == 0 ? random.nextInt(200_000) : random.nextInt(500);
                if (sent < count && market.append(bytes, 0, length) > 0)
                {
                    sent++;
                }
                client.poll();
            }
            assertEquals(0, client.lateOutcomes() + client.invalidMessages());
        }

        assertEquals(count, outcomes.size(), () -> "seed " + seed);
        for (int i = 0; i < count; i++)
        {
            assertEquals(i + 1, outcomes.get(i).clientSequence());
            assertTrue(outcomes.get(i).isDurable());
        }
    }

    @Test
    void shouldAwaitOutcomeAndCloseSession()
    {
        startNode();
        try (BelayClient client = BelayClient.connect(context()))
        {
            assertTrue(client.market("BTC-USD").appendAndAwait(bytes, 0, 100).isDurable());
        }

        Await.until("leave", () -> node.clientHasLeft);
    }

    @Test
    void shouldReportUnknownWhenNodeDies() throws InterruptedException
    {
        startNode();
        try (BelayClient client = BelayClient.connect(context().outcomeTimeoutNs(1_000_000_000)))
        {
            final Market market = client.market("BTC-USD");
            stopNode();
            assertEquals(1, market.append(bytes, 0, 8));
            nodeStreams.close();

            Await.until("outcome", () -> client.poll() > 0);
            assertTrue(outcomes.get(0).isUnknown());
            Await.until("the end", () ->
            {
                client.poll();

                return !client.isUsable();
            });
            assertEquals(
                BelayException.Code.NODE_LOST,
                assertThrows(BelayException.class, () -> market.append(bytes, 0, 8)).code());
        }
    }

    @Test
    void shouldReportUnknownWhenDriverDies() throws InterruptedException
    {
        startNode();
        try (AeronStreams streams = connect();
            BelayClient client = BelayClient.connect(context().streams(streams).outcomeTimeoutNs(AWAIT_NS)))
        {
            final Market market = client.market("BTC-USD");
            stopNode();
            assertEquals(1, market.append(bytes, 0, 8));
            driver.close();

            Await.until("outcome", () -> client.poll() > 0);
            assertTrue(outcomes.get(0).isUnknown());

            // The node loses the driver too, and its streams may end before the client has detected the loss.
            Await.until("the client detects the loss of the driver", () ->
            {
                client.poll();

                return !client.isUsable();
            });
            assertEquals(
                BelayException.Code.DRIVER_LOST,
                assertThrows(BelayException.class, () -> market.append(bytes, 0, 8)).code());
        }
    }

    /** A breakpoint between a claim and its commit has this effect. Access to an unmapped claim would crash the JVM. */
    @Test
    void shouldKeepAnOpenClaimMappedWhenDriverDies() throws InterruptedException
    {
        startNode();
        try (BelayClient client = BelayClient.connect(context()))
        {
            final Market market = client.market("BTC-USD");
            assertEquals(1, market.claim(8));
            stopNode();
            driver.close();
            Await.until("the client detects the loss of the driver", () ->
            {
                client.poll();

                return !client.isUsable() && errors.stream().anyMatch(AeronStreams::isDriverLost);
            });

            final long startNs = System.nanoTime();
            Await.until("the claim has been written to for longer than Aeron's buffers usually stay mapped", () ->
            {
                market.buffer().putLong(market.offset(), startNs);

                return System.nanoTime() - startNs > TimeUnit.MILLISECONDS.toNanos(1500);
            });

            assertEquals(BelayException.Code.NODE_LOST, assertThrows(BelayException.class, market::commit).code());
        }
    }

    @Test
    void shouldNotCloseStreamsOwnedByCaller()
    {
        startNode();
        try (AeronStreams streams = connect())
        {
            BelayClient.connect(context().streams(streams)).close();

            assertTrue(streams.isDriverAlive());
            assertTrue(BelayClient.connect(context().streams(streams)).isUsable());
        }
    }

    private BelayClient.Context context()
    {
        return new BelayClient.Context()
            .aeronDirectoryName(driver.aeronDirectoryName())
            .errorHandler(errors::add)
            .outcomeHandler((outcome) -> outcomes.add(outcome.copy()));
    }

    private AeronStreams connect()
    {
        return AeronStreams.connect(
            new Aeron.Context().aeronDirectoryName(driver.aeronDirectoryName()).driverTimeoutMs(DRIVER_TIMEOUT_MS),
            errors::add,
            (cause) -> {});
    }

    private void announce(final String name, final int appendStreamId)
    {
        NodeCounter.publish(nodeStreams.aeron(), 1, appendStreamId, name);
    }

    private void startNode()
    {
        node = new FakeNode(nodeStreams, "alpha", FakeNode.APPEND_STREAM_ID);
        node.frameLengthMax = 256 * 1024;
        node.keepsAppends = false;
        node.answersAtOnce = true;
        announce("alpha", FakeNode.APPEND_STREAM_ID);
        nodeThread = new Thread(() ->
        {
            final YieldingIdleStrategy idle = new YieldingIdleStrategy();
            while (!isStopping)
            {
                idle.idle(node.doWork());
            }
        });
        nodeThread.setUncaughtExceptionHandler((thread, error) -> errors.add(error));
        nodeThread.start();
    }

    private void stopNode() throws InterruptedException
    {
        isStopping = true;
        if (null != nodeThread)
        {
            nodeThread.join();
        }
    }

    private static BelayException failure(final BelayException.Code code, final BelayClient.Context context)
    {
        final BelayException ex = assertThrows(BelayException.class, () -> BelayClient.connect(context));
        assertEquals(code, ex.code(), ex.getMessage());

        return ex;
    }
}
