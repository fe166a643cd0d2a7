package io.belay.bench.compare;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.FutureTask;

import io.belay.bench.load.LoadException;
import io.belay.bench.network.EthernetSwitch;
import io.belay.bench.network.Hosts;
import io.belay.bench.network.ReplicaNetwork;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LinkCheckTest
{
    private static final int TIMEOUT_MS = 60_000;

    @ParameterizedTest
    @CsvSource({"4000, 50, does not replicate over the link", "1000000, 16, exceeds the MTU of 1500"})
    void shouldFailASystemThatBypassesTheLinkOrItsMtu(final long bytes, final long packets, final String expected)
    {
        final Hosts.Received received = new Hosts.Received(bytes, packets);
        final String message =
            assertThrows(LoadException.class, () -> LinkCheck.check("peer", 1_000_000, received, 1500)).getMessage();

        assertTrue(message.contains(expected), message);
    }

    /** TCP would cross a virtual interface in packets of 64 KiB. */
    @Test
    @Tag("slow")
    void shouldCarryTcpBetweenThreadsOfOneProcessInPacketsThatFitTheMtu() throws Exception
    {
        final String reason = EthernetSwitch.unsupportedReason("192.0.2.1");
        assumeTrue(null == reason, reason);
        try (ReplicaNetwork network = new ReplicaNetwork(9000))
        {
            assertNull(network.createNamespaces());
            final FutureTask<Integer> transfer = new FutureTask<>(() -> transfer(network.hosts()));
            new Thread(transfer, "in-namespaces").start();
            final int bytes = transfer.get();
            final Hosts.Received received = network.hosts().received(1);

            LinkCheck.check("tcp", bytes, received, 9000);
            assertThrows(LoadException.class, () -> LinkCheck.check("tcp", bytes, received, 1500), "the MTU was raised");
        }
    }

    private static int transfer(final Hosts hosts) throws IOException
    {
        hosts.enter(1);
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getByName(hosts.address(1))))
        {
            hosts.enter(0);
            try (Socket sender = new Socket(server.getInetAddress(), server.getLocalPort()); Socket receiver = server.accept())
            {
                receiver.setSoTimeout(TIMEOUT_MS);
                sender.setTcpNoDelay(true);
                final byte[] chunk = new byte[32 << 10];
                int bytes = 0;
                for (int i = 0; i < 100; i++)
                {
                    sender.getOutputStream().write(chunk);
                    bytes += receiver.getInputStream().readNBytes(chunk, 0, chunk.length);
                }

                return bytes;
            }
        }
    }
}
