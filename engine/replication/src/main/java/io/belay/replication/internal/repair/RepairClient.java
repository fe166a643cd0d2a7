package io.belay.replication.internal.repair;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.function.Supplier;

import io.belay.journal.internal.MissingRange;
import io.belay.journal.internal.PendingRepair;
import io.belay.journal.internal.Verdict;
import io.belay.sbe.repair.RepairResponseDecoder;
import io.belay.sbe.repair.RepairResponseKind;
import io.belay.wire.Entry;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/**
 * Fetches the entries that damaged journal files lack. In each round it asks every available node about every file, one request
 * at a time. Rounds without progress are repeated with exponential back-off, because each makes the other nodes read their disks.
 * Not thread-safe.
 */
final class RepairClient
{
    static final long TIMEOUT_NS = 3_000_000_000L;
    private static final long RETRY_MIN_NS = 100_000_000L;
    private static final long RETRY_MAX_NS = 60_000_000_000L;

    private final int nodeId;
    private final Map<Integer, RepairPublisher> peers;
    private final IntPredicate isAvailable;
    private final Supplier<List<PendingRepair>> repairs;
    /** The requests to one node about one file. The first is the current one. */
    private final ArrayDeque<Request> requests = new ArrayDeque<>();
    private final RepairResponseDecoder response = new RepairResponseDecoder();
    private final ExpandableArrayBuffer entry = new ExpandableArrayBuffer();
    private List<PendingRepair> roundRepairs = List.of();
    private List<Integer> roundPeers = List.of();
    private int nextPair;
    private long session;
    private boolean isSent;
    private int receivedLength;
    private long activityNs;
    private long retryNs;

    private record Request(PendingRepair repair, int peerNodeId, List<MissingRange> ranges)
    {
    }

    RepairClient(
        final int nodeId,
        final long firstSession,
        final Map<Integer, RepairPublisher> peers,
        final IntPredicate isAvailable,
        final Supplier<List<PendingRepair>> repairs)
    {
        this.nodeId = nodeId;
        this.peers = peers;
        this.isAvailable = isAvailable;
        this.repairs = repairs;
        session = firstSession;
    }

    int doWork(final long nowNs)
    {
        final Request request = requests.peek();
        if (null == request)
        {
            return isFetching() ? queueRequests(nowNs) : beginRound(nowNs);
        }

        if (nowNs - activityNs > TIMEOUT_NS)
        {
            endRequest(nowNs);
            requests.clear();
        }
        else if (!isSent)
        {
            isSent = peers.get(request.peerNodeId).request(session, nodeId, request.ranges);
        }

        return 0;
    }

    /** Returns whether a round is in progress. */
    boolean isFetching()
    {
        return !requests.isEmpty() || nextPair < roundRepairs.size() * roundPeers.size();
    }

    /** Thread-safe. */
    boolean lacksPeer()
    {
        return !repairs.get().isEmpty() && peers.keySet().stream().noneMatch(isAvailable::test);
    }

    private int beginRound(final long nowNs)
    {
        final List<PendingRepair> pending = repairs.get();
        if (pending.isEmpty())
        {
            roundRepairs = List.of();

            return 0;
        }

        final List<Integer> available = peers.keySet().stream().filter(isAvailable::test).toList();
        final boolean isUnchanged = pending.equals(roundRepairs) && available.equals(roundPeers);
        if (isUnchanged && nowNs - activityNs < retryNs)
        {
            return 0;
        }

        retryNs = isUnchanged ? Math.min(2 * retryNs, RETRY_MAX_NS) : RETRY_MIN_NS;
        roundRepairs = List.copyOf(pending);
        roundPeers = available;
        nextPair = 0;
        activityNs = nowNs;

        return 1;
    }

    /** Queues the requests for the next pair of a file and a node. They omit what earlier nodes have supplied. */
    private int queueRequests(final long nowNs)
    {
        final PendingRepair repair = roundRepairs.get(nextPair / roundPeers.size());
        final int peerNodeId = roundPeers.get(nextPair % roundPeers.size());
        final List<MissingRange> missing = repair.missing();
        final int countMax = peers.get(peerNodeId).rangeCountMax();
        for (int i = 0; i < missing.size(); i += countMax)
        {
            requests.add(new Request(repair, peerNodeId, missing.subList(i, Math.min(missing.size(), i + countMax))));
        }

        nextPair++;
        activityNs = nowNs;

        return 1;
    }

    /** Handles a response whose structure has been validated. */
    void onResponse(final DirectBuffer buffer, final int offset, final long nowNs)
    {
        response.wrap(buffer, offset + Entry.HEADER_LENGTH, Entry.blockLength(buffer, offset), Entry.version(buffer, offset));
        if (!isSent || response.session() != session)
        {
            return;
        }

        activityNs = nowNs;
        if (RepairResponseKind.END == response.kind())
        {
            endRequest(nowNs);
        }
        else if (RepairResponseKind.ENTRY == response.kind())
        {
            onChunk(buffer, offset + RepairPublisher.RESPONSE_BYTES_OFFSET);
        }
    }

    /** An entry that lacks a chunk is dropped here, or fails its checksum. The next round requests it again. */
    private void onChunk(final DirectBuffer buffer, final int offset)
    {
        final int length = response.bytesLength();
        receivedLength = 0 == response.chunkOffset() ? 0 : receivedLength;
        if (response.chunkOffset() != receivedLength || length > response.entryLength() - receivedLength)
        {
            return;
        }

        entry.putBytes(receivedLength, buffer, offset, length);
        receivedLength += length;
        if (receivedLength == response.entryLength() &&
            Verdict.ACCEPTED == requests.getFirst().repair.offer(response.originJournalId(), entry, 0, receivedLength))
        {
            retryNs = RETRY_MIN_NS;
        }
    }

    private void endRequest(final long nowNs)
    {
        requests.removeFirst();
        session++;
        isSent = false;
        receivedLength = 0;
        activityNs = nowNs;
    }
}
