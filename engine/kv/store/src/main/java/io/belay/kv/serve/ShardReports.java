package io.belay.kv.serve;

import static java.nio.ByteOrder.BIG_ENDIAN;

import io.belay.kv.state.Intent;
import io.belay.kv.state.ShardRouting;
import io.belay.kv.state.VersionedStore;
import io.belay.kv.wire.LockSummary;
import io.belay.sbe.kv.KvCode;
import io.belay.sbe.kv.ReadSubject;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.Arrays;
import java.util.function.LongUnaryOperator;

/** Lists what a shard holds besides keys, as the items of a page. The start of the request is the key of the first item. */
final class ShardReports
{
    /** A record is split into items of this length. Their keys are its version and their offset, both big-endian. */
    private static final int PART_BYTES = 32 << 10;
    private static final int PART_KEY_LENGTH = Long.BYTES + Integer.BYTES;

    private final VersionedStore store;
    private final PageWriter pages;
    private final HeatSampler heat;
    private final LongUnaryOperator ageMs;

    ShardReports(final VersionedStore store, final PageWriter pages, final HeatSampler heat, final LongUnaryOperator ageMs)
    {
        this.store = store;
        this.pages = pages;
        this.heat = heat;
        this.ageMs = ageMs;
    }

    static boolean isReport(final ReadSubject subject)
    {
        return ReadSubject.KEYS != subject && ReadSubject.EXPORT != subject && ReadSubject.CLOCK != subject;
    }

    /** Encodes a page and returns its length. */
    int write(final MutableDirectBuffer out, final PendingRead read)
    {
        final ShardRouting routing = store.routing();
        pages.begin();
        switch (read.subject)
        {
            case RANGES -> addParts(routing.table().version(),
                (read.supportsEarlierHoldings ? routing.table() : routing.table().withoutEarlierHoldings()).encode(), read.from);
            case MAP -> addParts(routing.mapVersion(), routing.map(), read.from);
            case LOCKS -> addLocks(read.from);
            case HEAT -> heat.addSummaries(read.from, pages);
            case UNROUTABLE -> addUnroutable(routing.unroutable().encode(), read.from);
            default -> store.scanDecisions(read.from, (id, decision) -> pages.addEntry(id, 0, decision));
        }

        return pages.encode(out, read.ticket, KvCode.DONE, store.state().clock());
    }

    /** Begins again if the record has changed since the previous page. */
    private void addParts(final long version, final byte[] bytes, final DirectBuffer from)
    {
        final boolean isContinued = PART_KEY_LENGTH == from.capacity() && version == from.getLong(0, BIG_ENDIAN);
        final UnsafeBuffer key = new UnsafeBuffer(new byte[PART_KEY_LENGTH]);
        key.putLong(0, version, BIG_ENDIAN);
        boolean hasSpace = true;
        for (int offset = isContinued ? Math.max(0, from.getInt(Long.BYTES, BIG_ENDIAN)) : 0; hasSpace && offset < bytes.length;
            offset += PART_BYTES)
        {
            key.putInt(Long.BYTES, offset, BIG_ENDIAN);
            hasSpace = pages.addEntry(key, version, new UnsafeBuffer(bytes, offset, Math.min(PART_BYTES, bytes.length - offset)));
        }
    }

    /** The unroutable ranges have no version, so their hash serves as one. */
    private void addUnroutable(final byte[] bytes, final DirectBuffer from)
    {
        addParts(Integer.toUnsignedLong(Arrays.hashCode(bytes)), bytes, from);
    }

    private void addLocks(final DirectBuffer from)
    {
        for (final Intent intent : store.locks().intents().tailMap(from, true).values())
        {
            final LockSummary summary = new LockSummary(intent.primary(), ageMs.applyAsLong(intent.timestamp()),
                intent.locks().size(), intent.locks().isEmpty() ? new UnsafeBuffer(new byte[0]) : intent.locks().get(0).key());
            if (!pages.addEntry(intent.id(), intent.timestamp(), new UnsafeBuffer(summary.encode())))
            {
                return;
            }
        }
    }
}
