package io.belay.runner;

import io.belay.client.BelayException;
import io.belay.client.Market;
import io.belay.client.Outcome;
import io.belay.client.OutcomeHandler;
import io.belay.client.RefusalCode;
import io.belay.client.log.MarketConnection;
import io.belay.runner.internal.OutputIds;
import io.belay.wire.MarketId;

import java.util.concurrent.TimeUnit;

import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;

/**
 * Appends the state machine's outputs to the output market, exactly once and in order. Every primary uses the same client id, and
 * an output's number is its client sequence, so the market deduplicates what an earlier primary has appended.
 * <p>
 * A new connection retries one output at a time. Only when it has appended one itself, which fences the earlier connections, does
 * it pipeline. An output is therefore never sent before its predecessor is durable or is ahead of it in the same stream.
 */
final class OutputWriter implements AutoCloseable
{
    /** The maximum number of appends in flight, of any primary. It is half of what a market's deduplication table keeps. */
    static final int WINDOW = 1024;

    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long RETRY_NS_MAX = TimeUnit.SECONDS.toNanos(5);
    private static final long STALLED_NS = TimeUnit.SECONDS.toNanos(5);

    private final RecordQueue outputs;
    private final MarketConnection connection;
    private final String marketName;
    private final System.Logger logger;
    private final OutcomeHandler onOutcome = this::onOutcome;
    /** The last output that an earlier primary can have published. */
    private final long lastInherited;
    /** Whether the previous primary had another output market, which keeps the earlier outputs. */
    private final boolean isNewMarket;
    private boolean hasConnected;
    private boolean needsRestart;
    private Market market;
    /** The first sequence that the market did not have when the connection was opened. */
    private long firstUnused;
    private long stored;
    private long sent;
    private boolean hasFencedOthers;
    private boolean isRetrying;
    private boolean hasFailed;
    private long resumeNs;
    private long retryNs = RETRY_NS;
    private long progressNs;
    private String lastError = "";
    private String problem = "";
    private String loss = "";
    /** A loss that the current connection has shown. A deposed owner can show one too, but it stores nothing. */
    private String suspectedLoss = "";

    OutputWriter(
        final ReplicatedState state,
        final MarketConnection connection,
        final String marketName,
        final System.Logger logger,
        final long nowNs)
    {
        outputs = state.outputs;
        this.connection = connection;
        this.marketName = marketName;
        this.logger = logger;
        lastInherited = outputs.last();
        stored = outputs.first() - 1;
        isNewMarket = 0 != state.outputMarketId && MarketId.of(marketName) != state.outputMarketId;
        outputs.discardUpTo(isNewMarket ? stored : 0);
        resumeNs = nowNs;
        progressNs = nowNs;
    }

    /** Returns the client id of a state machine's outputs. */
    static long clientId(final String market, final long outputsId)
    {
        return OutputIds.clientId(market, outputsId);
    }

    /** Returns the number of outputs that are known to be durable. */
    long stored()
    {
        return stored;
    }

    /**
     * Returns whether the output market has outputs that this log has not produced, because an operator has accepted the loss of
     * their commands. New outputs would be taken for their duplicates, so they need a new client id. A deposed primary can come
     * to the same conclusion, but its ticks are ignored.
     */
    boolean needsRestart()
    {
        return needsRestart;
    }

    /** Returns whether outputs are waiting for the outcome of an earlier one, for which no wake-up signal comes. */
    boolean isWaitingForOutcome()
    {
        return null != market && sent > stored && sent < outputs.last() && problem.isEmpty();
    }

    /** Returns whether the market is known to have all outputs that the log records as stored. */
    boolean hasCheckedMarket()
    {
        return hasConnected && stored >= outputs.first() - 1;
    }

    /** Returns why outputs have not been stored for some seconds, or that some are lost, or an empty string. */
    String problem()
    {
        return problem.isEmpty() ? loss : problem;
    }

    void doWork(final long nowNs)
    {
        final long before = stored;
        connection.pollOutcomes(onOutcome);
        try
        {
            if (!hasFailed && !needsRestart && nowNs - resumeNs >= 0 && isConnected())
            {
                send();
            }
        }
        catch (final BelayException | IllegalArgumentException ex)
        {
            lastError = ex.getMessage();
            hasFailed = true;
        }

        if (hasFailed)
        {
            close();
            hasFailed = false;
            resumeNs = nowNs + retryNs;
            retryNs = Math.min(RETRY_NS_MAX, 2 * retryNs); // Each connection costs the node a session and its buffers.
        }

        if (stored > before || stored >= outputs.last())
        {
            progressNs = nowNs;
            problem = "";
            lastError = "";
            retryNs = stored > before ? RETRY_NS : retryNs;
        }
        else if (nowNs - progressNs >= STALLED_NS)
        {
            progressNs = nowNs;
            problem = "cannot append its outputs to market '" + marketName + "': " + (!lastError.isEmpty() ? lastError :
                !connection.lastError().isEmpty() ? connection.lastError() : "the market does not respond; check 'belay status'");
        }
    }

    private boolean isConnected()
    {
        final Market current = connection.market();
        if (null == current || current == market)
        {
            return null != current;
        }

        firstUnused = current.nextSequence();
        if (Market.TRY_LATER == firstUnused)
        {
            return false;
        }

        needsRestart = !hasConnected && firstUnused - 1 > lastInherited;
        if (needsRestart)
        {
            stored = lastInherited;
            return false;
        }

        suspectedLoss = "";
        if (firstUnused <= stored || stored < outputs.oldestKept() - 1)
        {
            rewind();
        }

        hasConnected = true;

        // The last sequence was sent only after the one that is a whole window earlier had become durable.
        stored = Math.max(stored, firstUnused - 1 - WINDOW);
        sent = stored;
        hasFencedOthers = false;
        isRetrying = false;
        market = current;

        return true;
    }

    /** Goes back to the first output that the market lacks. If a deposed owner has misled it, the retries are deduplicated. */
    private void rewind()
    {
        final long firstKept = outputs.oldestKept();
        if (firstUnused < firstKept && !isNewMarket)
        {
            suspectedLoss = "cannot publish outputs " + firstUnused + " to " + (firstKept - 1) + " again, which market '" +
                marketName + "' has lost, and continues after them. See the runbook state-machine.md";
            loss = hasConnected ? loss : suspectedLoss;
        }

        final long first = Math.max(firstUnused, firstKept);
        if (first <= stored)
        {
            logger.log(INFO, "publishes outputs " + first + " to " + stored + " again, because market '" + marketName +
                "' lacks them");
        }

        stored = first - 1;
    }

    private void send()
    {
        hasFailed = sent < outputs.oldestKept() - 1;
        while (sent < outputs.last() && !isRetrying && !hasFailed)
        {
            final long next = sent + 1;
            final boolean isPipelined = hasFencedOthers && next == market.nextSequence();
            if (!isPipelined && sent > stored)
            {
                break;
            }

            final int offset = outputs.offset(next);
            final int length = outputs.length(next);
            if (Market.TRY_LATER == (isPipelined ?
                market.append(outputs.buffer(), offset, length) : market.retry(next, outputs.buffer(), offset, length)))
            {
                break;
            }

            sent = next;
            isRetrying = !isPipelined;
        }

        connection.flush();
    }

    private void onOutcome(final Outcome outcome)
    {
        final long sequence = outcome.clientSequence();
        final boolean isOtherContent = RefusalCode.OTHER_CONTENT == outcome.code();
        final boolean isStored = outcome.isDurable() ||
            (sequence < firstUnused && (isOtherContent || RefusalCode.TOO_OLD == outcome.code()));
        if (!isStored || sequence != stored + 1)
        {
            lastError = hasFailed || null == market ? lastError : "an append has ended with " + outcome;
            hasFailed = true;
            return;
        }

        if (isOtherContent)
        {
            logger.log(WARNING, "has found that an earlier primary stored other bytes as output " + sequence + " in market '" +
                marketName + "'. The state machine is not deterministic");
        }

        stored = sequence;
        isRetrying = false;
        hasFencedOthers |= outcome.isDurable() && !outcome.isRepeated();
        loss = suspectedLoss.isEmpty() || outcome.isRepeated() || !outcome.isDurable() ? loss : suspectedLoss;
        suspectedLoss = "";
    }

    @Override
    public void close()
    {
        market = null;
        connection.close();
    }
}
