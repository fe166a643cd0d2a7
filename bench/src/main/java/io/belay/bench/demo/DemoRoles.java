package io.belay.bench.demo;

import java.io.IOException;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

import io.belay.bench.process.RunDirectories;
import io.belay.bench.process.RunSecrets;
import io.belay.bench.process.Until;
import io.belay.client.BelayClient;
import io.belay.client.BelayException;
import io.belay.client.Market;
import io.belay.client.Outcome;
import io.belay.driver.BelayDriver;
import io.belay.driver.SecretFile;
import io.belay.driver.seal.Keyring;
import io.belay.driver.seal.Role;
import io.belay.fanout.BelayReader;
import io.belay.fanout.CommittedFrame;
import io.belay.node.NodeCounters.NodeField;
import io.belay.node.NodeStatus;
import io.belay.transport.AcceptedSecrets;
import io.belay.wire.MarketId;
import org.agrona.concurrent.UnsafeBuffer;

import static io.belay.bench.process.LocalCluster.OWNER;

/**
 * Demonstrates the roles of secrets. A trading process with an {@code append} secret trades throughout. A risk system with a
 * {@code read} secret reads those orders, tries to append, and is then revoked. Both connect as if from other machines.
 */
final class DemoRoles
{
    /** A separate market, so that the orders of this part are excluded from the demo's journal audit. */
    static final String MARKET = "DEMO-ROLES";
    static final long MARKET_ID = MarketId.of(MARKET);

    private static final int FRAMES_TO_READ = 200;
    private static final int ORDER_BYTES = 64;
    private static final long ORDER_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final long ATTEMPT_NS = TimeUnit.SECONDS.toNanos(2);
    private static final long WAIT_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long POLL_INTERVAL_MS = 50;
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(60);

    private final DemoConsole screen;
    private final RunDirectories directories;
    private final RunSecrets serverSecrets;
    private final String clientsEndpoint;
    private final String traderSecret = SecretFile.newSecret();
    private final String readerSecret = SecretFile.newSecret();
    private volatile long tradedTxid;
    private volatile boolean isStopRequested;
    private long readTxid;

    DemoRoles(final DemoConsole screen, final RunDirectories directories, final RunSecrets serverSecrets,
        final String clientsEndpoint)
    {
        this.screen = screen;
        this.directories = directories;
        this.serverSecrets = serverSecrets;
        this.clientsEndpoint = clientsEndpoint;
    }

    /** Runs the demonstration, and returns whether each role could do exactly what it is allowed to. */
    boolean demonstrate(final String nodeSecret, final String server) throws IOException, InterruptedException
    {
        final String traderLine = Role.APPEND + " trader " + traderSecret;
        screen.step("roles", "each server " + writeSecrets(nodeSecret, traderLine, Role.READ + " risk " + readerSecret));
        // The clients' secret files name no role, because the servers enforce roles.
        try (BelayDriver traders = DemoLinks.clientDriver("trader", directories, traderSecret);
            BelayDriver readers = DemoLinks.clientDriver("risk", directories, readerSecret);
            BelayClient trader = connect(traders, TIMEOUT_NS);
            BelayReader reader = BelayReader.connect(
                new BelayReader.Context().aeronDirectoryName(readers.aeronDirectoryName()).from(server).markets(MARKET)))
        {
            final FutureTask<Boolean> trading = new FutureTask<>(() -> trade(trader.market(MARKET)));
            new Thread(trading, "demo-trader").start();
            final boolean isEnforced;
            try
            {
                isEnforced = reads(reader) && cannotAppend(readers, reader) && isRevoked(reader, nodeSecret, traderLine);
            }
            finally
            {
                isStopRequested = true;
            }

            return hasTraded(trading) && isEnforced;
        }
    }

    private BelayClient connect(final BelayDriver driver, final long timeoutNs)
    {
        return BelayClient.connect(new BelayClient.Context().aeronDirectoryName(driver.aeronDirectoryName())
            .remoteNode(OWNER, clientsEndpoint).connectTimeoutNs(timeoutNs).outcomeTimeoutNs(timeoutNs));
    }

    private static Outcome order(final Market market)
    {
        return market.appendAndAwait(new UnsafeBuffer(new byte[ORDER_BYTES]), 0, ORDER_BYTES);
    }

    private boolean trade(final Market market)
    {
        while (!isStopRequested)
        {
            final Outcome outcome = order(market);
            if (!outcome.isDurable())
            {
                return false;
            }

            tradedTxid = outcome.txid();
            LockSupport.parkNanos(ORDER_INTERVAL_NS);
        }

        return true;
    }

    private boolean reads(final BelayReader reader) throws IOException, InterruptedException
    {
        final boolean hasRead = readUntil(reader, () -> readTxid >= FRAMES_TO_READ);
        screen.result("read", hasRead, String.format(Locale.ROOT,
            "client 'risk' (role read) read %,d orders from client 'trader', encrypted with its own secret", readTxid));

        return hasRead;
    }

    private boolean cannotAppend(final BelayDriver driver, final BelayReader reader) throws IOException, InterruptedException
    {
        boolean isAdmitted;
        try (BelayClient client = connect(driver, ATTEMPT_NS))
        {
            isAdmitted = order(client.market(MARKET)).isDurable();
        }
        catch (final BelayException ex)
        {
            isAdmitted = false;
        }

        final boolean isRefused = !isAdmitted && readUntil(reader, () -> ownerValue(NodeField.LINK_FORBIDDEN) > 0);
        screen.result("append", isRefused, String.format(Locale.ROOT, "'risk' %s; the node rejected %,d of its datagrams",
            isAdmitted ? "HAS APPENDED" : "cannot append", ownerValue(NodeField.LINK_FORBIDDEN)));

        return isRefused;
    }

    private boolean isRevoked(final BelayReader reader, final String... remainingLines) throws IOException, InterruptedException
    {
        final long readingTxid = tradedTxid;
        final boolean wasReading = readUntil(reader, () -> readTxid > readingTxid);
        final long startNs = System.nanoTime();
        writeSecrets(remainingLines);
        final double seconds = (System.nanoTime() - startNs) / 1e9;
        final long revokedTxid = tradedTxid + 1; // One order may be committed and not yet acknowledged.
        final boolean hasContinued = readUntil(reader, () -> tradedTxid >= revokedTxid + 2 * FRAMES_TO_READ);
        final boolean isRevoked = wasReading && hasContinued && readTxid <= revokedTxid;
        screen.result("revoke", isRevoked, String.format(Locale.ROOT, "'risk' %s %.1f s after its secret was removed: it read " +
            "up to txid %,d, while trading continued to txid %,d",
            isRevoked ? "was revoked" : "WAS NOT REVOKED", seconds, readTxid, tradedTxid));

        return isRevoked;
    }

    private boolean hasTraded(final FutureTask<Boolean> trading) throws InterruptedException
    {
        String failure;
        try
        {
            failure = trading.get() ? "" : "an order was not durable";
        }
        catch (final ExecutionException ex)
        {
            failure = ex.getCause().toString();
        }

        screen.result("trading", failure.isEmpty(), String.format(Locale.ROOT, "'trader' appended %,d orders during these " +
            "steps; %s",
            tradedTxid, failure.isEmpty() ? "each was durable" : failure));

        return failure.isEmpty();
    }

    /** Replaces the servers' secret file, and waits until the owner's media driver has loaded it. */
    private Keyring writeSecrets(final String... lines) throws IOException, InterruptedException
    {
        final Keyring keyring = serverSecrets.write(lines);
        Until.holds(POLL_INTERVAL_MS, TIMEOUT_NS, () ->
        {
            final AcceptedSecrets used = AcceptedSecrets.read(directories.aeron());

            return null != used && lines.length == used.accepts().size();
        });

        return keyring;
    }

    private boolean readUntil(final BelayReader reader, final BooleanSupplier condition) throws IOException, InterruptedException
    {
        return Until.holds(1, TIMEOUT_NS, () ->
        {
            reader.await(this::onFrame, FRAMES_TO_READ, WAIT_NS);

            return condition.getAsBoolean();
        });
    }

    private void onFrame(final CommittedFrame frame)
    {
        readTxid = frame.txid();
    }

    private long ownerValue(final NodeField field)
    {
        return NodeStatus.read(directories.node(OWNER)).value(field);
    }
}
