package io.belay.replication.internal.markets;

import io.belay.replication.internal.tasks.AgentTasks;
import io.belay.sbe.lease.MarketUseRequestDecoder;
import io.belay.sbe.lease.MarketUseRequestEncoder;
import io.belay.sbe.lease.MarketUseResponseDecoder;
import io.belay.sbe.lease.MarketUseResponseEncoder;
import io.belay.sbe.lease.MessageHeaderEncoder;
import org.agrona.ExpandableArrayBuffer;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/** Asks the nodes, before a deletion, whether a follower, named reader or backup still needs some closed markets. */
final class MarketUseSurvey
{
    private static final int MARKETS_PER_MESSAGE = 200;
    private static final int REASON_LENGTH_MAX = 1000;
    private static final long RETRY_NS = 100_000_000L;

    private final int nodeId;
    private final MarketHost host;
    private final AgentTasks tasks;
    private final OwnerDirectory directory;
    private final ExpandableArrayBuffer staging = new ExpandableArrayBuffer();
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final Map<Long, Inquiry> byCorrelationId = new HashMap<>();
    /** The requests that the control thread is working on. Their repetitions are dropped. */
    private final Set<Long> evaluating = new HashSet<>();
    private long nextCorrelationId;

    /** Asks one node about the markets, a message at a time, until it needs none. */
    final class Inquiry
    {
        private final int askedNodeId;
        private final List<Map.Entry<Long, Long>> lastTxids;
        private int unusedCount;
        private long correlationId = nextCorrelationId++;
        private boolean isSent;
        private long sentNs;
        private String use;

        Inquiry(final int askedNodeId, final Map<Long, Long> lastTxids)
        {
            this.askedNodeId = askedNodeId;
            this.lastTxids = List.copyOf(lastTxids.entrySet());
        }

        /** Returns whether the node has responded that it needs a market. */
        boolean isUsed()
        {
            return null != use;
        }

        /** Returns why the markets cannot be deleted yet, or null once they can. */
        String poll(final long nowNs)
        {
            if (unusedCount >= lastTxids.size())
            {
                return null;
            }

            if (!isSent || nowNs - sentNs >= RETRY_NS)
            {
                isSent = true;
                sentNs = nowNs;
                byCorrelationId.put(correlationId, this);
                ask(askedNodeId, correlationId,
                    lastTxids.subList(unusedCount, Math.min(lastTxids.size(), unusedCount + MARKETS_PER_MESSAGE)));
            }

            return "node " + directory.nodeName(askedNodeId) + (isUsed() ? ": " + use : " does not respond");
        }

        private void onResponse(final String reason)
        {
            use = reason.isEmpty() ? null : reason;
            if (reason.isEmpty())
            {
                end();
                unusedCount += MARKETS_PER_MESSAGE;
                correlationId = nextCorrelationId++;
                isSent = false;
            }
        }

        void end()
        {
            byCorrelationId.remove(correlationId);
        }
    }

    MarketUseSurvey(
        final MarketListService.Identity self, final MarketHost host, final AgentTasks tasks, final OwnerDirectory directory)
    {
        this.host = host;
        this.tasks = tasks;
        this.directory = directory;
        nodeId = self.nodeId();
        nextCorrelationId = self.instance();
    }

    private void ask(final int askedNodeId, final long correlationId, final List<Map.Entry<Long, Long>> lastTxids)
    {
        if (askedNodeId == nodeId)
        {
            evaluate(nodeId, correlationId, lastTxids.stream().collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)));
            return;
        }

        final MarketUseRequestEncoder request = new MarketUseRequestEncoder().wrapAndApplyHeader(staging, 0, header);
        final MarketUseRequestEncoder.MarketsEncoder markets =
            request.correlationId(correlationId).fromNodeId(nodeId).toNodeId(askedNodeId).marketsCount(lastTxids.size());
        lastTxids.forEach((each) -> markets.next().marketId(each.getKey()).lastTxid(each.getValue()));
        directory.send(askedNodeId, staging, request.limit());
    }

    void onRequest(final MarketUseRequestDecoder request)
    {
        if (nodeId == request.toNodeId() && nodeId != request.fromNodeId())
        {
            final Map<Long, Long> lastTxids = new HashMap<>();
            request.markets().forEach((each) -> lastTxids.put(each.marketId(), each.lastTxid()));
            evaluate(request.fromNodeId(), request.correlationId(), lastTxids);
        }
    }

    private void evaluate(final int ownerNodeId, final long correlationId, final Map<Long, Long> lastTxids)
    {
        for (final Map.Entry<Long, Long> each : lastTxids.entrySet())
        {
            final ListedMarket market = directory.market(each.getKey());
            if (null != market && market.memberNodeIds().contains(nodeId) && nodeId != market.standbyNodeId() &&
                market.committedTxid() < each.getValue())
            {
                respond(ownerNodeId, correlationId, "the follower has market " + market.name() + " only up to txid " +
                    market.committedTxid() + " of " + each.getValue());
                return;
            }
        }

        if (evaluating.add(correlationId))
        {
            tasks.control().execute(() ->
            {
                final String use = Objects.toString(host.describeUse(lastTxids, ownerNodeId == nodeId), "");
                tasks.owner().execute(() -> respond(ownerNodeId, correlationId, use));
            });
        }
    }

    private void respond(final int ownerNodeId, final long correlationId, final String reason)
    {
        evaluating.remove(correlationId);
        if (ownerNodeId == nodeId)
        {
            onResponse(correlationId, reason);
            return;
        }

        final byte[] bytes = reason.getBytes(StandardCharsets.UTF_8);
        directory.send(ownerNodeId, staging, new MarketUseResponseEncoder().wrapAndApplyHeader(staging, 0, header)
            .correlationId(correlationId).fromNodeId(nodeId).toNodeId(ownerNodeId)
            .putReason(bytes, 0, Math.min(bytes.length, REASON_LENGTH_MAX)).limit());
    }

    void onResponse(final MarketUseResponseDecoder response)
    {
        final byte[] bytes = new byte[response.reasonLength()];
        response.getReason(bytes, 0, bytes.length);
        if (nodeId == response.toNodeId())
        {
            onResponse(response.correlationId(), new String(bytes, StandardCharsets.UTF_8));
        }
    }

    private void onResponse(final long correlationId, final String reason)
    {
        final Inquiry inquiry = byCorrelationId.get(correlationId);
        if (null != inquiry)
        {
            inquiry.onResponse(reason);
        }
    }
}
