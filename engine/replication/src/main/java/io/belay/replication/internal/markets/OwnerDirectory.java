package io.belay.replication.internal.markets;

import org.agrona.DirectBuffer;

import java.util.List;

/** The owner agent's markets and nodes. Only that agent's thread uses it. */
public interface OwnerDirectory
{
    /** Returns a market that runs on this node in any role, or null. */
    ListedMarket market(long marketId);

    List<ListedMarket> markets();

    /** Returns the name of a node, or an empty string if it is not configured. */
    String nodeName(int nodeId);

    boolean isReachable(int nodeId);

    /** Returns whether a node has announced the market list in its last heartbeat. */
    boolean hasMarketList(int nodeId);

    /** Sends a message to another node's owner agent. Returns false if it must be sent again. */
    boolean send(int nodeId, DirectBuffer buffer, int length);

    /** Logs a problem. */
    void report(String text);
}
