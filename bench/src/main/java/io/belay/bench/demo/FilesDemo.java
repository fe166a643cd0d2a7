package io.belay.bench.demo;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.belay.bench.process.RunException;
import io.belay.support.child.ChildProcess;

import static io.belay.bench.process.LocalCluster.OWNER;
import static io.belay.bench.process.LocalCluster.STANDBY;

/**
 * The base class of the demos that run {@code belay files run} alongside each node.
 */
abstract class FilesDemo extends Demo
{
    FilesDemo(final DemoConfig config, final DemoConsole screen) throws RunException
    {
        super(config, screen);
    }

    /** Returns the settings of {@code belay files} for a machine, each as {@code KEY=VALUE}. */
    abstract List<String> filesSettings(String machine);

    final Path filesDirectory(final String machine)
    {
        return directories.node(machine).resolve("files");
    }

    /**
     * Builds a command with the settings as arguments. Arguments override the BELAY_FILES_* environment variables, which might
     * name a cold tier that is in real use.
     */
    final List<String> filesCommand(final String machine, final String... arguments)
    {
        final List<String> command = new ArrayList<>(List.of(arguments));
        command.addAll(List.of("--config", cluster.file(machine).toString(), "-Dbelay.files.dir=" + filesDirectory(machine)));
        filesSettings(machine).forEach((setting) -> command.add("-D" + setting));

        return command;
    }

    final ChildProcess launchFiles(final String machine) throws RunException
    {
        return cluster.launch("files-" + machine, filesCommand(machine, "files", "run"));
    }

    /** Starts {@code belay files run} for both nodes, and waits until both processes are ready. */
    final void startFilesProcesses(final String suffix) throws RunException, InterruptedException
    {
        final ChildProcess first = launchFiles(OWNER);
        final ChildProcess second = launchFiles(STANDBY);
        processes.awaitReady(first);
        processes.awaitReady(second);
        screen.result("files", true,
            text("'belay files run' for each node, pids %d and %d  %s", first.pid(), second.pid(), suffix));
    }
}
