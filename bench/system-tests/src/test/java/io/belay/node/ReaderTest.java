package io.belay.node;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Cluster.BTC;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

import io.belay.client.Market;
import io.belay.client.Outcome;
import io.belay.fanout.BelayReader;
import io.belay.fanout.CommittedFrame;
import io.belay.fanout.ReaderException;
import io.belay.fixture.Cluster;
import io.belay.fixture.SharedCluster;
import io.belay.transport.Await;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Local readers of real nodes. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ReaderTest
{
    private static final int LONG_FRAME = 900_000;

    @RegisterExtension
    final SharedCluster shared = new SharedCluster();

    private Cluster cluster;
    private String marketName;
    private Market market;
    private long appended;
    private final List<Long> txids = new ArrayList<>();

    @BeforeEach
    void start()
    {
        use(shared.cluster(), shared.newMarket());
    }

    private void use(final Cluster running, final String name)
    {
        cluster = running;
        marketName = name;
        market = cluster.connect(ALPHA).market(name);
    }

    private BelayReader.Context context()
    {
        return cluster.machine().readerContext().markets(marketName);
    }

    /** Appends frames whose last byte is their txid. */
    private void append(final int count, final int length)
    {
        for (int i = 0; i < count; i++)
        {
            final UnsafeBuffer buffer = new UnsafeBuffer(new byte[length]);
            buffer.putByte(length - 1, (byte)(appended + 1));
            final Outcome outcome = market.appendAndAwait(buffer, 0, length);
            assertTrue(outcome.isDurable(), outcome::toString);
            appended = outcome.txid();
        }
    }

    private void take(final CommittedFrame frame)
    {
        assertEquals((byte)frame.txid(), frame.buffer().getByte(frame.offset() + frame.length() - 1));
        txids.add(frame.txid());
    }

    private void readTo(final BelayReader reader, final long txid)
    {
        Await.until("txid " + txid, () ->
        {
            reader.await(this::take, 10, 1_000_000);

            return !txids.isEmpty() && txids.get(txids.size() - 1) >= txid;
        }, () -> txids + " at " + reader.nodeName());
    }

    private static List<Long> upTo(final long txid)
    {
        return LongStream.rangeClosed(1, txid).boxed().toList();
    }

    @Test
    void shouldRejectUnknownMarket()
    {
        final ReaderException ex = assertThrows(
            ReaderException.class, () -> BelayReader.connect(context().markets("ETH-USD")));
        assertEquals(ReaderException.Code.UNKNOWN_MARKET, ex.code(), ex::getMessage);
    }

    @Test
    void shouldReadEachFrameOnceEvenAfterRingBufferOverrun()
    {
        append(5, 100);
        try (BelayReader reader = BelayReader.connect(context()))
        {
            readTo(reader, 5);
            append(5, 100);
            readTo(reader, 10);
            append(12, LONG_FRAME);
            append(3, 100);
            readTo(reader, 25);
        }

        assertEquals(upTo(25), txids);
    }

    @Test
    void shouldReadCommittedFramesAtStandby()
    {
        append(5, 100);
        try (BelayReader reader = BelayReader.connect(context().node(BETA)))
        {
            readTo(reader, 5);
            append(5, 100);
            readTo(reader, 10);
        }

        assertEquals(upTo(10), txids);
    }

    @Test
    void shouldResumeAfterNodeRestart(@TempDir final Path directory)
    {
        use(shared.cluster().closeLater(Cluster.withDriver(directory)).startNodes(), BTC);
        append(5, 100);
        try (BelayReader reader = BelayReader.connect(context().node(ALPHA)))
        {
            readTo(reader, 5);
            cluster.alpha().close();
            cluster.start(ALPHA);
            append(5, 100);
            readTo(reader, 10);
        }

        assertEquals(upTo(10), txids);
    }

    @Test
    void shouldResumeFromSavedPositionAtAnotherNode()
    {
        append(5, 100);
        final BelayReader.Context next;
        try (BelayReader reader = BelayReader.connect(context().node(ALPHA)))
        {
            readTo(reader, 5);
            next = context().node(BETA).positions(reader.positions());
        }

        append(5, 100);
        try (BelayReader reader = BelayReader.connect(next))
        {
            readTo(reader, 10);
        }

        assertEquals(upTo(10), txids);
    }
}
