package io.belay.bench.book;

/**
 * A limit order in a book. Instances are pooled, so that the book allocates nothing in steady state.
 */
final class RestingOrder
{
    long price;
    int shares;
    int direction;
    /** The time priority within the price level: the book's event count when the order arrived. */
    long priority;
    /** The next order in the free list, while this one is unused. */
    RestingOrder nextFree;
}
