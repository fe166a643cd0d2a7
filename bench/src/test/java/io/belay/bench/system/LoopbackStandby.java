package io.belay.bench.system;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;

import io.belay.bench.process.RunException;
import io.belay.bench.process.RunProcesses;
import io.belay.bench.run.SystemOptions;
import io.belay.transport.UdpPorts;

/** A {@link StandbyServer} on the loopback interface, with its own thread. */
public final class LoopbackStandby implements AutoCloseable
{
    public static final String HOST = "the second host";

    /** The first port of a block is taken for TCP, so this uses the second of two. */
    private final InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), UdpPorts.free(2) + 1);
    private final StandbyServer server;

    public LoopbackStandby(final Path directory, final String owner) throws RunException, IOException
    {
        server = new StandbyServer(address, InetAddress.getByName(owner));
        new Thread(new FutureTask<>(() ->
        {
            server.serve(directory, new SystemOptions().settings("wait", 1), HOST, RunProcesses.IGNORE);

            return null;
        })).start();
    }

    public InetSocketAddress address()
    {
        return address;
    }

    @Override
    public void close() throws IOException
    {
        server.close();
    }
}
