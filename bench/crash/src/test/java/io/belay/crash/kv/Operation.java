package io.belay.crash.kv;

import java.util.List;

/**
 * A call whose steps must all have taken effect at one moment between its start and its end.
 *
 * @param client    the name of the client.
 * @param startNs   the monotonic time before the call.
 * @param endNs     the monotonic time after the outcome became known, which may have taken a resend.
 * @param timestamp the commit timestamp, or 0 for a plain read. Only the check of the watch uses it.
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
}
