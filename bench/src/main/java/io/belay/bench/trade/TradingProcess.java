package io.belay.bench.trade;

import java.util.BitSet;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.ObjLongConsumer;

import io.belay.bench.audit.Fate;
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

    private final Places places;
    private final List<String> names;
    private final Orders orders;
    private final History history;
    private final ObjLongConsumer<Outcome> listener;
    private final long burstNs;
    private final Books books;
    private final BitSet dormant = new BitSet();
    private final UnsafeBuffer kept;
    private final OrderEvent event = new OrderEvent();
    private final Crc32c crc = new Crc32c();
    private OpenAppends open;
    private BelayClient client;
    private List<Market> markets;
    private long resentCount;
    private long pausedUntilNs = System.nanoTime();
    private long refusedSinceNs;
    private boolean isElsewhere;
    private boolean hasSentAgain;
    private boolean hasBegun;
    private boolean isAheadOfPace;
    private Outcome refused;

    /**
     * Creates the process.
     *
     * @param places   connects to the nodes.
     * @param names    the names of the markets.
     * @param orders   supplies the payloads.
     * @param history  the history to write to, which may contain the appends of an earlier process.
     * @param listener receives each acknowledgement, with the time from which its latency is measured.
     * @param burstNs  how long to sleep when idle; 0 to wake for the next outcome or event.
     */
    TradingProcess(
        final Places places, final List<String> names, final Orders orders, final History history,
        final ObjLongConsumer<Outcome> listener, final long burstNs)
    {
        this.places = places;
        this.names = names;
        this.orders = orders;
        this.history = history;
        this.listener = listener;
        this.burstNs = burstNs;
        books = new Books(names);
        kept = new UnsafeBuffer(new byte[history.lengthMax()]);
        dormant.set(0, 0 == history.count() ? names.size() : 0);
    }

    /**
     * Runs until instructed to exit, and returns null. Returns early with the outcome of an append that was refused in spite of
     * automatic retries.
     */
    Outcome run()
    {
        while (!isOver())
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

            places.goOn();
        }

        history.sum(new History.Sum(resentCount, books.stateHash(), books.orderCount()));

        return refused;
    }

    private boolean isOver()
    {
        return null != refused || History.Wish.END == history.wish();
    }

    private void connect()
    {
        isElsewhere = false;
        hasSentAgain = false;
        refusedSinceNs = 0;
        open = new OpenAppends(history);
        client = places.connect(history, this);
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

        history.isAtRest(open.isEmpty());
    }

    private void trade()
    {
        while (client.isUsable() && !isElsewhere && !isOver())
        {
            int work = client.poll();
            isAheadOfPace = false;
            final History.Wish wish = history.wish();
            final boolean isResting = History.Wish.REST == wish || history.isEnough();
            history.isAtRest(isResting && open.isEmpty());
            final long nowNs = System.nanoTime();
            if (!open.isAnyUnknown() && hasSentAgain)
            {
                openAgain();
            }
            else if (nowNs - pausedUntilNs >= 0)
            {
                work += open.isAnyUnknown() ? settle() : isResting ? 0 : send(nowNs, History.Wish.HURRY == wish);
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
            client.await(isAheadOfPace ? Math.min(orders.dueNs() - System.nanoTime(), PAUSE_NS) : BLOCKED_WAIT_NS);
        }
    }

    /** Retries the appends with an UNKNOWN outcome in their original order, and returns the number sent. */
    private int settle()
    {
        int sent = 0;
        for (int index = open.nextUnknown(); index >= 0 && sent < BATCH_MAX; index = open.nextUnknown())
        {
            final int length = history.copyKept(index, kept);
            if (Market.TRY_LATER == markets.get(history.market(index)).retry(history.clientSequence(index), kept, 0, length))
            {
                break;
            }

            history.sentAgain(index);
            hasSentAgain = true;
            sent++;
        }

        return sent;
    }

    /**
     * Reopens the markets after retries. New sequence numbers must start after the highest one that the markets have stored,
     * which the retries may have raised.
     */
    private void openAgain()
    {
        if (0 == client.inFlight())
        {
            names.forEach(client::market);
            hasSentAgain = false;
        }
    }

    /**
     * Sends the events that are due, and returns their number. Until every market has acknowledged an event, only one is in
     * flight at a time, because a market becomes live slightly after its nodes are ready. The schedule starts after that.
     */
    private int send(final long nowNs, final boolean isHurried)
    {
        int sent = 0;
        while (sent < BATCH_MAX && !history.isEnough() && !open.isFull() && (dormant.isEmpty() || open.isEmpty()))
        {
            isAheadOfPace = !orders.isDue(nowNs, isHurried || !hasBegun, isHurried);
            if (isAheadOfPace || !append(nowNs))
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
        final boolean isBatched = places.isBatching() && client.inFlight() > 0;
        final long sequence = isBatched ? market.append(orders.bytes(), 0, length) : market.claim(length);
        if (Market.TRY_LATER == sequence)
        {
            return false;
        }

        history.sent(sequence, orders.market(), orders.number(), crc.compute(orders.bytes(), 0, length),
            orders.sinceNs(nowNs), orders.bytes(), length);
        orders.sent();
        hasBegun = dormant.isEmpty();
        if (!isBatched)
        {
            market.buffer().putBytes(market.offset(), orders.bytes(), 0, length);
            market.commit();
        }

        return true;
    }

    @Override
    public void onOutcome(final Outcome outcome)
    {
        final int index = open.index(outcome.clientSequence());
        final Fate fate = fate(outcome, history.tries(index) > 1);
        final long nowNs = System.nanoTime();
        history.ended(index, fate, outcome.txid(), outcome.epoch(), outcome.hlc(), outcome.w(), outcome.isRepeated(), nowNs);
        open.ended(index);
        if (outcome.isDurable())
        {
            refusedSinceNs = 0;
            dormant.clear(history.market(index));
            history.copyKept(index, kept);
            books.apply(outcome.market().id(), event.wrap(kept, 0));
            listener.accept(outcome, history.sentNs(index));

            return;
        }

        pausedUntilNs = nowNs + PAUSE_NS; // Back off, so that retries to a refusing node do not spin.
        refusedSinceNs = 0 == refusedSinceNs ? nowNs : refusedSinceNs;
        isElsewhere |= RefusalCode.NOT_OWNER == outcome.code() || nowNs - refusedSinceNs >= REFUSED_NS_MAX;
        refused = places.isResending() && outcome.isRefused() ? outcome.copy() : refused;
    }

    /**
     * Classifies an outcome. A refusal applies to one attempt only, so after a retry an earlier attempt may still have been
     * stored.
     */
    private static Fate fate(final Outcome outcome, final boolean wasSentAgain)
    {
        if (outcome.isDurable())
        {
            return Fate.DURABLE;
        }

        return switch (outcome.code())
        {
            case TOO_OLD, OTHER_CONTENT, CLIENT_REPLACED, CLIENT_FORGOTTEN, BAD_REQUEST, FRAME_TOO_LONG,
                UNKNOWN_MARKET -> Fate.DISOWNED;
            default -> outcome.isRefused() && !wasSentAgain ? Fate.REFUSED : Fate.UNKNOWN;
        };
    }
}
