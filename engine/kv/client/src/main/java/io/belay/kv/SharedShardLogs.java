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

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * The logs of all shards of a client. They normally append through one {@link BelayClient}, which is connected on demand. Its
 * window and its resend buffer begin at the oldest append without an outcome, so a stalled market would stop all others. These
 * then move to a further client.
 */
final class SharedShardLogs implements AutoCloseable
{
    static final int RESEND_BYTES = 4 << 20;

    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(100);
    /** How long a log waits for the appends of other logs before it moves. */
    private static final long MOVE_AFTER_NS = TimeUnit.MILLISECONDS.toNanos(50);
    /** An attempt to open a market blocks all shards. After a failure that has taken this long, a thread makes the next ones. */
    private static final long SLOW_FAILURE_NS = TimeUnit.MILLISECONDS.toNanos(20);
    /** Each such attempt costs the nodes a session and its buffers. */
    private static final long OPENER_PAUSE_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int CLIENTS_MAX = 8;
    private static final int OPENERS_MAX = 4;
    /** At least the window of a client. */
    private static final int POSITION_COUNT = 1024;

    private final Function<ReplicaSelector, BelayClient.Context> contexts;
    /** A client that connects on another thread reads them too. */
    private final List<Log> logs = new CopyOnWriteArrayList<>();
    private final List<SharedClient> clients = new ArrayList<>();
    private int lengthMax;

    /** @param contexts supplies the settings for connecting to the node of one of the given replicas. */
    SharedShardLogs(final Function<ReplicaSelector, BelayClient.Context> contexts)
    {
        this.contexts = contexts;
    }

    LogAppender logOf(final ReplicaSelector replicas)
    {
        final Log log = new Log(replicas);
        logs.add(log);

        return log;
    }

    /**
     * Returns the endpoints of the nodes that any shard reports. A client serves all shards, and the list of one may be outdated.
     *
     * @param preferred the shard whose list counts if a node is reported with several addresses.
     */
    Map<String, String> appendEndpoints(final ReplicaSelector preferred)
    {
        final Map<String, String> endpoints = NodeAddresses.appendEndpoints(preferred.nodes());
        logs.forEach((log) -> NodeAddresses.appendEndpoints(log.replicas.nodes()).forEach(endpoints::putIfAbsent));

        return endpoints;
    }

    private final class SharedClient
    {
        private final Long2ObjectHashMap<Log> byMarketId = new Long2ObjectHashMap<>();
        /** The number of bytes that were appended before each recent sequence. */
        private final long[] positions = new long[POSITION_COUNT];
        /** The nodes whose addresses the client was given. */
        private final List<NodeAddresses> nodes;
        private final BelayClient.Context context;
        private BelayClient client;
        private long position;
        private long lastSequence;

        SharedClient(final ReplicaSelector replicas)
        {
            nodes = replicas.nodes();
            context = contexts.apply(replicas).resendBufferLength(RESEND_BYTES).outcomeHandler(this::onOutcome);
        }

        SharedClient connect()
        {
            return use(BelayClient.connect(context));
        }

        SharedClient use(final BelayClient connected)
        {
            client = connected;
            clients.add(this);

            return this;
        }

        private void onOutcome(final Outcome outcome)
        {
            final Log log = byMarketId.get(outcome.market().id());
            log.inFlight--;
            log.progressSequence = outcome.clientSequence();
            log.lastError = ClientLogAppender.report(outcome, log.listener);
        }

        void onAppended(final long sequence, final int length)
        {
            lastSequence = sequence;
            positions[(int)sequence & (POSITION_COUNT - 1)] = position;
            position += length;
        }

        /** Returns whether the window, or much of the resend buffer, is taken up from a log's oldest append on. */
        boolean isCongested()
        {
            return byMarketId.values().stream().anyMatch((log) -> log.inFlight > 0 &&
                (lastSequence + 1 - log.progressSequence >= Math.min(POSITION_COUNT, client.windowMax()) ||
                position - positions[(int)log.progressSequence & (POSITION_COUNT - 1)] >= RESEND_BYTES / 2));
        }

        void close()
        {
            clients.remove(this);
            client.close();
            byMarketId.values().forEach(Log::detach);
            byMarketId.clear();
        }
    }

    /** Returns a client that is not congested, or null. */
    private SharedClient availableClient()
    {
        return clients.stream().filter((each) -> !each.isCongested()).findFirst().orElse(null);
    }

    private final class Log implements LogAppender
    {
        private final ReplicaSelector replicas;
        private Listener listener = (sequence, txid, w) -> { };
        /** Both are null unless the log is open. */
        private SharedClient shared;
        private Market market;
        private String lastError = "";
        private long failedNs = System.nanoTime() - RETRY_NS;
        /** The node of the replica at the time of the last slow failure, or null. */
        private String failedNode;
        /** The attempt in the background, or null, and the client that it connects. */
        private MarketOpener opener;
        private SharedClient opening;
        private long openerFailedNs = System.nanoTime() - OPENER_PAUSE_NS;
        private int inFlight;
        /** At most the sequence of the oldest append in flight. */
        private long progressSequence;
        /** Whether, and since when, the client has refused this log's appends although it has none in flight. */
        private boolean isRefused;
        private long refusedNs;

        Log(final ReplicaSelector replicas)
        {
            this.replicas = replicas;
        }

        @Override
        public boolean open()
        {
            if (null == market && null != replicas.lastStatus() && System.nanoTime() - failedNs >= RETRY_NS)
            {
                if (null == opener && !isLikelyToBlock())
                {
                    connect(null);
                }
                else if (null == opener)
                {
                    startOpener();
                }
                else if (opener.hasEnded())
                {
                    endOpener();
                }
            }

            return null != market;
        }

        private boolean isLikelyToBlock()
        {
            return replicas.isSharded() && logs.stream().anyMatch((log) -> replicas.lastStatus().node().equals(log.failedNode));
        }

        private void startOpener()
        {
            if (System.nanoTime() - openerFailedNs >= OPENER_PAUSE_NS &&
                logs.stream().filter((log) -> null != log.opener && !log.opener.hasEnded()).count() < OPENERS_MAX)
            {
                opening = new SharedClient(replicas);
                opener = new MarketOpener(opening.context, replicas.lastStatus().market());
            }
        }

        /** Keeps the new client unless an existing one should do, because connecting again could take too long again. */
        private void endOpener()
        {
            try (MarketOpener ended = opener)
            {
                opener = null;
                if (null != ended.error())
                {
                    lastError = ended.error();
                    openerFailedNs = System.nanoTime();
                }
                else
                {
                    final boolean isNeeded = clients.size() < CLIENTS_MAX && (null != failedNode || null == availableClient());
                    connect(isNeeded ? opening.use(ended.takeClient()) : null);
                }
            }
        }

        /** @param connected the client to use, or null for any. */
        private void connect(final SharedClient connected)
        {
            final long startNs = System.nanoTime();
            SharedClient target = connected;
            try
            {
                // The market may be on a node that was added later.
                List.copyOf(clients).stream().filter((each) -> each != connected && !each.nodes.containsAll(replicas.nodes()))
                    .forEach(SharedClient::close);
                target = null != target ? target : availableClient();
                if (null == target)
                {
                    target = clients.size() < CLIENTS_MAX ? new SharedClient(replicas).connect() : clients.get(0);
                }

                market = target.client.market(replicas.lastStatus().market());
                shared = target;
                shared.byMarketId.put(market.id(), this);
                lengthMax = shared.client.frameLengthMax();
                lastError = "";
                failedNode = null;
            }
            catch (final RuntimeException ex)
            {
                lastError = describe(ex);
                failedNs = System.nanoTime();
                failedNode = failedNs - startNs >= SLOW_FAILURE_NS ? replicas.lastStatus().node() : null;
                if (null != target && (target.byMarketId.isEmpty() || !target.client.isUsable()))
                {
                    target.close(); // The next attempt may name another node.
                }
            }
        }

        private void detach()
        {
            shared = null;
            market = null;
            inFlight = 0;
            isRefused = false;
        }

        @Override
        public long append(final DirectBuffer buffer, final int length)
        {
            try
            {
                if (!open())
                {
                    return Market.TRY_LATER;
                }

                final long sequence = market.append(buffer, 0, length);
                if (Market.TRY_LATER != sequence)
                {
                    shared.onAppended(sequence, length);
                    progressSequence = 0 == inFlight ? sequence : progressSequence;
                    inFlight++;
                    isRefused = false;
                }
                else if (0 == inFlight)
                {
                    leaveIfCongested();
                }

                return sequence;
            }
            catch (final BelayException | IllegalArgumentException ex)
            {
                lastError = describe(ex); // The client keeps searching for an owner.
                return Market.TRY_LATER;
            }
        }

        /** A log moves only while it has nothing in flight, because the sequences of different clients overlap. */
        private void leaveIfCongested()
        {
            final long nowNs = System.nanoTime();
            refusedNs = isRefused ? refusedNs : nowNs;
            isRefused = true;
            if (nowNs - refusedNs >= MOVE_AFTER_NS)
            {
                refusedNs = nowNs;
                if (shared.isCongested() && (clients.size() < CLIENTS_MAX || null != availableClient()))
                {
                    shared.byMarketId.remove(market.id());
                    detach();
                }
            }
        }

        @Override
        public void poll(final Listener newListener)
        {
            listener = newListener;
            final SharedClient polled = shared;
            if (null != polled)
            {
                polled.client.poll();
                if (!polled.client.isUsable())
                {
                    polled.close();
                }
            }
        }

        @Override
        public int lengthMax()
        {
            lengthMax = null == market ? lengthMax : shared.client.frameLengthMax();

            return lengthMax;
        }

        @Override
        public String lastError()
        {
            return lastError;
        }
    }

    private static String describe(final RuntimeException ex)
    {
        return ex.getMessage() + (ex instanceof BelayException failure && BelayException.Code.NOT_OWNER == failure.code() ?
            ". To write to a store from another machine, all nodes need belay.node.NAME.kv and belay.node.NAME.clients" : "");
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(logs.stream().map((log) -> log.opener).toList());
        List.copyOf(clients).forEach(SharedClient::close);
    }
}
