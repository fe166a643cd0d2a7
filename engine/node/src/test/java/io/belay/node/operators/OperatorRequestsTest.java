package io.belay.node.operators;

import io.belay.client.internal.OperatorRequest;
import io.belay.client.internal.OperatorResponse;
import io.belay.journal.internal.markets.MarketRecord;
import io.belay.node.internal.requests.MarketAdmin;
import io.belay.node.internal.requests.OperatorRequests;
import io.belay.replication.internal.markets.MarketResult;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class OperatorRequestsTest implements MarketAdmin
{
    private final List<String> logged = new CopyOnWriteArrayList<>();
    private final CompletableFuture<MarketResult> creation = new CompletableFuture<>();
    private final CountDownLatch creating = new CountDownLatch(1);
    private final List<AutoCloseable> closeables = new ArrayList<>();

    @TempDir
    private Path directory;

    @AfterEach
    void stop()
    {
        CloseHelper.closeAll(closeables);
    }

    @Test
    void shouldLetOtherUsersOnlyList() throws IOException
    {
        listen("54321");
        for (final OperatorRequest.Kind kind : OperatorRequest.Kind.values())
        {
            assertEquals(OperatorRequest.Kind.LIST == kind ? "DONE" : "REFUSED", response(send(kind, List.of("A"))).ending());
        }
        assertEquals(1, creating.getCount());
        assertEquals(12, logged.size());
    }

    @Test
    void shouldExecuteNoTruncatedRequest() throws IOException
    {
        listen("");
        final ByteBuffer whole = new OperatorRequest(OperatorRequest.Kind.DELETE, List.of("AB", "CD"), 1).encode();
        for (int length = 0; length < whole.limit(); length++)
        {
            final OperatorResponse response = response(send(whole.slice(0, length)));
            assertTrue(null == response || "REFUSED".equals(response.ending()));
        }
        assertEquals(List.of(), logged);
    }

    @Test
    void shouldReportAndLogAnException() throws IOException
    {
        listen("");

        assertTrue(response(send(OperatorRequest.Kind.CLOSE, List.of("A"))).text().contains("broken"));
        assertEquals(List.of("market close A", "FAILED"), logged);
    }

    @Test
    void shouldServeOthersAndKeepTheConnectionWhileARequestIsPending() throws IOException, InterruptedException
    {
        listen("");
        final SocketChannel waiting = send(OperatorRequest.Kind.CREATE, List.of("A"));
        creating.await();
        for (int i = 0; i <= OperatorSocket.CONNECTIONS_MAX; i++)
        {
            connect();
        }

        final List<String> names = IntStream.range(10_000, 20_000).mapToObj((i) -> "x".repeat(59) + i).toList();
        assertEquals(names, response(send(OperatorRequest.Kind.LIST, names)).rows().stream().map((row) -> row.get(0)).toList());
        assertEquals("forced", response(send(OperatorRequest.Kind.FORCE_DELETE, List.of("B"))).text());
        creation.complete(MarketResult.done(List.of()));

        assertEquals("DONE", response(waiting).ending());
        assertEquals(List.of("market create A", "market delete --force B", "REFUSED", "DONE"), logged);
    }

    private void listen(final String group)
    {
        closeables.add(OperatorSocket.open(directory.resolve("socket"),
            new CommandRegistry(new OperatorGroup(group), directory, (command, decision) -> {}, (warning) -> {}),
            new OperatorRequests(this, null, (market, command, decision) -> logged.add(command),
                (market, command, result, cause, durationNs, caller) -> logged.add(result)), logged::add));
    }

    private SocketChannel connect() throws IOException
    {
        final SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(directory.resolve("socket")));
        closeables.add(channel);

        return channel;
    }

    private SocketChannel send(final OperatorRequest.Kind kind, final List<String> names) throws IOException
    {
        return send(new OperatorRequest(kind, names, Long.MAX_VALUE).encode());
    }

    private SocketChannel send(final ByteBuffer request) throws IOException
    {
        final SocketChannel channel = connect();
        channel.write(request);

        return channel.shutdownOutput();
    }

    private static OperatorResponse response(final SocketChannel channel) throws IOException
    {
        final String text = new String(Channels.newInputStream(channel).readAllBytes(), StandardCharsets.UTF_8);

        return text.isEmpty() ? null : OperatorResponse.decode(text.substring(1));
    }

    @Override
    public CompletableFuture<MarketResult> create(final List<String> names, final long timeoutNs)
    {
        creating.countDown();

        return creation;
    }

    @Override
    public CompletableFuture<MarketResult> close(final List<String> names, final long timeoutNs)
    {
        throw new IllegalStateException("broken");
    }

    @Override
    public CompletableFuture<MarketResult> delete(final List<String> names, final boolean isForced, final long timeoutNs)
    {
        return CompletableFuture.completedFuture(MarketResult.refused(isForced ? "forced" : ""));
    }

    @Override
    public CompletableFuture<MarketResult> list(final List<String> names)
    {
        return CompletableFuture.completedFuture(MarketResult.done(names.stream()
            .map((name) -> new MarketResult.Row(name, MarketRecord.State.OPEN, "a", "", -1, List.of(), "")).toList()));
    }
}
