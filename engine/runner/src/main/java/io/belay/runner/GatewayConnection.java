package io.belay.runner;

import io.belay.transport.OutboundStream;
import io.belay.transport.ServerSession;

import java.util.concurrent.TimeUnit;

/** A replica's stream to one gateway, and its position in that gateway's replicated replies and messages. */
final class GatewayConnection extends ServerSession
{
    static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);
    /** Stands for the last message of a gateway that has not asked for its messages. */
    static final long NO_MESSAGES = -1;

    private static final long INACTIVE_NS = TimeUnit.SECONDS.toNanos(1);
    /** Everything is sent again if the gateway has received nothing for this long, as when its stream was replaced. */
    private static final long RESEND_NS = TimeUnit.MILLISECONDS.toNanos(150);

    final String key;
    final long gatewayInstance;
    /** The gateway in the replicated table, whichever of its runs has the session; null if it is unknown. */
    Sender sender;
    long announcedSession;
    long announcedIgnoredTxid;
    /** Whether the gateway's secret is limited to other markets. It then gets statuses, but never has a session. */
    boolean isForbidden;
    boolean wantsReplies;
    boolean hasSentSessionHello;
    boolean isStatusPending;
    boolean isClosed;
    /** The number of accepted queries whose answers have not been sent. */
    int queryCount;
    /** The queries that are due but wait behind {@link #unsentAnswer}. */
    final RecordQueue dueQueries = new RecordQueue();
    /** The answer that has met back pressure, if there is one. */
    final RecordQueue unsentAnswer = new RecordQueue();
    /** The number of the last query that was accepted, or 0 if that was discarded. */
    long lastQuery;
    long answered;
    long sent;
    long lastMessage = NO_MESSAGES;
    long sentMessage = NO_MESSAGES;
    long connectedNs;

    private final int sourceId;
    private final boolean isLocal;
    /** Since when the gateway has confirmed nothing although it was sent something. */
    private long waitingSinceNs;
    private long lastReceivedQuery;
    /** The query with which the gateway's retries begin although it is no longer queued, or 0, and since when they do. */
    private long repeatedQuery;
    private long repeatingSinceNs;

    GatewayConnection(
        final OutboundStream replies, final String name, final long instance, final int sourceId, final boolean isLocal)
    {
        super(replies);
        key = GatewayTable.key(name, instance);
        gatewayInstance = instance;
        this.sourceId = sourceId;
        this.isLocal = isLocal;
    }

    /** Returns whether the gateway has polled recently. If not, nothing is sent to it until its next hello. */
    boolean isActive(final long nowNs)
    {
        return nowNs - lastReceivedNs() < INACTIVE_NS;
    }

    boolean isFrom(final int source, final boolean isLocalSource)
    {
        return sourceId == source && isLocal == isLocalSource;
    }

    /** Returns whether this run of the gateway has the newest session of its name. */
    boolean hasSession()
    {
        return null != sender && sender.instance == gatewayInstance;
    }

    void onHello(final long newAnswered, final long newLastMessage, final long nowNs)
    {
        if (newAnswered != answered || newLastMessage != lastMessage || (sent <= answered && sentMessage <= lastMessage))
        {
            waitingSinceNs = nowNs;
        }
        else if (nowNs - waitingSinceNs >= RESEND_NS)
        {
            waitingSinceNs = nowNs;
            sent = answered;
            sentMessage = lastMessage;
        }

        onReceived(nowNs);
        answered = newAnswered;
        lastMessage = newLastMessage;
        isStatusPending = true;
        if (hasSession())
        {
            sender.silentNs = 0;
        }
    }

    /**
     * Returns whether to run a query. Retries pile up while a slow query runs, and arrive at once after its answer. Only if they
     * keep coming has the answer been lost.
     */
    boolean acceptQuery(final long number, final long nowNs)
    {
        if (number <= lastReceivedQuery && number <= lastQuery - queryCount && number != repeatedQuery)
        {
            repeatedQuery = number;
            repeatingSinceNs = nowNs;
        }

        lastReceivedQuery = number;
        final boolean isLost = number == repeatedQuery && nowNs - repeatingSinceNs >= RESEND_NS;
        if (queryCount == QueryWindow.SIZE || (number <= lastQuery && !isLost))
        {
            return false;
        }

        repeatedQuery = isLost ? 0 : repeatedQuery;
        lastQuery = number;

        return true;
    }

    @Override
    protected boolean isExpired(final long nowNs, final boolean isTimedOut)
    {
        // Hellos do not keep the connection, so that the next one replaces a stream that the driver has refused.
        connectedNs = replies().isConnected() ? nowNs : connectedNs;

        return nowNs - connectedNs >= TIMEOUT_NS;
    }

    @Override
    public void close()
    {
        isClosed = true;
        super.close();
    }
}
