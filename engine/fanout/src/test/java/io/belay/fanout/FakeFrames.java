package io.belay.fanout;

import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/** A frame source that reads a {@link FakeLog} instead of a local node. */
final class FakeFrames implements FrameSource
{
    BooleanSupplier staleness = () -> false;

    private final CommittedFrames frames;
    private final FakeLog ownLog;

    FakeFrames(final FakeLog log, final String market, final BelayReader.Context wanted)
    {
        this(log, List.of(market), wanted);
    }

    FakeFrames(final FakeLog log, final List<String> markets, final BelayReader.Context wanted)
    {
        frames = new CommittedFrames(wanted.isWholeEntries);
        markets.forEach((market) -> frames.add(market, wanted.positions.getOrDefault(market, ReadPosition.BEGINNING)));
        ownLog = log.newReader();
        frames.follow(ownLog);
    }

    /** Adds a market, as if the node had restarted with one more. */
    void add(final String market)
    {
        frames.add(market, ReadPosition.BEGINNING);
    }

    @Override
    public int poll(final FrameHandler handler, final int limit)
    {
        return frames.poll(handler, limit);
    }

    @Override
    public void idle(final long leftNs)
    {
        throw new AssertionError("these tests must not wait");
    }

    @Override
    public boolean isBehind()
    {
        return false;
    }

    @Override
    public boolean isAtHead()
    {
        return ownLog.nextSequence() > ownLog.appendedSequence() && !frames.hasMore() && frames.isConfirmed();
    }

    @Override
    public boolean isStale()
    {
        return staleness.getAsBoolean();
    }

    @Override
    public long lagFrames()
    {
        return frames.lagFrames();
    }

    @Override
    public void reset()
    {
        // There is no idle state to reset.
    }

    @Override
    public Map<String, ReadPosition> positions()
    {
        return frames.positions();
    }

    @Override
    public String nodeName()
    {
        return "alpha";
    }

    @Override
    public long reconnectCount()
    {
        return 0;
    }

    @Override
    public void close()
    {
        // The log is shared.
    }
}
