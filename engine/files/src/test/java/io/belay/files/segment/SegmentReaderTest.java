package io.belay.files.segment;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

import io.belay.files.cold.MarketHistoryFixture;
import io.belay.files.cold.MemoryStore;
import io.belay.files.store.RateLimiter;
import io.belay.wire.Entry;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class SegmentReaderTest
{
    private static final long SEED = Long.getLong("belay.test.seed", 1);

    private final Random random = new Random(SEED);
    private final MemoryStore store = new MemoryStore();
    private final MarketHistoryFixture marketHistoryFixture = MarketHistoryFixture.of(20);
    private final List<DirectBuffer> delivered = new ArrayList<>();

    private void read(final ObjectName name) throws IOException
    {
        delivered.clear();
        try (SegmentReader reader = new SegmentReader(store, name))
        {
            for (DirectBuffer entry = reader.next(); null != entry; entry = reader.next())
            {
                delivered.add(MarketHistoryFixture.copyOf(entry, 0, entry.capacity()));
            }
        }
    }

    private void assertDamaged(final ObjectName name, final byte[] bytes, final String words)
    {
        store.objects.put(name.toString(), bytes);
        final String message = assertThrows(CorruptObjectException.class, () -> read(name)).getMessage();

        assertTrue(message.startsWith(name.toString()) && message.contains(words), message);
    }

    private byte[] bytesOf(final ObjectName name)
    {
        return store.objects.get(name.toString());
    }

    @Test
    void shouldRejectTruncatedOrExtendedSegment() throws IOException
    {
        final ObjectName name = marketHistoryFixture.put(store, 1, 20);
        final byte[] whole = bytesOf(name);

        for (int length = 0; length < whole.length; length++)
        {
            assertDamaged(name, Arrays.copyOf(whole, length), length < SegmentHead.LENGTH ? "invalid segment header" :
                "is truncated");
        }

        assertDamaged(name, Arrays.copyOf(whole, whole.length + 1), "SHA-256");
    }

    @Test
    void shouldRefuseASegmentUnderAnotherName() throws IOException
    {
        final ObjectName name = marketHistoryFixture.put(store, 5, 9);
        final long id = name.marketId();

        for (final ObjectName other : List.of(
            new ObjectName(name.kind(), id + 1, 5, 9, name.epoch()), new ObjectName(name.kind(), id, 4, 9, name.epoch()),
            new ObjectName(name.kind(), id, 5, 8, name.epoch()), new ObjectName(name.kind(), id, 5, 9, name.epoch() + 1)))
        {
            assertDamaged(other, bytesOf(name), "its header is that of " + name);
        }
    }

    @Test
    void shouldRejectValidEntriesWithMismatchedHeader() throws IOException
    {
        final SegmentHead head = marketHistoryFixture.upTo(19).frame(new byte[]{1}).pack(1, 20).head();
        final ObjectName name = marketHistoryFixture.upTo(19).frame(new byte[]{2}).put(store, 1, 20);

        assertDamaged(name, ByteBuffer.wrap(bytesOf(name)).put(head.encode()).array(), "SHA-256");
        assertEquals(List.of(), delivered);
    }

    @Test
    void shouldRejectEntryCorruptedBeforeCompression() throws IOException
    {
        final List<DirectBuffer> good = marketHistoryFixture.entries(3, 6);
        final DirectBuffer flipped = MarketHistoryFixture.copyOf(good.get(1), 0, good.get(1).capacity());
        flipped.byteArray()[Entry.FRAME_BYTES_OFFSET] ^= 1;

        for (final DirectBuffer wrong : List.of(flipped, good.get(0), good.get(3), new UnsafeBuffer(new byte[100])))
        {
            final PackedSegment.Builder builder = new PackedSegment.Builder(RateLimiter.NONE);
            List.of(good.get(0), wrong, good.get(2)).forEach(builder::add);
            final PackedSegment segment = builder.build();
            assertDamaged(segment.head().name(ObjectName.Kind.REST), segment.open(0).readAllBytes(), "at position 4");
        }
    }

    /** Not every change is refused, because a few bits of a deflated block are unused. */
    @Test
    void shouldDeliverOnlyOriginalEntriesAfterAnyCorruption() throws IOException
    {
        final ObjectName name = marketHistoryFixture.put(store, 1, 20);
        final byte[] whole = bytesOf(name);
        int refused = 0;

        for (int i = 0; i < 5_000; i++)
        {
            final byte[] bytes = whole.clone();
            for (int count = random.nextInt(3); count >= 0; count--)
            {
                bytes[random.nextInt(bytes.length)] ^= (byte)(1 + random.nextInt(255));
            }

            store.objects.put(name.toString(), bytes);
            try
            {
                read(name);
                assertEquals(marketHistoryFixture.entries(1, 20), delivered, "seed " + SEED);
            }
            catch (final IOException ex)
            {
                refused++;
                assertEquals(List.of(), delivered, "seed " + SEED);
            }
        }

        assertTrue(refused > 4_900, "seed " + SEED + ": " + refused);
    }

    @Test
    void shouldRoundTripIncompressibleMaximumLengthFrames() throws IOException
    {
        for (final int length : new int[]{0, 200_000, 100_000, 250_000, 1 << 20, 1 << 20})
        {
            final byte[] bytes = new byte[length];
            random.nextBytes(bytes);
            marketHistoryFixture.frame(bytes);
        }

        final ObjectName name = marketHistoryFixture.put(store, 2, marketHistoryFixture.last());
        read(name);
        assertEquals(marketHistoryFixture.entries(2, marketHistoryFixture.last()), delivered, "seed " + SEED);
        assertArrayEquals(Arrays.copyOfRange(bytesOf(name), 400_000, bytesOf(name).length),
            marketHistoryFixture.pack(2, marketHistoryFixture.last()).open(400_000).readAllBytes());
    }

    @Test
    void shouldRecordPrecedingEntryInHeader() throws IOException
    {
        final long before = SegmentHead.of(store, marketHistoryFixture.put(store, 1, 20)).lastEpoch();
        final SegmentHead head = SegmentHead.of(store, marketHistoryFixture.handOver(2).to(25).put(store, 21, 25));

        assertEquals(List.of(before, 18L, 21L), List.of(head.previousEpoch(), head.txidBefore(), head.lastTxid()));
        assertEquals(head.lastEpoch(), marketHistoryFixture.pack(22, 25).head().previousEpoch());
    }

    @Test
    void shouldDistinguishSegmentNamesFromOtherNames()
    {
        final String text = "ffffffffffffff85/000000000000000005-000000000000000009-0000000000010001.rest";

        assertEquals(new ObjectName(ObjectName.Kind.REST, -123, 5, 9, 0x10001), ObjectName.parse(text));
        assertEquals(text, ObjectName.parse(text).toString());
        for (final String other : List.of(text + ".tmp", "x/" + text, text.replace("05-", "10-"), text.replace("05-", "00-")))
        {
            assertNull(ObjectName.parse(other), other);
        }
    }
}
