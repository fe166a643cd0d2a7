package io.belay.cli.machine;

import io.belay.cli.common.ChangeOptions;
import io.belay.node.NodeConfig;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.util.function.Consumer;

/** The options of {@code belay up} that control its checks before a start. */
final class StartOptions
{
    @Option(names = "--force", description = "Start even if a running node has a different configuration.")
    private boolean isForced;

    @Option(names = "--adopt-data", description = "Start even if another node has used the data directory.")
    private boolean adoptsData;

    @Option(names = "--peer-timeout", paramLabel = "DURATION", defaultValue = "2s",
        description = "How long to wait for the other nodes, to compare configurations (default: ${DEFAULT-VALUE}).")
    private String peerTimeout;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    /** @param node null if no node is started. */
    PeerSettingsCheck peerCheck(final NodeConfig node)
    {
        return new PeerSettingsCheck(
            node, isForced, ChangeOptions.timeoutNs(spec, "--peer-timeout", peerTimeout, "must be greater than zero"));
    }

    void requireOwnData(final ServicePlan plan, final Consumer<String> log) throws IOException
    {
        if (!adoptsData)
        {
            StartChecks.requireOwnData(plan, log);
        }
    }
}
