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
 * Appends order events for as long as its history wishes, and writes down each before it is sent and each outcome before
 * anything else. It follows an event in its books when it is acknowledged, not before.
 * <p>
 * When its node is lost, or does not own a market any more, it connects to the next one with the same client id. Whatever ended
 * UNKNOWN, in an earlier process too, it sends again under its sequence until it is known, before it appends anything new. Of
 * one thread.
 */
final class TradingProcess implements OutcomeHandler
{
    private static final int BATCH_MAX = 64;
    /** A node that refuses for so long may be cut off from the one that owns the market now. */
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
     * @param places   where it appends.
     * @param names    of the markets.
     * @param orders   that it appends.
     * @param history  where it writes, and an earlier process has written.
     * @param listener of each acknowledgement, and since when its append was due.
     * @param burstNs  how long it sleeps when it has nothing to do; 0 to wake for the next outcome or event.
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

    /** Ends when that is wished; or with an outcome that no patience helps against, else null. */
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
            client.close(); // What is in flight ends UNKNOWN here, and is heard.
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

    /** On few CPUs the client sleeps here. A yield would give the CPU to a JIT compiler for a whole time slice. */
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

    /** Sends again what ended UNKNOWN, in its order, and goes on behind it only when all is known. */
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

    /** The sequences of new appends begin behind those that the markets hold, and they hold more of them now. */
    private void openAgain()
    {
        if (0 == client.inFlight())
        {
            names.forEach(client::market);
            hasSentAgain = false;
        }
    }

    /**
     * One after the other until each market has acknowledged one, for it is live a moment after its nodes are; the pace begins
     * with the next one.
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
        // The history must have an append before it is sent. A claim waits for its commit, a batched append for the next call.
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

        pausedUntilNs = nowNs + PAUSE_NS; // Else a node that refuses would be all that it talks to.
        refusedSinceNs = 0 == refusedSinceNs ? nowNs : refusedSinceNs;
        isElsewhere |= RefusalCode.NOT_OWNER == outcome.code() || nowNs - refusedSinceNs >= REFUSED_NS_MAX;
        refused = places.isResending() && outcome.isRefused() ? outcome.copy() : refused;
    }

    /** A refusal is the end of one attempt: an earlier one may be there. */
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
