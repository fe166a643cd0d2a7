package io.belay.bench.demo;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

import io.belay.bench.book.Books;
import io.belay.bench.flow.OrderEvent;
import io.belay.fanout.BelayReader;
import io.belay.fanout.CommittedFrame;
import io.belay.fanout.ReadPosition;
import io.belay.fanout.ReaderException;
import org.agrona.CloseHelper;

/**
 * Readers that follow the demo's markets during the run, each on its own thread, and rebuild the order books. Each reader
 * disconnects periodically and resumes from its saved positions.
 */
final class DemoReaders implements AutoCloseable
{
    private static final int BATCH = 256;
    private static final long WAIT_NS = 50_000_000;
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(20);

    private final String driverDirectory;
    private final List<String> markets;
    private final long framesPerConnection;
    private final List<BookReader> followers = new ArrayList<>();
    private volatile boolean isClosed;

    /** One reader with its own order books. */
    private final class BookReader implements Runnable
    {
        private final Thread thread = new Thread(this, "demo-reader");
        private final Books books = new Books(markets);
        private final OrderEvent event = new OrderEvent();
        private final Map<String, Long> txids = new HashMap<>();
        private final AtomicLong count = new AtomicLong();
        private volatile String failure = "";

        @Override
        public void run()
        {
            Map<String, ReadPosition> positions = Map.of();
            while (!isClosed && failure.isEmpty())
            {
                try (BelayReader reader = BelayReader.connect(new BelayReader.Context()
                    .aeronDirectoryName(driverDirectory).markets(markets.toArray(String[]::new)).positions(positions)))
                {
                    final long disconnectCount = count.get() + framesPerConnection;
                    while (!isClosed && count.get() < disconnectCount)
                    {
                        reader.await(this::onFrame, BATCH, WAIT_NS);
                    }

                    positions = reader.positions();
                }
                catch (final ReaderException ex)
                {
                    if (ReaderException.Code.NO_NODE != ex.code())
                    {
                        failure = ex.getMessage();
                    }

                    LockSupport.parkNanos(WAIT_NS);
                }
            }
        }

        private void onFrame(final CommittedFrame frame)
        {
            final long last = txids.getOrDefault(frame.market(), 0L);
            if (last + 1 != frame.txid())
            {
                failure = "txid " + frame.txid() + " of " + frame.market() + " arrived after txid " + last;
            }

            txids.put(frame.market(), frame.txid());
            books.apply(frame.marketId(), event.wrap(frame.payload(), 0));
            count.incrementAndGet();
        }
    }

    /**
     * Starts the readers.
     *
     * @param readers         the number of readers.
     * @param driverDirectory the media driver's directory.
     * @param config          the demo's parameters.
     */
    DemoReaders(final int readers, final String driverDirectory, final DemoConfig config)
    {
        this.driverDirectory = driverDirectory;
        markets = config.markets();
        framesPerConnection = 1L + config.count() / 3;
        for (int i = 0; i < readers; i++)
        {
            final BookReader follower = new BookReader();
            followers.add(follower);
            follower.thread.start();
        }
    }

    /**
     * Waits until the readers have read all frames or have stopped making progress, and closes them. Call this after the last
     * append.
     */
    void await(final long count)
    {
        long lastTotal = 0;
        long lastNs = System.nanoTime();
        while (followers.stream().anyMatch((each) -> each.count.get() < count && each.failure.isEmpty()) &&
            System.nanoTime() - lastNs < TIMEOUT_NS)
        {
            LockSupport.parkNanos(WAIT_NS);
            final long now = followers.stream().mapToLong((each) -> each.count.get()).sum();
            lastNs = now > lastTotal ? System.nanoTime() : lastNs;
            lastTotal = now;
        }

        close();
    }

    /** Returns whether each reader received every frame exactly once and in order, and arrived at the given state hash. */
    boolean isComplete(final long count, final long stateHash)
    {
        return followers.stream().allMatch(
            (each) -> each.failure.isEmpty() && count == each.count.get() && stateHash == each.books.stateHash());
    }

    void print(final DemoConsole screen, final boolean isComplete)
    {
        if (!followers.isEmpty())
        {
            final List<String> counts =
                followers.stream().map((each) -> String.format(Locale.ROOT, "%,d", each.count.get())).toList();
            screen.result("readers", isComplete, followers.size() + " followed the markets, with reconnects: " +
                String.join(", ", counts) + " frames, each exactly once and in order; same order books");
            followers.stream().map((each) -> each.failure).filter((failure) -> !failure.isEmpty()).forEach(screen::line);
        }
    }

    @Override
    public void close()
    {
        isClosed = true;
        followers.forEach((each) -> CloseHelper.quietClose(() -> each.thread.join(TIMEOUT_NS / 1_000_000)));
    }
}
