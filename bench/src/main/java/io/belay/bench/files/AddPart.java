package io.belay.bench.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import io.belay.bench.compare.Baseline;
import io.belay.bench.process.JavaCommand;
import io.belay.bench.process.RunException;
import io.belay.bench.process.RunProcesses;
import io.belay.bench.result.FileGoals;
import io.belay.bench.result.Goal;
import io.belay.bench.run.Findings;
import io.belay.bench.run.Part;
import io.belay.bench.run.PartRecorder;
import io.belay.support.child.ChildProcess;

import static io.belay.bench.process.LocalCluster.OWNER;

/**
 * Times {@code files add} of many small files, including the start of its JVM, against another build. Each build runs with
 * its own {@code files run} at the owner. Both use the same pair of nodes.
 */
record AddPart(int count, Baseline baseline) implements Part<FilesFixture>
{
    @Override
    public String name()
    {
        return "add";
    }

    /** Both builds together add about 150 files per second. */
    @Override
    public double seconds(final int rounds)
    {
        return rounds * (8 + count / 150.0);
    }

    @Override
    public void measure(final FilesFixture machines, final PartRecorder notes, final int rounds)
        throws RunException, IOException, InterruptedException
    {
        baseline.identify(notes.found(), rounds);
        machines.start((1L + 2L * rounds) * count * ManyPart.DISK_BYTES_PER_FILE);
        notes.found().describe(name(), machines.settings.describe());
        final Path source = ManyPart.writeFiles(machines, count);
        for (int round = 1; round <= rounds; round++)
        {
            for (final boolean isBaseline : List.of(0 == round % 2, 1 == round % 2))
            {
                final double seconds = isBaseline ? add(machines, baseline.nodes(), List.of(), source, "baseline-" + round) :
                    add(machines, JavaCommand.ofThisProcess(), RunProcesses.FILES_ADD_FLAGS, source, "belay-" + round);
                notes.figure(isBaseline ? FileGoals.ADD_BASELINE : FileGoals.ADD, round, count / seconds, "files/s",
                    isBaseline ? "files add of the baseline" : "files add");
            }
        }
    }

    private double add(
        final FilesFixture machines, final JavaCommand build, final List<String> addFlags, final Path source, final String name)
        throws RunException, IOException, InterruptedException
    {
        try (RunProcesses processes = machines.use(build))
        {
            final ChildProcess puller = machines.runFiles(OWNER);
            machines.run("pull", machines.files(OWNER, "pull"));
            machines.awaitQuietDisk();
            final double seconds =
                machines.run("add", addFlags, machines.files(OWNER, "add", source.toString(), "--as", name));
            final Path last = ManyPart.pathOf(machines.filesDirectory(OWNER).resolve(name), count - 1);
            machines.await("the files have not arrived", 100, () -> Files.exists(last), puller);
            machines.run("pull", machines.files(OWNER, "pull")); // This command fails unless every file has arrived.
            processes.requireAlive(puller);

            return seconds;
        }
    }

    @Override
    public List<Goal> goals(final Findings found)
    {
        return List.of(FileGoals.add(found.results(), count));
    }
}
