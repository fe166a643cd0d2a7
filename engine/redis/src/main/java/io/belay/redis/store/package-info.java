/** Executes operations on the store: pipelined on one thread where that is possible, and otherwise on threads that may block. */
package io.belay.redis.store;
