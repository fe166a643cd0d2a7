package io.belay.site;

import io.belay.client.BelayClient;
import io.belay.client.BelayException;
import io.belay.client.MarketInfo;
import io.belay.client.MarketInfo.State;
import io.belay.client.MarketReport;
import io.belay.client.Outcome;
import io.belay.client.OutcomeKind;
import io.belay.client.RefusalCode;
import io.belay.fanout.Archive;
import io.belay.site.CommandServer.Command;
import org.agrona.concurrent.UnsafeBuffer;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

import static java.nio.charset.StandardCharsets.US_ASCII;

/**
 * In each cycle, creates a market, appends to the open ones, closes one and deletes one. It repeats each step until it succeeds.
 * The oldest open market and the oldest closed one remain, and so pass through all events.
 */
final class MarketLister extends ClientThread
{
    private static final long PAUSE_MS = 3_000;
    private static final long RETRY_MS = 1_000;
    /** How many markets are open, and how many are closed, between two cycles. */
    private static final int KEPT_COUNT = 2;
    /** More frequent refusals would rightly raise an alert. */
    private static final int CYCLES_PER_REFUSAL = 10;

    private final Supplier<Map<String, CommandClient>> nodes;
    private final BelayClient.Context context;
    private final Archive backup;
    private final MarketLedger ledger;
    private final Semaphore creation = new Semaphore(1, true);
    private final AtomicInteger deletedCount = new AtomicInteger();
    private BelayClient client;
    private String lastNode = "";
    private volatile String activity = "connecting";
    private volatile boolean hasFailed;

    /**
     * @param nodes  returns the nodes that can own a market, by name.
     * @param ledger belongs to this thread until it has stopped.
     */
    MarketLister(final Supplier<Map<String, CommandClient>> nodes, final BelayClient.Context context, final Archive backup,
        final MarketLedger ledger, final Timeline timeline)
    {
        super("markets", timeline);
        this.nodes = nodes;
        this.context = context;
        this.backup = backup;
        this.ledger = ledger;
    }

    @Override
    void run() throws InterruptedException
    {
        try (BelayClient connected = BelayClient.connect(context))
        {
            client = connected;
            do
            {
                runCycle();
            }
            while (continuesAfter(PAUSE_MS));
        }
        catch (final IOException | RuntimeException ex)
        {
            onFailure(ex);
            activity = "stopped after " + ex;
            hasFailed = true;
            stop(); // The ledger may no longer be exact.
        }
    }

    private void runCycle() throws IOException, InterruptedException
    {
        final String created = ledger.nextName();
        creation.acquire();
        repeat(Command.CREATE, created);
        ledger.onCreated(created);
        final List<String> open = ledger.markets(State.OPEN);
        for (final String market : open)
        {
            timeline.failAll(Check.MARKETS, ledger.onAppended(market, append(market, RefusalCode.NONE).txid()));
        }

        creation.release();
        if (open.size() > KEPT_COUNT)
        {
            close(open.get(1));
        }

        final List<String> closed = ledger.markets(State.CLOSED);
        if (closed.size() > KEPT_COUNT)
        {
            delete(closed.get(1));
            if (0 == deletedCount.get() % CYCLES_PER_REFUSAL)
            {
                checkStillClosed(closed.get(0));
            }

            deletedCount.incrementAndGet();
        }
    }

    private void close(final String market) throws InterruptedException
    {
        timeline.failAll(Check.MARKETS, ledger.onClosed(market, repeat(Command.CLOSE, market).lastTxid()));
    }

    private void checkStillClosed(final String market) throws InterruptedException
    {
        if (OutcomeKind.DURABLE == append(market, RefusalCode.MARKET_CLOSED).kind())
        {
            timeline.fail(Check.MARKETS, "the closed market " + market + " has accepted an append");
        }

        close(market);
    }

    private void delete(final String market) throws IOException, InterruptedException
    {
        MarketInfo deleted = repeat(Command.DELETE, market);
        checkBackup(market);
        while (!deleted.unconfirmed().isEmpty())
        {
            pause(deleted.unconfirmed() + " have not confirmed the deletion of " + market);
            deleted = repeat(Command.DELETE, market);
        }

        ledger.onDeleted(market);
        final List<Map.Entry<String, CommandClient>> all = List.copyOf(nodes.get().entrySet());
        final Map.Entry<String, CommandClient> node = all.get(deletedCount.get() % all.size());
        timeline.failAll(Check.MARKETS, ledger.checkNoneReturned(node.getKey(), node.getValue().call(Command.LIST).markets()));
        final String oldest = ledger.markets(State.DELETED).get(0);
        if (node.getValue().call(Command.CREATE, oldest).isDone())
        {
            timeline.fail(Check.MARKETS, node.getKey() + " has created the deleted market " + oldest + " again");
        }
    }

    private void checkBackup(final String market) throws IOException, InterruptedException
    {
        try
        {
            timeline.failAll(Check.MARKETS, ledger.checkBackup(market, backup));
        }
        catch (final NoSuchFileException ex)
        {
            pause("an uploader has replaced " + ex.getFile());
            timeline.failAll(Check.MARKETS, ledger.checkBackup(market, backup));
        }
    }

    /** Asks the nodes in turn, beginning with the last one that has accepted a command. A wrong node refuses at once. */
    private MarketInfo repeat(final Command command, final String market) throws InterruptedException
    {
        activity = command + " " + market;
        while (true)
        {
            final List<String> reasons = new ArrayList<>();
            for (final Map.Entry<String, CommandClient> node :
                nodes.get().entrySet().stream().sorted(Comparator.comparing((each) -> !lastNode.equals(each.getKey()))).toList())
            {
                final MarketReport report = node.getValue().call(command, market);
                if (report.isDone())
                {
                    lastNode = node.getKey();
                    return report.markets().get(0);
                }

                reasons.add(node.getKey() + ": " + report.text());
            }

            pause(command + " " + market + " " + reasons);
        }
    }

    /** Appends until the frame is durable, or is refused with the expected code. */
    private Outcome append(final String market, final RefusalCode expected) throws InterruptedException
    {
        final UnsafeBuffer payload = new UnsafeBuffer(ledger.nextPayload(market).getBytes(US_ASCII));
        activity = "append to " + market;
        while (true)
        {
            try
            {
                final Outcome outcome = client.market(market).appendAndAwait(payload, 0, payload.capacity());
                if (OutcomeKind.DURABLE == outcome.kind() || (RefusalCode.NONE != expected && expected == outcome.code()))
                {
                    return outcome;
                }

                if (OutcomeKind.UNKNOWN == outcome.kind())
                {
                    throw new IllegalStateException("an append to " + market + " has failed in spite of retries: " + outcome);
                }

                pause("append to " + market + ": " + outcome);
            }
            catch (final BelayException ex)
            {
                if (!client.isUsable())
                {
                    throw ex;
                }

                pause("append to " + market + ": " + ex.getMessage()); // Nothing was sent.
            }
        }
    }

    private void pause(final String reason) throws InterruptedException
    {
        if (!reason.equals(activity))
        {
            timeline.log("office markets", reason);
        }

        activity = reason;
        TimeUnit.MILLISECONDS.sleep(RETRY_MS);
        client.poll();
    }

    /** Waits until the newest market has a frame, and creates no further one until {@link #resumeCreation}. */
    void suspendCreation() throws IOException, InterruptedException
    {
        Wait.require(creation::tryAcquire, this::describeStall);
    }

    void resumeCreation()
    {
        creation.release();
    }

    int deletedCount()
    {
        return deletedCount.get();
    }

    void awaitDeletions(final int count) throws IOException, InterruptedException
    {
        final int target = deletedCount.get() + count;
        Wait.require(() -> deletedCount.get() >= target, this::describeStall);
    }

    /** Stops at the end of a cycle, and returns whether it has got there. */
    boolean finish() throws IOException, InterruptedException
    {
        stop();
        if (!Wait.atMost(Wait.TIMEOUT_MS, this::hasStopped) || hasFailed)
        {
            timeline.fail(Check.MARKETS, describeStall());
            return false;
        }

        return true;
    }

    private String describeStall()
    {
        return "markets are no longer created and deleted: " + activity;
    }
}
