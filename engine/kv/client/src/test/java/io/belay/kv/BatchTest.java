package io.belay.kv;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.management.ManagementFactory;
import java.nio.ByteOrder;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import com.sun.management.ThreadMXBean;
import io.belay.kv.wire.Keys;
import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.KvCommandDecoder;
import io.belay.sbe.kv.KvCommandEncoder;
import io.belay.sbe.kv.KvTransactionDecoder;
import io.belay.sbe.kv.KvTransactionEncoder;
import io.belay.sbe.kv.MessageHeaderDecoder;
import io.belay.sbe.kv.MessageHeaderEncoder;
import io.belay.wire.Defect;
import io.belay.wire.MessageGuard;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class BatchTest
{
    private static final byte[] KEY = { 'k' };
    private static final Duration LONGEST = Duration.ofDays(36_500);
    private static final long EXPIRY = Timestamps.of(Instant.parse("2030-01-01T00:00:00Z"));

    private final Batch batch = new Batch();
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    private final KvCommandEncoder encoder = new KvCommandEncoder();
    private final KvTransactionEncoder transaction = new KvTransactionEncoder();
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();

    private List<String> encoded()
    {
        batch.encode(encoder.wrapAndApplyHeader(buffer, 0, header));
        assertEquals(Defect.NONE, MessageGuard.check(buffer, 0, encoder.limit()));
        final KvCommandDecoder command = new KvCommandDecoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderDecoder());
        final List<String> parts = new ArrayList<>();
        command.ops().forEach((op) -> parts.add(op.kind() + " " + op.keyLength() + "+" + op.valueLength() + " " + op.number()));
        final UnsafeBuffer bytes = new UnsafeBuffer(0, 0);
        command.wrapBytes(bytes);
        parts.add(new String(Keys.copy(bytes), UTF_8));

        return parts;
    }

    @Test
    void shouldRejectInvalidKey()
    {
        assertThrows(IllegalArgumentException.class, () -> batch.put("", "v"));
        assertThrows(IllegalArgumentException.class, () -> batch.expect(new byte[501], 0));
        assertThrows(IllegalArgumentException.class, () -> batch.delete(new byte[0]));
        assertThrows(IllegalArgumentException.class, () -> batch.expire(new byte[0], null));
        assertThrows(IllegalArgumentException.class, () -> batch.deletePrefix(new byte[502], null));
        assertTrue(batch.isEmpty());
    }

    /** The store would skip the command, and never respond. */
    @Test
    void shouldRejectInvalidTtl()
    {
        for (final Duration ttl : List.of(Duration.ZERO, Duration.ofNanos(999_999), Duration.ofMillis(-1), LONGEST.plusMillis(1),
            Duration.ofSeconds(Long.MAX_VALUE), Duration.ofSeconds(Long.MIN_VALUE)))
        {
            assertThrows(IllegalArgumentException.class, () -> batch.put(KEY, KEY, ttl), ttl::toString);
            assertThrows(IllegalArgumentException.class, () -> batch.expire(KEY, ttl), ttl::toString);
        }

        batch.expire(KEY, LONGEST).expire(KEY, Duration.ofMillis(1));
        assertEquals(List.of("EXPIRE 1+0 " + LONGEST.toMillis(), "EXPIRE 1+0 1", "kk"), encoded());
    }

    @Test
    void shouldRejectBatchExceedingCommandLimits()
    {
        IntStream.range(0, Batch.COUNT_MAX).forEach((i) -> batch.delete(KEY));

        assertThrows(IllegalArgumentException.class, () -> batch.delete(KEY));
        assertEquals(Batch.COUNT_MAX + 1, encoded().size());
    }

    @Test
    void shouldEncodeOperationsInOrderAndNoneAfterClear()
    {
        batch.expect(KEY, 77).put("é", "").put(KEY, KEY, Duration.ofSeconds(2)).expire(KEY, null).delete(KEY)
            .deletePrefix(KEY, "km".getBytes(UTF_8));
        assertTrue(batch.isStartIndependent());
        batch.readRange(KEY, new byte[0]);
        assertFalse(batch.isStartIndependent());

        assertEquals(List.of("EXPECT 1+0 77", "PUT 2+0 0", "PUT 1+1 2000", "EXPIRE 1+0 0", "DELETE 1+0 0", "DELETE_RANGE 1+2 0",
            "DELETE_RANGE 2+1 0", "READ_RANGE 1+0 0", "kékkkkkkmknlk"), encoded());
        assertTrue(batch.clear().isStartIndependent());
        assertEquals(List.of(""), encoded());
    }

    @Test
    void shouldEncodeTheOperationsOfFormat4AndKnowThatTheyNeedIt()
    {
        for (final Batch one : List.of(new Batch().add(KEY, 1), new Batch().putKeepingTtl(KEY, KEY),
            new Batch().putUntil(KEY, KEY, EXPIRY), new Batch().expireAt(KEY, EXPIRY)))
        {
            assertTrue(one.needsUpgrade());
            assertFalse(one.clear().expect(KEY, 0).put(KEY, KEY).expire(KEY, null).deletePrefix(KEY, null).needsUpgrade());
        }

        batch.add(KEY, -30, 1, 2).add(KEY, 5).putKeepingTtl(KEY, KEY).putUntil(KEY, KEY, EXPIRY).expireAt(KEY, EXPIRY)
            .encode(transaction.wrapAndApplyHeader(buffer, 0, header));
        assertEquals(Defect.NONE, MessageGuard.check(buffer, 0, transaction.limit()));
        final KvTransactionDecoder command = new KvTransactionDecoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderDecoder());
        final List<String> parts = new ArrayList<>();
        command.ops().forEach((op) -> parts.add(op.kind() + " " + op.valueLength() + " " + op.number()));
        final UnsafeBuffer bytes = new UnsafeBuffer(0, 0);
        command.wrapBytes(bytes);

        assertEquals(List.of("ADD 16 -30", "ADD 16 5", "PUT_KEEPING_TTL 1 0", "PUT_UNTIL 1 " + EXPIRY, "EXPIRE_AT 0 " + EXPIRY),
            parts);
        assertEquals(List.of(1L, 2L, Long.MIN_VALUE, Long.MAX_VALUE),
            IntStream.of(1, 9, 18, 26).mapToObj((offset) -> bytes.getLong(offset, ByteOrder.LITTLE_ENDIAN)).toList());
    }

    @Test
    void shouldRefuseInvalidAddsAndExpiries()
    {
        assertThrows(IllegalArgumentException.class, () -> batch.add(KEY, 1, 1, 0));
        assertThrows(IllegalArgumentException.class, () -> batch.add(new byte[0], 1));
        for (final long expiry : List.of(0L, -1L, 1_800_000_000_000L, StoreFormat.TIMESTAMP_MAX + 1))
        {
            assertThrows(IllegalArgumentException.class, () -> batch.putUntil(KEY, KEY, expiry));
            assertThrows(IllegalArgumentException.class, () -> batch.expireAt(KEY, expiry));
        }

        assertTrue(batch.isEmpty());
        IntStream.range(0, StoreFormat.ADDS_MAX).forEach((i) -> batch.add(KEY, 1));
        assertThrows(IllegalArgumentException.class, () -> batch.add(KEY, 1));
        assertFalse(batch.clear().add(KEY, 1).isEmpty());
    }

    @Test
    void shouldAllocateNothingWhenUsedAgain()
    {
        final ThreadMXBean threads = (ThreadMXBean)ManagementFactory.getThreadMXBean();
        long least = Long.MAX_VALUE;
        for (int round = 0; round < 20 && least > 0; round++)
        {
            final long before = threads.getCurrentThreadAllocatedBytes();
            for (int i = 0; i < 1_000; i++)
            {
                batch.clear().expect(KEY, i).put(KEY, KEY, LONGEST).delete(KEY)
                    .encode(encoder.wrapAndApplyHeader(buffer, 0, header));
                batch.add(KEY, i, 0, i).putUntil(KEY, KEY, EXPIRY).encode(transaction.wrapAndApplyHeader(buffer, 0, header));
            }

            least = Math.min(least, threads.getCurrentThreadAllocatedBytes() - before);
        }

        assertEquals(0, least);
    }
}
