package io.belay.bench.demo;

import io.belay.bench.matching.MatchingEngine;
import io.belay.bench.matching.Order;
import io.belay.bench.matching.OrderBook;
import io.belay.bench.process.ChildMain;
import io.belay.bench.process.ParentGuard;
import io.belay.bench.result.BenchJson;
import io.belay.runner.Replica;
import io.belay.runner.Role;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** The process that runs one replica of the matching engine. It prints its book whenever the demo writes a line to it. */
public final class EngineReplica
{
    /** The prefix of the line that carries a {@link Book}. */
    static final String BOOK = "BOOK ";

    private static final Duration STATE_HASH_INTERVAL = Duration.ofMillis(100);
    private static final long POLL_INTERVAL_MS = 200;

    /** The argument of the process. */
    record Spec(String aeronDirectory, String node, String temporaryDirectory, long snapshotEvery)
    {
    }

    /** The content of an order book, for comparison. */
    record Book(long requestCount, long expiredCount, long stateHash, List<Order> orders)
    {
        static Book of(final OrderBook book)
        {
            return new Book(book.requestCount(), book.expiredCount(), book.stateHash(), book.orders());
        }
    }

    private EngineReplica()
    {
    }

    public static void main(final String[] args) throws InterruptedException
    {
        ChildMain.run((parent) -> run(BenchJson.ofLine(args[0], Spec.class), parent));
    }

    private static void run(final Spec spec, final ParentGuard parent) throws InterruptedException
    {
        final Replica.Context context = new Replica.Context()
            .aeronDirectoryName(spec.aeronDirectory())
            .node(spec.node())
            .market(EngineDemo.ORDERS)
            .outputMarket(EngineDemo.TRADES)
            .temporaryDirectory(Path.of(spec.temporaryDirectory()))
            .snapshotEvery(spec.snapshotEvery())
            .stateHashInterval(STATE_HASH_INTERVAL)
            // The demo kills the node too, so the nodes fail over. On a busy machine, a takeover would only add owner changes.
            .takeoverAfter(Duration.ZERO)
            .connectTimeout(Duration.ofMillis(Demo.TIMEOUT_MS));
        final MatchingEngine engine = new MatchingEngine();
        try (Replica replica = Replica.start(context, engine))
        {
            System.out.println(ChildMain.READY + engine.restoredRequestCount());
            while (Role.STOPPED != replica.role())
            {
                if (null != parent.line(POLL_INTERVAL_MS))
                {
                    System.out.println(BOOK + BenchJson.line(replica.query(() -> Book.of(engine.book())).join()));
                }
            }

            replica.join();
        }
    }
}
