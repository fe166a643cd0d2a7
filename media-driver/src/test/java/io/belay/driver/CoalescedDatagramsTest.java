package io.belay.driver;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

import io.aeron.protocol.DataHeaderFlyweight;
import io.belay.driver.seal.Datagram;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import static io.aeron.protocol.HeaderFlyweight.HDR_TYPE_DATA;
import static io.aeron.protocol.HeaderFlyweight.HDR_TYPE_PAD;
import static io.aeron.protocol.HeaderFlyweight.HDR_TYPE_RTTM;
import static io.aeron.protocol.HeaderFlyweight.HDR_TYPE_SETUP;
import static io.aeron.protocol.HeaderFlyweight.VERSION_FIELD_OFFSET;
import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class CoalescedDatagramsTest
{
    private final byte[] bytes = new byte[1024];
    private int limit;

    CoalescedDatagramsTest()
    {
        add(HDR_TYPE_DATA, 50, 64).termOffset(0);
        add(HDR_TYPE_DATA, 64, 64).termOffset(64);
        add(HDR_TYPE_DATA, 64, 64).termOffset(192);
        add(HDR_TYPE_DATA, 64, 64).termOffset(256).sessionId(1);
        add(HDR_TYPE_DATA, 64, 64).termOffset(320).sessionId(1).streamId(1);
        add(HDR_TYPE_DATA, 64, 64).termOffset(0).termId(1);
        add(HDR_TYPE_DATA, 64, 64).termOffset(64);
        add(HDR_TYPE_DATA, 0, 32).termOffset(128);
        add(HDR_TYPE_PAD, 96, 32).termOffset(128);
        add(HDR_TYPE_RTTM, 40, 40);
        add(HDR_TYPE_SETUP, 40, 40);
        for (final long session : new long[]{Long.MAX_VALUE, Long.MAX_VALUE, Long.MIN_VALUE})
        {
            final DataHeaderFlyweight encrypted = add(0, 0, 80);
            encrypted.putByte(VERSION_FIELD_OFFSET, (byte)0x81);
            encrypted.putLong(Datagram.SENDER_SESSION_OFFSET, session, LITTLE_ENDIAN);
        }
    }

    private DataHeaderFlyweight add(final int type, final int frameLength, final int wireLength)
    {
        final DataHeaderFlyweight header = new DataHeaderFlyweight(new UnsafeBuffer(bytes, limit, wireLength));
        header.headerType(type).frameLength(frameLength);
        limit += wireLength;

        return header;
    }

    private static List<Integer> split(final byte[] input, final int end)
    {
        final List<Integer> lengths = new ArrayList<>();
        int offset = 0;
        while (offset < end)
        {
            final int length = CoalescedDatagrams.firstLength(new UnsafeBuffer(input, offset, end - offset), end - offset, true);
            assertTrue(length > 0 && length <= end - offset);
            lengths.add(length);
            offset += length;
        }

        return lengths;
    }

    @Test
    void shouldAdvanceAndStayWithinCorruptOrTruncatedInput()
    {
        final Random random = new Random(1);
        final int[] values = {0, 1, -1, 31, 33, 0x81, 1 << 16, Integer.MAX_VALUE, Integer.MIN_VALUE};
        for (int i = 0; i < 20_000; i++)
        {
            final UnsafeBuffer input = new UnsafeBuffer(bytes.clone());
            for (int j = 0; j < 8; j++)
            {
                input.putInt(random.nextInt(limit) & -4, j < 2 ? random.nextInt() : values[random.nextInt(values.length)]);
            }

            split(input.byteArray(), random.nextInt(limit + 1));
        }
    }

    @Test
    void shouldJoinOnlyAdjacentDataOfOneTermAndSplitAcrossAKeyRotation()
    {
        assertEquals(List.of(128, 64, 64, 64, 64, 64, 32, 32, 40, 40, 80, 80, 80), split(bytes, limit));
    }
}
