package io.belay.bench.files;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

import io.belay.bench.flow.GeneratedFlow;
import io.belay.bench.flow.OrderEvent;
import io.belay.bench.flow.OrderFlow;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import io.belay.client.BelayClient;
import io.belay.client.Market;
import io.belay.client.Outcome;
import io.belay.node.cli.ExitCodes;
import org.agrona.concurrent.UnsafeBuffer;

import static io.belay.bench.process.LocalCluster.OWNER;

/** Generates the test data that is downloaded and archived. */
final class FilesTestData
{
    private static final long SEED = 34;
    private static final double ORDERS_A_SECOND = 5000;
    private static final long MOMENT_NS = 1_000_000;
    private static final long TIMEOUT_NS = TimeUnit.MINUTES.toNanos(1);

    private Outcome failure;

    private FilesTestData()
    {
    }

    /** Writes and fsyncs a file of incompressible data. */
    static Path noise(final Path file, final long mebibytes) throws IOException
    {
        final SplittableRandom random = new SplittableRandom(SEED);
        final byte[] bytes = new byte[1 << 20];
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE))
        {
            final OutputStream out = Channels.newOutputStream(channel);
            for (long i = 0; i < mebibytes; i++)
            {
                random.nextBytes(bytes);
                out.write(bytes);
            }

            channel.force(true);
        }

        return file;
    }

    /** Appends the given number of order events, one per frame, as fast as the nodes accept them. */
    static void orders(final LocalCluster cluster, final long frames) throws RunException
    {
        new FilesTestData().append(cluster, frames);
    }

    private void append(final LocalCluster cluster, final long frames) throws RunException
    {
        final OrderFlow flow = new GeneratedFlow(SEED, ORDERS_A_SECOND);
        final UnsafeBuffer frame = new UnsafeBuffer(new byte[OrderEvent.LENGTH]);
        final OrderEvent event = new OrderEvent().wrap(frame, 0);
        try (BelayClient client = BelayClient.connect(new BelayClient.Context()
            .aeronDirectoryName(cluster.directories().aeron().toString()).node(OWNER).window(1 << 13)
            .connectTimeoutNs(TIMEOUT_NS).outcomeTimeoutNs(TIMEOUT_NS).outcomeHandler(this::onOutcome)))
        {
            final Market market = client.market(FilesFixture.ORDERS);
            for (long number = 1; number <= frames && null == failure; number++)
            {
                flow.next(event);
                event.number(number);
                while (null == failure && Market.TRY_LATER == market.append(frame, 0, OrderEvent.LENGTH))
                {
                    client.await(MOMENT_NS);
                }
            }

            while (null == failure && client.inFlight() > 0)
            {
                client.await(MOMENT_NS);
            }
        }

        if (null != failure)
        {
            throw new RunException(ExitCodes.NOT_DURABLE, "an append failed while filling the market: " + failure);
        }
    }

    private void onOutcome(final Outcome outcome)
    {
        if (!outcome.isDurable())
        {
            failure = outcome.copy();
        }
    }
}
