package io.belay.cli.common;

import io.belay.node.operators.OperatorGroup;
import io.belay.node.operators.OperatorSocket;
import io.belay.transport.DriverNodes;
import picocli.CommandLine.Model.CommandSpec;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;

/** Applies {@code belay.operators.group} to the commands that change something without sending an operator request to a node. */
public final class OperatorCheck
{
    private OperatorCheck()
    {
    }

    /**
     * Returns whether the nodes of this machine permit the command. Otherwise prints the reason.
     *
     * @param driverDirectory null for the default.
     * @param subject         what the command changes, for the event log.
     */
    public static boolean permits(final CommandSpec spec, final String driverDirectory, final String subject)
    {
        return permits(spec, driverDirectory, "", subject);
    }

    /** Also requires the group that the command's own configuration names, unless that is empty. */
    static boolean permits(final CommandSpec spec, final String driverDirectory, final String group, final String subject)
    {
        final String command = (spec.qualifiedName().replaceFirst("^belay ", "") + " " + subject).strip();
        try
        {
            final String refusal = OperatorSocket.refusalOf(
                Path.of(DriverNodes.driverDirectory(driverDirectory)), new OperatorGroup(group), command);
            if (null != refusal)
            {
                FilesAction.warn(spec.commandLine().getErr(), refusal + ". Nothing was changed");
            }

            return null == refusal;
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException("cannot check " + OperatorGroup.KEY + ", so nothing was changed: " + ex, ex);
        }
    }
}
