package io.belay.cli.web;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Semaphore;

import io.belay.cli.journal.output.GracefulStop;
import io.belay.transport.Await;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class WebServerTest
{
    /** Less than the 10 s after which the server drops an unfinished request in any case. */
    private static final int TIMEOUT_MS = 8_000;
    /** More than the kernel buffers for one connection. */
    private static final int LARGE_BYTES = 12 << 20;

    private final Deque<AutoCloseable> closeables = new ArrayDeque<>();
    private final Semaphore slowPage = new Semaphore(0);
    private int port;

    @AfterEach
    void stop()
    {
        slowPage.release(RequestThreads.REQUESTS_MAX);
        CloseHelper.closeAll(closeables);
    }

    private static AllowedHosts hosts(final String... options)
    {
        return CommandLine.populateCommand(new AllowedHosts(), options);
    }

    private void start(final String... options)
    {
        final StringWriter out = new StringWriter();
        final CommandLine command = new CommandLine(new DashboardCommand()).setOut(new PrintWriter(out));
        final WebServer server = new WebServer(command.getCommandSpec(), "127.0.0.1:0", hosts(options))
            .with("/probe", (acceptHeader) -> WebServer.Response.text(200, "ok"))
            .with("/large", (acceptHeader) -> WebServer.Response.text(200, "x".repeat(LARGE_BYTES)))
            .with("/slow", (acceptHeader) ->
            {
                slowPage.acquireUninterruptibly();
                return WebServer.Response.text(200, "ok");
            });
        final Thread thread = new Thread(() ->
        {
            try (GracefulStop gracefulStop = new GracefulStop())
            {
                server.run("/", gracefulStop);
            }
            catch (final IOException ex)
            {
                out.write(ex.toString());
            }
        });
        thread.start();
        closeables.push(thread::join);
        closeables.push(thread::interrupt);
        Await.until("the server listens", () -> out.toString().endsWith("/\n"), out::toString);
        port = Integer.parseInt(out.toString().replaceFirst("(?s).*:(\\d+)/.*", "$1"));
    }

    private Socket send(final String request) throws IOException
    {
        final Socket socket = new Socket();
        closeables.push(socket);
        socket.setReceiveBufferSize(64 << 10);
        socket.setSoTimeout(TIMEOUT_MS);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        socket.getOutputStream().write(request.getBytes(UTF_8));

        return socket;
    }

    private static int status(final Socket socket) throws IOException
    {
        return Integer.parseInt(new String(socket.getInputStream().readNBytes("HTTP/1.1 200".length()), UTF_8).substring(9));
    }

    private int probe(final String host) throws IOException
    {
        return status(send("GET /probe HTTP/1.0\r\nHost: " + host + "\r\n\r\n"));
    }

    private static int bytesUntilClosed(final Socket socket) throws IOException
    {
        try
        {
            return socket.getInputStream().readAllBytes().length;
        }
        catch (final SocketException reset)
        {
            return 0;
        }
    }

    @Test
    void shouldRejectAnAllowedHostThatCouldNeverMatch()
    {
        for (final String name : List.of("https://belay.example", "*.example", "belay.example/page", ""))
        {
            assertThrows(CommandLine.ParameterException.class, () -> hosts("--allow-host", name), name);
        }
    }

    @Test
    void shouldNameTheOptionWhenItRejectsAHost() throws IOException
    {
        start();
        final String response = new String(
            send("GET /probe HTTP/1.0\r\nHost: belay.example\r\n\r\n").getInputStream().readAllBytes(), UTF_8);

        assertTrue(response.startsWith("HTTP/1.1 403") && response.contains("'belay dashboard' with --allow-host"), response);
    }

    @Test
    void shouldAcceptOnlyTheAllowedHostsOnLoopback() throws IOException
    {
        start("--allow-host", "Belay.example,second.example:8443");
        for (final String host : List.of("other.example", "belay.example.org", "xbelay.example", "localhost.example"))
        {
            assertEquals(403, probe(host), host);
        }

        for (final String host : List.of("belay.example", "BELAY.example.:443", "second.example", "localhost:1", "[::1]:9465"))
        {
            assertEquals(200, probe(host), host);
        }
    }

    @Test
    void shouldRestrictHostsOnOtherAddressesOnlyWhenAsked()
    {
        final InetSocketAddress any = new InetSocketAddress(0);

        assertFalse(hosts("--allow-host", "belay.example").allows("other.example", any));
        assertTrue(hosts("--allow-host", "belay.example").allows("192.0.2.7:9464", any));
        assertTrue(hosts().allows("other.example", any));
    }

    @Test
    void shouldAnswerAProbeAndDropTheOldestWhenManyRequestsAreUnfinished() throws IOException
    {
        start();
        final Socket oldest = send("POST /probe HTTP/1.1\r\nContent-Length: 9\r\n\r\n");
        assertEquals(405, status(oldest)); // Its thread now waits for the body.
        for (int i = 0; i < 2 * RequestThreads.REQUESTS_MAX; i++)
        {
            send("GET /probe HTTP/1.1\r\n");
        }

        assertEquals(200, probe("localhost"));
        assertTrue(bytesUntilClosed(oldest) < 1_000);
    }

    @Test
    void shouldAnswerAProbeAndLimitMemoryWhenClientsDoNotRead() throws IOException
    {
        start();
        final List<Socket> clients = new ArrayList<>();
        for (int i = 0; i < 5; i++)
        {
            clients.add(send("GET /large HTTP/1.0\r\n\r\n"));
            assertEquals(200, status(clients.get(i)));
        }

        assertEquals(200, probe("localhost"));
        assertTrue(bytesUntilClosed(clients.get(0)) < LARGE_BYTES);
        assertTrue(bytesUntilClosed(clients.get(4)) > LARGE_BYTES);
    }

    @Test
    void shouldAnswerAProbeWhileAnotherPathIsSlow() throws IOException
    {
        start();
        for (int i = 0; i < 8; i++)
        {
            send("GET /slow HTTP/1.0\r\n\r\n");
        }

        Await.until("a response is being built", slowPage::hasQueuedThreads);
        assertEquals(200, probe("localhost"));
    }
}
