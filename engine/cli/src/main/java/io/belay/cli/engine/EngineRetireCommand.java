package io.belay.cli.engine;

import io.belay.fanout.ObservedReader;
import io.belay.node.cli.ExitCodes;
import io.belay.runner.ReplicaStatus;
import io.belay.runner.internal.MachineFiles;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/** {@code belay engine retire}: stops expecting the replica of a state machine on this machine. */
@Command(
    name = "retire",
    header = "Stops expecting a state machine that has stopped for good.",
    description = "Removes this machine's stopped replica from the cluster's health and from the alerts. Run it on each " +
        "machine that had a replica. The log and the snapshots remain, and the replica can be started again.",
    exitCodeListHeading = "%nExit status:%n",
    exitCodeList =
    {
        "0:the replica is retired",
        "1:the replica is running, the node still expects it, or the caller is not an operator",
        "2:invalid command line",
        "4:the media driver is not running",
        "6:no replica of that market has run on this machine"},
    mixinStandardHelpOptions = true)
final class EngineRetireCommand implements Callable<Integer>
{
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(10);

    @Mixin
    private EngineOptions options;

    @Override
    public Integer call() throws IOException
    {
        if (!options.isPermitted())
        {
            return ExitCodes.NEGATIVE;
        }

        for (final MachineFiles files : options.nodes())
        {
            final String name = files.replicaName(options.market);
            if (!ReplicaStatus.forget(files.driverDirectory(), name) || !ObservedReader.forget(files.driverDirectory(), name))
            {
                return options.fail("replica '" + name + "' is still running: stop it first");
            }

            if (!files.retire(options.market, TIMEOUT_NS))
            {
                return options.fail("node '" + files.node() + "' still expects replica '" + name + "': start the node if it is " +
                    "down. If belay.state.machines lists the market, remove it there and restart the node");
            }

            options.print("retired replica '" + name + "'");
        }

        return ExitCodes.OK;
    }
}
