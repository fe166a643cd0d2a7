package io.belay.replication.log;

/**
 * Estimates until when the nodes are busy with changing the replicas of many markets. Heartbeats queue behind that work. If a
 * late one counted as a failure, the next change of all markets would follow, and so on without end. Not thread-safe.
 */
final class ChangeBacklog
{
    static final long NS_PER_CHANGE = 4_000_000;

    /** A shorter backlog is that of single markets. It neither explains a delay, nor replaces the last one that did. */
    private static final long DURATION_NS_MIN = 50 * NS_PER_CHANGE;

    private long beginNs;
    private long endNs;
    private long longBeginNs;
    private long longEndNs;

    ChangeBacklog(final long nowNs)
    {
        beginNs = nowNs;
        endNs = nowNs;
        longBeginNs = nowNs;
        longEndNs = nowNs;
    }

    /** Adds one change, to a backlog of at most {@code limitNs}. */
    void add(final long nowNs, final long limitNs)
    {
        final long remainingNs = Math.max(0, endNs - nowNs);
        beginNs = 0 == remainingNs ? nowNs : beginNs;
        endNs = nowNs + Math.min(remainingNs + NS_PER_CHANGE, limitNs);
        if (endNs - nowNs >= DURATION_NS_MIN)
        {
            longBeginNs = beginNs;
            longEndNs = endNs;
        }
    }

    /** Returns by how much the backlog can delay a message. It does not explain one that was overdue before it began. */
    long delayNs(final long overdueNs)
    {
        return overdueNs - longBeginNs < 0 ? 0 : Math.max(0, longEndNs - overdueNs);
    }
}
