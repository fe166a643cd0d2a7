package io.belay.bench.demo;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.belay.bench.process.RunException;
import io.belay.support.child.ChildProcess;

import static io.belay.bench.process.LocalCluster.OWNER;
import static io.belay.bench.process.LocalCluster.STANDBY;

/**
 * A demo with {@code belay files} beside each node.
 */
abstract class FilesDemo extends Demo
{
    FilesDemo(final DemoConfig config, final Screen screen) throws RunException
    {
        super(config, screen);
    }

    /** The settings of {@code belay files} on a machine, each as {@code KEY=VALUE}. */
    abstract List<String> filesSettings(String machine);

    final Path folderOf(final String machine)
    {
        return directories.node(machine).resolve("files");
    }

    /** On the command line, where they win over variables BELAY_FILES_*: those may name a cold tier that is in use. */
    final List<String> filesCommand(final String machine, final String... words)
    {
        final List<String> command = new ArrayList<>(List.of(words));
        command.addAll(List.of("--config", cluster.file(machine).toString(), "-Dbelay.files.dir=" + folderOf(machine)));
        filesSettings(machine).forEach((setting) -> command.add("-D" + setting));

        return command;
    }

    final ChildProcess launchFiles(final String machine) throws RunException
    {
        return cluster.launch("files-" + machine, filesCommand(machine, "files", "run"));
    }

    /** Beside each node, the owner first. */
    final void startFilesBesideNodes(final String more) throws RunException, InterruptedException
    {
        final ChildProcess first = launchFiles(OWNER);
        final ChildProcess second = launchFiles(STANDBY);
        processes.awaitReady(first);
        processes.awaitReady(second);
        screen.verdict("files", true,
            text("'belay files run' beside each node, pids %d and %d  %s", first.pid(), second.pid(), more));
    }
}
