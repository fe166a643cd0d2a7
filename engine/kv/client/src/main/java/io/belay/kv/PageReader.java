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
final class PageReader
{
    /** Requests are repeated, because a replica drops a page under back pressure and forgets requests when it restarts. */
    private static final long RETRY_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private final ReplicaSelector replicas;
    private final ExpandableArrayBuffer request = new ExpandableArrayBuffer();
    private final ExpandableArrayBuffer received = new ExpandableArrayBuffer();
    private final UnsafeBuffer bytes = new UnsafeBuffer(0, 0);
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final KvReadEncoder read = new KvReadEncoder();
    private final KvPageDecoder page = new KvPageDecoder();
    private final KvPageDecoder probe = new KvPageDecoder();
    private final RetryTimer retry = new RetryTimer(RETRY_INTERVAL_NS);
    private KvPageDecoder.ItemsDecoder items;
    private long ticket;
    private boolean hasArrived;
    private StoreReplicaConnection requestedFrom;
    private int keyOffset;
    private int nextOffset;

    PageReader(final ReplicaSelector replicas)
    {
        this.replicas = replicas;
    }

    void begin(final ReadKind kind, final long countMax, final boolean isKeysOnly, final int valueOffset)
    {
        read.wrapAndApplyHeader(request, 0, headerEncoder).session(replicas.session).ticket(++ticket).kind(kind)
            .countMax(Math.min(countMax, Integer.MAX_VALUE)).valueOffset(valueOffset)
            .keysOnly(isKeysOnly ? BooleanType.T : BooleanType.F);
    }

    /** Finishes encoding the request, which {@link #pollResponse} then sends. */
    void request(final ReadMode mode, final long timestamp, final byte[] from, final byte[] to)
    {
        read.mode(mode).timestamp(ReadMode.AT == mode ? timestamp : replicas.highestTimestamp()).putFrom(from, 0, from.length)
            .putTo(to, 0, to.length);
        hasArrived = false;
        requestedFrom = null;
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

        replicas.observeTimestamp(page.timestamp());
        items = page.items();
        nextOffset = 0;

        return page.timestamp();
    }

    /** Sends the request if it is due, and returns whether the page has arrived. */
    boolean pollResponse(final long nowNs)
    {
        final StoreReplicaConnection replica = replicas.selected();
        if (!hasArrived && null != replica && (replica != requestedFrom || retry.isDue(nowNs)) &&
            replica.requests.offer(request, 0, read.limit()))
        {
            requestedFrom = replica;
            retry.onSent(nowNs);
        }

        return hasArrived;
    }

    /** Accepts a page if it belongs to the current request. The caller has validated the message's encoding. */
    void onPage(final DirectBuffer buffer, final int offset, final int length)
    {
        if (hasArrived || ticket != probe.wrapAndApplyHeader(buffer, offset, header).ticket())
        {
            return;
        }

        received.putBytes(0, buffer, offset, length);
        page.wrapAndApplyHeader(received, 0, header);
        long sum = 0;
        boolean isValid = true;
        for (final KvPageDecoder.ItemsDecoder item = probe.wrapAndApplyHeader(received, 0, header).items(); item.hasNext();)
        {
            sum += item.next().keyLength() + item.partLength();
            isValid &= item.partLength() <= item.valueLength() && item.valueLength() <= Integer.MAX_VALUE;
        }

        probe.wrapBytes(bytes);
        hasArrived = isValid && sum == bytes.capacity();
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
