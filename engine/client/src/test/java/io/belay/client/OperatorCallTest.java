package io.belay.client;

import io.belay.client.internal.OperatorRequest;
import io.belay.client.internal.OperatorResponse;
import io.belay.wire.MarketId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class OperatorCallTest
{
    private static final OperatorRequest REQUEST =
        new OperatorRequest(OperatorRequest.Kind.CLOSE, List.of("A", "BC"), Long.MAX_VALUE);

    @TempDir
    private Path directory;

    @Test
    void shouldAskForAnUpgradeIfTheNodeClosesTheConnection() throws Exception
    {
        final MarketReport report = call("");

        assertEquals(Change.Ending.REFUSED, report.ending());
        assertTrue(report.text().contains("upgrade"), report::text);
    }

    @Test
    void shouldNotBelieveHalfAResponse() throws Exception
    {
        assertEquals(Change.Ending.FAILED, call("+DONE\t\t\n").ending());
    }

    @Test
    void shouldDecodeMarketsAndIgnoreLaterCells() throws Exception
    {
        assertEquals(List.of(new MarketInfo("A", MarketInfo.State.CLOSED, "a", "", 7, List.of("c", "d"), "")),
            call("+DONE\t\t\nA\tCLOSED\ta\t\t7\t\tc,d\tnew\t\n.\n").markets());
    }

    @Test
    void shouldRejectOrUnderstandAnyMutatedRequest()
    {
        final SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 20_000; i++)
        {
            final ByteBuffer bytes = REQUEST.encode();
            random.ints(random.nextInt(4), 0, bytes.limit())
                .forEach((at) -> bytes.put(at, (byte)(random.nextBoolean() ? '\n' : random.nextInt())));
            try
            {
                final OperatorRequest decoded = OperatorRequest.decode(bytes);
                assertTrue(decoded.names().stream().allMatch(MarketId::isName));
                assertEquals(decoded, OperatorRequest.decode(decoded.encode()));
            }
            catch (final IllegalArgumentException ignore)
            {
                // The node refuses it.
            }
        }
    }

    private MarketReport call(final String response) throws Exception
    {
        final Path socket = directory.resolve("socket");
        try (ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX))
        {
            server.bind(UnixDomainSocketAddress.of(socket));
            final CompletableFuture<OperatorResponse> result =
                CompletableFuture.supplyAsync(() -> new OperatorCall("a", REQUEST).await(socket, () -> {}));
            try (SocketChannel channel = server.accept())
            {
                assertEquals(REQUEST, OperatorRequest.decode(ByteBuffer.wrap(Channels.newInputStream(channel).readAllBytes())));
                channel.write(StandardCharsets.UTF_8.encode(response));
            }

            return MarketReport.of(result.get());
        }
    }
}
