package io.belay.replication.internal.markets;

import io.belay.journal.internal.markets.MarketList;
import io.belay.journal.internal.markets.MarketRecord;
import io.belay.replication.internal.tasks.AgentTasks;
import io.belay.sbe.lease.MarketListUpdateDecoder;
import io.belay.sbe.lease.MarketUseRequestDecoder;
import io.belay.sbe.lease.MarketUseResponseDecoder;
import io.belay.sbe.lease.MessageHeaderDecoder;
import io.belay.wire.Entry;
import org.agrona.DirectBuffer;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** The owner agent's part of the market list: the exchange with the other nodes, and the operators' commands. */
public final class MarketListService
{
    final Identity self;
    final MarketHost host;
    final OwnerDirectory directory;
    final MarketListStore store;
    final MarketUseSurvey survey;
    final List<MarketListPeer> peers = new ArrayList<>();

    private final MarketCommands commands;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final MarketListUpdateDecoder update = new MarketListUpdateDecoder();

    /** A node, its process and its journal. */
    public record Identity(int nodeId, long instance, long journalId)
    {
    }

    public MarketListService(
        final Identity self, final MarketList list, final MarketHost host, final AgentTasks tasks, final OwnerDirectory directory)
    {
        this.self = self;
        this.host = host;
        this.directory = directory;
        store = new MarketListStore(list, host, tasks, directory);
        survey = new MarketUseSurvey(self, host, tasks, directory);
        commands = new MarketCommands(this, tasks.owner());
    }

    public MarketCommands commands()
    {
        return commands;
    }

    public void setPeers(final int[] nodeIds)
    {
        peers.removeIf((peer) -> IntStream.of(nodeIds).noneMatch((nodeId) -> nodeId == peer.nodeId));
        IntStream.of(nodeIds).filter((nodeId) -> null == peer(nodeId))
            .forEach((nodeId) -> peers.add(new MarketListPeer(nodeId, self, store, host, directory)));
    }

    MarketListPeer peer(final int nodeId)
    {
        for (int i = peers.size() - 1; i >= 0; i--)
        {
            if (nodeId == peers.get(i).nodeId)
            {
                return peers.get(i);
            }
        }

        return null;
    }

    public boolean isClosed(final long marketId)
    {
        final MarketRecord known = store.list().get(marketId);

        return null != known && !known.isOpen();
    }

    /** Returns whether a node would refuse a session for a market, only because the market's record is on its way there. */
    public boolean awaitsRecord(final long marketId, final int nodeId)
    {
        final MarketListPeer peer = peer(nodeId);

        return null != peer && peer.isAvailable() && 0 != store.changeCountOf(marketId) && !peer.hasConfirmed(marketId);
    }

    /**
     * Returns whether a journal of another node may be a market's standby. Each of the two nodes must have what the other knows
     * of the market. A node of version 0.3.0 or earlier would accept appends to a closed one.
     */
    public boolean isMergedWith(final long marketId, final int nodeId, final long journalId)
    {
        final MarketListPeer peer = peer(nodeId);
        if (!directory.hasMarketList(nodeId))
        {
            return !isClosed(marketId);
        }

        return null != peer && journalId == peer.journalId() && peer.hasConfirmed(marketId);
    }

    /** Handles a message that has passed the message guard. Returns false if it has another type, or malformed records. */
    public boolean onMessage(final DirectBuffer buffer, final int offset)
    {
        final int templateId = Entry.templateId(buffer, offset);
        switch (templateId)
        {
            case MarketUseRequestDecoder.TEMPLATE_ID ->
                survey.onRequest(new MarketUseRequestDecoder().wrapAndApplyHeader(buffer, offset, header));
            case MarketUseResponseDecoder.TEMPLATE_ID ->
                survey.onResponse(new MarketUseResponseDecoder().wrapAndApplyHeader(buffer, offset, header));
            default ->
            {
                return MarketListUpdateDecoder.TEMPLATE_ID == templateId && onUpdate(buffer, offset);
            }
        }

        return true;
    }

    private boolean onUpdate(final DirectBuffer buffer, final int offset)
    {
        final MarketListPeer peer = peer(update.wrapAndApplyHeader(buffer, offset, header).fromNodeId());
        try
        {
            if (null != peer && self.nodeId() == update.toNodeId())
            {
                peer.onUpdate(update);
            }

            return true;
        }
        catch (final IllegalArgumentException ex)
        {
            return false;
        }
    }

    /** Called once per heartbeat interval. */
    public void doPeriodicWork()
    {
        for (int i = peers.size() - 1; i >= 0; i--)
        {
            peers.get(i).onTick();
        }
    }

    /** Called in every duty cycle. Allocates nothing unless the list is changing. */
    public int step(final long nowNs)
    {
        int work = commands.step(nowNs);
        for (int i = peers.size() - 1; i >= 0; i--)
        {
            work += peers.get(i).step();
        }

        return work;
    }
}
