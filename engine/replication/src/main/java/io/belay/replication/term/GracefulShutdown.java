package io.belay.replication.term;

import java.util.function.BooleanSupplier;

import io.belay.replication.feed.OwnerLink;
import io.belay.replication.feed.OwnerLinks;
import io.belay.replication.log.OwnerNode;
import io.belay.sbe.wal.HandoverCode;
import org.agrona.collections.IntHashSet;

/**
 * Repeatedly notifies the other nodes that this node is shutting down gracefully, or that its disk is full. They take over the
 * markets that it owns, and run degraded where it is the standby; see {@link PeerShutdownHandler}.
 * <p>
 * The thread that stops the node waits until no other node needs it, but only briefly: the cluster must tolerate a killed node
 * anyway.
 */
public final class GracefulShutdown
{
    /** The market id that makes a Pass message a shutdown notice for all markets. */
    static final long ALL_MARKETS = 0;

    private static final long NOTICE_INTERVAL_NS = 20_000_000L;
    /** Must be below the timeouts in {@link PeerShutdownHandler}, after which the other nodes count on this one again. */
    private static final long DISK_FULL_NOTICE_INTERVAL_NS = 80_000_000L;

    private final OwnerNode node;
    private final PeerNodes nodes;
    private final OwnerLinks links;
    private final BooleanSupplier hasFreeSpace;
    private final IntHashSet awaitedNodeIds = new IntHashSet();
    private volatile boolean isRequested;
    private volatile boolean isComplete;
    private long noticeId;
    private long nextNs;

    /**
     * Creates the notifier.
     *
     * @param hasFreeSpace returns whether the local journal has space for more frames.
     */
    GracefulShutdown(final OwnerNode node, final PeerNodes nodes, final OwnerLinks links, final BooleanSupplier hasFreeSpace)
    {
        this.node = node;
        this.nodes = nodes;
        this.links = links;
        this.hasFreeSpace = hasFreeSpace;
    }

    /** Starts the graceful shutdown. Thread-safe. */
    public void begin()
    {
        isRequested = true;
    }

    /** Returns whether the shutdown has been started and no other node needs this one. Thread-safe. */
    public boolean isComplete()
    {
        return isComplete;
    }

    boolean isInProgress()
    {
        return 0 != noticeId;
    }

    int step(final long nowNs)
    {
        if (!isRequested && hasFreeSpace.getAsBoolean())
        {
            noticeId = 0;

            return 0;
        }

        if (!isInProgress())
        {
            noticeId = node.nextSession();
            nextNs = nowNs;
            awaitedNodeIds.clear();
            for (final int nodeId : nodes.otherNodeIds())
            {
                awaitedNodeIds.add(nodeId);
            }
        }

        if (nowNs - nextNs >= 0)
        {
            nextNs = nowNs + (isRequested ? NOTICE_INTERVAL_NS : DISK_FULL_NOTICE_INTERVAL_NS);
            sendNotices();
        }

        isComplete = isRequested && awaitedNodeIds.isEmpty();

        return 0; // Sending notices is not work, so the thread may park.
    }

    /**
     * Sends the notice to all reachable nodes. This continues after they have released this node, so that they do not count on it
     * while it is still running.
     */
    private void sendNotices()
    {
        for (final int nodeId : nodes.otherNodeIds())
        {
            final OwnerLink link = links.to(nodeId);
            if (null == link || !link.isAlive())
            {
                awaitedNodeIds.remove(nodeId);
            }
            else
            {
                nodes.publisher(nodeId).pass(noticeId, ALL_MARKETS, 0, 0, 0, 0);
            }
        }
    }

    /**
     * Handles a response to the notice. Any code but {@code BUSY} releases this node, including the error from an earlier release
     * that does not understand the notice.
     */
    void onResponse(final int fromNodeId, final long respondedId, final HandoverCode code)
    {
        if (isRequested && respondedId == noticeId && HandoverCode.BUSY != code)
        {
            awaitedNodeIds.remove(fromNodeId);
        }
    }
}
