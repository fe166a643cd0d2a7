package io.belay.runner;

import io.belay.client.BelayClient;
import io.belay.client.BelayException;
import io.belay.client.Change;
import io.belay.client.Market;
import io.belay.client.Outcome;
import io.belay.client.SnapshotOutcome;
import io.belay.client.SnapshotProgress;
import io.belay.sbe.runner.MessageHeaderEncoder;
import io.belay.sbe.runner.RunnerSnapshotEncoder;
import io.belay.sbe.runner.RunnerTickEncoder;
import io.belay.support.thread.Daemons;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import static java.lang.System.Logger.Level.WARNING;

/** The slow work of a replica, which needs the market's owner: storing snapshots, and taking the market over. */
final class OwnerTasks implements AutoCloseable
{
    private static final long STORE_TIMEOUT_NS = TimeUnit.HOURS.toNanos(1);
    private static final long HANDOVER_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long PROBE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int FRAME_BYTES_MAX = 128;
    private static final String FILE_PREFIX = "belay-snapshot-";
    private static final Pattern FILE = Pattern.compile(FILE_PREFIX + "(\\d{1,9})-.*\\.tmp");

    private final Replica.Context config;
    private final String node;
    private final String clientName;
    private final ExecutorService executor = Executors.newCachedThreadPool(Daemons.factory("belay-runner-task"));

    OwnerTasks(final Replica.Context config, final String node, final String clientName)
    {
        this.config = config;
        this.node = node;
        this.clientName = clientName;
    }

    /** @param isRemote whether the other node's address for remote clients is known. */
    CompletableFuture<Void> storeSnapshot(
        final SnapshotScheduler.Summary summary,
        final SnapshotScheduler.Content content,
        final CompletableFuture<Void> confirmation,
        final boolean isRemote) throws IOException
    {
        deleteLeftovers();
        final Path file = Files.createTempFile(config.temporaryDirectory, FILE_PREFIX + ProcessHandle.current().pid() + "-",
            null);
        boolean isWritten = false;
        try
        {
            // Without truncation: ext4 writes a truncated file to the disk when it is closed, which would stall the journal.
            try (OutputStream out = Files.newOutputStream(file, StandardOpenOption.WRITE))
            {
                content.writeTo(out);
            }

            isWritten = true;
        }
        finally
        {
            if (!isWritten)
            {
                IoUtil.delete(file.toFile(), true);
            }
        }

        return confirmation.thenRunAsync(() -> upload(summary, file, isRemote), executor)
            .whenComplete((nothing, failure) -> IoUtil.delete(file.toFile(), true));
    }

    private void upload(final SnapshotScheduler.Summary summary, final Path file, final boolean isRemote)
    {
        try (BelayClient client = BelayClient.connect(context().remote(isRemote)))
        {
            final Market market = openMarket(client);
            final SnapshotOutcome outcome =
                client.snapshot(config.market, summary.txid(), file, STORE_TIMEOUT_NS, SnapshotProgress.NONE);
            if (!outcome.isStored())
            {
                throw new StateMachineException(StateMachineException.Code.SNAPSHOT, outcome.result() + " " + outcome.text());
            }

            announce(market, summary);
        }
    }

    private static void announce(final Market market, final SnapshotScheduler.Summary summary)
    {
        final UnsafeBuffer frame = new UnsafeBuffer(new byte[FRAME_BYTES_MAX]);
        try
        {
            market.appendAndAwait(frame, 0, new RunnerSnapshotEncoder().wrapAndApplyHeader(frame, 0, new MessageHeaderEncoder())
                .txid(summary.txid()).timeMs(summary.timeMs()).commandCount(summary.commandCount()).limit());
        }
        catch (final BelayException ignore)
        {
            // The snapshot is stored. The other replicas merely overestimate its age until the next one.
        }
    }

    /** Deletes the temporary files of processes that were killed while they stored a snapshot. */
    private void deleteLeftovers()
    {
        final File[] files = config.temporaryDirectory.toFile().listFiles();
        for (final File file : null == files ? new File[0] : files)
        {
            final Matcher name = FILE.matcher(file.getName());
            if (name.matches() && file.isFile() && ProcessHandle.of(Long.parseLong(name.group(1))).isEmpty())
            {
                IoUtil.delete(file, true);
            }
        }
    }

    /** Has the market, and so its output market, handed over. Does nothing unless an append shows that both nodes are healthy. */
    CompletableFuture<Void> takeOver(final boolean isRemote, final System.Logger logger)
    {
        return CompletableFuture.runAsync(() ->
        {
            if (isOwnerHealthy(isRemote))
            {
                logger.log(WARNING, "sees no primary, and moves the market to node '" + node + "'");
                promote();
            }
        }, executor);
    }

    private boolean isOwnerHealthy(final boolean isRemote)
    {
        try (BelayClient client = BelayClient.connect(context().remote(isRemote).outcomeTimeoutNs(PROBE_TIMEOUT_NS)))
        {
            final Market market = openMarket(client);
            final String owner = market.ownerName();
            final UnsafeBuffer frame = new UnsafeBuffer(new byte[FRAME_BYTES_MAX]);

            // Replicas ignore a tick without a term.
            final Outcome outcome = market.appendAndAwait(
                frame, 0, new RunnerTickEncoder().wrapAndApplyHeader(frame, 0, new MessageHeaderEncoder()).term(0).limit());

            return outcome.isDurable() && outcome.w() > 1 && owner.equals(market.ownerName()) && !node.equals(owner);
        }
    }

    private void promote()
    {
        try (BelayClient client = BelayClient.connect(context()))
        {
            final Change change = client.operator().promote(config.market, false, HANDOVER_TIMEOUT_NS);
            if (!change.isDone())
            {
                throw new StateMachineException(StateMachineException.Code.UNREACHABLE, "the hand-over has ended as " +
                    change.ending() + ": " + change.text());
            }
        }
    }

    private Market openMarket(final BelayClient client)
    {
        try
        {
            return client.market(config.market);
        }
        catch (final BelayException ex)
        {
            throw new StateMachineException(StateMachineException.Code.UNREACHABLE, "the market's owner cannot be reached" +
                (BelayException.Code.NOT_OWNER == ex.code() ?
                    ". If it runs on another machine, set belay.node.NAME.clients for both nodes" : ": " + ex.getMessage()), ex);
        }
    }

    private BelayClient.Context context()
    {
        return new BelayClient.Context().aeronDirectoryName(config.aeronDirectoryName).node(node).clientName(clientName);
    }

    @Override
    public void close()
    {
        DriverConnection.stop(executor);
    }
}
