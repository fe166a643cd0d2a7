package io.belay.cli.machine;

import io.belay.cli.common.FilesAction;
import io.belay.cli.journal.output.GracefulStop;
import io.belay.cli.log.ProcessLog;
import io.belay.node.internal.LogSettings;
import io.belay.node.internal.MachineService;
import io.belay.support.process.ServiceManager;
import io.belay.support.thread.Daemons;
import picocli.CommandLine;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/**
 * Checks a machine, and supervises its services until this process is told to stop.
 *
 * @param only the kinds of services to which the plan is limited, or null.
 */
record ForegroundRun(ServicePlan plan, Set<MachineService> only, StartOptions checks, CommandLine command)
{
    private record Output(ServiceLog log) implements Supervisor.Listener
    {
        @Override
        public void onOutput(final String service, final String line)
        {
            log.relay(service, line);
        }

        @Override
        public void onProblem(final String message)
        {
            log.add("up", "belay: " + message);
        }
    }

    void run() throws IOException, ServiceFailedException
    {
        StartChecks.requireSecret(plan.settings());
        StartChecks.requireWritable(plan.directory(), "choose another directory with --dir");
        checks.requireOwnData(plan, this::warn);
        final String part =
            null == only ? "" : only.stream().sorted().map((kind) -> "." + kind.label()).collect(Collectors.joining());
        final Path lockFile = Path.of(Path.of(plan.driverDirectory()).toAbsolutePath() + "." + plan.name() + part + ".lock");
        try (GracefulStop stop = new GracefulStop(Supervisor.SHUTDOWN_TIMEOUT_MS);
            SupervisorLock lock = new SupervisorLock(lockFile, "'belay up' for " + plan.name()))
        {
            lock.requireFree(plan.services(), plan.driverDirectory(), ProcessLog.of(command.getCommandSpec()));
            supervise(stop);
        }
    }

    private void supervise(final GracefulStop stop) throws ServiceFailedException
    {
        final PeerSettingsCheck peers = checks.peerCheck(null == only || only.contains(MachineService.NODE) ? plan.node() : null);
        peers.beforeStart(this::warn);
        final LogSettings logSettings = LogSettings.from(plan.settings()::choice);
        final ServiceLauncher launcher = new ServiceLauncher(System.getenv(), plan.driverDirectory(), logSettings);
        try (ServiceLog log = new ServiceLog(command.getErr(), null == System.getenv("JOURNAL_STREAM"), logSettings);
            Supervisor supervisor = new Supervisor(plan.services(), launcher, PlannedService::isEssential, new Output(log)))
        {
            new ReloadSignal(plan, (line) -> log.add("up", line)).install();
            boolean isAnnounced = false;
            while (!stop.isRequested())
            {
                supervisor.poll(System.nanoTime());
                if (!isAnnounced && supervisor.hasStarted())
                {
                    isAnnounced = true;
                    announce(plan.readyLine(supervisor.unreadyNames()), () -> peers.afterStart(new Output(log)::onProblem));
                }
                LockSupport.parkNanos(Supervisor.POLL_INTERVAL_NS);
            }
            log.add("up", "stopping the services");
        }
    }

    /** Uses another thread, because the output and the check can block. */
    private void announce(final String readyLine, final Runnable check)
    {
        Daemons.create("belay-ready", () ->
        {
            ServiceManager.notifyReady(System.getenv(), command.getErr());
            command.getOut().println(readyLine + " pid=" + ProcessHandle.current().pid());
            command.getOut().flush();
            check.run();
        }).start();
    }

    private void warn(final String message)
    {
        FilesAction.warn(command.getErr(), message);
    }
}
