package io.belay.bench.demo;

import java.io.IOException;

import io.belay.bench.process.RunException;

/**
 * One demo. It may be closed from another thread at any time, which ends its processes and deletes what it shares in memory.
 */
interface Demo extends AutoCloseable
{
    /** Runs it all, checks it, and answers the exit code. */
    int run() throws RunException, IOException, InterruptedException;

    /** As JSON, when it has run. */
    String summary();

    /** On another thread, for Ctrl-C: says how far it came, and closes it. */
    void interrupt();

    @Override
    void close();
}
