package io.belay.bench.system;

import java.io.DataInputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;

import io.belay.bench.process.RunException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Timeout(60)
class StandbyServerTest
{
    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({"127.0.0.2, 1, 0, not the host in --owner", "127.0.0.1, 0, 0, --markets", "127.0.0.1, 1, 70000, --owner-port"})
    void shouldRejectARequestAndStartNothing(final String owner, final int markets, final int port, final String error)
        throws Exception
    {
        try (LoopbackStandby standby = new LoopbackStandby(directory, owner))
        {
            final RunException ex = assertThrows(RunException.class, () -> new RemoteStandby(standby.address(), port, markets));

            assertTrue(ex.getMessage().contains(error), ex.getMessage());
            assertEquals(0, directory.toFile().list().length);
        }
    }

    @Test
    void shouldSurviveAnEmptyConnectionAndRejectAnotherVersion() throws Exception
    {
        try (LoopbackStandby standby = new LoopbackStandby(directory, "127.0.0.1"); Socket socket = new Socket())
        {
            new Socket(standby.address().getAddress(), standby.address().getPort()).close();
            socket.connect(standby.address());
            socket.getOutputStream().write(new byte[3 * Integer.BYTES]);

            final DataInputStream reply = new DataInputStream(socket.getInputStream());
            assertFalse(reply.readBoolean());
            assertTrue(reply.readUTF().contains("same version"));
        }
    }

    @Test
    void shouldExplainAPortThatIsTakenButDoesNotListen() throws Exception
    {
        try (Socket bound = new Socket())
        {
            bound.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            final InetSocketAddress address = (InetSocketAddress)bound.getLocalSocketAddress();

            assertEquals(4, assertThrows(RunException.class, () -> new RemoteStandby(address, 0, 1)).exitCode());
            assertEquals(6, assertThrows(RunException.class, () -> new StandbyServer(address, address.getAddress())).exitCode());
        }
    }
}
