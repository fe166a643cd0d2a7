package io.belay.bench.trade;

import java.util.List;
import java.util.Map;

import io.belay.bench.audit.History;
import io.belay.client.BelayClient;
import io.belay.client.OutcomeHandler;
import org.agrona.concurrent.SleepingMillisIdleStrategy;

/**
 * Connects a trading process to the nodes that may own its markets, one node at a time. Not thread-safe.
 */
final class TraderConnector
{
    private static final int RESEND_BUFFER_LENGTH = 1 << 20;

    private final List<Map.Entry<String, String>> nodes;
    private final boolean isResending;
    private final boolean isBatching;
    private final boolean isLatencySensitive;
    private int current;
    private boolean isRemote;

    /**
     * Creates the connector.
     *
     * @param nodes              the node names with the directories of their media drivers, in the order in which they are tried.
     * @param isResending        whether the client retries automatically, for longer than a restart or promotion takes on a
     *                           loaded machine. Otherwise timeouts are short, and the process receives the outcome of each
     *                           attempt.
     * @param isBatching         whether the client sends appends in batches.
     * @param isLatencySensitive whether latency matters. Otherwise the client sleeps when idle, leaving the CPUs to restarting
     *                           nodes.
     */
    TraderConnector(final Map<String, String> nodes, final boolean isResending, final boolean isBatching,
        final boolean isLatencySensitive)
    {
        this.nodes = List.copyOf(nodes.entrySet());
        this.isResending = isResending;
        this.isBatching = isBatching;
        this.isLatencySensitive = isLatencySensitive;
    }

    /** Lets the client follow a market to an owner on another machine. */
    TraderConnector remote(final boolean isAllowed)
    {
        isRemote = isAllowed;
        return this;
    }

    boolean isResending()
    {
        return isResending;
    }

    boolean isBatching()
    {
        return isBatching;
    }

    BelayClient connect(final History history, final OutcomeHandler handler)
    {
        final BelayClient.Context context = new BelayClient.Context()
            .aeronDirectoryName(nodes.get(current).getValue())
            .node(nodes.get(current).getKey())
            .clientId(history.clientId())
            .clientName("trader")
            .window(history.kept())
            .batchAppends(isBatching)
            .remote(isRemote)
            .resendBufferLength(isResending ? RESEND_BUFFER_LENGTH : 0)
            .outcomeTimeoutNs(isResending ? 90_000_000_000L : 1_000_000_000L)
            .connectTimeoutNs(isResending ? 20_000_000_000L : 2_000_000_000L)
            .outcomeHandler(handler);

        return BelayClient.connect(isLatencySensitive ? context : context.idleStrategy(new SleepingMillisIdleStrategy(1)));
    }

    /** Selects the next node, because the current one is down or does not own the markets. */
    void selectNextNode()
    {
        current = (current + 1) % nodes.size();
    }
}
