package io.belay.simulator;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import org.agrona.DirectBuffer;

import io.belay.client.Market;
import io.belay.client.log.LogAppender;
import io.belay.sbe.client.OutcomeKind;

/** One process's connection for appending to a shard, through any node that believes it is the owner. It never retries. */
class SimShardLog implements LogAppender
{
    private static final long CONNECT_NS = 300_000_000L;
    /** After this timeout the outcome of an append is unknown, although it may still be numbered. */
    private static final long OUTCOME_NS = 700_000_000L;

    private final SimWorld world;
    private final long marketId;
    private final Map<SimNode, SimClient> clients = new LinkedHashMap<>();
    private final List<Sent> open = new ArrayList<>();

    private SimNode node;
    private long connectNs;
    private boolean isNextAppendLost;
    private long appendCount;

    /** @param append null if the append was lost on its way. */
    private record Sent(long sequence, SimAppend append, long sinceNs)
    {
    }

    SimShardLog(final SimWorld world, final SimMarket shard)
    {
        this.world = world;
        marketId = shard.definition.marketId();
    }

    @Override
    public boolean open()
    {
        if (null == node || !node.owns(marketId))
        {
            node = world.random().any(world.nodes().stream().filter((each) -> each.owns(marketId)).toList());
        }

        final SimClient client = clients.get(node);
        final boolean isReady = null != client && client.isReady();
        if (null != node && !isReady && (null == client || client.isGone() || world.nowNs() >= connectNs))
        {
            clients.put(node, world.addClient(node));
            connectNs = world.nowNs() + CONNECT_NS;
        }

        return isReady;
    }

    @Override
    public long append(final DirectBuffer buffer, final int length)
    {
        if (open.size() >= SimNode.CLIENT_WINDOW || !open())
        {
            return Market.TRY_LATER;
        }

        final byte[] bytes = new byte[length];
        buffer.getBytes(0, bytes);
        open.add(new Sent(++appendCount, isNextAppendLost ? null : clients.get(node).append(marketId, bytes), world.nowNs()));
        if (isNextAppendLost)
        {
            isNextAppendLost = false;
            world.inject(Fault.LOST_MESSAGES, () -> "an append to " + node + " is lost");
        }

        return appendCount;
    }

    /** Makes the next append vanish while later ones arrive, as it can when the owner changes. */
    void loseNextAppend()
    {
        isNextAppendLost = true;
    }

    @Override
    public void poll(final Listener listener)
    {
        for (final Sent sent : List.copyOf(open))
        {
            final SimAppend append = sent.append;
            if (null != append && append.isDurable())
            {
                open.remove(sent);
                listener.onOutcome(sent.sequence, append.entry.txid, append.w);
            }
            else if ((null != append && append.isAnswered()) || world.nowNs() - sent.sinceNs >= OUTCOME_NS)
            {
                open.remove(sent);
                node = null;
                listener.onOutcome(sent.sequence, null != append && OutcomeKind.REFUSED == append.outcome ? REFUSED : 0, 0);
            }
        }
    }

    /** Returns whether a node has responded to an append since the last poll. */
    boolean hasOutcome()
    {
        return open.stream().anyMatch((sent) -> null != sent.append && sent.append.isAnswered());
    }

    @Override
    public int lengthMax()
    {
        return SimNode.FRAME_LENGTH_MAX;
    }

    @Override
    public String lastError()
    {
        return "";
    }

    /** Kills the process's clients. Messages already sent may still arrive. */
    void die()
    {
        clients.values().stream().filter(SimClient::isReady).forEach(SimClient::die);
    }
}
