package io.belay.simulator;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

import io.belay.sbe.kv.KvCode;
import io.belay.sbe.kv.KvPageDecoder;
import io.belay.sbe.kv.ReadKind;
import io.belay.sbe.kv.ReadMode;

/**
 * One read of a store. Invariant: the page equals the model at the page's timestamp, and that timestamp is recent enough.
 *
 * @param timestamp the requested timestamp.
 * @param floor     lowest page timestamp that reflects all responses received before the read began.
 */
record SimStoreRead(long ticket, ReadMode mode, ReadKind kind, String from, String to, int countMax, long timestamp, long floor)
{
    void check(final KvPageDecoder page, final SimShard shard)
    {
        final long at = page.timestamp();
        if (KvCode.DONE != page.code())
        {
            Property.MODEL.check(KvCode.COMPACTED == page.code() && ReadMode.AT == mode && timestamp < shard.limit(),
                () -> this + " is refused: " + page.code() + " " + at);

            return;
        }

        Property.SEEN.check(ReadMode.AT == mode ? at == timestamp : at >= floor, () -> this + " is served as of " + at);
        Property.MODEL.check(at <= shard.clock(), () -> this + " is served as of " + at + ", which is ahead of the shard's " +
            "clock");
        final List<SimKeys.Item> items = new ArrayList<>(shard.keys.scan(from, ReadKind.GET == kind ? from + "00" : to, at));
        if (ReadKind.REVERSE_SCAN == kind)
        {
            Collections.reverse(items);
        }

        Property.MODEL.checkEqual(items.subList(0, Math.min(countMax, items.size())), itemsOf(page), this::toString);
    }

    private static List<SimKeys.Item> itemsOf(final KvPageDecoder page)
    {
        page.items().forEach((row) -> { });
        int offset = page.limit() + KvPageDecoder.bytesHeaderLength();
        final List<SimKeys.Item> items = new ArrayList<>();
        for (final KvPageDecoder.ItemsDecoder row : page.sbeRewind().items())
        {
            final String key = SimKeys.text(page.buffer(), offset, row.keyLength());
            final String value = SimKeys.text(page.buffer(), offset + row.keyLength(), (int)row.partLength());
            items.add(new SimKeys.Item(key, row.timestamp(), row.expiry(), value));
            offset += row.keyLength() + (int)row.partLength();
        }

        return items;
    }
}
