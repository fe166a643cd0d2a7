package io.belay.simulator;

import io.belay.kv.Answer;
import io.belay.kv.Item;
import io.belay.sbe.kv.KvCode;
import io.belay.sbe.kv.KvPageDecoder;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayList;
import java.util.List;

/**
 * A decoded KvPage. Its items have their expiries as clients see them.
 *
 * @param resume the key at which a read or a watch continues, or an empty string.
 */
record SimPage(KvCode code, long timestamp, List<SimKeys.Item> items, String resume)
{
    static SimPage of(final KvPageDecoder page)
    {
        final UnsafeBuffer bytes = new UnsafeBuffer(0, 0);
        final UnsafeBuffer resume = new UnsafeBuffer(0, 0);
        page.items().forEach((row) -> { });
        page.wrapBytes(bytes);
        page.wrapResume(resume);
        final List<SimKeys.Item> items = new ArrayList<>();
        int offset = 0;
        for (final KvPageDecoder.ItemsDecoder row : page.sbeRewind().items())
        {
            final String key = SimKeys.text(bytes, offset, row.keyLength());
            final String value = SimKeys.text(bytes, offset + row.keyLength(), (int)row.partLength());
            items.add(new SimKeys.Item(key, row.timestamp(), row.expiry(), value));
            offset += row.keyLength() + (int)row.partLength();
        }

        return new SimPage(page.code(), page.timestamp(), items, SimKeys.text(resume, 0, resume.capacity()));
    }

    /** Returns the page that a pipelined get has received. */
    static SimPage of(final Answer answer)
    {
        final Item item = answer.item();
        final List<SimKeys.Item> items = null == item ? List.of() : List.of(new SimKeys.Item(SimKeys.text(item.key()),
            item.timestamp(), 0 == item.expiry() ? SimKeys.NEVER : item.expiry(), SimKeys.text(item.value())));

        return new SimPage(KvCode.valueOf(answer.result().name()), answer.timestamp(), items, "");
    }
}
