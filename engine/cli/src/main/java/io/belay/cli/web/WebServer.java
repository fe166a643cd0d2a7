package io.belay.cli.web;

import static java.lang.System.Logger.Level.ERROR;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.belay.cli.journal.output.GracefulStop;
import io.belay.cli.log.ProcessLog;
import io.belay.support.process.ServiceManager;
import io.belay.transport.HostAddress;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/**
 * A read-only HTTP server without authentication, which serves GET and HEAD requests for a few paths until the process is asked
 * to stop.
 */
final class WebServer
{
    static final String TEXT = "text/plain; charset=utf-8";

    private static final int BACKLOG = 256;
    /**
     * The size of each write. The JDK's server copies each write into a buffer that it retains for the connection, so large
     * writes would waste memory.
     */
    private static final int WRITE_BYTES = 64 << 10;
    private static final long STOP_POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private final CommandSpec spec;
    private final InetSocketAddress address;
    private final AllowedHosts hosts;
    private final Map<String, Page> pages = new TreeMap<>();
    /** One response is built at a time for each path. That limits memory, and keeps scrapes from delaying probes. */
    private final Map<String, Lock> locks = new TreeMap<>();
    private final RequestThreads threads = new RequestThreads();

    /** Produces the response for one path. */
    @FunctionalInterface
    interface Page
    {
        Response response(String acceptHeader) throws IOException;
    }

    /** An HTTP response. */
    static final class Response
    {
        private final int code;
        private final String type;
        private final byte[] body;

        Response(final int code, final String type, final String body)
        {
            this.code = code;
            this.type = type;
            this.body = body.getBytes(UTF_8);
        }

        static Response text(final int code, final String message)
        {
            return new Response(code, TEXT, message + '\n');
        }
    }

    WebServer(final CommandSpec spec, final String listen, final AllowedHosts hosts)
    {
        this.spec = spec;
        this.hosts = hosts;
        final int colon = listen.lastIndexOf(':');
        if (!listen.matches(".+:\\d{1,5}") || !HostAddress.isEndpoint(listen.replaceFirst(":0$", ":1")))
        {
            throw new ParameterException(
                spec.commandLine(), "--listen must be HOST:PORT, such as 0.0.0.0:9464, not '" + listen + "'");
        }

        address = new InetSocketAddress(listen.substring(0, colon), Integer.parseInt(listen.substring(colon + 1)));
    }

    boolean isLoopback()
    {
        return !address.isUnresolved() && address.getAddress().isLoopbackAddress();
    }

    WebServer with(final String path, final Page page)
    {
        pages.put(path, page);
        locks.put(path, new ReentrantLock(true));
        return this;
    }

    /**
     * Starts the server, prints the READY line, and blocks until a stop is requested or the thread is interrupted.
     *
     * @param path         the path of the URL in the READY line.
     * @param gracefulStop the caller's stop signal. The caller owns it, so that shutdown waits until the caller has closed its
     *                     resources.
     */
    void run(final String path, final GracefulStop gracefulStop) throws IOException
    {
        // Without these timeouts, a client that neither sends nor reads would occupy a thread forever.
        System.getProperties().putIfAbsent("sun.net.httpserver.maxReqTime", "10");
        System.getProperties().putIfAbsent("sun.net.httpserver.maxRspTime", "30");
        System.getProperties().putIfAbsent("sun.net.httpserver.nodelay", "true");
        final HttpServer server = listen();
        try
        {
            server.setExecutor(threads);
            server.createContext("/", this::handle);
            server.start();
            ProcessLog.printReady(spec.commandLine().getOut(), "READY " + spec.name() + " url=http://" +
                (address.getHostString().contains(":") ? '[' + address.getHostString() + ']' : address.getHostString()) + ':' +
                server.getAddress().getPort() + path);
            ServiceManager.notifyReady(System.getenv(), spec.commandLine().getErr());
            while (!gracefulStop.isRequested() && !Thread.currentThread().isInterrupted())
            {
                LockSupport.parkNanos(STOP_POLL_INTERVAL_NS);
            }
        }
        finally
        {
            server.stop(0);
            threads.close();
        }
    }

    private HttpServer listen() throws IOException
    {
        try
        {
            return HttpServer.create(address, BACKLOG);
        }
        catch (final IOException ex)
        {
            throw new IOException("cannot listen at " + address.getHostString() + ':' + address.getPort() + ": " +
                ex.getMessage() + "; specify a different address with --listen", ex);
        }
    }

    private void handle(final HttpExchange exchange) throws IOException
    {
        try (exchange)
        {
            final Response response = response(exchange);
            final boolean isHead = "HEAD".equals(exchange.getRequestMethod());
            exchange.getResponseHeaders().set("Content-Type", response.type);
            exchange.getResponseHeaders().set("Cache-Control", "no-store");
            exchange.getResponseHeaders().set("X-Content-Type-Options", "nosniff");
            // Send the content length to avoid chunked encoding, whose 4 KiB chunks would each wake the client.
            exchange.sendResponseHeaders(response.code, isHead ? -1 : response.body.length);
            for (int offset = 0; !isHead && offset < response.body.length; offset += WRITE_BYTES)
            {
                exchange.getResponseBody().write(response.body, offset, Math.min(WRITE_BYTES, response.body.length - offset));
            }

            // Closing the exchange first waits for the rest of the request's body, which may never arrive.
            exchange.getResponseBody().flush();
        }
    }

    private Response response(final HttpExchange exchange) throws InterruptedIOException
    {
        final String path = Objects.toString(exchange.getRequestURI().getPath(), "");
        final Page page = pages.get(path);
        final String host = exchange.getRequestHeaders().getFirst("Host");
        if (!hosts.allows(host, address))
        {
            return Response.text(HttpURLConnection.HTTP_FORBIDDEN, "the Host header of this request is not allowed: use " +
                "localhost, or start 'belay " + spec.name() + "' with " + AllowedHosts.OPTION + " and that host name");
        }

        if (null == page || !List.of("GET", "HEAD").contains(exchange.getRequestMethod()))
        {
            return Response.text(null == page ? HttpURLConnection.HTTP_NOT_FOUND : HttpURLConnection.HTTP_BAD_METHOD,
                "this server supports only GET " + String.join(", ", pages.keySet()));
        }

        return build(page, locks.get(path), String.join(",", exchange.getRequestHeaders().getOrDefault("Accept", List.of())));
    }

    private Response build(final Page page, final Lock lock, final String acceptHeader) throws InterruptedIOException
    {
        try
        {
            lock.lockInterruptibly();
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("disconnected while waiting for earlier requests");
        }

        try
        {
            threads.preventDisconnect();
            final Response response = responseOf(page, acceptHeader);
            threads.allowDisconnect(response.body.length);

            return response;
        }
        finally
        {
            lock.unlock();
        }
    }

    private Response responseOf(final Page page, final String acceptHeader)
    {
        try
        {
            return page.response(acceptHeader);
        }
        catch (final IOException | RuntimeException ex)
        {
            ProcessLog.of(spec).log(ERROR, "cannot build the HTTP response: " + ex);
            return Response.text(HttpURLConnection.HTTP_INTERNAL_ERROR, ex.toString());
        }
    }
}
