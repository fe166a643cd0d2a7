package io.belay.kv;

import io.belay.client.BelayClient;
import io.belay.client.BelayException;
import io.belay.client.Market;
import io.belay.client.Outcome;
import io.belay.client.log.ClientLogAppender;
import io.belay.client.log.LogAppender;
import io.belay.kv.wire.NodeAddresses;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** The logs of all shards of a client. They append through one {@link BelayClient}, which is connected on demand. */
final class SharedShardLogs implements AutoCloseable
{
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(100);
    /** An attempt to open a market blocks all shards, so those that seem to have no owner get only a fifth of the time. */
    private static final int PAUSE_FACTOR = 4;

    private final Function<ReplicaSelector, BelayClient.Context> contexts;
    private final Long2ObjectHashMap<Log> byMarketId = new Long2ObjectHashMap<>();
    private BelayClient client;
    /** The nodes whose addresses the client was given. */
    private List<NodeAddresses> nodes = List.of();
    private int lengthMax;

    /** @param contexts supplies the settings for connecting to the node of one of the given replicas. */
    SharedShardLogs(final Function<ReplicaSelector, BelayClient.Context> contexts)
    {
        this.contexts = contexts;
    }

    LogAppender logOf(final ReplicaSelector replicas)
    {
        return new Log(replicas);
    }

    private void onOutcome(final Outcome outcome)
    {
        final Log log = byMarketId.get(outcome.market().id());
        log.lastError = ClientLogAppender.report(outcome, log.listener);
    }

    private final class Log implements LogAppender
    {
        private final ReplicaSelector replicas;
        private Listener listener = (sequence, txid, w) -> { };
        private Market market;
        private String lastError = "";
        private long failedNs = System.nanoTime() - RETRY_NS;
        private long blockedNs;

        Log(final ReplicaSelector replicas)
        {
            this.replicas = replicas;
        }

        @Override
        public boolean open()
        {
            if (null == market && null != replicas.lastStatus() && System.nanoTime() - failedNs >= pauseNs())
            {
                connect();
            }

            return null != market;
        }

        private long pauseNs()
        {
            final boolean isUrgent = !replicas.isSharded() || (null != replicas.selected() && replicas.lastStatus().isOwner());

            return isUrgent ? RETRY_NS : Math.max(RETRY_NS, PAUSE_FACTOR * blockedNs);
        }

        private void connect()
        {
            final long startNs = System.nanoTime();
            try
            {
                if (!nodes.containsAll(replicas.nodes()))
                {
                    close(); // The market may be on a node that was added later.
                }

                if (null == client)
                {
                    nodes = replicas.nodes();
                    client = BelayClient.connect(contexts.apply(replicas).outcomeHandler(SharedShardLogs.this::onOutcome));
                }

                market = client.market(replicas.lastStatus().market());
                byMarketId.put(market.id(), this);
                lengthMax = client.frameLengthMax();
                lastError = "";
            }
            catch (final RuntimeException ex)
            {
                lastError = String.valueOf(ex.getMessage());
                failedNs = System.nanoTime();
                blockedNs = failedNs - startNs;
                if (null != client && (byMarketId.isEmpty() || !client.isUsable()))
                {
                    close(); // The next attempt may name another node.
                }
            }
        }

        @Override
        public long append(final DirectBuffer buffer, final int length)
        {
            try
            {
                return open() ? market.append(buffer, 0, length) : Market.TRY_LATER;
            }
            catch (final BelayException | IllegalArgumentException ex)
            {
                lastError = ex.getMessage(); // The client keeps searching for an owner.
                return Market.TRY_LATER;
            }
        }

        @Override
        public void poll(final Listener newListener)
        {
            listener = newListener;
            if (null != market)
            {
                client.poll();
                if (!client.isUsable())
                {
                    close();
                }
            }
        }

        @Override
        public int lengthMax()
        {
            lengthMax = null == market ? lengthMax : client.frameLengthMax();

            return lengthMax;
        }

        @Override
        public String lastError()
        {
            return lastError;
        }
    }

    /** Closes the connection. The logs may be opened again afterwards. */
    @Override
    public void close()
    {
        CloseHelper.close(client);
        client = null;
        byMarketId.values().forEach((log) -> log.market = null);
        byMarketId.clear();
    }
}
