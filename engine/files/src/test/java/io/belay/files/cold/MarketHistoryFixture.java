package io.belay.files.cold;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.belay.files.segment.ObjectName;
import io.belay.files.segment.PackedSegment;
import io.belay.files.store.RateLimiter;
import io.belay.journal.MarketHistory;
import io.belay.journal.SnapshotHead;
import io.belay.journal.StoredSnapshot;
import io.belay.journal.tools.WalEntries;
import io.belay.sbe.wal.BooleanType;
import io.belay.sbe.wal.EpochStartEncoder;
import io.belay.wire.Crc32c;
import io.belay.wire.Entry;
import io.belay.wire.Epoch;
import io.belay.wire.MarketId;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** One node's history of a market. The first frame is at position 3, and frames are a second apart. */
public final class MarketHistoryFixture
{
    static final String MARKET = "BTC-USD";
    static final long MARKET_ID = MarketId.of(MARKET);

    final MemorySnapshots snapshots = new MemorySnapshots();
    final MarketHistory history;
    private final List<DirectBuffer> entries = new ArrayList<>();
    private final String market;
    private final WalEntries encoder;

    private MarketHistoryFixture(final String market)
    {
        this.market = market;
        history = new MarketHistory(MarketId.of(market));
        encoder = new WalEntries(market).ceiling(WalEntries.START_MS + TimeUnit.DAYS.toMillis(1));
    }

    /** Creates a history with frames up to a position. */
    public static MarketHistoryFixture of(final long lastPosition)
    {
        return of(MARKET, lastPosition);
    }

    public static MarketHistoryFixture of(final String market, final long lastPosition)
    {
        return new MarketHistoryFixture(market).handOver(1).to(lastPosition);
    }

    public MarketHistoryFixture to(final long lastPosition)
    {
        while (last() < lastPosition)
        {
            frame(("order " + last()).getBytes(UTF_8));
        }

        return this;
    }

    public MarketHistoryFixture frame(final byte[] bytes)
    {
        return add(encoder.tick(1_000).frame(bytes));
    }

    /** Lets time pass without an entry. */
    public MarketHistoryFixture pause(final long ms)
    {
        encoder.tick(ms);

        return this;
    }

    /** Starts and establishes a new epoch, which takes two entries. */
    public MarketHistoryFixture handOver(final int nodeId)
    {
        return add(encoder.epochStart(nodeId)).add(encoder.epochEstablished());
    }

    /** Returns the history of another node, which is a copy of this one up to a position. */
    public MarketHistoryFixture upTo(final long position)
    {
        final MarketHistoryFixture other = new MarketHistoryFixture(market);
        entries(1, position).forEach(other::add);
        final DirectBuffer end = entry(position);
        other.encoder.at(position, Entry.lastTxid(end, 0), Entry.epoch(end, 0), Entry.hlc(end, 0));

        return other;
    }

    /** Imitates a forced promotion: starts and establishes a much higher epoch in which the operator has accepted data loss. */
    public MarketHistoryFixture force()
    {
        final long previous = encoder.epoch();
        encoder.at(last(), history.lastTxid(), Epoch.after(previous, 1 << 24, 2), encoder.hlc()).epochStart(2);
        new EpochStartEncoder().wrap(encoder.buffer(), Entry.HEADER_LENGTH).previousEpoch(previous).lossAccepted(BooleanType.T);
        new Crc32c().seal(encoder.buffer(), 0, encoder.length());

        return add(encoder).add(encoder.epochEstablished());
    }

    /** Stores a snapshot as of the last entry, and appends its SnapshotMark. */
    MarketHistoryFixture snapshot()
    {
        return store(last()).mark();
    }

    /**
     * Raises the clock ceiling to 3 s after a time. The entry keeps the current timestamp, as it does after a ceiling has
     * expired.
     */
    MarketHistoryFixture raiseCeiling(final long nowMs)
    {
        return add(encoder.ceilingLease(nowMs + 3_000));
    }

    MarketHistoryFixture mark()
    {
        return add(encoder.snapshotMark(1));
    }

    MarketHistoryFixture store(final long position)
    {
        final byte[] clients = history.clientsAsOf(position, Entry.txid(entry(position), 0));
        snapshots.put(SnapshotHead.asOf(history, entry(position), 0, 1, 1, clients), ("state " + position).getBytes(UTF_8));

        return this;
    }

    private MarketHistoryFixture add(final WalEntries encoded)
    {
        add(copyOf(encoded.buffer(), 0, encoded.length()));

        return this;
    }

    private void add(final DirectBuffer entry)
    {
        entries.add(entry);
        history.onEntry(Entry.templateId(entry, 0), entry, 0);
    }

    public static DirectBuffer copyOf(final DirectBuffer buffer, final int offset, final int length)
    {
        final UnsafeBuffer copy = new UnsafeBuffer(new byte[length]);
        copy.putBytes(0, buffer, offset, length);

        return copy;
    }

    public long last()
    {
        return entries.size();
    }

    DirectBuffer entry(final long position)
    {
        return entries.get((int)position - 1);
    }

    public List<DirectBuffer> entries(final long first, final long last)
    {
        return List.copyOf(entries.subList((int)first - 1, (int)last));
    }

    public PackedSegment pack(final long first, final long last)
    {
        final PackedSegment.Builder segment = new PackedSegment.Builder(RateLimiter.NONE);
        entries(first, last).forEach(segment::add);

        return segment.build();
    }

    /** Stores entries as one segment, ignoring the configured segment boundaries. */
    public ObjectName put(final MemoryStore store, final long first, final long last) throws IOException
    {
        final PackedSegment segment = pack(first, last);
        final ObjectName name = segment.head().name(ObjectName.Kind.SEGMENT);
        store.write(name.toString(), segment);

        return name;
    }

    /** Stores a snapshot as of a position, and returns the name of its object. */
    public String putSnapshot(final MemoryStore store, final long position) throws IOException
    {
        final StoredSnapshot snapshot = store(position).snapshots.newest(history.marketId());
        final String name =
            new ObjectName(ObjectName.Kind.SNAPSHOT, history.marketId(), position, position, snapshot.epoch()).toString();
        try (NodeSnapshots.OpenSnapshot file = snapshots.open(snapshot))
        {
            store.write(name, file);
        }

        return name;
    }
}
