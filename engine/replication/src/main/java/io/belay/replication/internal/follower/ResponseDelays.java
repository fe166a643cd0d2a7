package io.belay.replication.internal.follower;

import io.belay.transport.InboundStream;

import java.util.ArrayList;
import java.util.List;

/**
 * Finds the owners whose responses are overdue because they wait behind entries. An owner fills the whole stream with a catch-up
 * at once, and a slow link or disk may need several timeouts to empty it. Allocates only for a new source.
 */
final class ResponseDelays
{
    /** A source's responses are overdue after this many status intervals. */
    private static final int OVERDUE_INTERVALS = 2;

    private final FollowerTiming timing;
    private final InboundStream inbound;
    private final List<Source> sources = new ArrayList<>();

    private static final class Source
    {
        private final int id;
        private long responseNs;
        private long receivedNs;
        private long fragmentCount;
        private boolean hasSentEntries;

        Source(final int id)
        {
            this.id = id;
        }
    }

    ResponseDelays(final FollowerTiming timing, final InboundStream inbound)
    {
        this.timing = timing;
        this.inbound = inbound;
    }

    void onResponse(final int sourceId, final long nowNs)
    {
        Source source = find(sourceId);
        if (null == source)
        {
            source = new Source(sourceId);
            sources.add(source);
        }

        source.responseNs = nowNs;
        source.receivedNs = nowNs;
    }

    void onEntries(final int sourceId)
    {
        final Source source = find(sourceId);
        if (null != source)
        {
            source.hasSentEntries = true;
        }
    }

    /** Tells the subscriptions of each source that is overdue, and has sent anything since the last call. Forgets silent ones. */
    void report(final List<FollowerSubscription> subscriptions, final long nowNs)
    {
        for (int i = sources.size() - 1; i >= 0; i--)
        {
            final Source source = sources.get(i);
            final long fragmentCount = inbound.fragmentCount(source.id);
            if (source.hasSentEntries || fragmentCount > source.fragmentCount)
            {
                source.receivedNs = nowNs;
                final boolean isOverdue = nowNs - source.responseNs >= OVERDUE_INTERVALS * timing.statusIntervalNs();
                for (int k = 0; isOverdue && k < subscriptions.size(); k++)
                {
                    subscriptions.get(k).onResponsesDelayed(FollowerClient.sourceOf(source.id), nowNs);
                }
            }
            else if (nowNs - source.receivedNs > timing.timeoutNs())
            {
                sources.remove(i);
            }

            source.hasSentEntries = false;
            source.fragmentCount = fragmentCount;
        }
    }

    private Source find(final int sourceId)
    {
        for (int i = 0; i < sources.size(); i++)
        {
            if (sources.get(i).id == sourceId)
            {
                return sources.get(i);
            }
        }

        return null;
    }
}
