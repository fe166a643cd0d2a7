package io.belay.kv.serve;

import io.belay.transport.OutboundStream;
import io.belay.transport.ServerSession;
import org.agrona.collections.Long2ObjectHashMap;

import java.util.ArrayDeque;
import java.util.function.Consumer;

/** What a replica keeps for one client. */
final class ClientSession extends ServerSession
{
    final int streamId;
    /** False for a client of release 4599dc31. */
    final boolean supportsShards;
    /** All requests that have no response yet. */
    final Long2ObjectHashMap<PendingRead> readsByTicket = new Long2ObjectHashMap<>();
    /** Those of them that are not watches waiting for a change. */
    final ArrayDeque<PendingRead> queue = new ArrayDeque<>();
    /** Why the client may not use this shard, worded as a problem of the replica; empty if it may. */
    String refusal = "";
    boolean wantsResults;
    boolean isStatusPending;
    boolean areStatisticsPending;
    /** Whether the session is in the server's list of sessions that have work. */
    boolean isListed;
    /** How long the replica pauses after back pressure, or 0 if the last page was sent. */
    long backoffNs;
    long blockedNs;
    /** The number of blocks that the session has taken from the {@link RequestQuotas}. */
    int blockCount;
    private final int sourceId;
    private final boolean isLocal;
    private final Consumer<ClientSession> onTimeout;

    /** @param onTimeout discards the session's requests. A client that was still waiting would have repeated them. */
    ClientSession(
        final OutboundStream responses,
        final int streamId,
        final boolean supportsShards,
        final int sourceId,
        final boolean isLocal,
        final Consumer<ClientSession> onTimeout)
    {
        super(responses);
        this.streamId = streamId;
        this.supportsShards = supportsShards;
        this.sourceId = sourceId;
        this.isLocal = isLocal;
        this.onTimeout = onTimeout;
    }

    /** Checks the source of a request. The session id alone proves nothing, because every reader of the market can see it. */
    boolean isFrom(final int source, final boolean isLocalSource)
    {
        return sourceId == source && isLocal == isLocalSource;
    }

    /** An idle client sends nothing, so its session lasts as long as it is subscribed. */
    @Override
    protected boolean isExpired(final long timeNs, final boolean isTimedOut)
    {
        if (isTimedOut)
        {
            onTimeout.accept(this);
        }

        return isTimedOut && !replies().isConnected();
    }
}
