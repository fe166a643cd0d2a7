package io.belay.bench.trade;

import java.util.List;
import java.util.Map;

import io.belay.bench.audit.History;
import io.belay.client.BelayClient;
import io.belay.client.OutcomeHandler;
import org.agrona.concurrent.SleepingMillisIdleStrategy;

/**
 * Where a trading process appends: the nodes that may own its markets, and the one that it tries now. Of one thread.
 */
final class Places
{
    private static final int RESEND_BUFFER_LENGTH = 1 << 20;

    private final List<Map.Entry<String, String>> nodes;
    private final boolean isResending;
    private final boolean isBatching;
    private final boolean isPrompt;
    private int present;

    /**
     * @param nodes       with the directories of their drivers, the one to begin with first.
     * @param isResending whether the client sends again by itself, for longer than it takes to restart or to promote a node on a
     *                    loaded machine; else the process hears of each attempt, and soon.
     * @param isBatching  whether the client sends appends in batches.
     * @param isPrompt    whether latency matters; otherwise the client leaves the CPUs to nodes that are restarting.
     */
    Places(final Map<String, String> nodes, final boolean isResending, final boolean isBatching, final boolean isPrompt)
    {
        this.nodes = List.copyOf(nodes.entrySet());
        this.isResending = isResending;
        this.isBatching = isBatching;
        this.isPrompt = isPrompt;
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
            .aeronDirectoryName(nodes.get(present).getValue())
            .node(nodes.get(present).getKey())
            .clientId(history.clientId())
            .clientName("trader")
            .window(history.kept())
            .batchAppends(isBatching)
            .resendBufferLength(isResending ? RESEND_BUFFER_LENGTH : 0)
            .outcomeTimeoutNs(isResending ? 90_000_000_000L : 1_000_000_000L)
            .connectTimeoutNs(isResending ? 20_000_000_000L : 2_000_000_000L)
            .outcomeHandler(handler);

        return BelayClient.connect(isPrompt ? context : context.idleStrategy(new SleepingMillisIdleStrategy(1)));
    }

    /** The markets are not owned at the present place, or the node there is gone. */
    void goOn()
    {
        present = (present + 1) % nodes.size();
    }
}
