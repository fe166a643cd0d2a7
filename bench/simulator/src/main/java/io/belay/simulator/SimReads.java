package io.belay.simulator;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.belay.fanout.CommittedFrame;

/** Checks the frames delivered to one reader: each committed frame once, in order, and identical at every node. */
final class SimReads
{
    private final SimWorld world;
    private final String reader;
    private final Map<SimMarket, Map<Long, Long>> epochsByTxid = new HashMap<>();
    private final Map<String, Long> lastTxids = new HashMap<>();

    SimReads(final SimWorld world, final String reader)
    {
        this.world = world;
        this.reader = reader;
    }

    /** Resets the positions for a reader that restarts from the beginning. */
    void begin()
    {
        lastTxids.clear();
    }

    void onFrame(final CommittedFrame frame)
    {
        final SimMarket market = world.ledger().market(frame.marketId());
        world.leases().onObserved(frame.marketId(), frame.position());
        SimFollowers.checkDelivered(world, market, frame.txid(), reader);
        final Long last = lastTxids.put(frame.market(), frame.txid());
        Property.S17.check(null == last || last + 1 == frame.txid(),
            () -> reader + " gets txid " + frame.txid() + " of " + market + " after " + last);
        final Long before =
            epochsByTxid.computeIfAbsent(market, (key) -> new HashMap<>()).put(frame.txid(), frame.epoch());
        Property.S17.check(null == before || before == frame.epoch(),
            () -> reader + " gets a different frame than before for txid " + frame.txid() + " of " + market);
    }

    /** Checks, once all faults are healed, that the frames read match the history and that the rest can be read. */
    void check(final SimHistory history, final SimMarket market, final Runnable read)
    {
        final List<SimEntry> frames = history.frames(market);
        final long last = frames.isEmpty() ? 0 : frames.get(frames.size() - 1).txid;
        for (int i = 0; i < 4 * frames.size() + 10_000 && lastTxids.getOrDefault(market.definition.name(), 0L) < last; i++)
        {
            read.run();
        }

        Property.S17.check(last <= lastTxids.getOrDefault(market.definition.name(), 0L),
            () -> reader + " has reached txid " + lastTxids + " of " + market + ", whose last txid is " + last);
        epochsByTxid.getOrDefault(market, Map.of()).forEach((txid, epoch) ->
        {
            final SimEntry frame = history.frame(market, txid);
            Property.S17.check(null == frame || frame.epoch == epoch,
                () -> reader + " received txid " + txid + " of epoch " + epoch + ", but " + market + " contains " + frame);
        });
    }
}
