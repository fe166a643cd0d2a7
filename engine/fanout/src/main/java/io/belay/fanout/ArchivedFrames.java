package io.belay.fanout;

import java.nio.file.NoSuchFileException;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

import io.belay.support.thread.Interrupts;
import org.agrona.CloseHelper;

/**
 * Reads from a node, and falls back to an archive for the frames that the node has deleted. The archive is read to its end, and
 * then the node is tried again. The reader gets the RETIRED error only if the archive did not advance the market.
 */
final class ArchivedFrames implements FrameSource
{
    private static final String NAME = "archive";
    private static final long NODE_RETRY_NS = TimeUnit.MILLISECONDS.toNanos(100);
    /** How often the archive is opened at the same positions before a missing object is an error. */
    private static final int ATTEMPTS_MAX = 5;

    private final BelayReader.Context context;
    private final Function<BelayReader.Context, FrameSource> opener;
    /** The last known position in every market. An open node or archive source has more recent ones. */
    private final Map<String, ReadPosition> positions;
    private FrameSource node;
    private CommittedFrames archived;
    private ArchiveLog log;
    /** The position of each market when it last fell back to the archive. */
    private final Map<String, ReadPosition> fallbackPositions = new TreeMap<>();
    private final DeliveryCounter counter = new DeliveryCounter();
    private boolean hasOpenedNode;
    private long reconnectCount;
    /** The positions at which an object of the archive was last missing, and how often in a row. */
    private Map<String, ReadPosition> missingPositions;
    private int missingCount;

    ArchivedFrames(final BelayReader.Context context, final Function<BelayReader.Context, FrameSource> opener)
    {
        this.context = context;
        this.opener = opener;
        positions = new TreeMap<>(context.positions);
        positions.keySet().removeIf((market) -> !context.markets.isEmpty() && !context.markets.contains(market));
        openNode();
    }

    /** Opens the node. A node reports no gap to a reader without a position, so such markets start in the archive. */
    private void openNode()
    {
        try
        {
            node = opener.apply(new BelayReader.Context(context).positions(positions));
        }
        catch (final ReaderException ex)
        {
            onSourceError(ex);

            return;
        }

        final Map<String, ReadPosition> fresh = new TreeMap<>(node.positions());
        fresh.values().removeIf((position) -> hasOpenedNode || context.isLiveOnly || !ReadPosition.BEGINNING.equals(position));
        fresh.keySet().removeAll(context.jumped); // The archive would lead these markets back to the gap that they skipped.
        hasOpenedNode = true;
        context.isContinued = true;
        if (!fresh.isEmpty())
        {
            openArchive(fresh);
        }
    }

    /**
     * Falls back to the archive for the affected market, or rethrows the error. Other markets stay with the node, because the
     * archive may lack them and their progress would not help this market.
     */
    private void onSourceError(final ReaderException error)
    {
        final Map<String, ReadPosition> behindRetention = positions();
        behindRetention.keySet().removeIf((market) -> !error.market().isEmpty() && !error.market().equals(market));
        if (ReaderException.Code.RETIRED != error.code() || fallbackPositions.entrySet().containsAll(behindRetention.entrySet()))
        {
            throw error;
        }

        fallbackPositions.putAll(behindRetention);
        openArchive(behindRetention);
    }

    private void openArchive(final Map<String, ReadPosition> markets)
    {
        close();
        archived = new CommittedFrames(context.isWholeEntries);
        markets.forEach(archived::add);
        log = new ArchiveLog(context.archive, markets);
        archived.follow(log);
    }

    @Override
    public int poll(final FrameHandler handler, final int limit)
    {
        counter.begin(handler);
        if (null != archived)
        {
            return Interrupts.isPending() ? 0 : pollArchive(limit); // Reading the archive blocks.
        }

        try
        {
            if (null == node)
            {
                openNode();

                return 0;
            }

            return node.poll(counter, limit);
        }
        catch (final ReaderException ex)
        {
            if (null != node || !ex.isTransient()) // Otherwise keep waiting for a node, as every reader does.
            {
                onSourceError(ex);
            }

            return counter.count();
        }
    }

    private int pollArchive(final int limit)
    {
        try
        {
            final int count = archived.poll(counter, limit);
            if (log.isExhausted() && !archived.hasMore())
            {
                close();
            }

            return count;
        }
        catch (final ReaderException ex)
        {
            final boolean isRetried = ex.getCause() instanceof NoSuchFileException && countMissingObject() < ATTEMPTS_MAX;
            close(); // The next poll starts over from the current positions.
            fallbackPositions.clear();
            hasOpenedNode = false;
            if (isRetried || ReaderException.Code.INTERRUPTED == ex.code())
            {
                return counter.count();
            }

            throw ex;
        }
    }

    /** An object disappears when the archive's writer merges it into another, which the next listing shows. */
    private int countMissingObject()
    {
        final Map<String, ReadPosition> current = archived.positions();
        missingCount = current.equals(missingPositions) ? Math.min(missingCount + 1, ATTEMPTS_MAX) : 1;
        missingPositions = current;

        return missingCount;
    }

    @Override
    public void idle(final long leftNs)
    {
        if (null != node)
        {
            node.idle(leftNs);
        }
        else if (null == archived)
        {
            LockSupport.parkNanos(Math.min(leftNs, NODE_RETRY_NS));
        }
    }

    @Override
    public void reset()
    {
        if (null != node)
        {
            node.reset();
        }
    }

    @Override
    public boolean isBehind()
    {
        return null == node || node.isBehind();
    }

    @Override
    public boolean isAtHead()
    {
        return null != node && node.isAtHead();
    }

    @Override
    public boolean isStale()
    {
        return null != node && node.isStale();
    }

    @Override
    public long lagFrames()
    {
        return null == node ? BelayReader.UNKNOWN_LAG : node.lagFrames();
    }

    @Override
    public Map<String, ReadPosition> positions()
    {
        positions.putAll(null != node ? node.positions() : null != archived ? archived.positions() : Map.of());
        positions.keySet().removeIf(context.changes::isDeleted);
        fallbackPositions.keySet().removeIf(context.changes::isDeleted);

        return new TreeMap<>(positions);
    }

    @Override
    public String nodeName()
    {
        return null != node ? node.nodeName() : null != archived ? NAME : "";
    }

    @Override
    public long reconnectCount()
    {
        return reconnectCount + (null == node ? 0 : node.reconnectCount());
    }

    @Override
    public void close()
    {
        positions();
        reconnectCount = reconnectCount();
        CloseHelper.closeAll(node, log);
        node = null;
        archived = null;
        log = null;
    }
}
