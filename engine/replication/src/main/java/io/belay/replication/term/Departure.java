package io.belay.replication.term;

import java.util.function.BooleanSupplier;

import io.belay.replication.feed.OwnerLink;
import io.belay.replication.feed.OwnerLinks;
import io.belay.replication.log.OwnerNode;
import io.belay.sbe.wal.HandoverCode;
import org.agrona.collections.IntHashSet;

/**
 * Repeatedly notifies the other nodes that this node is shutting down gracefully, or that its disk is full. They take over the
 * markets that it owns, and run degraded where it is the standby; see {@link LeavingNodes}.
 * <p>
 * The thread that stops the node waits until no other node needs it, but only briefly: the cluster must tolerate a killed node
 * anyway.
 */
public final class Departure
{
    /** The market id that makes a Pass message a shutdown notice for all markets. */
    static final long ALL_MARKETS = 0;

    private static final long AGAIN_NS = 20_000_000L;
    /** Must be below the timeouts in {@link LeavingNodes}, after which the other nodes count on this one again. */
    private static final long AGAIN_WHILE_FULL_NS = 80_000_000L;

    private final OwnerNode node;
    private final PeerNodes nodes;
    private final OwnerLinks links;
    private final BooleanSupplier hasRoom;
    private final IntHashSet awaited = new IntHashSet();
    private volatile boolean isWanted;
    private volatile boolean isOver;
    private long number;
    private long nextNs;

    /**
     * Creates the notifier.
     *
     * @param hasRoom returns whether the local journal has space for more frames.
     */
    Departure(final OwnerNode node, final PeerNodes nodes, final OwnerLinks links, final BooleanSupplier hasRoom)
    {
        this.node = node;
        this.nodes = nodes;
        this.links = links;
        this.hasRoom = hasRoom;
    }

    /** Starts the graceful shutdown. Thread-safe. */
    public void begin()
    {
        isWanted = true;
    }

    /** Returns whether the shutdown has been started and no other node needs this one. Thread-safe. */
    public boolean isOver()
    {
        return isOver;
    }

    boolean isBegun()
    {
        return 0 != number;
    }

    int step(final long nowNs)
    {
        if (!isWanted && hasRoom.getAsBoolean())
        {
            number = 0;

            return 0;
        }

        if (!isBegun())
        {
            number = node.nextSession();
            nextNs = nowNs;
            awaited.clear();
            for (final int nodeId : nodes.others())
            {
                awaited.add(nodeId);
            }
        }

        if (nowNs - nextNs >= 0)
        {
            nextNs = nowNs + (isWanted ? AGAIN_NS : AGAIN_WHILE_FULL_NS);
            tell();
        }

        isOver = isWanted && awaited.isEmpty();

        return 0; // Sending notices is not work, so the thread may park.
    }

    /**
     * Sends the notice to all reachable nodes. This continues after they have released this node, so that they do not count on it
     * while it is still running.
     */
    private void tell()
    {
        for (final int nodeId : nodes.others())
        {
            final OwnerLink link = links.to(nodeId);
            if (null == link || !link.isAlive())
            {
                awaited.remove(nodeId);
            }
            else
            {
                nodes.publisher(nodeId).pass(number, ALL_MARKETS, 0, 0, 0, 0);
            }
        }
    }

    /**
     * Handles a response to the notice. Any code but {@code BUSY} releases this node, including the error from an earlier release
     * that does not understand the notice.
     */
    void onAnswer(final int fromNodeId, final long answered, final HandoverCode code)
    {
        if (isWanted && answered == number && HandoverCode.BUSY != code)
        {
            awaited.remove(fromNodeId);
        }
    }
}
