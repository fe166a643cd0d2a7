package io.belay.kv;

import java.util.concurrent.TimeUnit;

import io.belay.sbe.kv.BooleanType;
import io.belay.sbe.kv.KvCode;
import io.belay.sbe.kv.KvPageDecoder;
import io.belay.sbe.kv.KvReadEncoder;
import io.belay.sbe.kv.MessageHeaderDecoder;
import io.belay.sbe.kv.MessageHeaderEncoder;
import io.belay.sbe.kv.ReadKind;
import io.belay.sbe.kv.ReadMode;
import io.belay.transport.RetryTimer;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Performs a client's reads, one at a time: requests a page until it arrives, and iterates over its items. */
final class Pages
{
    /** Requests are repeated, because a replica drops a page under back pressure and forgets requests when it restarts. */
    private static final long AGAIN_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private final Copies copies;
    private final ExpandableArrayBuffer request = new ExpandableArrayBuffer();
    private final ExpandableArrayBuffer received = new ExpandableArrayBuffer();
    private final UnsafeBuffer bytes = new UnsafeBuffer(0, 0);
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final KvReadEncoder read = new KvReadEncoder();
    private final KvPageDecoder page = new KvPageDecoder();
    private final KvPageDecoder probe = new KvPageDecoder();
    private final RetryTimer retry = new RetryTimer(AGAIN_NS);
    private KvPageDecoder.ItemsDecoder items;
    private long ticket;
    private boolean isThere;
    private CopyLine askedLine;
    private int keyOffset;
    private int nextOffset;

    Pages(final Copies copies)
    {
        this.copies = copies;
    }

    void begin(final ReadKind kind, final long countMax, final boolean isKeysOnly, final int valueOffset)
    {
        read.wrapAndApplyHeader(request, 0, headerEncoder).session(copies.session).ticket(++ticket).kind(kind)
            .countMax(Math.min(countMax, Integer.MAX_VALUE)).valueOffset(valueOffset)
            .keysOnly(isKeysOnly ? BooleanType.T : BooleanType.F);
    }

    /** Finishes encoding the request, which {@link #isAnswered} then sends. */
    void request(final ReadMode mode, final long timestamp, final byte[] from, final byte[] to)
    {
        read.mode(mode).timestamp(ReadMode.AT == mode ? timestamp : copies.seen()).putFrom(from, 0, from.length)
            .putTo(to, 0, to.length);
        isThere = false;
        askedLine = null;
    }

    /** Returns the page as it was received. */
    KvPageDecoder page()
    {
        return page;
    }

    /**
     * Moves to the start of the page, and returns the timestamp at which it was read.
     *
     * @param timestamp the requested timestamp, for the error message.
     */
    long open(final long timestamp)
    {
        if (KvCode.DONE != page.code())
        {
            throw new StoreException(Result.of(page.code()), "the store cannot be read at " + Timestamps.text(timestamp) +
                (KvCode.FUTURE == page.code() ? ", which is in the future: its clock is at " + Timestamps.text(page.timestamp()) :
                ": history before " + Timestamps.text(page.timestamp()) + " is compacted. Read at a later time, or increase " +
                "belay.kv.NAME.history"));
        }

        copies.see(page.timestamp());
        items = page.items();
        nextOffset = 0;

        return page.timestamp();
    }

    /** Sends the request if it is due, and returns whether the page has arrived. */
    boolean isAnswered(final long nowNs)
    {
        final CopyLine line = copies.chosen();
        if (!isThere && null != line && (line != askedLine || retry.isDue(nowNs)) &&
            line.requests.offer(request, 0, read.limit()))
        {
            askedLine = line;
            retry.onSent(nowNs);
        }

        return isThere;
    }

    /** Accepts a page if it belongs to the current request. The caller has validated the message's encoding. */
    void onPage(final DirectBuffer buffer, final int offset, final int length)
    {
        if (isThere || ticket != probe.wrapAndApplyHeader(buffer, offset, header).ticket())
        {
            return;
        }

        received.putBytes(0, buffer, offset, length);
        page.wrapAndApplyHeader(received, 0, header);
        long sum = 0;
        boolean isSound = true;
        for (final KvPageDecoder.ItemsDecoder item = probe.wrapAndApplyHeader(received, 0, header).items(); item.hasNext();)
        {
            sum += item.next().keyLength() + item.partLength();
            isSound &= item.partLength() <= item.valueLength() && item.valueLength() <= Integer.MAX_VALUE;
        }

        probe.wrapBytes(bytes);
        isThere = isSound && sum == bytes.capacity();
    }

    boolean next()
    {
        if (!items.hasNext())
        {
            return false;
        }

        keyOffset = nextOffset;
        nextOffset += items.next().keyLength() + (int)items.partLength();

        return true;
    }

    byte[] key()
    {
        final byte[] key = new byte[items.keyLength()];
        bytes.getBytes(keyOffset, key);

        return key;
    }

    int valueLength()
    {
        return (int)items.valueLength();
    }

    /** Copies the part of the current value that is in this page, and returns its length. */
    int copyPart(final MutableDirectBuffer target, final int offset)
    {
        target.putBytes(offset, bytes, keyOffset + items.keyLength(), (int)items.partLength());
        return (int)items.partLength();
    }

    long timestamp()
    {
        return items.timestamp();
    }

    long expiry()
    {
        return Long.MAX_VALUE == items.expiry() ? 0 : items.expiry();
    }

    /** Returns the key at which the scan continues, or an empty array at its end. May be called only once per page. */
    byte[] resume()
    {
        final byte[] resume = new byte[probe.resumeLength()];
        probe.getResume(resume, 0, resume.length);

        return resume;
    }
}
