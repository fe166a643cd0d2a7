package io.belay.redis;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.transport.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/**
 * A real Redis or Valkey server, which listens only on a Unix socket. The system property {@code belay.test.redis.server} selects
 * the program. The default is the one in Debian's package of tools.
 */
final class ReferenceServer implements AutoCloseable
{
    private final Path program;
    private final Path socket;
    private final Path log;
    private final Process process;

    ReferenceServer(final Path directory) throws IOException
    {
        // The program that checks dump files is the server, if it is started under that name.
        final String selected = System.getProperty("belay.test.redis.server");
        program = Files.createSymbolicLink(
            directory.resolve("redis-server"), null != selected ? Path.of(selected) : Programs.tool("check-rdb"));
        socket = directory.resolve("socket");
        log = directory.resolve("log");
        process = new ProcessBuilder(program.toString(), "--port", "0", "--unixsocket", socket.toString(), "--save", "")
            .directory(directory.toFile()).redirectErrorStream(true).redirectOutput(log.toFile()).start();
        Await.until("the server listens",
            () -> !process.isAlive() || log().toLowerCase(Locale.ROOT).contains("ready to accept connections"), this::log);
        assertTrue(process.isAlive(), this::log);
    }

    private String log()
    {
        try
        {
            return Files.readString(log);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    RespClient connect() throws IOException
    {
        final SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket));

        return new RespClient(Channels.newInputStream(channel), Channels.newOutputStream(channel), channel);
    }

    @Override
    public void close() throws IOException
    {
        process.destroyForcibly().onExit().join();
        Files.delete(program);
    }
}
