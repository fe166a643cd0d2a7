package io.belay.kv.serve;

import io.belay.clock.Hlc;
import io.belay.kv.state.ShardState;

import java.util.stream.Stream;

import static java.lang.System.Logger.Level.WARNING;

/** Judges the fill level, the history and the clock of a store, for status messages and for the log. */
final class StoreHealth
{
    /** The fill level at which a warning is logged, and the level below which the warning is rearmed. */
    private static final int FULL_PERCENT = 90;
    private static final int REARM_PERCENT = 75;
    /** Timestamps are up to 3 s ahead after every failover, which is normal. */
    private static final long AHEAD_MS_MAX = 10_000;

    private final StoreConfig config;
    private final ShardState state;
    private final TtlClockEstimate time;
    private final System.Logger logger;
    private boolean isFullLogged;
    private boolean isShortenedLogged;
    private long loggedForeignCount;

    StoreHealth(final StoreConfig config, final ShardState state, final TtlClockEstimate time, final System.Logger logger)
    {
        this.config = config;
        this.state = state;
        this.time = time;
        this.logger = logger;
        loggedForeignCount = state.foreignCount();
    }

    /** Logs the conditions that have arisen since the last call. */
    void logChanges(final boolean isReady)
    {
        if (state.foreignCount() > 2 * loggedForeignCount) // Log at exponentially growing intervals.
        {
            loggedForeignCount = state.foreignCount();
            logger.log(WARNING,
                "skipping frames that are not store commands, " + loggedForeignCount + " so far: another program is " +
                "appending to market '" + config.market() + "'");
        }

        final boolean wasFull = isFullLogged;
        isFullLogged = isReady && isFilled(wasFull ? REARM_PERCENT : FULL_PERCENT);
        if (isFullLogged && !wasFull)
        {
            logger.log(WARNING, describeFullness());
        }

        final boolean wasShortened = isShortenedLogged;
        isShortenedLogged = isReady && effectiveHistoryMs() < historyMs();
        if (isShortenedLogged && !wasShortened)
        {
            logger.log(WARNING,
                "has shortened its history to " + effectiveHistoryMs() / 1000 + " s to free space for writes. Reads " +
                "of the past, watches, pins and resends reach back only that far: raise belay.kv." + config.name() +
                ".size if they need more");
        }
    }

    long historyMs()
    {
        return Hlc.millis(config.historySpan());
    }

    long effectiveHistoryMs()
    {
        return state.isUpgraded() ? Math.min(historyMs(), time.ageMs(state.shortenedTo())) : historyMs();
    }

    long clockAheadMs()
    {
        return Hlc.millis(Math.max(0, state.clock() - time.wallClock()));
    }

    /** Returns the problems of a replica that is ready, each beginning with a verb; empty strings stand for none. */
    Stream<String> describeProblems(final boolean isLeftBehind)
    {
        return Stream.of(
            state.capacity() > config.capacity() ?
                "has a smaller file than the owner's replica: raise belay.kv." + config.name() + ".size" : "",
            isFilled(FULL_PERCENT) ? describeFullness() : "",
            clockAheadMs() > AHEAD_MS_MAX ? describeClock() : "",
            isLeftBehind ? "is more than a minute behind another shard, and its owner does not raise its timestamps, so work " +
            "across shards fails: check that all nodes run this version, reach each other, and have the same belay.kv." +
            config.name() + ".markets" : "");
    }

    private boolean isFilled(final int percent)
    {
        return 0 != state.capacity() && state.liveBytes() >= state.capacity() / 100 * percent;
    }

    private String describeFullness()
    {
        final String size = "raise belay.kv." + config.name() + ".size";

        return "is " + 100 * state.liveBytes() / state.capacity() + " % full. " + (state.isUpgraded() ?
            "At 100 % it rejects writes that add or enlarge keys: delete keys, or " + size :
            "It rejects puts that do not fit, and in format 3 its history counts too: run 'belay kv upgrade', compact it, or " +
            size);
    }

    private String describeClock()
    {
        return "has timestamps " + clockAheadMs() / 1000 + " s ahead of its machine's clock: a clock is wrong or was set back. " +
            (state.isUpgraded() ? "Keys still expire, but reads and rebuilds by wall-clock time miss recent writes" :
            "No key expires until the clock has caught up, or the store is upgraded with 'belay kv upgrade'");
    }
}
