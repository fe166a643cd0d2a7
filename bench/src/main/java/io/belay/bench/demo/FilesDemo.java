package io.belay.bench.demo;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.belay.bench.process.RunDirectories;
import io.belay.bench.process.RunException;
import io.belay.bench.process.RunProcesses;
import io.belay.support.child.ChildProcess;

/**
 * A demo with {@code belay files} beside each node.
 */
abstract class FilesDemo extends PairDemo
{
    FilesDemo(final DemoConfig config, final Screen screen, final RunDirectories directories)
    {
        super(config, screen, directories);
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
        command.addAll(List.of("--config", fileOf(machine).toString(), "-Dbelay.files.dir=" + folderOf(machine)));
        filesSettings(machine).forEach((setting) -> command.add("-D" + setting));

        return command;
    }

    final ChildProcess startFiles(final String machine, final String name) throws RunException
    {
        return watched(processes.start(name, filesCommand(machine, "files", "run"), "READY files", RunProcesses.IGNORE));
    }

    /** Beside each node, the owner first. */
    final List<ChildProcess> startFilesBesideNodes(final String more) throws RunException, InterruptedException
    {
        final List<ChildProcess> both = new ArrayList<>();
        for (final String node : NODES)
        {
            both.add(startFiles(node, "files-" + node));
        }

        awaitReady(both);
        screen.verdict("files", true,
            text("'belay files run' beside each node, pids %d and %d  %s", both.get(0).pid(), both.get(1).pid(), more));

        return both;
    }
}
