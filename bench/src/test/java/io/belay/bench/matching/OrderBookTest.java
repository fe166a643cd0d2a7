package io.belay.bench.matching;

import io.belay.bench.matching.Response.Status;
import org.junit.jupiter.api.Test;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;

import static io.belay.bench.matching.Side.BUY;
import static io.belay.bench.matching.Side.SELL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

class OrderBookTest
{
    private static final long NOW_MS = 1_000;

    private final OrderBook book = new OrderBook();
    private final Recorder effects = new Recorder();

    private static final class Recorder implements OrderBook.Effects
    {
        private final List<Trade> trades = new ArrayList<>();
        private final Map<Long, Long> deadlinesMs = new HashMap<>();

        @Override
        public void publish(final Trade trade)
        {
            trades.add(trade);
        }

        @Override
        public void scheduleExpiry(final long orderId, final long deadlineMs)
        {
            deadlinesMs.put(orderId, deadlineMs);
        }

        @Override
        public void cancelExpiry(final long orderId)
        {
            deadlinesMs.remove(orderId);
        }
    }

    @Test
    void shouldMatchByPriceAndThenByArrivalAtTheRestingPrice()
    {
        limit(1, SELL, 102, 10);
        limit(3, SELL, 101, 10);
        limit(2, SELL, 101, 10);
        limit(4, SELL, 104, 10);

        assertEquals(new Response(5, Status.ACCEPTED, 30, 5), limit(5, BUY, 103, 35));

        assertEquals(List.of(new Trade(1, NOW_MS, 3, 5, 101, 10), new Trade(2, NOW_MS, 2, 5, 101, 10),
            new Trade(3, NOW_MS, 1, 5, 102, 10)), effects.trades);
        assertEquals(List.of(new Order(5, BUY, 103, 5, 5), new Order(4, SELL, 104, 10, 4)), book.orders());
    }

    @Test
    void shouldSellToTheHighestBidAndDiscardTheRestOfAnImmediateOrder()
    {
        limit(1, BUY, 99, 10);
        limit(2, BUY, 100, 10);
        limit(3, BUY, 101, 10);

        assertEquals(new Response(4, Status.ACCEPTED, 20, 0), apply(Request.immediateOrCancel(4, SELL, 100, 50)));

        assertEquals(List.of(3L, 2L), effects.trades.stream().map(Trade::restingId).toList());
        assertEquals(List.of(new Order(1, BUY, 99, 10, 1)), book.orders());
    }

    @Test
    void shouldKeepPriorityOfPartlyCancelledOrTradedOrder()
    {
        limit(1, BUY, 100, 10);
        limit(2, BUY, 100, 10);

        assertEquals(new Response(3, Status.ACCEPTED, 0, 7), apply(Request.reduce(1, 3)));
        limit(3, SELL, 100, 2);

        assertEquals(List.of(new Order(1, BUY, 100, 5, 1), new Order(2, BUY, 100, 10, 2)), book.orders());
    }

    @Test
    void shouldRemoveAnOrderThatIsCancelledOrReducedByMoreThanRemains()
    {
        limit(1, BUY, 100, 10);
        limit(2, SELL, 101, Integer.MAX_VALUE);

        assertEquals(new Response(3, Status.ACCEPTED, 0, 0), apply(Request.reduce(1, 11)));
        assertEquals(new Response(4, Status.ACCEPTED, 0, 0), apply(Request.cancel(2)));

        assertEquals(List.of(), book.orders());
    }

    @Test
    void shouldRejectARequestWithoutChangingAnyOrder()
    {
        limit(1, BUY, 100, 10);

        assertEquals(Status.DUPLICATE_ID, limit(1, SELL, 100, 10).status());
        assertEquals(Status.UNKNOWN_ORDER, apply(Request.cancel(2)).status());
        assertEquals(Status.UNKNOWN_ORDER, apply(Request.reduce(2, 1)).status());
        Stream.of(Request.limit(2, SELL, 0, 1, 0), Request.limit(2, SELL, 100, 0, 0), Request.limit(2, SELL, 100, 1, -1),
            Request.immediateOrCancel(2, SELL, 100, -1), Request.reduce(1, 0), Request.reduce(1, -5))
            .forEach((request) -> assertEquals(Status.INVALID, apply(request).status(), request::toString));

        assertEquals(List.of(new Order(1, BUY, 100, 10, 1)), book.orders());
        assertEquals(List.of(), effects.trades);
    }

    @Test
    void shouldKeepAnExpiryOnlyWhileItsOrderRests()
    {
        apply(Request.limit(1, BUY, 102, 10, 50));
        apply(Request.limit(2, BUY, 101, 10, 60));
        apply(Request.limit(3, BUY, 100, 10, 70));
        apply(Request.limit(4, SELL, 101, 15, 80));
        apply(Request.cancel(3));
        assertEquals(Map.of(2L, NOW_MS + 60), effects.deadlinesMs);

        book.expire(2);
        book.expire(2);

        assertEquals(List.of(), book.orders());
        assertEquals(1, book.expiredCount());
    }

    @Test
    void shouldHashEachComponentOfAnOrder()
    {
        final List<Request> requests = List.of(Request.limit(1, BUY, 100, 10, 0), Request.limit(2, BUY, 100, 10, 0),
            Request.limit(1, SELL, 100, 10, 0), Request.limit(1, BUY, 101, 10, 0), Request.limit(1, BUY, 100, 11, 0));

        assertEquals(requests.size(), requests.stream().map(this::hashAfter).distinct().count());
        assertNotEquals(hashAfter(requests.get(0), requests.get(1)), hashAfter(requests.get(1), requests.get(0)));
    }

    @Test
    void shouldContinueIdenticallyFromASnapshotAndNeverCross() throws IOException
    {
        final SplittableRandom random = new SplittableRandom(1);
        final Recorder restoredEffects = new Recorder();
        final List<Request.Type> types = List.of(Request.Type.LIMIT, Request.Type.LIMIT, Request.Type.LIMIT,
            Request.Type.IMMEDIATE_OR_CANCEL, Request.Type.REDUCE, Request.Type.CANCEL);
        for (int i = 0; i < 2_000; i++)
        {
            final OrderBook restored = restore();
            final Request request = new Request(types.get(random.nextInt(types.size())), random.nextInt(60),
                random.nextBoolean() ? BUY : SELL, 95 + random.nextInt(10), 1 + random.nextInt(20), 0);

            assertEquals(apply(request), restored.apply(request, NOW_MS, restoredEffects));
            assertEquals(book.orders(), restored.orders());
            assertEquals(book.stateHash(), restored.stateHash());
            assertTrue(prices(BUY).allMatch((bid) -> prices(SELL).allMatch((ask) -> bid < ask)), book.orders()::toString);
        }

        assertTrue(effects.trades.size() > 100);
        assertEquals(effects.trades, restoredEffects.trades);
    }

    @Test
    void shouldDecodeWhatWasEncoded()
    {
        final Trade trade = new Trade(1, 2, 3, -4, 5, 6);

        assertEquals(trade, Trade.decode(trade.encode()));
        Stream.of(Request.limit(1, SELL, 2, 3, 4), Request.immediateOrCancel(-1, BUY, 2, 3), Request.reduce(1, 2),
            Request.cancel(1)).forEach((request) -> assertEquals(request, Request.decode(request.encode())));
        Stream.of(Status.values()).map((status) -> new Response(1, status, 2, 3))
            .forEach((response) -> assertEquals(response, Response.decode(response.encode())));
    }

    @Test
    void shouldDecodeMalformedBytesAsNull()
    {
        final byte[] valid = Request.cancel(1).encode();
        final byte[] unknownSide = valid.clone();
        unknownSide[1] = 'X';

        Stream.of(new byte[0], new byte[valid.length], unknownSide, Arrays.copyOf(valid, valid.length + 1))
            .forEach((bytes) -> assertNull(Request.decode(bytes)));
        assertNull(Response.decode(new byte[0]));
        assertNull(Trade.decode(new byte[0]));
    }

    private Stream<Long> prices(final Side side)
    {
        return book.orders().stream().filter((order) -> side == order.side()).map(Order::price);
    }

    private long hashAfter(final Request... requests)
    {
        final OrderBook other = new OrderBook();
        for (final Request request : requests)
        {
            other.apply(request, NOW_MS, effects);
        }

        return other.stateHash();
    }

    private OrderBook restore() throws IOException
    {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        book.write(new DataOutputStream(bytes));
        final DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes.toByteArray()));
        final OrderBook restored = OrderBook.read(in);
        assertEquals(-1, in.read());

        return restored;
    }

    private Response limit(final long id, final Side side, final long price, final int quantity)
    {
        return apply(Request.limit(id, side, price, quantity, 0));
    }

    private Response apply(final Request request)
    {
        return book.apply(request, NOW_MS, effects);
    }
}
