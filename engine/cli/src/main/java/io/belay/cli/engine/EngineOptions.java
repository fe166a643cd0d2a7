package io.belay.cli.engine;

import io.belay.cli.common.ChangeOptions;
import io.belay.cli.common.FilesAction;
import io.belay.cli.common.OperatorCheck;
import io.belay.cli.common.UnreachableException;
import io.belay.driver.BelayDriver;
import io.belay.fanout.BelayReader;
import io.belay.node.cli.ExitCodes;
import io.belay.runner.internal.MachineFiles;
import io.belay.transport.DriverNodes;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The options that select a state machine on this machine. */
final class EngineOptions
{
    @Option(names = "--market", paramLabel = "NAME", required = true, description = "Market of the state machine's commands.")
    String market;

    @Option(names = "--aeron-dir", paramLabel = "DIR",
        description = "Directory of the node's media driver (default: Aeron's default directory).")
    private String aeronDirectory;

    @Option(names = "--node", paramLabel = "NAME", description = "Node to use, if several share the media driver.")
    private String node;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    /** Returns the files of each selected node that knows the state machine. There is at least one. */
    List<MachineFiles> nodes() throws IOException
    {
        final List<MachineFiles> found = new ArrayList<>();
        for (final MachineFiles files : MachineFiles.in(directory()))
        {
            if ((null == node || node.equals(files.node())) && null != files.find(market))
            {
                found.add(files);
            }
        }

        if (found.isEmpty())
        {
            throw new IOException("no replica of a state machine on market '" + market + "' has run beside " +
                (null == node ? "a node" : "node '" + node + "'") +
                    " of this machine: 'belay cluster status' lists the replicas");
        }

        return found;
    }

    private Path directory()
    {
        ChangeOptions.checkMarketName(spec, market);
        final String directory = DriverNodes.driverDirectory(aeronDirectory);
        if (!BelayDriver.isAliveIn(directory))
        {
            throw new UnreachableException("no media driver runs in " + directory + "; run this command on a node's machine, " +
                "and pass the directory of its driver with --aeron-dir");
        }

        return Path.of(directory);
    }

    /** Returns whether the caller may change the state machine. Otherwise prints the reason. */
    boolean isPermitted()
    {
        return OperatorCheck.permits(spec, directory().toString(), "--market " + market);
    }

    BelayReader.Context reader()
    {
        return new BelayReader.Context().aeronDirectoryName(directory().toString()).node(node).markets(market);
    }

    void print(final String line)
    {
        spec.commandLine().getOut().println(line);
        spec.commandLine().getOut().flush();
    }

    /** Prints a message, and returns the exit status for a negative result. */
    int fail(final String message)
    {
        FilesAction.warn(spec.commandLine().getErr(), message);

        return ExitCodes.NEGATIVE;
    }
}
