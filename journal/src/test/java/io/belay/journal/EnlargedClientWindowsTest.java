package io.belay.journal;

import io.belay.wire.FrameBatch;
import io.belay.wire.FrameBatchBuilder;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Arrays;
import java.util.SplittableRandom;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The deduplication table of a market whose owner has declared large windows. */
class EnlargedClientWindowsTest
{
    private static final long CLIENT = 7;

    private final ClientWindowsCodec codec = new ClientWindowsCodec();
    private long txid;

    @Test
    void shouldBoundTheLimitsAndNeverLowerThem()
    {
        final DeduplicationLimits largest = DeduplicationLimits.DEFAULT.covering(-1);

        assertEquals(table(65_536, 1 << 20).limits(), largest);
        assertEquals(largest, largest.covering(4_096));
    }

    @Test
    void shouldRejectOrDecodeACorruptExtension()
    {
        final ClientWindows table = table(8_192, 8_192);
        append(table, CLIENT, 1, 4_100);
        final byte[] bytes = encode(table);
        final int offset = ClientWindowsCodec.MARKET_LENGTH;
        final SplittableRandom random = new SplittableRandom(70);
        int rejected = 0;
        for (int round = 0; round < 300; round++)
        {
            final UnsafeBuffer buffer = new UnsafeBuffer(bytes.clone());
            assertFalse(codec.decode(new ClientWindows(), buffer, offset, random.nextInt(bytes.length - offset)));
            buffer.putByte(offset + random.nextInt(60), (byte)random.nextInt());
            rejected += codec.decode(new ClientWindows(), buffer, offset, bytes.length - offset) ? 0 : 1;
        }

        assertTrue(rejected > 30, rejected + " rejected");
    }

    @ParameterizedTest
    @ValueSource(ints = {4_096, 16_384, 65_536})
    void shouldKeepEveryAppendInFlightThroughASnapshotAndASupersededTail(final int window)
    {
        final ClientWindows written = table(window, window);
        append(written, CLIENT, 1, 2 * window);
        final ClientWindows table = ClientWindowsCodec.decode(1, ClientWindowsCodec.encode(1, written));
        final long firstLost = window + window / 4L;
        table.supersedeFrom(firstLost, firstLost);

        assertEquals(written.limits(), table.limits());
        assertEquals(Remembered.TOO_OLD, table.find(CLIENT, window));
        for (long sequence = window + 1L; sequence <= 2L * window; sequence++)
        {
            assertEquals(sequence < firstLost ? Remembered.KNOWN : Remembered.NEW, table.find(CLIENT, sequence));
            assertEquals(Math.min(sequence, firstLost - 1), table.foundTxid());
        }
    }

    @Test
    void shouldKeepAnAppendThatIsFollowedByWholeWindowsOfLowerAndHigherSequences()
    {
        final int window = 65_536;
        final ClientWindows table = table(window, window);
        append(table, CLIENT, window, 1);
        append(table, CLIENT, 1, window - 1);
        append(table, CLIENT, window + 1, window - 1);
        final ClientWindows restarted = codec.decodeMarket(encode(table));

        assertEquals(Remembered.KNOWN, restarted.find(CLIENT, window));
        assertEquals(1, restarted.foundTxid());
        assertEquals(Remembered.KNOWN, restarted.find(CLIENT, 2 * window - 1));
        assertEquals(txid, restarted.foundTxid());
    }

    @Test
    void shouldKeepAWholeMarketWindowButLimitTheLengthInASnapshot()
    {
        final ClientWindows table = table(16_384, 131_072);
        for (int client = 1; client <= 8; client++)
        {
            append(table, client, 1, 16_384);
        }
        final byte[] head = ClientWindowsCodec.encode(1, table);

        assertEquals(Remembered.KNOWN, codec.decodeMarket(encode(table)).find(1, 1));
        assertTrue(head.length < 800_000, head.length + " bytes");
        assertEquals(Remembered.TOO_OLD, codec.decodeMarket(head).find(1, 1));
        assertEquals(Remembered.KNOWN, codec.decodeMarket(head).find(8, 1));
    }

    @Test
    void shouldNotGrowForAClientThatAppendsToManyMarkets()
    {
        final ClientWindows table = table(65_536, 65_536);
        for (long i = 1; i <= 10_000; i++)
        {
            append(table, CLIENT, 1_000 * i, 1);
        }

        assertEquals(ClientWindow.CAPACITY, table.frameCount());
    }

    @Test
    void shouldEndWithTheTableThatEarlierReleasesWouldHaveStored()
    {
        final ClientWindows enlarged = table(16_384, 16_384);
        final ClientWindows plain = new ClientWindows();
        append(enlarged, CLIENT, 1, 20_000);
        txid = 0;
        append(plain, CLIENT, 1, 20_000);
        final byte[] expected = encode(plain);
        final byte[] actual = encode(enlarged);
        final int afterEpochCount = ClientWindowsCodec.MARKET_LENGTH + 1;

        assertArrayEquals(Arrays.copyOfRange(expected, afterEpochCount, expected.length),
            Arrays.copyOfRange(actual, actual.length - expected.length + afterEpochCount, actual.length));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 8_192})
    void shouldGiveTheSameTableForBatchesAsForSingleFrames(final int window)
    {
        final SplittableRandom random = new SplittableRandom(70);
        final ClientWindows batched = table(window, window);
        final ClientWindows single = table(window, window);
        final FrameBatchBuilder builder = new FrameBatchBuilder();
        final UnsafeBuffer payload = new UnsafeBuffer(new byte[Integer.BYTES]);
        for (int round = 1; round <= 600; round++)
        {
            final long client = random.nextInt(round < 300 ? 3 : 30);
            final long first = single.lastSequence(client) + (0 == random.nextInt(8) ? random.nextInt(-500, 3_000) : 1);
            final long epoch = 1L + round / 70;
            builder.begin(true).epoch(epoch).txid(txid + 1).clientId(client).clientSequence(first);
            for (int i = random.nextInt(0 == round % 5 ? 5_000 : 4); i >= 0; i--)
            {
                payload.putInt(0, random.nextInt());
                builder.add(payload, 0, Integer.BYTES);
            }

            final FrameBatch batch = builder.end();
            while (batch.next())
            {
                single.onFrame(client, first + batch.index(), ++txid, epoch, batch.payloadCrc());
            }
            batched.onBatch(batch);

            assertEquals(single.frameCount(), batched.frameCount(), "round " + round);
            if (0 == round % 100)
            {
                assertArrayEquals(encode(single), encode(batched), "round " + round);
            }
        }
    }

    private static ClientWindows table(final int clientWindow, final long marketWindow)
    {
        final ClientWindows table = new ClientWindows();
        table.enlarge(table.limits().covering((marketWindow << Integer.SIZE) | clientWindow));

        return table;
    }

    private void append(final ClientWindows table, final long client, final long firstSequence, final int count)
    {
        for (int i = 0; i < count; i++)
        {
            table.onFrame(client, firstSequence + i, ++txid, 1, i);
        }
    }

    private byte[] encode(final ClientWindows table)
    {
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        final int length = codec.encodeMarket(buffer, 0, 1, table);

        return Arrays.copyOf(buffer.byteArray(), length);
    }
}
