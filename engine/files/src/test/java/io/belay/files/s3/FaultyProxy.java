package io.belay.files.s3;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.belay.transport.Await;

/** An HTTP proxy on loopback that injects planned faults. It serves one request per connection. */
final class FaultyProxy implements AutoCloseable
{
    static final Fault PASS = (call) -> call.send(call.forward());
    static final Fault HANG_UP = Call::body;
    static final Fault LOSE_RESPONSE = Call::forward;
    static final Fault SILENCE = Call::hang;

    private static final Pattern LENGTH = Pattern.compile("(?i)\r\ncontent-length: (\\d+)");

    private final List<String> heads = new CopyOnWriteArrayList<>();
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final Queue<Planned> plan = new ConcurrentLinkedQueue<>();
    private final ServerSocket listener = new ServerSocket();
    private final URI server;

    @FunctionalInterface
    interface Fault
    {
        void inject(Call call) throws IOException;
    }

    private record Planned(Pattern line, Fault fault)
    {
    }

    FaultyProxy(final URI server) throws IOException
    {
        this.server = server;
        listener.setReceiveBufferSize(64 * 1024);
        listener.bind(new InetSocketAddress(InetAddress.getByName(server.getHost()), 0));
        spawn(this::accept);
    }

    static Fault answer(final int status, final String headers, final String body)
    {
        return (call) ->
        {
            call.body();
            call.send("HTTP/1.1 " + status + " X\r\nConnection: close\r\nContent-Length: " + body.length() + "\r\n" + headers +
                "\r\n" + body);
        };
    }

    static Fault error(final int status, final String code)
    {
        return answer(status, "", "<Error><Code>" + code + "</Code></Error>");
    }

    /** Forwards the response's headers and the first bytes of its body, and then injects another fault. */
    static Fault cut(final int bodyBytes, final Fault then)
    {
        return (call) ->
        {
            final String answer = call.forward();
            call.send(answer.substring(0, answer.indexOf("\r\n\r\n") + 4 + bodyBytes));
            then.inject(call);
        };
    }

    /** Queues one fault for each of the next requests whose request line contains the pattern. */
    void plan(final String line, final Fault... faults)
    {
        for (final Fault fault : faults)
        {
            plan.add(new Planned(Pattern.compile(line), fault));
        }
    }

    /** Returns the headers of all requests so far whose request line contains the pattern. */
    List<String> heads(final String line)
    {
        return heads.stream().filter((head) -> matchesRequestLine(head, Pattern.compile(line))).toList();
    }

    String endpoint()
    {
        return "http://" + server.getHost() + ':' + listener.getLocalPort();
    }

    private static boolean matchesRequestLine(final String head, final Pattern line)
    {
        return line.matcher(head.substring(0, head.indexOf('\r'))).find();
    }

    private static void spawn(final Runnable work)
    {
        final Thread thread = new Thread(work, "faulty-proxy");
        thread.setDaemon(true);
        thread.start();
    }

    private void accept()
    {
        try
        {
            while (true)
            {
                final Socket socket = listener.accept();
                sockets.add(socket);
                spawn(() -> serve(socket));
            }
        }
        catch (final IOException ignore)
        {
            // The proxy was closed.
        }
    }

    private void serve(final Socket socket)
    {
        try (socket)
        {
            final Call call = new Call(socket);
            faultFor(call.head).inject(call);
        }
        catch (final IOException ignore)
        {
            // The client has closed the connection.
        }
    }

    private synchronized Fault faultFor(final String head)
    {
        heads.add(head);

        return !plan.isEmpty() && matchesRequestLine(head, plan.element().line()) ? plan.remove().fault() : PASS;
    }

    @Override
    public void close() throws IOException
    {
        listener.close();
        for (final Socket socket : sockets)
        {
            socket.close();
        }
    }

    /** One request. Strings hold one byte per character. */
    final class Call
    {
        String head = "";

        private final ByteArrayOutputStream body = new ByteArrayOutputStream();
        private final Socket socket;
        private final InputStream in;
        private int leftBytes;

        private Call(final Socket socket) throws IOException
        {
            this.socket = socket;
            in = new BufferedInputStream(socket.getInputStream());
            while (!head.endsWith("\r\n\r\n"))
            {
                final int next = in.read();
                if (next < 0)
                {
                    throw new EOFException();
                }

                head += (char)next;
            }

            final Matcher length = LENGTH.matcher(head);
            leftBytes = length.find() ? Integer.parseInt(length.group(1)) : 0;
        }

        /** Reads part of the body, and returns whether more remains. */
        boolean take(final int bytes) throws IOException
        {
            final int count = Math.min(bytes, leftBytes);
            final byte[] taken = in.readNBytes(count);
            if (taken.length < count)
            {
                throw new EOFException();
            }

            body.writeBytes(taken);
            leftBytes -= count;

            return leftBytes > 0;
        }

        /** Reads part of the body without keeping it, because a large copy would cause a long garbage collection. */
        void discard(final int bytes) throws IOException
        {
            final int count = Math.min(bytes, leftBytes);
            in.skipNBytes(count);
            leftBytes -= count;
        }

        byte[] body() throws IOException
        {
            take(leftBytes);

            return body.toByteArray();
        }

        String forward() throws IOException
        {
            final byte[] bytes = body();
            try (Socket upstream = new Socket(server.getHost(), server.getPort()))
            {
                upstream.getOutputStream().write(head.replace("\r\n\r\n", "\r\nConnection: close\r\n\r\n").getBytes(ISO_8859_1));
                upstream.getOutputStream().write(bytes);

                return new String(upstream.getInputStream().readAllBytes(), ISO_8859_1);
            }
        }

        /** Answers CONNECT, whichever host it names, with a tunnel to the server. */
        void tunnel() throws IOException
        {
            try (Socket upstream = new Socket(server.getHost(), server.getPort()))
            {
                send("HTTP/1.1 200 OK\r\n\r\n");
                spawn(() -> relay(upstream));
                in.transferTo(upstream.getOutputStream());
            }
        }

        private void relay(final Socket upstream)
        {
            try
            {
                upstream.getInputStream().transferTo(socket.getOutputStream());
            }
            catch (final IOException ignore)
            {
                // One side has closed the tunnel.
            }
        }

        void send(final String text) throws IOException
        {
            socket.getOutputStream().write(text.getBytes(ISO_8859_1));
        }

        void hang()
        {
            Await.until("the proxy is closed", socket::isClosed);
        }
    }
}
