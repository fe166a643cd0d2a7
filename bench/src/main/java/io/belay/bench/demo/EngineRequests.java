package io.belay.bench.demo;

import io.belay.bench.flow.GeneratedFlow;
import io.belay.bench.flow.LobsterFile;
import io.belay.bench.flow.LobsterFlow;
import io.belay.bench.flow.OrderEvent;
import io.belay.bench.flow.OrderFlow;
import io.belay.bench.matching.Request;
import io.belay.bench.matching.Side;
import io.belay.bench.process.RunException;
import io.belay.node.cli.ExitCodes;
import org.agrona.concurrent.UnsafeBuffer;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Converts order events, which record what an exchange has done, into requests for the matching engine. The same events always
 * result in the same requests. Not thread-safe.
 * <ul>
 * <li>A new order becomes a limit order. Every tenth one gets a lifetime, which the events do not have.</li>
 * <li>A cancel is sent even if its order was placed before the file begins. The engine then rejects it.</li>
 * <li>An execution becomes the order that has caused it: an immediate-or-cancel order of the other side.</li>
 * <li>Hidden executions, auction trades and halts concern no visible order, and are skipped.</li>
 * </ul>
 */
public final class EngineRequests implements Supplier<Request>
{
    private static final int ORDERS_PER_LIFETIME = 10;
    private static final int[] LIFETIMES_MS = {10, 50, 250, 1_000};

    private final OrderFlow flow;
    private final OrderEvent event = new OrderEvent().wrap(new UnsafeBuffer(new byte[OrderEvent.LENGTH]), 0);
    private long eventCount;
    private long skippedCount;
    private long orderCount;

    /** Creates the requests for a file from {@link #read}, or for synthetic events if the file is null. */
    public EngineRequests(final LobsterFile file, final long seed)
    {
        flow = null == file ? new GeneratedFlow(seed, EngineDemo.RATE_DEFAULT) : new LobsterFlow(file);
    }

    /** Reads a file, and fails unless it has an order that the engine could match. */
    static LobsterFile read(final Path path) throws RunException, IOException
    {
        final LobsterFile file = LobsterFile.read(path);
        final OrderEvent event = new OrderEvent();
        if (IntStream.range(0, file.count()).noneMatch((i) -> OrderEvent.NEW == file.event(i, event).type()))
        {
            throw new RunException(ExitCodes.USAGE,
                "--orders: " + path + ": contains no new order (type 1), so the matching engine would have nothing to match");
        }

        return file;
    }

    @Override
    public Request get()
    {
        while (true)
        {
            flow.next(event);
            eventCount++;
            final Request request = convert();
            if (null != request)
            {
                return request;
            }

            skippedCount++;
        }
    }

    private Request convert()
    {
        final Side side = OrderEvent.BUY == event.direction() ? Side.BUY : Side.SELL;

        return switch (event.type())
        {
            case OrderEvent.NEW -> Request.limit(event.orderId(), side, event.price(), event.size(), nextLifetimeMs());
            case OrderEvent.PARTIAL_CANCEL -> Request.reduce(event.orderId(), event.size());
            case OrderEvent.DELETE -> Request.cancel(event.orderId());
            // The events' own order ids are positive, so a negative id is unused.
            case OrderEvent.EXECUTION -> Request.immediateOrCancel(-eventCount, side.opposite(), event.price(), event.size());
            default -> null;
        };
    }

    private int nextLifetimeMs()
    {
        orderCount++;

        return 0 == orderCount % ORDERS_PER_LIFETIME ?
            LIFETIMES_MS[(int)(orderCount / ORDERS_PER_LIFETIME % LIFETIMES_MS.length)] : 0;
    }

    /** Returns the number of events that were read, including the skipped ones. */
    long eventCount()
    {
        return eventCount;
    }

    long skippedCount()
    {
        return skippedCount;
    }
}
