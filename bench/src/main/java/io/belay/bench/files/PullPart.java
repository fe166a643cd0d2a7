package io.belay.bench.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import io.belay.bench.process.RunException;
import io.belay.bench.result.FileGoals;
import io.belay.bench.result.Goal;
import io.belay.bench.run.Findings;
import io.belay.bench.run.Part;
import io.belay.bench.run.PartRecorder;
import io.belay.files.FilesDirectory;
import io.belay.node.cli.ExitCodes;
import io.belay.support.child.ChildProcess;

import static io.belay.bench.process.LocalCluster.OWNER;
import static io.belay.bench.process.LocalCluster.STANDBY;

/**
 * Measures downloading one large file from a peer. Both {@code belay files} processes keep running between rounds, as in
 * production. The download and the copy that it is compared with both read from the page cache.
 */
record PullPart(int mebibytes) implements Part<FilesFixture>
{
    private static final String FILE = "noise";

    @Override
    public String name()
    {
        return "pull";
    }

    /** Each round copies, hashes and downloads the file, at about 80 MiB/s for all three together. */
    @Override
    public double seconds(final int rounds)
    {
        return (rounds + 1) * (2 + mebibytes / 80.0);
    }

    @Override
    public void measure(final FilesFixture machines, final PartRecorder notes, final int rounds)
        throws RunException, IOException, InterruptedException
    {
        machines.start((4L * mebibytes) << 20);
        notes.found().describe(name(), machines.settings.describe(), "one pull");
        final ChildProcess[] peers = {
            machines.runFiles(OWNER, FilesFixture.UNLIMITED), machines.runFiles(STANDBY, FilesFixture.UNLIMITED)};
        final Path source = FilesTestData.noise(machines.scratch(FILE), mebibytes);
        final Path pulled = machines.filesDirectory(STANDBY).resolve(FILE);
        machines.add(source);
        machines.await("the file has not arrived", 20,
            () -> Files.exists(pulled) && Files.exists(machines.filesDirectory(OWNER).resolve(FILE)), peers);
        for (int round = 1; round <= rounds; round++)
        {
            for (final boolean isPull : List.of(1 == round % 2, 0 == round % 2))
            {
                if (isPull)
                {
                    notes.figure(FileGoals.PULL, round, pull(machines, pulled, peers), "s", "download, until the file is " +
                        "visible");
                }
                else
                {
                    copy(machines, notes, round, source);
                }
            }
        }

        if (-1 != Files.mismatch(source, pulled))
        {
            throw new RunException(ExitCodes.CORRUPTION, "the downloaded file differs from the published file");
        }
    }

    private static double pull(final FilesFixture machines, final Path pulled, final ChildProcess... peers)
        throws RunException, IOException, InterruptedException
    {
        Files.delete(pulled);
        machines.awaitQuietDisk();
        final long startNs = System.nanoTime();
        new FilesDirectory(pulled.getParent()).requestScan();
        machines.await("the file has not been downloaded again", 5, () -> Files.exists(pulled), peers);

        return PartRecorder.secondsSince(startNs);
    }

    private static void copy(final FilesFixture machines, final PartRecorder notes, final int round, final Path source)
        throws RunException, IOException, InterruptedException
    {
        final Path copy = machines.scratch("copy");
        machines.awaitQuietDisk();
        final long startNs = System.nanoTime();
        // Some file systems would otherwise copy no data.
        machines.tool("cp", "--reflink=never", source.toString(), copy.toString());
        machines.tool("sync", copy.toString());
        final double copied = PartRecorder.secondsSince(startNs);
        machines.tool("sha256sum", copy.toString());
        notes.figure(FileGoals.PULL_FLOOR, round, PartRecorder.secondsSince(startNs), "s", "cp, sync and sha256sum");
        notes.figure("pull.copy", round, copied, "s", "cp and sync only");
        Files.delete(copy);
    }

    @Override
    public List<Goal> goals(final Findings found)
    {
        return List.of(FileGoals.pull(found.results(), mebibytes));
    }
}
