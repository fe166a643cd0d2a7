package io.belay.replication.internal.repair;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.IntPredicate;
import java.util.function.Supplier;

import io.belay.journal.EntryRetiredException;
import io.belay.journal.Journal;
import io.belay.journal.JournalException;
import io.belay.journal.internal.PendingRepair;
import io.belay.replication.log.SharedMarketStates;
import io.belay.sbe.repair.MessageHeaderDecoder;
import io.belay.sbe.repair.RepairRequestDecoder;
import io.belay.transport.InboundStream;
import io.belay.transport.MessageHandler;
import io.belay.transport.OutboundStream;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.MessageGuard;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/**
 * Exchanges the entries of damaged journal files with other nodes, whichever of them owns the markets. The agent may block on
 * disk I/O, so it must not share a thread with the owner agent or the journal agent.
 */
public final class RepairAgent implements Agent
{
    private static final int POLL_LIMIT = 256;

    private final Journal journal;
    private final SharedMarketStates sharedStates;
    private final NanoClock clock;
    private final ErrorHandler errorHandler;
    /** The task monitor reads this on its own thread, while a reload may add a node. */
    private final Map<Integer, RepairPublisher> peers = new ConcurrentSkipListMap<>();
    private final Map<Integer, RepairSession> sessions = new TreeMap<>();
    private final List<AutoCloseable> streams = new ArrayList<>();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final RepairRequestDecoder request = new RepairRequestDecoder();
    private final MessageHandler onMessage = this::onMessage;
    private final RepairClient client;
    private InboundStream inbound;

    /**
     * Creates the agent.
     *
     * @param instance    a random number that identifies this incarnation of the node.
     * @param isAvailable tests whether a node is reachable and has announced that it answers requests.
     * @param repairs     supplies the local files that wait for entries.
     */
    public RepairAgent(
        final int nodeId,
        final long instance,
        final Journal journal,
        final SharedMarketStates sharedStates,
        final IntPredicate isAvailable,
        final Supplier<List<PendingRepair>> repairs,
        final NanoClock clock,
        final ErrorHandler errorHandler)
    {
        this.journal = journal;
        this.sharedStates = sharedStates;
        this.clock = clock;
        this.errorHandler = errorHandler;
        client = new RepairClient(nodeId, instance, peers, isAvailable, repairs);
    }

    /** Adds a stream to another node's repair agent. Must be called before the agent starts. The agent closes the stream. */
    public void addPeer(final int peerNodeId, final OutboundStream stream)
    {
        peers.put(peerNodeId, new RepairPublisher(stream));
        streams.add(stream);
    }

    /** Sets the stream from other nodes' repair agents. Must be called before the agent starts. The agent closes the stream. */
    public void inbound(final InboundStream stream)
    {
        inbound = stream;
        streams.add(stream);
    }

    /** Makes catch-up use the journal again where it has been replaced by snapshots. Thread-safe. */
    public void onFileRepaired()
    {
        sharedStates.onJournalRepaired();
    }

    /** Returns whether files wait for entries while no other node can be asked. Thread-safe. */
    public boolean lacksPeer()
    {
        return client.lacksPeer();
    }

    @Override
    public int doWork()
    {
        final int work = inbound.poll(onMessage, POLL_LIMIT) + client.doWork(clock.nanoTime());

        return sessions.isEmpty() ? work : work + serve(clock.nanoTime());
    }

    private int serve(final long nowNs)
    {
        int work = 0;
        for (final Iterator<RepairSession> i = sessions.values().iterator(); i.hasNext();)
        {
            final RepairSession session = i.next();
            try
            {
                work += session.doWork(nowNs);
            }
            catch (final EntryRetiredException ex)
            {
                session.stopReading(); // The next request starts after the deleted file.
            }
            catch (final JournalException ex)
            {
                errorHandler.onError(ex);
                session.stopReading();
            }

            if (session.isDone())
            {
                session.close();
                i.remove();
            }
        }

        return work;
    }

    private boolean onMessage(final DirectBuffer buffer, final int offset, final int length, final int sourceId)
    {
        if (Defect.NONE != MessageGuard.check(buffer, offset, length) ||
            RepairRequestDecoder.SCHEMA_ID != Entry.schemaId(buffer, offset))
        {
            errorHandler.onError(new IllegalArgumentException("a node sent an invalid repair message"));
        }
        else if (RepairRequestDecoder.TEMPLATE_ID == Entry.templateId(buffer, offset))
        {
            request.wrapAndApplyHeader(buffer, offset, header);
            onRequest(request.fromNodeId());
        }
        else
        {
            client.onResponse(buffer, offset, clock.nanoTime());
        }

        return true;
    }

    private void onRequest(final int fromNodeId)
    {
        final RepairPublisher publisher = peers.get(fromNodeId);
        if (null != publisher)
        {
            final RepairSession session =
                new RepairSession(request.session(), fromNodeId, journal, sharedStates, publisher, clock.nanoTime());
            for (final RepairRequestDecoder.RangesDecoder range : request.ranges())
            {
                session.add(range.marketId(), range.firstPosition(), range.lastPosition());
            }

            CloseHelper.close(sessions.put(fromNodeId, session));
        }
    }

    @Override
    public void onClose()
    {
        CloseHelper.closeAll(errorHandler, sessions.values());
        CloseHelper.closeAll(errorHandler, streams);
    }

    @Override
    public String roleName()
    {
        return "belay-repair";
    }
}
