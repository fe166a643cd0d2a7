/** A sample limit order book that applies order events, and a hash of its state. */
package io.belay.bench.book;
