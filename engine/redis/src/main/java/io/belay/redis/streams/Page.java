package io.belay.redis.streams;

import io.belay.redis.resp.Reply;
import java.util.ArrayList;
import java.util.List;

/** Collects the entries of one stream for a reply, up to a last id, a count and a size. */
final class Page
{
    private final List<Reply> replies = new ArrayList<>();
    private final long lastId;
    private final long countMax;
    private final long bytesMax;
    private long bytes;
    private boolean isTruncated;

    Page(final long lastId, final long countMax, final long bytesMax)
    {
        this.lastId = lastId;
        this.countMax = countMax;
        this.bytesMax = bytesMax;
    }

    /** Adds the next entry and returns true, or returns false if the page ends before it. */
    boolean offer(final StreamEntry entry)
    {
        if (isFull() || entry.id > lastId)
        {
            return false;
        }

        if (bytes >= bytesMax)
        {
            isTruncated = true;
            return false;
        }

        replies.add(entry.reply());
        bytes += entry.memoryBytes();
        return true;
    }

    boolean isFull()
    {
        return replies.size() >= countMax;
    }

    boolean isEmpty()
    {
        return replies.isEmpty();
    }

    /** Returns whether the size limit has left out entries that were asked for. */
    boolean isTruncated()
    {
        return isTruncated;
    }

    long bytes()
    {
        return bytes;
    }

    Reply reply()
    {
        return Reply.array(replies);
    }
}
