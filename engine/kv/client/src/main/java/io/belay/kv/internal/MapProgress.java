package io.belay.kv.internal;

import io.belay.kv.wire.RangeMap;
import io.belay.kv.wire.Records;
import java.io.ByteArrayInputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The part of an encoded shard map that says which transfer is running. A rebuild reads it from a log, without a client.
 *
 * @param transfer    the transfer that may have begun at the shards, or 0.
 * @param source      the market from which the first pending move takes its range; empty if there is no such move.
 * @param destination the market to which that move takes it.
 */
public record MapProgress(long version, boolean isChanging, long transfer, String source, String destination)
{
    /** The state of a store without a map. */
    public static final MapProgress NONE = new MapProgress(0, false, 0, "", "");

    /** Returns null if the bytes are malformed. */
    public static MapProgress decode(final byte[] shardMap)
    {
        try
        {
            return read(new DataInputStream(new ByteArrayInputStream(shardMap)));
        }
        catch (final IOException ex)
        {
            return null;
        }
    }

    /** Returns the markets that hold ranges or take part in the first pending move. Malformed bytes name none. */
    public static Set<String> marketsOf(final byte[] shardMap)
    {
        try
        {
            final DataInput in = new DataInputStream(new ByteArrayInputStream(shardMap));
            final MapProgress progress = read(in);
            if (progress.isChanging)
            {
                in.readInt(); // The attempts.
                in.readLong(); // The copied keys.
            }

            final Set<String> markets = new TreeSet<>(RangeMap.read(in, Records::readShard).values());
            markets.addAll(List.of(progress.source, progress.destination));
            markets.remove("");

            return markets;
        }
        catch (final IOException ex)
        {
            return new TreeSet<>();
        }
    }

    private static MapProgress read(final DataInput in) throws IOException
    {
        final long version = in.readLong();
        if (!in.readBoolean())
        {
            return new MapProgress(version, false, 0, "", "");
        }

        in.readLong(); // The request id.
        final List<List<String>> moves = Records.readList(in, MapProgress::readMarkets);
        if (in.readBoolean())
        {
            skipRange(in);
            Records.readList(in, MapProgress::readRule);
        }

        in.readLong(); // The mover.
        final List<String> markets = moves.isEmpty() ? List.of("", "") : moves.get(0);

        return new MapProgress(version, true, in.readLong(), markets.get(0), markets.get(1));
    }

    private static List<String> readMarkets(final DataInput in) throws IOException
    {
        skipRange(in);

        return List.of(Records.readShard(in), Records.readShard(in));
    }

    private static void skipRange(final DataInput in) throws IOException
    {
        Records.readKey(in);
        Records.readKey(in);
    }

    private static List<String> readRule(final DataInput in) throws IOException
    {
        Records.readText(in);
        in.readByte();

        return Records.readList(in, Records::readText);
    }
}
