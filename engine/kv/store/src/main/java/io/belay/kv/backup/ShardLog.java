package io.belay.kv.backup;

import io.belay.fanout.Archive;
import org.agrona.DirectBuffer;

import java.util.function.Supplier;

/**
 * The end of a shard's log, as far as a backup has it.
 *
 * @param txidBefore the txid of the last frame before the entries; 0 if they begin with the market.
 * @param hlcBefore  the timestamp up to which the entries are omitted; 0 if they begin with the market.
 * @param entries    opens the entries, and may be called several times.
 */
public record ShardLog(long txidBefore, long hlcBefore, Supplier<Archive.Entries> entries)
{
    /** The log of a market without entries. */
    public static final ShardLog EMPTY = new ShardLog(0, 0, () -> new Archive.Entries()
    {
        @Override
        public DirectBuffer next()
        {
            return null;
        }

        @Override
        public void close()
        {
        }
    });
}
