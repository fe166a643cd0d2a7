package io.belay.site;

import io.belay.bench.matching.Request;
import io.belay.bench.matching.Response;
import io.belay.bench.matching.Side;
import io.belay.runner.Gateway;
import io.belay.runner.Message;
import io.belay.runner.Reply;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * Gateways with sessions at the matching engine. In each round one sells a share to another, both expect exactly one fill, and
 * queries must reflect the replies. Their sessions must survive every event. A third gateway places an order and falls silent
 * again and again, and the engine must cancel that order.
 */
final class Members extends ClientThread
{
    private static final long PAUSE_MS = 400;
    private static final long POLL_MS = 5;
    private static final long PRICE = 100;
    /** Shorter than the outages that some events cause. */
    private static final Duration SESSION_TIMEOUT = Duration.ofSeconds(15);
    private static final Duration SILENT_TIMEOUT = Duration.ofSeconds(5);
    /** The quantity of the silent gateway's order, which tells it from the traded share in the answer of a query. */
    private static final int SILENT_QUANTITY = 1_000;
    private static final int ROUNDS_PER_DISCONNECT = 60;
    /** Each failover starts the timeout again. */
    private static final int ROUNDS_UNTIL_CANCELLED_MAX = 200;
    private static final long IDS_PER_LOAD = 1_000_000_000;

    private final Site site;
    private final AtomicLong tradeCount = new AtomicLong();
    private final AtomicLong disconnectCount = new AtomicLong();
    private long orderId;
    private Member seller;
    private Member buyer;

    private final class Member implements AutoCloseable
    {
        private final String name;
        private final Gateway gateway;
        private final Queue<Message> fills = new ArrayDeque<>();
        /** The messages about earlier orders are those that a previous gateway of this name has left. */
        private final long firstOrderId = orderId + 1;
        private Reply reply;
        private long messageNumber;

        Member(final String name, final Duration timeout)
        {
            this.name = name;
            gateway = Gateway.connect(new Gateway.Context().market(SiteSetup.ORDERS).name(name).sessionTimeout(timeout)
                .link(site.link("append"))
                .replicas(site.addressesForClient(site.pair(), SiteSetup.ENGINE_PORT).toArray(String[]::new))
                .connectTimeout(Duration.ofMillis(Wait.TIMEOUT_MS)).timeout(Duration.ofMillis(2 * Wait.TIMEOUT_MS))
                .replyHandler(this::onReply).answerHandler(this::onReply).messageHandler(this::onMessage));
        }

        private void onReply(final Reply received)
        {
            expect(null == reply, name + " got the unexpected " + received);
            reply = received.copy();
        }

        private void onMessage(final Message message)
        {
            expect(0 == messageNumber || message.number() == messageNumber + 1,
                name + " got message " + message.number() + " after message " + messageNumber);
            messageNumber = message.number();
            if (Long.parseLong(message.text().split(" ", -1)[1]) >= firstOrderId)
            {
                fills.add(message.copy());
            }
        }

        Reply submit(final Request request) throws InterruptedException
        {
            final UnsafeBuffer bytes = new UnsafeBuffer(request.encode());
            await(() -> Gateway.TRY_LATER != gateway.offer(bytes, 0, bytes.capacity()));
            final Reply received = takeReply();
            final Response response = Response.decode(received.bytes());
            expect(null != response && Response.Status.ACCEPTED == response.status(), name + " got " + response);

            return received;
        }

        long queryRestingShares() throws InterruptedException
        {
            await(() -> Gateway.TRY_LATER != gateway.query(new UnsafeBuffer(new byte[1]), 0, 1));

            return Long.parseLong(takeReply().text());
        }

        private Reply takeReply() throws InterruptedException
        {
            await(() -> null != reply);
            final Reply received = reply;
            reply = null;
            if (!received.isOk())
            {
                throw new IllegalStateException(name + " got " + received);
            }

            return received;
        }

        void expectFill(final long id, final long txid) throws InterruptedException
        {
            await(() -> !fills.isEmpty());
            final Message fill = fills.remove();
            expect(fill.txid() == txid && fill.text().equals("order " + id + " filled: 1 at " + PRICE),
                name + " got '" + fill.text() + "' at txid " + fill.txid() + ", not the fill of order " + id + " at " + txid);
        }

        private void await(final BooleanSupplier condition) throws InterruptedException
        {
            while (!condition.getAsBoolean())
            {
                if (0 == poll() + seller.poll() + buyer.poll())
                {
                    TimeUnit.MILLISECONDS.sleep(POLL_MS);
                }
            }
        }

        private int poll()
        {
            final int workCount = gateway.poll();
            if (null != gateway.failure())
            {
                throw new IllegalStateException("the session of " + name + " has ended: " + gateway.failure().getMessage());
            }

            return workCount;
        }

        @Override
        public void close()
        {
            gateway.close();
        }
    }

    /** @param number distinguishes these orders from those of earlier workloads. */
    Members(final Site site, final Timeline timeline, final int number)
    {
        super("sessions", timeline);
        this.site = site;
        orderId = number * IDS_PER_LOAD;
    }

    @Override
    void run() throws InterruptedException
    {
        Member silent = null;
        try (Member selling = new Member("seller", SESSION_TIMEOUT); Member buying = new Member("buyer", SESSION_TIMEOUT))
        {
            seller = selling;
            buyer = buying;
            for (int round = 0, silentRounds = 0; continuesAfter(PAUSE_MS); round++)
            {
                if (null == silent && 0 == round % ROUNDS_PER_DISCONNECT)
                {
                    silent = new Member("silent", SILENT_TIMEOUT);
                    silent.submit(Request.limit(++orderId, Side.SELL, 2 * PRICE, SILENT_QUANTITY, 0));
                    silentRounds = 0;
                }

                final boolean isResting = trade() >= SILENT_QUANTITY;
                expect(null != silent || !isResting, "a cancelled order is in the book again");
                if (null != silent && (!isResting || ++silentRounds > ROUNDS_UNTIL_CANCELLED_MAX))
                {
                    expect(!isResting, "the order of a silent gateway was not cancelled");
                    disconnectCount.incrementAndGet();
                    silent.close();
                    silent = null;
                }
            }
        }
        finally
        {
            CloseHelper.close(silent);
        }
    }

    /** Trades one share, and returns the number of shares that rest in the book afterwards. */
    private long trade() throws InterruptedException
    {
        final long sellId = ++orderId;
        final long buyId = ++orderId;
        seller.submit(Request.limit(sellId, Side.SELL, PRICE, 1, 0));
        expect(1 == buyer.queryRestingShares() % SILENT_QUANTITY, "a query lacks the confirmed order " + sellId);
        final long txid = buyer.submit(Request.immediateOrCancel(buyId, Side.BUY, PRICE, 1)).txid();
        final long resting = seller.queryRestingShares();
        expect(0 == resting % SILENT_QUANTITY, "a query still shows the filled order " + sellId);
        seller.expectFill(sellId, txid);
        buyer.expectFill(buyId, txid);
        tradeCount.incrementAndGet();

        return resting;
    }

    private void expect(final boolean condition, final String failure)
    {
        if (!condition)
        {
            timeline.fail(Check.SESSIONS, failure);
        }
    }

    long tradeCount()
    {
        return tradeCount.get();
    }

    long disconnectCount()
    {
        return disconnectCount.get();
    }
}
