package io.belay.site;

import io.belay.bench.audit.Frame;
import io.belay.bench.demo.ReferenceRun;
import io.belay.bench.flow.OrderEvent;
import io.belay.bench.matching.Trade;
import io.belay.fanout.BelayReader;
import io.belay.fanout.CommittedFrame;
import io.belay.fanout.FrameHandler;
import io.belay.fanout.ReadPosition;
import io.belay.wire.Crc32c;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Follows the workloads' markets from the office, and remembers every frame, because retention deletes them. */
final class RemoteReader extends ClientThread
{
    private static final long PAUSE_MS = 50;
    private static final int POLL_LIMIT = 4096;

    private final Site site;
    private final Map<String, List<Frame>> frames = new HashMap<>();
    private final List<Trade> trades = new ArrayList<>();
    private final List<String> feed = new ArrayList<>();
    private final List<Long> orderTimesMs = new ArrayList<>();
    private final FrameHandler orderTimes = ReferenceRun.timesInto(orderTimesMs);
    private final OrderEvent event = new OrderEvent();
    private final Crc32c crc = new Crc32c();
    private volatile Map<String, ReadPosition> positions;

    RemoteReader(final Site site, final Timeline timeline, final Map<String, ReadPosition> positions)
    {
        super("reader", timeline);
        this.site = site;
        this.positions = positions;
        SiteSetup.MARKETS.forEach((market) -> frames.put(market, new ArrayList<>()));
    }

    @Override
    void run() throws InterruptedException
    {
        try (BelayReader reader = BelayReader.connect(new BelayReader.Context()
            .from(String.join(",", site.addressesForClient(site.pair(), SiteSetup.READER_PORT))).link(site.link("read"))
            .markets(SiteSetup.MARKETS.toArray(String[]::new)).positions(positions)))
        {
            do
            {
                try
                {
                    reader.poll(this::onFrame, POLL_LIMIT);
                }
                finally
                {
                    positions = reader.positions();
                }
            }
            while (continuesAfter(PAUSE_MS));
        }
    }

    private synchronized void onFrame(final CommittedFrame frame)
    {
        final byte[] bytes = new byte[frame.length()];
        frame.payload().getBytes(0, bytes);
        final UnsafeBuffer payload = new UnsafeBuffer(bytes);
        frames.get(frame.market()).add(new Frame(frame.marketId(), frame.position(), frame.txid(), frame.epoch(), frame.hlc(),
            frame.clientId(), frame.clientSequence(), bytes.length < OrderEvent.LENGTH ? -1 : event.wrap(payload, 0).number(),
            crc.compute(payload, 0, bytes.length), 0));
        if (SiteSetup.TRADES.equals(frame.market()))
        {
            trades.add(Trade.decode(bytes));
        }
        else if (SiteSetup.ORDERS.equals(frame.market()) && frame.txid() == orderTimesMs.size() + 1L)
        {
            orderTimes.onFrame(frame);
        }

        else if (SiteSetup.FEED.equals(frame.market()))
        {
            feed.add(new String(bytes, UTF_8));
        }
    }

    Map<String, ReadPosition> positions()
    {
        return positions;
    }

    synchronized long count(final String market)
    {
        return frames.get(market).size();
    }

    synchronized List<Frame> frames(final String market)
    {
        return List.copyOf(frames.get(market));
    }

    /** Returns the engine's time at each frame of its log. Empty unless the reader has started at the first one. */
    synchronized List<Long> orderTimesMs()
    {
        return List.copyOf(orderTimesMs);
    }

    synchronized List<Trade> trades()
    {
        return List.copyOf(trades);
    }

    synchronized List<String> feed()
    {
        return List.copyOf(feed);
    }
}
