package io.belay.cli.change;

import java.util.List;
import java.util.concurrent.Callable;

import io.belay.cli.common.ChangeOptions;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code belay handover}: performs a planned hand-over of a market from its owner to its standby.
 */
@Command(
    name = "handover",
    header = "Hands a market over from its owner to its standby.",
    description = "Hands a market over to its standby. It is told to the owner. Nothing is lost; appends wait for some " +
        "milliseconds, and clients are then told which node owns the market. A client that keeps what is in flight " +
        "(resendBufferLength) sends it again there by itself; another one hears REFUSED NOT_OWNER for it.",
    footerHeading = "%nExit codes:%n",
    footer = {
        "  0 done, 1 refused or failed, 2 wrong command line, 4 no media driver or node",
        "  there, 70 a defect."
    },
    mixinStandardHelpOptions = true)
public final class HandoverCommand implements Callable<Integer>
{
    @Option(names = "--market", required = true, paramLabel = "NAME", description = "Market to hand over.")
    private String market;

    @Option(names = "--to", required = true, paramLabel = "NODE", description = "Its standby, which is to own it.")
    private String target;

    @Option(names = "--dry-run", description = ChangeOptions.DRY_RUN)
    private boolean isDryRun;

    @Mixin
    private ChangeOptions options;

    @Override
    public Integer call()
    {
        final long timeoutNs = options.timeoutNs();
        options.checkMarketName(market);
        options.checkNodeName("--to", target);
        if (isDryRun)
        {
            return options.foretell((node) -> List.of(node.handOver(market, target)));
        }

        return options.run("hand " + market + " over to " + target,
            (operator) -> operator.handOver(market, target, timeoutNs));
    }
}
