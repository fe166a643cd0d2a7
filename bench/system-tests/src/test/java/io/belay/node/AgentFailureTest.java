package io.belay.node;

import static io.belay.fixture.Cluster.ALPHA;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

import io.aeron.Aeron;
import io.aeron.Publication;
import io.belay.client.BelayClient;
import io.belay.client.BelayException;
import io.belay.client.Market;
import io.belay.client.Outcome;
import io.belay.fixture.Cluster;
import io.belay.fixture.JournalContent;
import io.belay.node.runtime.NodeStreams;
import io.belay.transport.Await;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** An exception in the owner's duty cycle, in a node that is left open after it has reported the failure. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class AgentFailureTest
{
    private static final String BTC = "BTC-USD";

    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[100]);
    private final AtomicReference<NodeFailure> failure = new AtomicReference<>();
    @TempDir
    private Path directory;

    /** Throws when the owner agent first logs a message. */
    private static final class Planted extends PrintStream
    {
        private boolean isOver;

        Planted()
        {
            super(OutputStream.nullOutputStream(), true, StandardCharsets.UTF_8);
        }

        @Override
        public void println(final String text)
        {
            if (!isOver && Thread.currentThread().getName().matches("belay-owner|belay-node"))
            {
                isOver = true;
                throw new IllegalStateException("planted");
            }
        }
    }

    /** The client may detect the loss of its node before it sends, or get no response. */
    private void assertNotStored(final Market market)
    {
        try
        {
            final Outcome outcome = market.appendAndAwait(buffer, 0, 100);
            assertFalse(outcome.isDurable(), outcome::toString);
        }
        catch (final BelayException ex)
        {
            assertEquals(BelayException.Code.NODE_LOST, ex.code(), ex::toString);
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldStopAcceptingAndRespondingAfterOwnerAgentThrows(final NodeConfig.Threading threading)
    {
        try (Cluster cluster = Cluster.withDriver(directory)
            .with("belay.market.w", "1").with("belay.market.standby", "").with("belay.threading", threading.name());
            Node node = Node.launch(
                NodeConfig.from(Settings.of(cluster.properties(ALPHA))), new Planted(), failure::set);
            BelayClient client = BelayClient.connect(cluster.context(ALPHA).outcomeTimeoutNs(500_000_000L));
            Aeron stranger = Aeron.connect(new Aeron.Context().aeronDirectoryName(cluster.aeronDirectory())))
        {
            final Market market = client.market(BTC);
            assertEquals("DURABLE", market.appendAndAwait(buffer, 0, 100).kind().name());

            final Publication appends =
                stranger.addPublication("aeron:ipc", NodeStreams.APPEND_STREAM_BASE + 1);
            Await.until("a message that is none", () -> appends.offer(buffer, 0, 100) > 0);
            Await.until("the node reports the failure", () -> null != failure.get(), () -> node);
            assertEquals(NodeFailure.Kind.AGENT_FAILED, failure.get().kind(), failure.get()::toString);

            assertNotStored(market);
            assertEquals(1, JournalContent.of(cluster.directoryOf(ALPHA)).frames(BTC).size());
        }
    }
}
