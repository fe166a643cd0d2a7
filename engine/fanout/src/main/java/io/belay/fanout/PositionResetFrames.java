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
final class PositionResetFrames implements FrameSource
{
    private static final long NODE_RETRY_NS = 100_000_000L;

    private final BelayReader.Context context;
    private final Function<BelayReader.Context, FrameSource> opener;
    private final DeliveryCounter counter = new DeliveryCounter();
    private final FrameHandler onFrame = this::onFrame;
    /** The last known position in every market. An open source has more recent ones. */
    private final Map<String, ReadPosition> positions;
    /** For each market, the timestamp of the frame from which it was last reset. Used to detect an endless loop of resets. */
    private final Map<String, Long> jumpedHlcs = new HashMap<>();
    /** The markets without a delivered frame when retention overtook the reader. Only their first frame can reveal a gap. */
    private final Set<String> possiblyTruncated = new HashSet<>();
    private FrameSource source;
    private ReaderException positionError;
    /** The name reported between two sources; empty after a failed attempt to find the node. */
    private String nodeName = "";
    private boolean isInHandler;
    private long reconnectCount;

    PositionResetFrames(final BelayReader.Context context, final Function<BelayReader.Context, FrameSource> opener)
    {
        this.context = context;
        this.opener = opener;
        positions = new TreeMap<>(context.positions);
        open();
        positions.keySet().retainAll(source.positions().keySet());
        context.isContinued = true;
    }

    private void open()
    {
        while (null == source)
        {
            if (null != positionError)
            {
                jump(positionError.affectedMarket());
            }

            try
            {
                source = opener.apply(new BelayReader.Context(context).positions(positions));
            }
            catch (final ReaderException ex)
            {
                if (!isPositionUnavailable(ex) || !positions.containsKey(ex.affectedMarket()))
                {
                    throw ex;
                }

                positionError = ex;
            }
        }
    }

    private static boolean isPositionUnavailable(final ReaderException ex)
    {
        return ReaderException.Code.RETIRED == ex.code() || ReaderException.Code.ANOTHER_HISTORY == ex.code();
    }

    private void jump(final String market)
    {
        final ReadPosition from = positions.get(market);
        final boolean isToOldest = WhenGone.OLDEST == context.whenGone;
        if (isToOldest && from.hlc() <= jumpedHlcs.getOrDefault(market, -1L))
        {
            throw new ReaderException(positionError.code(), market,
                positionError.getMessage() + ". Reading from the oldest frame has led to the " +
                "same gap again, so the reader stops: move it past this position, for example with 'belay readers move'",
                positionError);
        }

        final ReadPosition to = isToOldest ? ReadPosition.BEGINNING : newest(market);
        if (null == to)
        {
            positionError = null;
            return;
        }

        // If the handler throws, the reset is reported again.
        context.jumpHandler.accept(new Jump(market, from, context.whenGone, positionError.code()));
        positions.put(market, to);
        jumpedHlcs.put(market, from.hlc());
        context.jumped.add(market);
        possiblyTruncated.remove(market);
        positionError = null;
    }

    /** Returns the end of a market, or null if the market has been deleted. */
    private ReadPosition newest(final String market)
    {
        try (FrameSource live = opener.apply(
            new BelayReader.Context(context).name("").archive(null).markets(market).positions(Map.of()).liveOnly(true)))
        {
            return live.positions().get(market);
        }
        catch (final ReaderException ex)
        {
            if (context.changes.isDeleted(market))
            {
                return null;
            }

            throw ex;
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

        counter.begin(handler);
        isInHandler = false;
        try
        {
            source.poll(onFrame, limit);
        }
        catch (final ReaderException ex)
        {
            onSourceError(ex);
        }

        if (null != positionError)
        {
            closeSource();
        }

        return counter.count();
    }

    private void closeSource()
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
        if (!possiblyTruncated.isEmpty() && possiblyTruncated.remove(frame.market()) && Entry.txidBefore(frame.entry(), 0) > 0)
        {
            positionError = ReaderException.of(ReaderException.Code.RETIRED, frame.market(), "has no txid 1 here any more");
        }

        if (null != positionError)
        {
            frame.refuse();
            return;
        }

        isInHandler = true;
        counter.onFrame(frame);
        isInHandler = false;
    }

    /**
     * Handles an error from the source. If retention has deleted the file being read, the error names no market; the affected
     * markets then fail individually when the source is reopened.
     */
    private void onSourceError(final ReaderException error)
    {
        if (isInHandler || !isPositionUnavailable(error))
        {
            throw error;
        }

        if (positions().containsKey(error.affectedMarket()))
        {
            positionError = error;
        }
        else if (ReaderException.Code.RETIRED == error.code())
        {
            closeSource();
            positions.keySet().stream().filter((market) -> ReadPosition.BEGINNING.equals(positions.get(market)))
                .forEach(possiblyTruncated::add);
        }
        else
        {
            throw error;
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
            LockSupport.parkNanos(Math.min(leftNs, NODE_RETRY_NS));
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
    public boolean isAtHead()
    {
        return null != source && source.isAtHead();
    }

    @Override
    public boolean isStale()
    {
        return null != source && source.isStale();
    }

    @Override
    public long lagFrames()
    {
        return null == source ? BelayReader.UNKNOWN_LAG : source.lagFrames();
    }

    @Override
    public Map<String, ReadPosition> positions()
    {
        positions.putAll(null == source ? Map.of() : source.positions());
        positions.keySet().removeIf(context.changes::isDeleted);
        jumpedHlcs.keySet().removeIf(context.changes::isDeleted);
        possiblyTruncated.removeIf(context.changes::isDeleted);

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
