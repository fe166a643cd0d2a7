package io.belay.crash.kv;

import java.util.List;

/**
 * A call whose steps must all have taken effect at one moment between its start and its end.
 *
 * @param client    the name of the client.
 * @param startNs   the monotonic time before the call.
 * @param endNs     the monotonic time after the outcome became known, which may have taken a resend.
 * @param timestamp the commit timestamp, or 0 for a plain read. Only the checks of the watch and of snapshots use it.
 */
record Operation(String client, long startNs, long endNs, long timestamp, List<Step> steps)
{
    boolean precedes(final Operation other)
    {
        return endNs < other.startNs;
    }

    boolean isWrite()
    {
        return steps.stream().anyMatch((step) -> null != step.written());
    }

    /** Returns whether this is a read across shards outside of a transaction, which {@link SnapshotCheck} checks. */
    boolean isSnapshot()
    {
        return Step.Kind.SNAPSHOT == steps.get(0).kind();
    }

    /** Returns the names of the keys that have changed. */
    List<String> writtenKeys()
    {
        return steps.stream().filter((step) -> null != step.written()).map(Step::key).toList();
    }
}
