package io.belay.cli.engine;

import io.belay.cli.common.ChangeOptions;
import io.belay.client.BelayClient;
import io.belay.client.BelayException;
import io.belay.client.Outcome;
import io.belay.fanout.BelayReader;
import io.belay.fanout.CommittedFrame;
import io.belay.node.cli.ExitCodes;
import io.belay.sbe.runner.Flag;
import io.belay.sbe.runner.MessageHeaderDecoder;
import io.belay.sbe.runner.MessageHeaderEncoder;
import io.belay.sbe.runner.RunnerSnapshotDecoder;
import io.belay.sbe.runner.RunnerSnapshotRequestEncoder;
import io.belay.support.thread.Interrupts;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.MessageGuard;
import org.agrona.ExpandableArrayBuffer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/** {@code belay engine snapshot}: asks the replicas for a snapshot through the log, and waits until it is stored. */
@Command(
    name = "snapshot",
    header = "Makes a state machine take a snapshot now.",
    description = "The standby takes the snapshot, and stores it once the primary has confirmed its state. Commands continue " +
        "meanwhile. Prints the snapshot's txid.",
    exitCodeListHeading = "%nExit status:%n",
    exitCodeList =
    {
        "0:the snapshot is stored",
        "1:no snapshot was stored in time, or the caller is not an operator",
        "2:invalid command line",
        "4:the media driver or node is not running",
        "6:no replica of that market has run on this machine"},
    mixinStandardHelpOptions = true)
final class EngineSnapshotCommand implements Callable<Integer>
{
    private static final int FRAMES_MAX = 1024;
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    @Option(names = "--at-primary", description = "Let the primary take the snapshot, which pauses commands. Use this if there " +
        "is no standby, or to make the primary's state the reference after a divergence.")
    private boolean isAtPrimary;

    @Option(names = "--timeout", paramLabel = "DURATION", defaultValue = "2m",
        description = "How long to wait for the snapshot (default: ${DEFAULT-VALUE}).")
    private String timeout;

    @Mixin
    private EngineOptions options;

    @Spec
    private CommandSpec spec;

    private long snapshotTxid;

    @Override
    public Integer call() throws IOException
    {
        final long timeoutNs = ChangeOptions.timeoutNs(spec, timeout, "must be greater than zero");
        if (!options.isPermitted())
        {
            return ExitCodes.NEGATIVE;
        }

        final long startNs = System.nanoTime();
        final Path directory = options.nodes().get(0).driverDirectory();
        try (BelayReader reader = BelayReader.connect(options.reader().liveOnly(true)))
        {
            final Outcome outcome = request(directory, reader.nodeName());
            if (!outcome.isDurable())
            {
                return options.fail("the request was not stored: " + outcome + "; check 'belay cluster status'");
            }

            while (snapshotTxid < outcome.txid())
            {
                if (System.nanoTime() - startNs >= timeoutNs || Interrupts.isPending())
                {
                    return options.fail("no snapshot was stored within " + timeout + ": check the replicas with 'belay cluster " +
                        "status'" + (isAtPrimary ? "" : ". If only the primary runs, use --at-primary"));
                }

                reader.await(this::onFrame, FRAMES_MAX, POLL_NS);
            }
        }

        options.print("stored a snapshot of " + options.market + " as of txid " + snapshotTxid);

        return ExitCodes.OK;
    }

    private Outcome request(final Path directory, final String node)
    {
        final BelayClient.Context context =
            new BelayClient.Context().aeronDirectoryName(directory.toString()).node(node).clientName("belay-engine");
        try
        {
            return append(context);
        }
        catch (final BelayException ex)
        {
            if (BelayException.Code.NOT_OWNER != ex.code())
            {
                throw ex;
            }

            return append(context.remote(true));
        }
    }

    private Outcome append(final BelayClient.Context context)
    {
        final ExpandableArrayBuffer frame = new ExpandableArrayBuffer();
        final int length = new RunnerSnapshotRequestEncoder().wrapAndApplyHeader(frame, 0, new MessageHeaderEncoder())
            .atPrimary(isAtPrimary ? Flag.T : Flag.F).limit();
        try (BelayClient client = BelayClient.connect(context))
        {
            return client.market(options.market).appendAndAwait(frame, 0, length);
        }
    }

    private void onFrame(final CommittedFrame frame)
    {
        if (Defect.NONE == MessageGuard.check(frame.payload(), 0, frame.length()) &&
            RunnerSnapshotDecoder.TEMPLATE_ID == Entry.templateId(frame.payload(), 0))
        {
            snapshotTxid = Math.max(snapshotTxid,
                new RunnerSnapshotDecoder().wrapAndApplyHeader(frame.payload(), 0, new MessageHeaderDecoder()).txid());
        }
    }
}
