package io.belay.node.operators;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

import io.belay.replication.log.Caller;
import io.belay.replication.log.OperatorCommand;
import io.belay.sbe.client.BooleanType;
import io.belay.sbe.client.Command;
import io.belay.sbe.client.CommandRequestEncoder;
import io.belay.sbe.client.MessageHeaderEncoder;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 120, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class OperatorSocketTest
{
    private final List<OperatorCommand> logged = new CopyOnWriteArrayList<>();
    private final List<String> warnings = new CopyOnWriteArrayList<>();
    private final List<AutoCloseable> closeables = new ArrayList<>();

    @TempDir
    private Path directory;
    private Path path;
    private CommandRegistry registry;

    @BeforeEach
    void listen() throws IOException
    {
        path = Files.createFile(directory.resolve("socket")); // As a killed node leaves it.
        final OperatorGroup group = new OperatorGroup(Files.getAttribute(directory, "unix:gid").toString());
        registry = new CommandRegistry(group, directory, (command, decision) -> logged.add(command), warnings::add);
        closeables.add(OperatorSocket.open(path, registry, warnings::add));
    }

    @AfterEach
    void close()
    {
        CloseHelper.closeAll(closeables);
    }

    @Test
    void shouldAuthoriseOnlyTheRegisteredCommandAndOnlyOnce() throws IOException
    {
        send(encode(promote(1)));

        assertNotNull(registry.authorise(promote(2)).refusal());
        assertNotNull(registry.authorise(new OperatorCommand(7, 1, 9, Command.PROMOTE, true, false, "")).refusal());
        assertNull(registry.authorise(promote(1)).refusal());
        assertEquals(Caller.UNKNOWN, registry.authorise(promote(1)).caller());
        assertNotNull(registry.authorise(promote(1)).refusal());
    }

    @Test
    void shouldIgnoreMalformedRequests() throws IOException
    {
        final byte[] whole = encode(promote(1));
        for (int length = 0; length < whole.length; length++)
        {
            send(Arrays.copyOf(whole, length));
        }

        send(new byte[4096]);
        send(encode(promote(2)));

        assertEquals(List.of(promote(2)), logged);
        assertEquals(List.of(), warnings);
    }

    @Test
    void shouldServeCallerWhileOtherConnectionsAreIdle() throws IOException
    {
        final SocketChannel oldest = connect();
        for (int i = 0; i < OperatorSocket.CONNECTIONS_MAX; i++)
        {
            connect();
        }

        send(encode(promote(1)));

        assertEquals(ProcessHandle.current().pid(), registry.authorise(promote(1)).caller().pid());
        assertEquals(-1, oldest.read(ByteBuffer.allocate(1)));
    }

    @Test
    @Tag("slow")
    void shouldForgetTheOldestCommandThatNeverArrived() throws IOException
    {
        for (int i = 0; i <= CommandRegistry.DECISIONS_MAX; i++)
        {
            send(encode(promote(i)));
        }

        assertNotNull(registry.authorise(promote(0)).refusal());
        assertNull(registry.authorise(promote(1)).refusal());
    }

    @Test
    void shouldWarnAndExplainRefusalsWhenThePathIsTooLong()
    {
        closeables.add(OperatorSocket.open(directory.resolve("x".repeat(110)), registry, warnings::add));

        assertTrue(warnings.get(0).contains("check aeron.dir"), warnings::toString);
        assertTrue(registry.authorise(promote(1)).refusal().contains("check aeron.dir"));
    }

    private static OperatorCommand promote(final long correlationId)
    {
        return new OperatorCommand(7, correlationId, 9, Command.PROMOTE, false, false, "");
    }

    private static byte[] encode(final OperatorCommand command)
    {
        final byte[] bytes = new byte[64];
        final CommandRequestEncoder request = new CommandRequestEncoder()
            .wrapAndApplyHeader(new UnsafeBuffer(bytes), 0, new MessageHeaderEncoder())
            .clientSession(command.sessionId()).correlationId(command.correlationId()).marketId(command.marketId())
            .command(command.type()).lossAccepted(BooleanType.F).vouched(BooleanType.F).nodeName(command.nodeName());

        return Arrays.copyOf(bytes, request.limit());
    }

    private SocketChannel connect() throws IOException
    {
        final SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(path));
        closeables.add(channel);

        return channel;
    }

    private void send(final byte[] request) throws IOException
    {
        try (SocketChannel channel = connect())
        {
            channel.write(ByteBuffer.wrap(request));
            channel.shutdownOutput();
            assertEquals(-1, channel.read(ByteBuffer.allocate(1)));
        }
    }
}
