package io.belay.cli.config;

import io.belay.cli.common.ChangeOptions;
import io.belay.cli.common.ReloadText;
import io.belay.client.BelayClient;
import io.belay.client.ReloadReport;
import io.belay.node.cli.ExitCodes;
import org.agrona.CloseHelper;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

/** {@code belay config reload}: makes this machine's nodes read their configuration again. */
@Command(
    name = "reload",
    header = "Applies a changed configuration without a restart.",
    description = {
        "Makes this machine's nodes read their own files again. The other services follow their node. Nothing is applied " +
            "unless the whole configuration is valid. Run it on each machine.",
        "",
        "It adds markets, nodes, followers and spare shards, removes nodes, and changes retention and the addresses of other " +
            "nodes. It names each change that needs a restart. A market or setting that is missing from the file is kept, but " +
            "a missing node is removed."},
    exitCodeListHeading = "%nExit status:%n",
    exitCodeList = {
        "0:the changes were applied, except those that need a restart",
        "1:the reload was refused or failed",
        "2:invalid command line",
        "4:the media driver or node is not running",
        "70:internal error"},
    mixinStandardHelpOptions = true)
final class ConfigReloadCommand implements Callable<Integer>
{
    @Option(names = "--dry-run", description = "Validate the configuration and print the changes, without applying them.")
    private boolean isDryRun;

    @Mixin
    private ChangeOptions options;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call()
    {
        final long timeoutNs = options.timeoutNs();
        final List<BelayClient> clients = new ArrayList<>();
        try
        {
            options.nodesToChooseFrom().forEach((node) -> clients.add(options.connectTo(node)));
            if (clients.isEmpty())
            {
                clients.add(options.connect());
            }

            final boolean isAccepted = isDryRun || 1 == clients.size() || reload(clients, true, timeoutNs);

            return isAccepted && reload(clients, isDryRun, timeoutNs) ? ExitCodes.OK : ExitCodes.NEGATIVE;
        }
        finally
        {
            spec.commandLine().getOut().flush();
            CloseHelper.closeAll(clients);
        }
    }

    private boolean reload(final List<BelayClient> clients, final boolean isCheck, final long timeoutNs)
    {
        boolean isDone = true;
        for (final BelayClient client : clients)
        {
            final ReloadReport report = client.operator().reloadConfig(isCheck, timeoutNs);
            isDone &= report.isDone();
            if (isCheck == isDryRun || !report.isDone())
            {
                spec.commandLine().getOut().println(options.isJson() ? ReloadText.json(client.nodeName(), isDryRun, report) :
                    String.join(System.lineSeparator(), ReloadText.lines(client.nodeName(), isDryRun, report)));
            }
        }

        return isDone;
    }
}
