package io.belay.coordination.server;

import java.util.HashMap;
import java.util.Map;

/**
 * Tracks which other coordinators have a log, and decides whether a coordinator without one may vote while there is no leader.
 * Such a coordinator may have lost committed entries with its disk, and would vote for a candidate that lacks them too.
 */
final class PeerLogs
{
    private final int memberCount;
    private final long timeoutNs;
    private final Map<Integer, Report> reports = new HashMap<>();

    private record Report(boolean hasLog, long timeNs)
    {
    }

    /** Creates the tracker, which ignores reports that are older than the timeout. */
    PeerLogs(final int memberCount, final long timeoutNs)
    {
        this.memberCount = memberCount;
        this.timeoutNs = timeoutNs;
    }

    void onReport(final int memberId, final boolean hasLog, final long nowNs)
    {
        reports.put(memberId, new Report(hasLog, nowNs));
    }

    /** Returns whether a coordinator has recently reported a log. */
    boolean hasLog(final int memberId, final long nowNs)
    {
        final Report report = reports.get(memberId);

        return null != report && report.hasLog && isRecent(report, nowNs);
    }

    /** Returns whether any coordinator has recently reported a log. */
    boolean hasAnyLog(final long nowNs)
    {
        return count(true, nowNs) > 0;
    }

    /**
     * Returns true if a majority is empty, as in a new cluster. If some coordinator has a log, all must also have reported, so
     * that the longest log takes part in the election. In any other case, the coordinators with a log can elect a leader
     * themselves once enough of them are running.
     */
    boolean allowsEmptyVote(final long nowNs)
    {
        final long withLog = count(true, nowNs);
        final long empty = 1 + count(false, nowNs);

        return 0 == withLog ? 2 * empty > memberCount : 2 * withLog <= memberCount && withLog + empty == memberCount;
    }

    private long count(final boolean hasLog, final long nowNs)
    {
        return reports.values().stream().filter((report) -> hasLog == report.hasLog && isRecent(report, nowNs)).count();
    }

    private boolean isRecent(final Report report, final long nowNs)
    {
        return nowNs - report.timeNs < timeoutNs;
    }
}
