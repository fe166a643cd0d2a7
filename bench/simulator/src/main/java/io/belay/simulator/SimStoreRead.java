package io.belay.simulator;

import io.belay.sbe.kv.KvCode;
import io.belay.sbe.kv.ReadKind;
import io.belay.sbe.kv.ReadMode;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * One read of a store. Invariant: the page equals the model at the page's timestamp, and that timestamp is recent enough.
 *
 * @param timestamp the requested timestamp.
 * @param floor     lowest page timestamp that reflects all writes that the read must see.
 */
record SimStoreRead(long ticket, ReadMode mode, ReadKind kind, String from, String to, int countMax, long timestamp, long floor)
{
    void check(final SimPage page, final SimShard shard)
    {
        final long at = page.timestamp();
        if (KvCode.DONE != page.code())
        {
            Property.MODEL.check(KvCode.COMPACTED == page.code() && ReadMode.AT == mode && timestamp < shard.limit(),
                () -> this + " is refused: " + page.code() + " " + at);

            return;
        }

        (ReadMode.CURRENT == mode ? Property.LINEARIZABLE : Property.SEEN)
            .check(ReadMode.AT == mode ? at == timestamp : at >= floor, () -> this + " is served as of " + at);
        Property.MODEL.check(at <= shard.clock(), () -> this + " is served as of " + at + ", which is ahead of the shard's " +
            "clock");
        final List<SimKeys.Item> items = new ArrayList<>(shard.keys.scan(from, ReadKind.GET == kind ? from + "00" : to, at));
        if (ReadKind.REVERSE_SCAN == kind)
        {
            Collections.reverse(items);
        }

        shard.checkItems(Property.MODEL, items.subList(0, Math.min(countMax, items.size())), page.items(), this::toString);
    }
}
