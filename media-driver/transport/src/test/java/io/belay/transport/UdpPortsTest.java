package io.belay.transport;

import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;

class UdpPortsTest
{
    private static final Path GIVEN_AWAY = Path.of("/proc/sys/net/ipv4/ip_local_port_range");

    @Test
    void shouldAvoidEphemeralPortRange() throws IOException
    {
        assumeTrue(Files.exists(GIVEN_AWAY), "this system is not Linux");
        final int first = Integer.parseInt(Files.readAllLines(GIVEN_AWAY).get(0).split("\\s+", 2)[0]);
        assumeTrue(first >= 32_768, "this machine gives away more ports than usual");

        final int port = UdpPorts.free();
        assertTrue(port < first, port + " may be given to anybody");
    }

    @Test
    void shouldRefuseMorePortsThanABlockHas()
    {
        assertThrows(TransportException.class, () -> UdpPorts.free(UdpPorts.BLOCK_LENGTH + 1));
    }

    /** The kernel arbitrates between instances as it does between processes. With random ports, this many would collide. */
    @Test
    void shouldNotAllocatePortThatAnotherProcessMayUseLater()
    {
        final List<UdpPorts> processes = Stream.generate(UdpPorts::new).limit(20).toList();
        final Map<Integer, UdpPorts> takers = new HashMap<>();
        for (final UdpPorts process : processes)
        {
            for (int i = 0; i <= UdpPorts.BLOCK_LENGTH; i++)
            {
                assertSame(process, takers.computeIfAbsent(process.take(1), (port) -> process));
            }
        }

        processes.forEach(UdpPorts::release);
    }

    @Test
    void shouldSkipPortInUse() throws IOException
    {
        final int used = UdpPorts.free();
        try (DatagramSocket socket = new DatagramSocket(used, InetAddress.getLoopbackAddress()))
        {
            for (int i = 0; i < UdpPorts.BLOCK_LENGTH; i++)
            {
                final int first = UdpPorts.free(5);
                assertTrue(socket.getLocalPort() < first || socket.getLocalPort() >= first + 5, first + " with " + used);
            }
        }
    }
}
