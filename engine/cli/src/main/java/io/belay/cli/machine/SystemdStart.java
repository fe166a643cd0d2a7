package io.belay.cli.machine;

import io.belay.cli.common.FilesAction;
import io.belay.cli.common.SavedDefaults;
import picocli.CommandLine;

import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/** Checks a machine, and hands its services to systemd. */
record SystemdStart(SystemdTarget target, StartOptions checks, CommandLine command)
{
    void run() throws IOException
    {
        final Consumer<String> log = (message) -> FilesAction.warn(command.getErr(), message);
        final ServicePlan plan = target.plan();
        final PeerSettingsCheck peers = checks.peerCheck(plan.node());
        target.check();
        checks.requireOwnData(plan, log);
        peers.beforeStart(log);
        ServiceUser.BELAY.grantAccess(plan, SavedDefaults.INSTALLED, log);
        final List<String> failed = target.start(log);
        peers.afterStart(log);
        command.getOut().println(plan.readyLine(failed) + " unit=" + SystemdTarget.NAME);
    }
}
