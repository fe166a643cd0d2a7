package io.belay.redis.streams;

import io.belay.redis.command.Job;
import io.belay.redis.resp.Reply;
import java.util.List;

/** {@code XLEN} and {@code XINFO STREAM}. The length is the number of frames that are retained. */
final class SummaryRead extends StreamRead
{
    private final boolean isLengthOnly;

    SummaryRead(final Job job, final String market, final boolean isLengthOnly)
    {
        super(job, List.of(market));
        this.isLengthOnly = isLengthOnly;
    }

    @Override
    Step run(final List<MarketTail> tails)
    {
        final String market = tails.get(0).market;
        final long lastTxid = tails.get(0).lastTxid;
        final StreamEntry cachedLast = tails.get(0).last();
        return Step.fromJournal((journal) ->
        {
            final StreamEntry oldest = 0 == lastTxid ? null : journal.oldest(market);
            final StreamEntry first = null == oldest || oldest.txid > lastTxid ? null : oldest;
            final long length = null == first ? 0 : lastTxid - first.txid + 1;
            if (isLengthOnly)
            {
                return Reply.integer(length);
            }

            final StreamEntry last = null == first || null != cachedLast ? cachedLast : journal.entryAt(market, lastTxid);
            return info(length, lastTxid, first, last);
        });
    }

    /** Has all fields of Redis, because some clients read them by position. */
    private static Reply info(final long length, final long lastTxid, final StreamEntry first, final StreamEntry last)
    {
        return Reply.map(List.of(
            Reply.bulk("length"), Reply.integer(length),
            Reply.bulk("radix-tree-keys"), Reply.integer(0),
            Reply.bulk("radix-tree-nodes"), Reply.integer(0),
            Reply.bulk("last-generated-id"), idOf(last),
            Reply.bulk("max-deleted-entry-id"), idOf(null),
            Reply.bulk("entries-added"), Reply.integer(lastTxid),
            Reply.bulk("recorded-first-entry-id"), idOf(first),
            Reply.bulk("groups"), Reply.integer(0),
            Reply.bulk("first-entry"), null == first ? Reply.NULL : first.reply(),
            Reply.bulk("last-entry"), null == first || null == last ? Reply.NULL : last.reply()));
    }

    private static Reply idOf(final StreamEntry entry)
    {
        return Reply.bulk(StreamIds.text(null == entry ? 0 : entry.id));
    }
}
