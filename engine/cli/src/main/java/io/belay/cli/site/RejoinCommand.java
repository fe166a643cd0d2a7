package io.belay.cli.site;

import java.util.concurrent.Callable;

import io.belay.cli.common.ChangeOptions;
import io.belay.client.BelayClient;
import io.belay.client.Change;
import io.belay.node.cli.ExitCodes;
import io.belay.support.text.Paragraph;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code belay rejoin}: lets a follower whose logs have diverged follow again. */
@Command(
    name = "rejoin",
    header = "Lets a node whose logs have diverged follow again.",
    description = {
        "Lists the entries that only this node has, because another node was promoted with --accept-loss. Run it on each " +
            "node of a site that returns after 'belay site promote'. Export the entries with 'belay export'.",
        "",
        "With --accept-loss, the node discards them, and the command waits until it follows. They remain in the journal, " +
            "marked as superseded."},
    exitCodeListHeading = "%nExit status:%n",
    exitCodeList = {
        "0:no log of the node is diverged",
        "1:a log is diverged, or the node does not follow",
        "2:invalid command line",
        "4:the media driver or node is not running",
        "70:internal error"},
    mixinStandardHelpOptions = true)
public final class RejoinCommand implements Callable<Integer>
{
    @Option(names = "--market", paramLabel = "NAME", description = "Only this market (default: all that have followers).")
    private String market;

    @Option(names = "--accept-loss", description = "Discard the entries, even if they were acknowledged.")
    private boolean isLossAccepted;

    @Mixin
    private ChangeOptions options;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call()
    {
        final long timeoutNs = options.timeoutNs();
        if (null != market)
        {
            options.checkMarketName(market);
        }

        try (BelayClient client = options.connect())
        {
            final Change change = client.operator().rejoin(null == market ? "" : market, isLossAccepted, timeoutNs);
            options.printResult("rejoin", change);
            if (isLossAccepted && change.isDone() && !options.isJson())
            {
                Paragraph.print(spec.commandLine().getOut(), "", "Store replicas beside this node rebuild themselves. Restart " +
                    "the replicas of state machines, and rebuild the state of readers that have consumed discarded frames.");
            }

            spec.commandLine().getOut().flush();

            return change.isDone() ? ExitCodes.OK : ExitCodes.NEGATIVE;
        }
    }
}
