package io.belay.bench.matching;

import io.belay.runner.CloseReason;
import io.belay.runner.Session;
import io.belay.runner.Step;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** An order book whose orders belong to gateways. Both sides of a trade get a fill, and a session's orders end with it. */
final class MemberBook
{
    private final OrderBook book;
    /** The gateway of each resting order. Sorted, so that every replica cancels in the same order. */
    private final Map<Long, String> gatewaysByOrder = new TreeMap<>();

    private final class Fills implements OrderBook.Effects
    {
        private final String gateway;
        private final Step step;

        Fills(final String gateway, final Step step)
        {
            this.gateway = gateway;
            this.step = step;
        }

        @Override
        public void publish(final Trade trade)
        {
            final String fill = " filled: " + trade.quantity() + " at " + trade.price();
            step.send(gatewaysByOrder.get(trade.restingId()), "order " + trade.restingId() + fill);
            step.send(gateway, "order " + trade.incomingId() + fill);
        }

        @Override
        public void scheduleExpiry(final long orderId, final long deadlineMs)
        {
            // Orders with a lifetime are rejected.
        }

        /** Called when an order leaves the book. */
        @Override
        public void cancelExpiry(final long orderId)
        {
            gatewaysByOrder.remove(orderId);
        }
    }

    /** @param snapshot what {@link #write} has written, or null. */
    MemberBook(final DataInput snapshot) throws IOException
    {
        book = null == snapshot ? new OrderBook() : OrderBook.read(snapshot);
        for (final Order order : book.orders())
        {
            gatewaysByOrder.put(order.id(), snapshot.readUTF());
        }
    }

    Response apply(final String gateway, final Request request, final Step step)
    {
        if (0 != request.lifetimeMs() || !gateway.equals(gatewaysByOrder.getOrDefault(request.orderId(), gateway)))
        {
            return Response.rejected(0, Response.Status.INVALID);
        }

        final Response response = book.apply(request, step.timeMs(), new Fills(gateway, step));
        if (response.resting() > 0)
        {
            gatewaysByOrder.put(request.orderId(), gateway);
        }

        return response;
    }

    void cancelAll(final Session session, final CloseReason reason, final Step step)
    {
        for (final long orderId : List.copyOf(gatewaysByOrder.keySet()))
        {
            if (session.gateway().equals(gatewaysByOrder.get(orderId)))
            {
                apply(session.gateway(), Request.cancel(orderId), step);
                step.send(session.gateway(), "order " + orderId + " cancelled: " + reason);
            }
        }
    }

    long restingShares()
    {
        return book.orders().stream().mapToLong(Order::quantity).sum();
    }

    long stateHash()
    {
        return book.stateHash();
    }

    void write(final DataOutput out) throws IOException
    {
        book.write(out);
        for (final Order order : book.orders())
        {
            out.writeUTF(gatewaysByOrder.get(order.id()));
        }
    }
}
