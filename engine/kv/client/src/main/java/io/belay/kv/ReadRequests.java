package io.belay.kv;

import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.KvPageDecoder;
import io.belay.sbe.kv.MessageHeaderDecoder;
import io.belay.sbe.kv.ResultCode;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;

import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;

/** Sends the read requests of a client to the selected replica of one shard until their pages arrive. It reads no clock. */
final class ReadRequests
{
    /** Requests are repeated, because a replica forgets them when it restarts and drops them when it has too many. */
    private static final long RETRY_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long RETRY_CHECK_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private final ReplicaSelector replicas;
    private final Long2ObjectHashMap<PageReader> byTicket = new Long2ObjectHashMap<>();
    private final ArrayDeque<PageReader> unsent = new ArrayDeque<>();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final KvPageDecoder page = new KvPageDecoder();
    private StoreReplicaConnection lastReplica;
    private long lastInstance;
    private long lastTicket;
    private long checkedNs;
    private long allSentNs;
    private boolean hasRepeated;
    private boolean hasReadApplied;

    ReadRequests(final ReplicaSelector replicas)
    {
        this.replicas = replicas;
    }

    long session()
    {
        return replicas.session;
    }

    long highestTimestamp()
    {
        return replicas.highestTimestamp();
    }

    void observeTimestamp(final long timestamp)
    {
        replicas.observeTimestamp(timestamp);
    }

    /** A replica does not say why it lacks history. Returns the end of a message about that, which may name a second cause. */
    String explainLostHistory()
    {
        return !replicas.isSharded() || replicas.format() >= StoreFormat.EARLIER_HOLDINGS ? "" :
            ". That does not help if the keys have moved back to a shard, as after a merge, because store format 4 then " +
            "deletes their history: 'belay kv upgrade --format 5' keeps it in later moves";
    }

    /** Registers a new request of a reader in place of its previous one, and returns the ticket. */
    long add(final PageReader reader)
    {
        cancel(reader);
        byTicket.put(++lastTicket, reader);
        enqueue(reader);

        return lastTicket;
    }

    /** Stops sending a reader's request, and ignores its page. */
    void cancel(final PageReader reader)
    {
        byTicket.remove(reader.ticket());
    }

    boolean isEmpty()
    {
        return byTicket.isEmpty();
    }

    /** Returns whether a request has been repeated for lack of a response, or could not be sent, since the last call. */
    boolean takeHasRepeated()
    {
        final boolean result = hasRepeated;
        hasRepeated = false;

        return result;
    }

    void onAppliedRead()
    {
        hasReadApplied = true;
    }

    /** Returns whether a request that needs no owner has been made since the last call. */
    boolean takeHasReadApplied()
    {
        final boolean result = hasReadApplied;
        hasReadApplied = false;

        return result;
    }

    private void enqueue(final PageReader reader)
    {
        if (!reader.isQueued)
        {
            reader.isQueued = true;
            unsent.addLast(reader);
        }
    }

    /** Forgets a reader that turns to another shard. */
    void remove(final PageReader reader)
    {
        cancel(reader);
        if (reader.isQueued)
        {
            reader.isQueued = false;
            unsent.remove(reader);
        }
    }

    void doWork(final long nowNs)
    {
        final StoreReplicaConnection replica = replicas.selected();
        if (null == replica)
        {
            return;
        }

        final boolean isNewReplica = replica != lastReplica || replica.instance() != lastInstance;
        lastReplica = replica;
        lastInstance = replica.instance();
        if (isNewReplica || nowNs - checkedNs >= RETRY_CHECK_NS)
        {
            checkedNs = nowNs;
            for (final PageReader reader : byTicket.values())
            {
                if (isNewReplica || nowNs - reader.retryNs >= 0)
                {
                    hasRepeated |= !isNewReplica && !reader.isQueued;
                    enqueue(reader);
                }
            }
        }

        while (!unsent.isEmpty() && send(unsent.peekFirst(), replica, nowNs))
        {
            unsent.removeFirst().isQueued = false;
        }

        // The stream to a dead replica accepts nothing once the driver has noticed its death.
        allSentNs = unsent.isEmpty() ? nowNs : allSentNs;
        hasRepeated |= nowNs - allSentNs >= RETRY_INTERVAL_NS;
    }

    private boolean send(final PageReader reader, final StoreReplicaConnection replica, final long nowNs)
    {
        reader.retryNs = nowNs + reader.waitNs() + RETRY_INTERVAL_NS;
        if (!byTicket.containsKey(reader.ticket()))
        {
            return true;
        }

        if (null == reader.replica)
        {
            return reader.offerRequest(replica.requests);
        }

        // A request for a particular replica must not hold up the others. If it cannot be sent, it is repeated like a lost one.
        // The stream is closed if the selector has forgotten that replica.
        if (reader.replica.requests.isConnected())
        {
            reader.offerRequest(reader.replica.requests);
        }

        return true;
    }

    /** @param lock null unless the code is LOCKED. */
    void onRefusal(final long ticket, final ResultCode code, final StoreLock lock)
    {
        final PageReader reader = byTicket.remove(ticket);
        if (null != reader)
        {
            reader.acceptRefusal(code, lock);
            reader.onArrival.run();
        }
    }

    /** Passes a page to the reader that has requested it. The caller has validated the message's encoding. */
    void onPage(final DirectBuffer buffer, final int offset, final int length)
    {
        final PageReader reader = byTicket.get(page.wrapAndApplyHeader(buffer, offset, header).ticket());
        if (null != reader && reader.accept(buffer, offset, length))
        {
            cancel(reader);
            reader.onArrival.run();
        }
    }
}
