package io.belay.kv;

import io.belay.sbe.kv.BooleanType;
import io.belay.sbe.kv.KvCode;
import io.belay.sbe.kv.KvPageDecoder;
import io.belay.sbe.kv.KvReadEncoder;
import io.belay.sbe.kv.KvWatchEncoder;
import io.belay.sbe.kv.MessageHeaderDecoder;
import io.belay.sbe.kv.MessageHeaderEncoder;
import io.belay.sbe.kv.ReadKind;
import io.belay.sbe.kv.ReadMode;
import io.belay.transport.OutboundStream;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.concurrent.TimeUnit;

/** Holds one read request at a time, and then iterates over the items of the page that it has received. */
final class PageReader
{
    private static final int RETAINED_BYTES_MAX = 2048;

    /** Runs within the duty cycle when a page has arrived. It may make the next request. */
    final Runnable onArrival;
    /** These two fields belong to {@link ReadRequests}. */
    boolean isQueued;
    long retryNs;
    private final ReadRequests requests;
    private final ExpandableArrayBuffer request = new ExpandableArrayBuffer();

    private final UnsafeBuffer bytes = new UnsafeBuffer(0, 0);
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final KvReadEncoder read = new KvReadEncoder();
    private KvPageDecoder page = new KvPageDecoder();
    private KvPageDecoder probe = new KvPageDecoder();
    private ExpandableArrayBuffer received = new ExpandableArrayBuffer(0);
    private KvWatchEncoder watch;
    private KvPageDecoder.ItemsDecoder items;
    private long ticket;
    private boolean hasArrived;
    private int requestLength;
    private long waitNs;
    private int keyOffset;
    private int nextOffset;

    PageReader(final ReadRequests requests, final Runnable onArrival)
    {
        this.requests = requests;
        this.onArrival = onArrival;
    }

    /** Begins a KvRead, which {@link #request} completes. */
    void begin(final ReadKind kind, final long countMax, final boolean isKeysOnly, final int valueOffset)
    {
        read.wrapAndApplyHeader(request, 0, headerEncoder).session(requests.session()).kind(kind)
            .countMax(Math.min(countMax, Integer.MAX_VALUE)).valueOffset(valueOffset)
            .keysOnly(isKeysOnly ? BooleanType.T : BooleanType.F);
    }

    /** Queues the request, which the next duty cycle sends. */
    void request(final ReadMode mode, final long timestamp, final byte[] from, final byte[] to)
    {
        register(0);
        requestLength = read.ticket(ticket).mode(mode).timestamp(ReadMode.AT == mode ? timestamp : requests.highestTimestamp())
            .putFrom(from, 0, from.length).putTo(to, 0, to.length).limit();
    }

    /** Queues a KvWatch, which the next duty cycle sends. */
    void requestChanges(final Range range, final long timestamp, final byte[] lastKey, final int waitMs)
    {
        register(TimeUnit.MILLISECONDS.toNanos(waitMs));
        watch = null == watch ? new KvWatchEncoder() : watch;
        requestLength = watch.wrapAndApplyHeader(request, 0, headerEncoder).session(requests.session()).ticket(ticket)
            .timestamp(timestamp).waitMs(waitMs).keysOnly(range.isKeysOnly ? BooleanType.T : BooleanType.F)
            .putFrom(range.from, 0, range.from.length).putTo(range.to, 0, range.to.length).putLastKey(lastKey, 0, lastKey.length)
            .limit();
    }

    private void register(final long newWaitNs)
    {
        ticket = requests.add(this);
        waitNs = newWaitNs;
        hasArrived = false;
    }

    void cancel()
    {
        requests.cancel(this);
    }

    long ticket()
    {
        return ticket;
    }

    /** Returns how long the replica may hold the request back on purpose. */
    long waitNs()
    {
        return waitNs;
    }

    boolean offerRequest(final OutboundStream stream)
    {
        return stream.offer(request, 0, requestLength);
    }

    boolean hasArrived()
    {
        return hasArrived;
    }

    /** Frees a large page that has been read. A client may have thousands of readers. */
    void releasePage()
    {
        if (received.capacity() > RETAINED_BYTES_MAX)
        {
            received = new ExpandableArrayBuffer(0);
            page = new KvPageDecoder();
            probe = new KvPageDecoder();
            items = null;
            bytes.wrap(received, 0, 0);
        }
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

        requests.observeTimestamp(page.timestamp());
        items = page.items();
        nextOffset = 0;

        return page.timestamp();
    }

    /** Stores the page for the current request, and returns whether it is valid. The caller has checked its encoding. */
    boolean accept(final DirectBuffer buffer, final int offset, final int length)
    {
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

        return hasArrived;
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

    private byte[] key()
    {
        final byte[] key = new byte[items.keyLength()];
        bytes.getBytes(keyOffset, key);

        return key;
    }

    /** Returns the current item. Its value is incomplete if {@link #partLength} is below {@link #valueLength}. */
    Item item()
    {
        final byte[] value = new byte[valueLength()];
        bytes.getBytes(keyOffset + items.keyLength(), value, 0, partLength());

        return new Item(key(), value, timestamp(), expiry());
    }

    int partLength()
    {
        return (int)items.partLength();
    }

    int valueLength()
    {
        return (int)items.valueLength();
    }

    /** Copies the part of the current value that is in this page, and returns its length. */
    int copyPart(final MutableDirectBuffer target, final int offset)
    {
        target.putBytes(offset, bytes, keyOffset + items.keyLength(), partLength());
        return partLength();
    }

    private long timestamp()
    {
        return items.timestamp();
    }

    private long expiry()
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
