package io.belay.redis.streams;

import io.belay.redis.command.Job;
import io.belay.redis.resp.Reply;
import java.util.List;
import java.util.function.Consumer;

/** {@code XRANGE}. */
final class RangeRead extends StreamRead
{
    private final long firstId;
    private final long lastId;
    private final long count;

    RangeRead(final Job job, final String market, final long firstId, final long lastId, final long count)
    {
        super(job, List.of(market));
        this.firstId = firstId;
        this.lastId = lastId;
        this.count = count;
    }

    @Override
    Step run(final List<MarketTail> tails)
    {
        final MarketTail tail = tails.get(0);
        if (firstId > lastId)
        {
            return Step.of(Reply.array());
        }

        if (tail.covers(firstId))
        {
            return Step.of(collect((page) -> tail.read(firstId, page)));
        }

        final long lastTxid = tail.lastTxid;
        return Step.fromJournal((journal) -> collect((page) -> journal.read(tail.market, firstId, lastTxid, page)));
    }

    /** Clients take a short reply for the end of the range, so a range that does not fit is an error. */
    private Reply collect(final Consumer<Page> read)
    {
        final Page page = new Page(lastId, count, Reply.BYTES_MAX);
        read.accept(page);
        return !page.isTruncated() ? page.reply() : Reply.error("ERR the range needs more than " + (Reply.BYTES_MAX >> 20) +
            " MiB: read it in parts, with COUNT, and continue each from (ID of the last entry");
    }
}
