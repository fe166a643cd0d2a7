package io.belay.node.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.belay.driver.ServiceManager;
import io.belay.journal.tools.base.Stop;
import io.belay.transport.HostAddress;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** Answers GET and HEAD for a few paths, until the process is told to stop. It knows no users, and changes nothing. */
final class WebServer
{
    static final String TEXT = "text/plain; charset=utf-8";

    private static final int THREADS = 4;
    private static final long LOOK_NS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final Pattern LOOPBACK = Pattern.compile("(?i)(localhost|127(\\.\\d+){3}|\\[::1])(:\\d+)?");

    private final CommandSpec spec;
    private final InetSocketAddress address;
    private final Map<String, Page> pages = new TreeMap<>();

    /** Answers one path. */
    @FunctionalInterface
    interface Page
    {
        Answer answer(String accepted) throws IOException;
    }

    record Answer(int code, String type, String body)
    {
        static Answer text(final int code, final String words)
        {
            return new Answer(code, TEXT, words + '\n');
        }
    }

    WebServer(final CommandSpec spec, final String listen)
    {
        this.spec = spec;
        final int colon = listen.lastIndexOf(':');
        if (!listen.matches(".+:\\d{1,5}") || !HostAddress.isEndpoint(listen.replaceFirst(":0$", ":1")))
        {
            throw new ParameterException(
                spec.commandLine(), "--listen wants HOST:PORT, as in 0.0.0.0:9464, not '" + listen + "'");
        }

        address = new InetSocketAddress(listen.substring(0, colon), Integer.parseInt(listen.substring(colon + 1)));
    }

    WebServer with(final String path, final Page page)
    {
        pages.put(path, page);
        return this;
    }

    /**
     * @param path that the READY line names.
     * @param stop of the caller, so that a signal waits for what that has to close.
     */
    void run(final String path, final Stop stop) throws IOException
    {
        // Else a client that sends or reads nothing would keep a thread for ever.
        System.getProperties().putIfAbsent("sun.net.httpserver.maxReqTime", "10");
        System.getProperties().putIfAbsent("sun.net.httpserver.maxRspTime", "30");
        System.getProperties().putIfAbsent("sun.net.httpserver.nodelay", "true");
        final HttpServer server = listen();
        final ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        try
        {
            server.setExecutor(threads);
            server.createContext("/", this::handle);
            server.start();
            spec.commandLine().getOut().println("READY " + spec.name() + " url=http://" +
                (address.getHostString().contains(":") ? '[' + address.getHostString() + ']' : address.getHostString()) + ':' +
                server.getAddress().getPort() + path);
            spec.commandLine().getOut().flush();
            ServiceManager.tellReady(System.getenv(), spec.commandLine().getErr());
            while (!stop.isAsked() && !Thread.currentThread().isInterrupted())
            {
                LockSupport.parkNanos(LOOK_NS);
            }
        }
        finally
        {
            server.stop(0);
            threads.shutdownNow();
        }
    }

    private HttpServer listen() throws IOException
    {
        try
        {
            return HttpServer.create(address, 0);
        }
        catch (final IOException ex)
        {
            throw new IOException("cannot listen at " + address.getHostString() + ':' + address.getPort() + ": " +
                ex.getMessage() + "; name another place by --listen", ex);
        }
    }

    private void handle(final HttpExchange exchange) throws IOException
    {
        try (exchange)
        {
            final Answer answer = answer(exchange);
            final boolean isHead = "HEAD".equals(exchange.getRequestMethod());
            exchange.getResponseHeaders().set("Content-Type", answer.type);
            exchange.getResponseHeaders().set("Cache-Control", "no-store");
            exchange.getResponseHeaders().set("X-Content-Type-Options", "nosniff");
            // With its length, since chunks are of 4 KiB, and each wakes the client.
            final byte[] body = answer.body.getBytes(UTF_8);
            exchange.sendResponseHeaders(answer.code, isHead ? -1 : body.length);
            if (!isHead)
            {
                exchange.getResponseBody().write(body);
            }
        }
    }

    private Answer answer(final HttpExchange exchange)
    {
        final Page page = pages.get(exchange.getRequestURI().getPath());
        final String host = exchange.getRequestHeaders().getFirst("Host");
        // A page of any site could read what is served on loopback, by a name of its own that leads there.
        if (address.getAddress().isLoopbackAddress() && null != host && !LOOPBACK.matcher(host).matches() &&
            !host.startsWith(address.getHostString() + ':'))
        {
            return Answer.text(HttpURLConnection.HTTP_FORBIDDEN, "this listens on loopback: ask for it as localhost");
        }

        if (null == page || !List.of("GET", "HEAD").contains(exchange.getRequestMethod()))
        {
            return Answer.text(null == page ? HttpURLConnection.HTTP_NOT_FOUND : HttpURLConnection.HTTP_BAD_METHOD,
                "here are GET " + String.join(", ", pages.keySet()));
        }

        try
        {
            return page.answer(String.join(",", exchange.getRequestHeaders().getOrDefault("Accept", List.of())));
        }
        catch (final IOException | RuntimeException ex)
        {
            FilesAction.warn(spec.commandLine().getErr(), "cannot answer: " + ex);
            return Answer.text(HttpURLConnection.HTTP_INTERNAL_ERROR, ex.toString());
        }
    }
}
