package io.belay.fanout;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

import io.belay.wire.Entry;
import org.agrona.CloseHelper;

/**
 * Reopens a source when the position in a market is no longer available. That market restarts as {@link WhenGone} specifies, and
 * the others resume at their positions. A server needs no support for this, so it may be of an earlier version.
 */
final class JumpingFrames implements FrameSource
{
    private static final long NODE_LOOK_NS = 100_000_000L;

    private final BelayReader.Context context;
    private final Function<BelayReader.Context, FrameSource> opener;
    private final HandedFrames handed = new HandedFrames();
    private final FrameHandler onFrame = this::onFrame;
    /** The last known position in every market. An open source has more recent ones. */
    private final Map<String, ReadPosition> positions;
    /** For each market, the timestamp of the frame from which it was last reset. Used to detect an endless loop of resets. */
    private final Map<String, Long> jumpedHlcs = new HashMap<>();
    /** The markets without a delivered frame when retention overtook the reader. Only their first frame can reveal a gap. */
    private final Set<String> doubted = new HashSet<>();
    private FrameSource source;
    private ReaderException gone;
    /** The name reported between two sources; empty after a failed attempt to find the node. */
    private String nodeName = "";
    private boolean isInHandler;
    private long reconnectCount;

    JumpingFrames(final BelayReader.Context context, final Function<BelayReader.Context, FrameSource> opener)
    {
        this.context = context;
        this.opener = opener;
        positions = new TreeMap<>(context.positions);
        open();
        positions.keySet().retainAll(source.positions().keySet());
    }

    private void open()
    {
        while (null == source)
        {
            if (null != gone)
            {
                jump(gone.goneMarket());
            }

            try
            {
                source = opener.apply(new BelayReader.Context(context).positions(positions));
            }
            catch (final ReaderException ex)
            {
                if (!isGone(ex) || !positions.containsKey(ex.goneMarket()))
                {
                    throw ex;
                }

                gone = ex;
            }
        }
    }

    private static boolean isGone(final ReaderException ex)
    {
        return ReaderException.Code.RETIRED == ex.code() || ReaderException.Code.ANOTHER_HISTORY == ex.code();
    }

    private void jump(final String market)
    {
        final ReadPosition from = positions.get(market);
        final boolean isToOldest = WhenGone.OLDEST == context.whenGone;
        if (isToOldest && from.hlc() <= jumpedHlcs.getOrDefault(market, -1L))
        {
            throw new ReaderException(gone.code(), market, gone.getMessage() + ". Reading from the oldest frame has led to the " +
                "same gap again, so the reader stops: move it past this position, for example with 'belay readers move'", gone);
        }

        final ReadPosition to = isToOldest ? ReadPosition.BEGINNING : newest(market);
        // If the handler throws, the reset is reported again.
        context.jumpHandler.accept(new Jump(market, from, context.whenGone, gone.code()));
        positions.put(market, to);
        jumpedHlcs.put(market, from.hlc());
        context.jumped.add(market);
        doubted.remove(market);
        gone = null;
    }

    private ReadPosition newest(final String market)
    {
        try (FrameSource live = opener.apply(
            new BelayReader.Context(context).name("").archive(null).markets(market).positions(Map.of()).liveOnly(true)))
        {
            return live.positions().get(market);
        }
    }

    @Override
    public int poll(final FrameHandler handler, final int limit)
    {
        if (null == source)
        {
            reopen();
            return 0;
        }

        handed.begin(handler);
        isInHandler = false;
        try
        {
            source.poll(onFrame, limit);
        }
        catch (final ReaderException ex)
        {
            onRefusal(ex);
        }

        if (null != gone)
        {
            leave();
        }

        return handed.count();
    }

    private void leave()
    {
        nodeName = source.nodeName();
        close();
    }

    private void reopen()
    {
        try
        {
            open();
        }
        catch (final ReaderException ex)
        {
            if (!ex.isTransient()) // Otherwise keep waiting for a node, as every reader does.
            {
                throw ex;
            }

            nodeName = "";
        }
    }

    private void onFrame(final CommittedFrame frame)
    {
        if (!doubted.isEmpty() && doubted.remove(frame.market()) && Entry.txidBefore(frame.entry(), 0) > 0)
        {
            gone = ReaderException.of(ReaderException.Code.RETIRED, frame.market(), "has no txid 1 here any more");
        }

        if (null != gone)
        {
            frame.refuse();
            return;
        }

        isInHandler = true;
        handed.onFrame(frame);
        isInHandler = false;
    }

    /**
     * Handles an error from the source. If retention has deleted the file being read, the error names no market; the affected
     * markets then fail individually when the source is reopened.
     */
    private void onRefusal(final ReaderException refusal)
    {
        if (isInHandler || !isGone(refusal))
        {
            throw refusal;
        }

        if (positions().containsKey(refusal.goneMarket()))
        {
            gone = refusal;
        }
        else if (ReaderException.Code.RETIRED == refusal.code())
        {
            leave();
            positions.keySet().stream().filter((market) -> ReadPosition.BEGINNING.equals(positions.get(market)))
                .forEach(doubted::add);
        }
        else
        {
            throw refusal;
        }
    }

    @Override
    public void idle(final long leftNs)
    {
        if (null != source)
        {
            source.idle(leftNs);
        }
        else if (nodeName.isEmpty())
        {
            LockSupport.parkNanos(Math.min(leftNs, NODE_LOOK_NS));
        }
    }

    @Override
    public void reset()
    {
        if (null != source)
        {
            source.reset();
        }
    }

    @Override
    public boolean isBehind()
    {
        return null == source || source.isBehind();
    }

    @Override
    public Map<String, ReadPosition> positions()
    {
        positions.putAll(null == source ? Map.of() : source.positions());

        return new TreeMap<>(positions);
    }

    @Override
    public String nodeName()
    {
        return null == source ? nodeName : source.nodeName();
    }

    @Override
    public long reconnectCount()
    {
        return reconnectCount + (null == source ? 0 : source.reconnectCount());
    }

    @Override
    public void close()
    {
        positions();
        reconnectCount = reconnectCount();
        CloseHelper.close(source);
        source = null;
    }
}
