package io.belay.redis.streams;

import io.belay.fanout.CommittedFrame;
import io.belay.redis.resp.Reply;

/** A committed frame. Immutable. */
final class StreamEntry
{
    /** The name of the only field. */
    static final String FIELD = "data";

    private static final Reply FIELD_REPLY = Reply.bulk(FIELD);
    private static final int OVERHEAD_BYTES = 256;

    final long txid;
    final long id;
    private final byte[] data;

    StreamEntry(final CommittedFrame frame)
    {
        txid = frame.txid();
        id = frame.hlc();
        data = new byte[frame.length()];
        frame.payload().getBytes(0, data);
    }

    /** Returns the memory that the entry uses, also as part of a reply. */
    int memoryBytes()
    {
        return data.length + OVERHEAD_BYTES;
    }

    Reply reply()
    {
        return Reply.array(Reply.bulk(StreamIds.text(id)), Reply.array(FIELD_REPLY, Reply.bulk(data)));
    }
}
