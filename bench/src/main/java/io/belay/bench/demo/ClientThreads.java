package io.belay.bench.demo;

import io.belay.bench.process.RunException;
import io.belay.node.cli.ExitCodes;
import io.belay.support.thread.Daemons;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The threads of a group of store clients in the demo, and their failures. */
final class ClientThreads
{
    private final String name;
    private final List<CompletableFuture<Void>> clients = new ArrayList<>();

    ClientThreads(final String name)
    {
        this.name = name;
    }

    /** Runs a client on a daemon thread of its own. */
    void start(final Runnable client)
    {
        clients.add(CompletableFuture.runAsync(client, (task) -> Daemons.create(name, task::run).start()));
    }

    boolean haveStopped()
    {
        return clients.stream().allMatch(CompletableFuture::isDone);
    }

    void requireNoFailure() throws RunException
    {
        for (final CompletableFuture<Void> client : clients)
        {
            final Throwable failure = client.handle((none, thrown) -> thrown).getNow(null);
            if (null != failure)
            {
                throw new RunException(ExitCodes.NOT_DURABLE, "a key-value client failed: " + failure.getMessage(), failure);
            }
        }
    }
}
