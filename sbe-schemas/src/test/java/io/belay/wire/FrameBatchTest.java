package io.belay.wire;

import io.belay.sbe.wal.MessageHeaderEncoder;
import io.belay.sbe.wal.WalFrameEncoder;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.util.Random;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class FrameBatchTest
{
    private final FrameBatchBuilder builder = new FrameBatchBuilder();
    private final Crc32c crc = new Crc32c();

    @Test
    void shouldRefuseAnEmptyAndAnOversizedBatch()
    {
        builder.begin(false);
        assertEquals(Defect.WRONG_LENGTH, check(builder.end()));

        builder.add(new UnsafeBuffer(new byte[FrameBatch.LENGTH_MAX]), 0, FrameBatch.LENGTH_MAX);
        assertEquals(Defect.WRONG_LENGTH, check(builder.end()));
    }

    @Test
    void shouldRefuseEveryTruncationAndOtherMessages()
    {
        final byte[] batch = SampleMessages.of("wal/WalBatch");
        for (int length = 0; length < batch.length; length++)
        {
            assertNotEquals(Defect.NONE, FrameBatch.check(new UnsafeBuffer(batch, 0, length), 0, length));
        }

        final byte[] frame = SampleMessages.of("wal/WalFrame");
        assertEquals(Defect.UNKNOWN_TEMPLATE, FrameBatch.check(new UnsafeBuffer(frame), 0, frame.length));
    }

    @Test
    void shouldDetectCorruptionAndStayWithinBoundsOfAcceptedBatch()
    {
        final Random random = new Random(49);
        for (int i = 0; i < 20_000; i++)
        {
            final UnsafeBuffer buffer = new UnsafeBuffer(SampleMessages.of("wal/WalBatch"));
            final int at = random.nextInt(buffer.capacity());
            buffer.putByte(at, (byte)(buffer.getByte(at) + 1 + random.nextInt(255)));

            assertFalse(crc.matches(buffer, 0, buffer.capacity()));
            if (Defect.NONE == FrameBatch.check(buffer, 0, buffer.capacity()))
            {
                final FrameBatch batch = new FrameBatch().wrap(buffer, 0);
                while (batch.next())
                {
                    assertEquals(Defect.NONE, Entry.check(batch.frame(), 0, batch.frameLength()));
                }
            }
        }
    }

    @Test
    void shouldExpandToTheBytesOfSingleFrames()
    {
        final int[] lengths = {3, 0, 5_000, 1};
        final UnsafeBuffer payloads = new UnsafeBuffer(SampleMessages.bytes(6_000));
        builder.begin(true).marketId(1).epoch(2).position(30).txid(20).committedTxid(5).hlc(0xFFFE).clientId(7).clientSequence(8);
        for (int i = 0; i < lengths.length; i++)
        {
            builder.add(payloads, i, lengths[i]);
        }
        final FrameBatch batch = builder.end();
        assertEquals(Defect.NONE, check(batch));
        assertEquals(5_004 + 4 * Entry.FRAME_BYTES_OFFSET, batch.expandedLength());

        for (int i = 0; i < lengths.length; i++)
        {
            final UnsafeBuffer single = new UnsafeBuffer(new byte[Entry.FRAME_BYTES_OFFSET + lengths[i]]);
            new WalFrameEncoder().wrapAndApplyHeader(single, 0, new MessageHeaderEncoder())
                .marketId(1).epoch(2).position(30L + i).txid(20L + i).committedTxid(5).hlc(0xFFFEL + i)
                .clientId(7).clientSequence(8L + i).putBytes(payloads, i, lengths[i]);
            crc.seal(single, 0, single.capacity());

            assertTrue(batch.next());
            assertEquals(single, new UnsafeBuffer(batch.frame(), 0, batch.frameLength()));
            assertEquals(crc.compute(payloads, i, lengths[i]), batch.payloadCrc());
        }
        assertFalse(batch.next());
    }

    private static Defect check(final FrameBatch batch)
    {
        return FrameBatch.check(batch.buffer(), batch.offset(), batch.length());
    }
}
