package io.belay.kv;

import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.KvCode;
import io.belay.sbe.kv.ReadKind;
import io.belay.sbe.kv.ReadMode;
import io.belay.sbe.kv.ReadSubject;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Reads a list that a shard keeps besides its keys, page by page, within the duty cycle. */
final class Inspection
{
    private static final byte[] NONE = {};

    private final PageReader reader;
    private final ReadSubject subject;
    private final ReadMode mode;
    private final int countMax;
    private final List<Item> items = new ArrayList<>();
    private byte[] resume;
    private boolean isDone;

    Inspection(final ShardConnection shard, final ReadSubject subject, final ReadMode mode)
    {
        this(shard, subject, mode, NONE, Integer.MAX_VALUE);
    }

    /** @param countMax the number of items after which no further page is requested. */
    Inspection(final ShardConnection shard, final ReadSubject subject, final ReadMode mode, final byte[] from, final int countMax)
    {
        this.subject = subject;
        this.mode = mode;
        this.countMax = countMax;
        reader = new PageReader(shard.readRequests, this::onPage);
        resume = from;
        request();
    }

    /** Reads the list from one replica instead of the selected one. Must be called before the next duty cycle. */
    Inspection at(final StoreReplicaConnection replica)
    {
        reader.replica = replica;
        return this;
    }

    private void request()
    {
        reader.begin(ReadKind.SCAN, countMax, false, 0);
        reader.request(mode, 0, resume, NONE);
        reader.route(subject, Long.MAX_VALUE, 0, StoreFormat.ANY_VERSION);
    }

    private void onPage()
    {
        if (null == reader.refusal() && KvCode.DONE == reader.page().code())
        {
            reader.open(0);
            while (reader.next())
            {
                items.add(reader.item());
            }

            resume = reader.resume();
            isDone = 0 == resume.length || items.size() >= countMax;
        }

        if (!isDone)
        {
            request();
        }
    }

    boolean isDone()
    {
        return isDone;
    }

    List<Item> items()
    {
        return items;
    }

    /** Returns where the list continues; empty at its end. */
    byte[] resume()
    {
        return resume;
    }

    /** Joins the parts of a record. If it has changed between two pages, the replica has sent the new version from its start. */
    byte[] record()
    {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (final Item part : items)
        {
            if (part.key().length >= Integer.BYTES && 0 == ByteBuffer.wrap(part.key()).getInt(part.key().length - Integer.BYTES))
            {
                bytes.reset();
            }

            bytes.writeBytes(part.value());
        }

        return bytes.toByteArray();
    }

    void cancel()
    {
        reader.cancel();
    }
}
