package io.belay.kv.wire;

import java.util.List;

/**
 * What one replica has counted in one {@link HeatSeries} during one minute.
 *
 * @param missedMs for how much of the minute the replica was not following its log.
 * @param points   the distribution over the keys. The counts add up to the exact total.
 */
public record HeatSummary(long missedMs, List<HeatPoint> points)
{
    public byte[] encode()
    {
        return Records.encode(this, (summary, out) ->
        {
            out.writeLong(missedMs);
            Records.writeList(points, out, HeatPoint::write);
        });
    }

    /** Returns null if the bytes are malformed. */
    public static HeatSummary decode(final byte[] bytes)
    {
        return Records.decode(bytes, (in) -> new HeatSummary(in.readLong(), Records.readList(in, HeatPoint::read)));
    }
}
