package io.belay.bench.demo;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import io.belay.node.cli.ExitCodes;
import io.belay.support.child.ChildProcess;

/** Starts, kills and stops the {@link TransferClient} processes, and reads their logs. */
final class TransferClients
{
    private final LocalCluster cluster;
    private final String store;
    private final long seed;
    private final List<String> names = new ArrayList<>();
    private final List<ChildProcess> running = new ArrayList<>();

    TransferClients(final LocalCluster cluster, final String store, final long seed)
    {
        this.cluster = cluster;
        this.store = store;
        this.seed = seed;
    }

    /** Starts one more client, without waiting for it. */
    ChildProcess launch(final long timeoutMs) throws RunException
    {
        final String name = "client" + (names.size() + 1);
        final TransferClient.Spec spec = new TransferClient.Spec(
            name, store, cluster.directories().aeron().toString(), file(name).toString(), timeoutMs, seed + names.size());
        final ChildProcess client = cluster.processes().startWithArgument(
            name, Demo.quickStart().running(TransferClient.class, List.of()), spec);
        names.add(name);
        running.add(client);

        return client;
    }

    private Path file(final String name)
    {
        return cluster.directories().logs().resolve(name + ".transfers");
    }

    TransferLog log(final ChildProcess client)
    {
        return TransferLog.read(file(client.name()));
    }

    /** Returns the logs of all clients, including those that were killed. */
    List<TransferLog> logs()
    {
        return names.stream().map(this::file).map(TransferLog::read).toList();
    }

    void kill(final ChildProcess client) throws RunException, InterruptedException
    {
        running.remove(client);
        if (!client.kill() && !client.awaitExit(Demo.TIMEOUT_MS))
        {
            throw new RunException(ExitCodes.PRECONDITION, client.name() + " is still running after kill -9");
        }
    }

    void requireAlive() throws RunException, InterruptedException
    {
        cluster.processes().requireAlive(running.toArray(ChildProcess[]::new));
    }

    /** Stops the clients, each of which first finds out the result of its last transfer. */
    void stop() throws RunException, InterruptedException
    {
        running.forEach((client) -> client.writeLine("stop"));
        for (final ChildProcess client : running)
        {
            cluster.processes().awaitDone(client, Demo.TIMEOUT_MS);
        }

        running.clear();
    }
}
