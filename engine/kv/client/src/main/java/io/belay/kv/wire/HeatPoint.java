package io.belay.kv.wire;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/** A count at a key. Unless the key is hot, it also stands for its neighbours. Immutable. */
public final class HeatPoint
{
    public static final Comparator<HeatPoint> KEY_ORDER = Comparator.comparing(HeatPoint::key, Arrays::compareUnsigned);

    private final byte[] key;
    private final long count;
    private final boolean isHot;

    /** @param key is not copied. It is empty for a conflict in a range that begins at the first key. */
    public HeatPoint(final byte[] key, final long count, final boolean isHot)
    {
        this.key = key;
        this.count = count;
        this.isHot = isHot;
    }

    /** Returns the key, which the caller must not modify. */
    public byte[] key()
    {
        return key;
    }

    public long count()
    {
        return count;
    }

    /** Returns whether the key alone has this count. */
    public boolean isHot()
    {
        return isHot;
    }

    public static long sum(final List<HeatPoint> points)
    {
        return points.stream().mapToLong(HeatPoint::count).sum();
    }

    void write(final DataOutput out) throws IOException
    {
        Records.writeKey(key, out);
        out.writeLong(count);
        out.writeBoolean(isHot);
    }

    static HeatPoint read(final DataInput in) throws IOException
    {
        return new HeatPoint(Records.readKey(in), in.readLong(), in.readBoolean());
    }
}
