package io.belay.fanout;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

import io.belay.sbe.wal.MessageHeaderEncoder;
import io.belay.sbe.wal.SupersededEncoder;
import io.belay.wire.FrameBatch;
import io.belay.wire.FrameBatchBuilder;
import io.belay.wire.MarketId;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A reader that is given whole batches behaves exactly like one that is given their frames. */
class StoredBatchReadTest
{
    private static final String MARKET = "BTC-USD";

    private static final class Reader
    {
        private final FollowedMarket market = new FollowedMarket(MARKET, MarketId.of(MARKET), false);
        private final CommittedFrame view = new CommittedFrame();

        List<Object> poll(final long committed, final int limit, final long refusedTxid)
        {
            final List<Object> seen = new ArrayList<>();
            market.sampleWatermarks(committed, 0, 0);
            market.applyWatermarks();
            seen.add(market.deliver((frame) ->
            {
                assertTrue(frame.position() <= committed);
                assertEquals(77, frame.clientId());
                assertEquals(500 + frame.txid(), frame.clientSequence());
                assertEquals(hex(frame.entry(), 0, frame.offset()), hex(frame.buffer(), 0, frame.offset()), "the header");
                assertEquals(
                    hex(frame.buffer(), frame.offset(), frame.length()), hex(frame.payload(), 0, frame.payload().capacity()));
                seen.add(List.of(frame.marketId(), frame.epoch(), frame.position(), frame.txid(), frame.lastTxid(), frame.hlc(),
                    frame.clientId(), frame.clientSequence(),
                    hex(frame.buffer(), frame.offset(), frame.length()), hex(frame.entry(), 0, frame.entry().capacity())));
                if (refusedTxid == frame.txid())
                {
                    frame.refuse();
                }
            }, view, limit));
            seen.add(market.position());
            seen.add(market.isWaiting());

            return seen;
        }

        private static String hex(final DirectBuffer buffer, final int offset, final int length)
        {
            final byte[] bytes = new byte[length];
            buffer.getBytes(offset, bytes);

            return BitUtil.toHex(bytes);
        }
    }

    private final Reader ofBatches = new Reader();
    private final Reader ofFrames = new Reader();
    private final FrameBatchBuilder builder = new FrameBatchBuilder();
    private long epoch = 1;
    private long last;
    private long committed;

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 7, 20})
    void shouldStartCommitRefuseAndSupersedeInsideBatches(final int start)
    {
        final SplittableRandom random = new SplittableRandom(start);
        final ReadPosition from = 0 == start ? ReadPosition.BEGINNING : new ReadPosition(epoch, start, start, 1_000L + start);
        ofBatches.market.begin(from);
        ofFrames.market.begin(from);
        append(20, random);
        committed = start;
        for (int step = 0; step < 3_000; step++)
        {
            switch (random.nextInt(8))
            {
                case 0, 1 -> append(1 + random.nextInt(20), random);
                case 2 -> supersedeAfter(random.nextLong(committed, last + 1));
                case 3, 4 -> committed = random.nextLong(committed, last + 1);
                default -> compare(1 + random.nextInt(30), committed - random.nextInt(30));
            }
        }

        committed = last;
        compare(Integer.MAX_VALUE, 0);
        assertEquals(last, ofBatches.market.position().txid());
    }

    private void compare(final int limit, final long refusedTxid)
    {
        assertEquals(ofFrames.poll(committed, limit, refusedTxid), ofBatches.poll(committed, limit, refusedTxid));
    }

    private void append(final int count, final SplittableRandom random)
    {
        builder.begin(true).marketId(MarketId.of(MARKET)).epoch(epoch).position(last + 1).txid(last + 1)
            .committedTxid(committed).hlc(1_001 + last).clientId(77).clientSequence(last + 501);
        for (int i = 0; i < count; i++)
        {
            final byte[] payload = new byte[random.nextInt(100)];
            random.nextBytes(payload);
            builder.add(new UnsafeBuffer(payload), 0, payload.length);
        }

        last += count;
        final FrameBatch batch = builder.end();
        ofBatches.market.onBatch(batch);
        batch.rewind();
        while (batch.next())
        {
            ofFrames.market.onEntry(batch.frame(), 0, batch.frameLength());
        }
    }

    private void supersedeAfter(final long position)
    {
        last = position;
        final UnsafeBuffer entry = new UnsafeBuffer(new byte[256]);
        new SupersededEncoder().wrapAndApplyHeader(entry, 0, new MessageHeaderEncoder()).epoch(++epoch).position(last + 1);
        ofBatches.market.onEntry(entry, 0, entry.capacity());
        ofFrames.market.onEntry(entry, 0, entry.capacity());
    }
}
