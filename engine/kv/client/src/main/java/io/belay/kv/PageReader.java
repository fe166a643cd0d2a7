package io.belay.kv;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.belay.sbe.kv.BooleanType;
import io.belay.sbe.kv.KvCode;
import io.belay.sbe.kv.KvPageDecoder;
import io.belay.sbe.kv.KvReadEncoder;
import io.belay.sbe.kv.KvShardRequestEncoder;
import io.belay.sbe.kv.KvWatchEncoder;
import io.belay.sbe.kv.MessageHeaderDecoder;
import io.belay.sbe.kv.MessageHeaderEncoder;
import io.belay.sbe.kv.ReadKind;
import io.belay.sbe.kv.ReadMode;
import io.belay.sbe.kv.ReadSubject;
import io.belay.sbe.kv.ResultCode;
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
    private static final byte[] NONE = {};
    /** The request is encoded after the space for a KvShardRequest. */
    private static final int REQUEST_OFFSET =
        MessageHeaderEncoder.ENCODED_LENGTH + KvShardRequestEncoder.BLOCK_LENGTH + KvShardRequestEncoder.requestHeaderLength();

    /** Runs within the duty cycle when a page or a refusal has arrived. It may make the next request. */
    final Runnable onArrival;
    /** These two fields belong to {@link ReadRequests}. */
    boolean isQueued;
    long retryNs;
    /** The replica to ask, or null for the selected one. */
    StoreReplicaConnection replica;

    private final ExpandableArrayBuffer request = new ExpandableArrayBuffer();

    private final UnsafeBuffer bytes = new UnsafeBuffer(0, 0);
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final KvReadEncoder read = new KvReadEncoder();
    private ReadRequests requests;
    private KvShardRequestEncoder envelope;
    private boolean isRouted;
    private ResultCode refusal;
    private StoreLock lock;
    private KvPageDecoder page = new KvPageDecoder();
    private KvPageDecoder probe = new KvPageDecoder();
    private ExpandableArrayBuffer received = new ExpandableArrayBuffer(0);
    private KvWatchEncoder watch;
    private KvPageDecoder.ItemsDecoder items;
    private long ticket;
    private boolean hasArrived;
    private int requestEnd;
    private long waitNs;
    private long requestedTimestamp;
    private long requestedAdvance;
    private int keyOffset;
    private int nextOffset;

    PageReader(final ReadRequests requests, final Runnable onArrival)
    {
        this.requests = requests;
        this.onArrival = onArrival;
    }

    /** Makes the following requests go to another shard. */
    void turnTo(final ReadRequests shardRequests)
    {
        if (shardRequests != requests)
        {
            requests.remove(this);
            requests = shardRequests;
            ticket = 0;
        }
    }

    /** Wraps the request that has just been queued in a KvShardRequest. The schema describes the arguments. */
    void route(final ReadSubject subject, final long timestampMax, final long advanceTo, final long rangesVersion)
    {
        isRouted = true;
        requestedAdvance = advanceTo;
        envelope = null == envelope ? new KvShardRequestEncoder() : envelope;
        envelope.wrapAndApplyHeader(request, 0, headerEncoder).timestampMax(timestampMax).advanceTo(advanceTo)
            .rangesVersion(rangesVersion).subject(subject).putRequest(NONE, 0, 0);
        request.putInt(REQUEST_OFFSET - Integer.BYTES, requestEnd - REQUEST_OFFSET, LITTLE_ENDIAN);
    }

    /** Begins a KvRead, which {@link #request} completes. */
    void begin(final ReadKind kind, final long countMax, final boolean isKeysOnly, final int valueOffset)
    {
        read.wrapAndApplyHeader(request, REQUEST_OFFSET, headerEncoder).session(requests.session()).kind(kind)
            .countMax(Math.min(countMax, Integer.MAX_VALUE)).valueOffset(valueOffset)
            .keysOnly(isKeysOnly ? BooleanType.T : BooleanType.F);
    }

    /**
     * Queues the request, which the next duty cycle sends.
     *
     * @param timestamp the timestamp to read at; in the other modes, one that the replica must have reached.
     */
    void request(final ReadMode mode, final long timestamp, final byte[] from, final byte[] to)
    {
        register(0);
        requestedTimestamp = timestamp;
        if (ReadMode.APPLIED == mode)
        {
            requests.onAppliedRead();
        }

        requestEnd = read.ticket(ticket).mode(mode)
            .timestamp(ReadMode.AT == mode ? timestamp : Math.max(timestamp, requests.highestTimestamp()))
            .putFrom(from, 0, from.length).putTo(to, 0, to.length).limit();
    }

    /** Queues a KvWatch, which the next duty cycle sends. */
    void requestChanges(final Range range, final long timestamp, final byte[] lastKey, final int waitMs)
    {
        register(TimeUnit.MILLISECONDS.toNanos(waitMs));
        watch = null == watch ? new KvWatchEncoder() : watch;
        requestEnd = watch.wrapAndApplyHeader(request, REQUEST_OFFSET, headerEncoder).session(requests.session()).ticket(ticket)
            .timestamp(timestamp).waitMs(waitMs).keysOnly(range.isKeysOnly ? BooleanType.T : BooleanType.F)
            .putFrom(range.from, 0, range.from.length).putTo(range.to, 0, range.to.length).putLastKey(lastKey, 0, lastKey.length)
            .limit();
    }

    private void register(final long newWaitNs)
    {
        ticket = requests.add(this);
        waitNs = newWaitNs;
        hasArrived = false;
        isRouted = false;
        requestedAdvance = 0;
        refusal = null;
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
        return isRouted ? stream.offer(request, 0, requestEnd) :
            stream.offer(request, REQUEST_OFFSET, requestEnd - REQUEST_OFFSET);
    }

    boolean hasArrived()
    {
        return hasArrived;
    }

    void acceptRefusal(final ResultCode code, final StoreLock blockingLock)
    {
        refusal = code;
        lock = blockingLock;
    }

    /** Returns why the current request was refused, or null if it was not. */
    ResultCode refusal()
    {
        return refusal;
    }

    /** Returns the lock of a refusal whose code is LOCKED. */
    StoreLock lock()
    {
        return lock;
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
     * @param timestamp the requested timestamp, for the error message; 0 for that of the KvRead.
     */
    long open(final long timestamp)
    {
        if (KvCode.FUTURE == page.code() && requestedAdvance > page.timestamp())
        {
            throw new StoreException(Result.FUTURE, "a shard whose clock is at " + Timestamps.text(page.timestamp()) +
                " cannot be read together with one at " + Timestamps.text(requestedAdvance) + ". " + FailureMessages.NOT_RAISED);
        }

        if (KvCode.DONE != page.code())
        {
            throw new StoreException(Result.of(page.code()),
                "the store cannot be read at " + Timestamps.text(0 == timestamp ? requestedTimestamp : timestamp) +
                (KvCode.FUTURE == page.code() ? ", which is in the future: its clock is at " + Timestamps.text(page.timestamp()) :
                ": history before " + Timestamps.text(page.timestamp()) + " is compacted. Read at a later time, or increase " +
                "belay.kv.NAME.history" + requests.explainLostHistory()));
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

    /** Returns the timestamp of the first item of the open page, or the given one if the page is empty. */
    long firstTimestamp(final long otherwise)
    {
        final long first = items.hasNext() ? items.next().timestamp() : otherwise;
        items = page.sbeRewind().items();

        return first;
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
