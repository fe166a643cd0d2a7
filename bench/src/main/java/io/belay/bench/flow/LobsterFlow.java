package io.belay.bench.flow;

/**
 * Repeats the events of a file endlessly.
 * <p>
 * In each lap the order ids and timestamps are shifted beyond those of the previous lap, so that no lap touches the orders of
 * another. Orders that a lap leaves in the book stay there. Events without an order id are not given one.
 */
public final class LobsterFlow implements OrderFlow
{
    private final LobsterFile file;
    private final OrderEvent recorded = new OrderEvent();
    private final long lapDurationNs;
    private final long lapOrderIds;
    private int index;
    private long timeShiftNs;
    private long orderIdShift;

    /**
     * Creates a flow over a file, which other flows may share.
     */
    public LobsterFlow(final LobsterFile file)
    {
        this.file = file;
        // The gap between two laps is the average gap between the file's events.
        lapDurationNs = file.durationNs() + Math.max(1, file.durationNs() / file.count());
        lapOrderIds = file.orderIdMax() + 1;
    }

    @Override
    public void next(final OrderEvent event)
    {
        if (file.count() == index)
        {
            index = 0;
            timeShiftNs += lapDurationNs;
            orderIdShift = Math.addExact(orderIdShift, lapOrderIds);
        }

        file.event(index++, recorded);
        final long orderId = recorded.orderId();
        event.set(
            recorded.timeNs() + timeShiftNs,
            recorded.type(),
            orderId > 0 ? Math.addExact(orderId, orderIdShift) : orderId,
            recorded.size(),
            recorded.price(),
            recorded.direction());
    }
}
