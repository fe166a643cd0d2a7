package io.belay.site;

import io.belay.bench.result.BenchJson;
import io.belay.client.MarketReport;
import io.belay.support.child.ChildProcess;

import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Sends operator commands to the {@link CommandServer} of one machine. Thread-safe. */
final class CommandClient
{
    /** The server may first have to connect to its node. */
    private static final long TIMEOUT_NS = 4 * CommandServer.TIMEOUT_NS;
    private static final long POLL_MS = 200;

    private final Supplier<ChildProcess> server;
    private final BlockingQueue<CommandServer.Response> responses = new LinkedBlockingQueue<>();
    private long lastId;

    /** @param server returns the current process, or null. */
    CommandClient(final Supplier<ChildProcess> server)
    {
        this.server = server;
    }

    void onOutputLine(final String line)
    {
        if (line.startsWith(CommandServer.RESPONSE))
        {
            responses.add(BenchJson.ofLine(line.substring(CommandServer.RESPONSE.length()), CommandServer.Response.class));
        }
    }

    /** Blocks. A command that has failed may still take effect. */
    synchronized MarketReport call(final CommandServer.Command command, final String... names) throws InterruptedException
    {
        final ChildProcess process = server.get();
        if (null == process || !process.isReady())
        {
            return CommandServer.failed("the engine's process is not running");
        }

        final long startNs = System.nanoTime();
        process.writeLine(BenchJson.line(new CommandServer.Request(++lastId, command, List.of(names))));
        while (process.isAlive() && System.nanoTime() - startNs < TIMEOUT_NS)
        {
            final CommandServer.Response response = responses.poll(POLL_MS, TimeUnit.MILLISECONDS);
            if (null != response && lastId == response.request().id())
            {
                return response.report();
            }
        }

        return CommandServer.failed("the engine's process has not responded");
    }
}
