package io.belay.cli.append;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.Callable;

import io.belay.cli.common.ChangeOptions;
import io.belay.cli.common.InputPath;
import io.belay.cli.common.OperatorCheck;
import io.belay.client.BelayClient;
import io.belay.client.SnapshotOutcome;
import io.belay.client.SnapshotProgress;
import io.belay.node.cli.ExitCodes;
import io.belay.support.text.JsonLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * {@code belay snapshot}: stores a snapshot of an application's state at the market's owner.
 */
@Command(
    name = "snapshot",
    header = "Stores a snapshot of an application's state.",
    description = {
        "Stores FILE as the snapshot of an application's state after the given txid. Run it on the market's owner, which " +
            "replicates the snapshot to the standby. 'belay restore' retrieves it.",
        "",
        "Store snapshots regularly: a restarting application, or a node whose disk was replaced, then needs only the newest " +
            "snapshot and the frames after it."},
    exitCodeListHeading = "%nExit status:%n",
    exitCodeList = {
        "0:the snapshot was stored",
        "1:the snapshot was refused, or storing it failed",
        "2:invalid command line",
        "4:the media driver or node is not running",
        "6:the file is empty or cannot be read",
        "70:internal error"},
    mixinStandardHelpOptions = true)
public final class SnapshotCommand implements Callable<Integer>
{
    @Option(names = "--market", required = true, paramLabel = "NAME", description = "Market that the snapshot belongs to.")
    private String market;

    @Option(names = "--txid", required = true, paramLabel = "TXID",
        description = "Txid of the last frame that the snapshot reflects. That frame must have been acknowledged.")
    private long txid;

    @Parameters(paramLabel = "FILE", converter = InputPath.class,
        description = "File that contains the snapshot. It can have any length, but must not be empty.")
    private Path file;

    @Mixin
    private ChangeOptions options;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException
    {
        final long timeoutNs = options.timeoutNs();
        options.checkMarketName(market);
        checkFile();
        if (!OperatorCheck.permits(spec, options.aeronDirectory(), "--market " + market + " --txid " + txid))
        {
            return ExitCodes.NEGATIVE;
        }
        try (BelayClient client = options.connect())
        {
            final SnapshotOutcome outcome = client.snapshot(market, txid, file, timeoutNs, SnapshotProgress.NONE);
            final PrintWriter out = spec.commandLine().getOut();
            out.println(options.isJson() ? json(market, txid, outcome) : text(outcome));
            out.flush();

            return outcome.isStored() ? ExitCodes.OK : ExitCodes.NEGATIVE;
        }
    }

    /**
     * Rejects an empty file, which usually comes from a failed export. Once a snapshot is stored, retention may delete the frames
     * that it covers.
     */
    private void checkFile() throws IOException
    {
        if (Files.isRegularFile(file) && 0 == Files.size(file))
        {
            throw new FileSystemException(file.toString(), null,
                "is empty. It was not stored, because retention may delete the frames that a snapshot covers. To store an " +
                    "empty snapshot for a stateless application, call BelayClient.snapshot");
        }
    }

    private String text(final SnapshotOutcome outcome)
    {
        return "snapshot of " + market + " as of txid " + txid + ": " + outcome.result() + ", " +
            String.format(Locale.ROOT, "%,d bytes", outcome.bytesLength()) +
            (outcome.sha256().isEmpty() ? "" : ", sha256 " + outcome.sha256()) +
            (outcome.text().isEmpty() ? "" : "; " + outcome.text());
    }

    static String json(final String market, final long txid, final SnapshotOutcome outcome)
    {
        final JsonLine line = new JsonLine();
        line.text("market", market);
        line.number("txid", txid);
        line.text("result", outcome.result().toString());
        line.number("bytes", outcome.bytesLength());
        line.text("sha256", outcome.sha256());
        line.text("text", outcome.text());

        return line.take();
    }
}
