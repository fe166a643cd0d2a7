package io.belay.redis.streams;

import io.belay.fanout.BelayReader;
import io.belay.fanout.CommittedFrame;
import io.belay.fanout.FrameHandler;
import io.belay.fanout.ReadPosition;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Reads one market from a txid on. Only frames that are known to be committed may be asked for. Not thread-safe. */
final class JournalCursor implements AutoCloseable
{
    private static final int POLL_FRAMES_MAX = 256;
    private static final int POLL_BYTES = 256 << 10;
    private static final long WAIT_NS = TimeUnit.MILLISECONDS.toNanos(2);

    /** A reader that is behind pauses whenever a wait finds no frame, so the frames of other markets are skipped by polling. */
    private static final int POLLS_PER_WAIT = 1_000;

    final String market;

    /** The txid of the next entry. */
    long nextTxid;

    /** The id of the entry before it, or {@link Long#MAX_VALUE} if that has not been read. */
    long previousId = Long.MAX_VALUE;

    long lastUseNs;

    private final ReaderSource source;
    private final BelayReader reader;
    private final ArrayDeque<StreamEntry> ahead = new ArrayDeque<>();
    private final FrameHandler handler = this::onFrame;
    private int pollFrames = POLL_FRAMES_MAX / 16;

    /** @param txid 1 for the oldest frame that is retained. */
    JournalCursor(final ReaderSource source, final String market, final long txid)
    {
        this.source = source;
        this.market = market;
        nextTxid = txid;
        final ReadPosition start = 1 == txid ? ReadPosition.BEGINNING : ReadPosition.before(txid);
        reader = source.open((context) -> context.markets(market).polled(true).positions(Map.of(market, start)));
    }

    private void onFrame(final CommittedFrame frame)
    {
        final StreamEntry entry = new StreamEntry(frame);
        ahead.add(entry);
        pollFrames = Math.max(1, Math.min(POLL_FRAMES_MAX, POLL_BYTES / entry.memoryBytes()));
    }

    /** Returns the next entry without consuming it, or null if the journal ends here and that is allowed. */
    StreamEntry peek(final BooleanSupplier isOverdue, final boolean mayEnd)
    {
        for (int polls = 1; ahead.isEmpty(); polls++)
        {
            final boolean shouldWait = !mayEnd && reader.isCaughtUp();
            if (0 == reader.await(handler, pollFrames, shouldWait || 0 == polls % POLLS_PER_WAIT ? WAIT_NS : 0))
            {
                final boolean isStale = source.shouldReopen(reader);
                if (mayEnd && !isStale && reader.isCaughtUp())
                {
                    return null;
                }

                if (isStale || isOverdue.getAsBoolean() || reader.nodeName().isEmpty())
                {
                    throw new UnavailableException("market '" + market + "' was not read in time: check 'belay status'");
                }
            }
        }

        nextTxid = ahead.peek().txid;
        return ahead.peek();
    }

    /** Consumes the entry that {@link #peek} has returned. */
    void skip()
    {
        previousId = ahead.remove().id;
        nextTxid++;
    }

    @Override
    public void close()
    {
        reader.close();
    }
}
