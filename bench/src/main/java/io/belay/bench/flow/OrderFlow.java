package io.belay.bench.flow;

/**
 * An endless sequence of order events for one market, in timestamp order. Not thread-safe.
 */
public interface OrderFlow
{
    /**
     * Writes the next event.
     *
     * @param event the flyweight to write to. Its number is set to 0.
     */
    void next(OrderEvent event);
}
