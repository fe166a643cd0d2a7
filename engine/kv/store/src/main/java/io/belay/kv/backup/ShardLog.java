package io.belay.kv.backup;

import io.belay.fanout.Archive;
import org.agrona.DirectBuffer;

import java.io.IOException;
import java.io.InputStream;
import java.util.function.LongFunction;

/**
 * The end of a shard's log, as far as a backup has it.
 *
 * @param positionBefore the position of the last entry that is omitted; 0 if the entries begin with the market.
 * @param txidBefore     the txid of the last frame that is omitted, or 0.
 * @param hlcBefore      the timestamp up to which the entries are omitted, or 0.
 * @param snapshot       opens the state after the omitted frames.
 * @param entries        opens the entries from a position on, and may be called several times.
 */
public record ShardLog(
    long positionBefore, long txidBefore, long hlcBefore, SnapshotSource snapshot, LongFunction<Archive.Entries> entries)
{
    /** The log of a market without entries. */
    public static final ShardLog EMPTY = new ShardLog(0, 0, 0, InputStream::nullInputStream, (from) -> new Archive.Entries()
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

    /** Opens a snapshot of a shard. */
    @FunctionalInterface
    public interface SnapshotSource
    {
        /** Returns an empty stream if there is no snapshot. */
        InputStream open() throws IOException;
    }
}
