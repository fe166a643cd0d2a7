package io.belay.bench.trade;

import java.util.BitSet;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.ObjLongConsumer;

import io.belay.bench.audit.AppendState;
import io.belay.bench.audit.History;
import io.belay.bench.book.Books;
import io.belay.bench.flow.OrderEvent;
import io.belay.client.BelayClient;
import io.belay.client.BelayException;
import io.belay.client.Market;
import io.belay.client.Outcome;
import io.belay.client.OutcomeHandler;
import io.belay.client.RefusalCode;
import io.belay.wire.Crc32c;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Appends order events until the harness instructs it, through the history, to stop. Each append is recorded in the history
 * before it is sent, and each outcome before it is acted on. An event is applied to the order books only once it has been
 * acknowledged.
 * <p>
 * If the node fails or stops owning a market, the process connects to the next node with the same client id. Before it sends new
 * appends, it retries every append with an UNKNOWN outcome, including those of an earlier process, with the original sequence
 * number until the outcome is known. Not thread-safe.
 */
final class TradingProcess implements OutcomeHandler
{
    private static final int BATCH_MAX = 64;
    /** How long to accept refusals before trying another node. The refusing node may be partitioned from the current owner. */
    private static final long REFUSED_NS_MAX = 500_000_000L;
    private static final long PAUSE_NS = 5_000_000L;
    private static final long BLOCKED_WAIT_NS = 1_000_000L;

    private final TraderConnector connector;
    private final List<String> names;
    private final Orders orders;
    private final History history;
    private final ObjLongConsumer<Outcome> listener;
    private final long burstNs;
    private final Books books;
    private final BitSet unconfirmedMarkets = new BitSet();
    private final UnsafeBuffer payload;
    private final OrderEvent event = new OrderEvent();
    private final Crc32c crc = new Crc32c();
    private UnresolvedAppends unresolved;
    private BelayClient client;
    private List<Market> markets;
    private long resentCount;
    private long pausedUntilNs = System.nanoTime();
    private long refusedSinceNs;
    private boolean shouldSwitchNode;
    private boolean hasRetried;
    private boolean hasBegun;
    private boolean isAheadOfSchedule;
    private Outcome refused;

    /**
     * Creates the process.
     *
     * @param connector   connects to the nodes.
     * @param names    the names of the markets.
     * @param orders   supplies the payloads.
     * @param history  the history to write to, which may contain the appends of an earlier process.
     * @param listener receives each acknowledgement, with the time from which its latency is measured.
     * @param burstNs  how long to sleep when idle; 0 to wake for the next outcome or event.
     */
    TradingProcess(
        final TraderConnector connector, final List<String> names, final Orders orders, final History history,
        final ObjLongConsumer<Outcome> listener, final long burstNs)
    {
        this.connector = connector;
        this.names = names;
        this.orders = orders;
        this.history = history;
        this.listener = listener;
        this.burstNs = burstNs;
        books = new Books(names);
        payload = new UnsafeBuffer(new byte[history.lengthMax()]);
        unconfirmedMarkets.set(0, 0 == history.count() ? names.size() : 0);
    }

    /**
     * Runs until instructed to exit, and returns null. Returns early with the outcome of an append that was refused in spite of
     * automatic retries.
     */
    Outcome run()
    {
        while (!isFinished())
        {
            try
            {
                connect();
                trade();
            }
            catch (final BelayException ex)
            {
                LockSupport.parkNanos(PAUSE_NS);
            }
            finally
            {
                disconnect();
            }

            connector.selectNextNode();
        }

        history.totals(new History.Totals(resentCount, books.stateHash(), books.orderCount()));

        return refused;
    }

    private boolean isFinished()
    {
        return null != refused || History.Instruction.END == history.instruction();
    }

    private void connect()
    {
        shouldSwitchNode = false;
        hasRetried = false;
        refusedSinceNs = 0;
        unresolved = new UnresolvedAppends(history);
        client = connector.connect(history, this);
        markets = names.stream().map(client::market).toList();
        history.connected();
    }

    private void disconnect()
    {
        if (null != client)
        {
            client.close(); // Closing delivers UNKNOWN outcomes for the appends in flight.
            resentCount += client.resentCount();
            client = null;
        }

        history.isIdle(unresolved.isEmpty());
    }

    private void trade()
    {
        while (client.isUsable() && !shouldSwitchNode && !isFinished())
        {
            int work = client.poll();
            isAheadOfSchedule = false;
            final History.Instruction instruction = history.instruction();
            final boolean isPaused = History.Instruction.REST == instruction || history.isLimitReached();
            history.isIdle(isPaused && unresolved.isEmpty());
            final long nowNs = System.nanoTime();
            if (!unresolved.isAnyUnknown() && hasRetried)
            {
                reopenMarkets();
            }
            else if (nowNs - pausedUntilNs >= 0)
            {
                work += unresolved.isAnyUnknown() ? retryUnknown() : isPaused ? 0 :
                    send(nowNs, History.Instruction.HURRY == instruction);
            }

            if (0 == work)
            {
                idle();
            }
        }
    }

    /**
     * Waits for work. With few CPUs the client blocks here, because a yield would give a JIT compiler thread a whole time slice.
     */
    private void idle()
    {
        if (0 != burstNs)
        {
            LockSupport.parkNanos(burstNs);
        }
        else
        {
            client.await(isAheadOfSchedule ? Math.min(orders.dueNs() - System.nanoTime(), PAUSE_NS) : BLOCKED_WAIT_NS);
        }
    }

    /** Retries the appends with an UNKNOWN outcome in their original order, and returns the number sent. */
    private int retryUnknown()
    {
        int sent = 0;
        for (int index = unresolved.nextUnknown(); index >= 0 && sent < BATCH_MAX; index = unresolved.nextUnknown())
        {
            final int length = history.copyPayload(index, payload);
            if (Market.TRY_LATER == markets.get(history.market(index)).retry(history.clientSequence(index), payload, 0, length))
            {
                break;
            }

            history.recordRetry(index);
            hasRetried = true;
            sent++;
        }

        return sent;
    }

    /**
     * Reopens the markets after retries. New sequence numbers must start after the highest one that the markets have stored,
     * which the retries may have raised.
     */
    private void reopenMarkets()
    {
        if (0 == client.inFlight())
        {
            names.forEach(client::market);
            hasRetried = false;
        }
    }

    /**
     * Sends the events that are due, and returns their number. Until every market has acknowledged an event, only one is in
     * flight at a time, because a market becomes live slightly after its nodes are ready. The schedule starts after that.
     */
    private int send(final long nowNs, final boolean isHurried)
    {
        int sent = 0;
        while (sent < BATCH_MAX && !history.isLimitReached() && !unresolved.isFull() &&
            (unconfirmedMarkets.isEmpty() || unresolved.isEmpty()))
        {
            isAheadOfSchedule = !orders.isDue(nowNs, isHurried || !hasBegun, isHurried);
            if (isAheadOfSchedule || !append(nowNs))
            {
                break;
            }

            sent++;
        }

        return sent;
    }

    private boolean append(final long nowNs)
    {
        final Market market = markets.get(orders.market());
        final int length = orders.length();
        // An append must be recorded in the history before it leaves. A claim is not sent until its commit, and a batched append
        // not until the next call to the client.
        final boolean isBatched = connector.isBatching() && client.inFlight() > 0;
        final boolean fitsClaim = length <= market.claimLengthMax();
        final long sequence = isBatched ? market.append(orders.bytes(), 0, length) : market.claim(fitsClaim ? length : 1);
        if (Market.TRY_LATER == sequence)
        {
            return false;
        }

        history.recordSend(sequence, orders.market(), orders.number(), crc.compute(orders.bytes(), 0, length),
            orders.latencyStartNs(nowNs), orders.bytes(), length);
        orders.sent();
        hasBegun = unconfirmedMarkets.isEmpty();
        if (!isBatched && fitsClaim)
        {
            market.buffer().putBytes(market.offset(), orders.bytes(), 0, length);
            market.commit();
        }
        else if (!isBatched)
        {
            market.abort(); // The claim has only revealed the sequence.
            while (client.isUsable() && Market.TRY_LATER == market.append(orders.bytes(), 0, length))
            {
                client.await(BLOCKED_WAIT_NS);
            }
        }

        return true;
    }

    @Override
    public void onOutcome(final Outcome outcome)
    {
        final int index = unresolved.index(outcome.clientSequence());
        final AppendState fate = fate(outcome, history.tries(index) > 1);
        final long nowNs = System.nanoTime();
        history.recordOutcome(index, fate, outcome.txid(), outcome.epoch(), outcome.hlc(), outcome.w(), outcome.isRepeated(),
            nowNs);
        unresolved.onOutcome(index);
        if (outcome.isDurable())
        {
            refusedSinceNs = 0;
            unconfirmedMarkets.clear(history.market(index));
            history.copyPayload(index, payload);
            books.apply(outcome.market().id(), event.wrap(payload, 0));
            listener.accept(outcome, history.sentNs(index));

            return;
        }

        pausedUntilNs = nowNs + PAUSE_NS; // Back off, so that retries to a refusing node do not spin.
        refusedSinceNs = 0 == refusedSinceNs ? nowNs : refusedSinceNs;
        shouldSwitchNode |= RefusalCode.NOT_OWNER == outcome.code() || nowNs - refusedSinceNs >= REFUSED_NS_MAX;
        refused = connector.isResending() && outcome.isRefused() ? outcome.copy() : refused;
    }

    /**
     * Classifies an outcome. A refusal applies to one attempt only, so after a retry an earlier attempt may still have been
     * stored.
     */
    private static AppendState fate(final Outcome outcome, final boolean wasRetried)
    {
        if (outcome.isDurable())
        {
            return AppendState.DURABLE;
        }

        return switch (outcome.code())
        {
            case TOO_OLD, OTHER_CONTENT, CLIENT_REPLACED, CLIENT_FORGOTTEN, BAD_REQUEST, FRAME_TOO_LONG,
                UNKNOWN_MARKET, MARKET_CLOSED -> AppendState.DISOWNED;
            default -> outcome.isRefused() && !wasRetried ? AppendState.REFUSED : AppendState.UNKNOWN;
        };
    }
}
