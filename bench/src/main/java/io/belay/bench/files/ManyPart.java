package io.belay.bench.files;

import io.belay.bench.process.LiveHeap;
import io.belay.bench.process.RunException;
import io.belay.bench.process.RunProcesses;
import io.belay.bench.process.Until;
import io.belay.bench.result.FileGoals;
import io.belay.bench.result.Goal;
import io.belay.bench.run.Findings;
import io.belay.bench.run.Part;
import io.belay.bench.run.PartRecorder;
import io.belay.files.FilesDirectory;
import io.belay.support.child.ChildProcess;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

import static io.belay.bench.process.LocalCluster.OWNER;
import static io.belay.bench.process.LocalCluster.STANDBY;

/**
 * Distributes many small files with processes that exit if they run out of heap. The result is not a ratio, so the part runs only
 * once.
 */
record ManyPart(int count, int heapMebibytes) implements Part<FilesFixture>
{
    static final int DISK_BYTES_PER_FILE = 16 << 10;

    private static final String DIRECTORY = "many";
    private static final int FILES_PER_DIRECTORY = 1000;

    @Override
    public String name()
    {
        return "many";
    }

    /** About 450 files arrive per second. */
    @Override
    public double seconds(final int rounds)
    {
        return 5 + count / 450.0;
    }

    @Override
    public void measure(final FilesFixture machines, final PartRecorder notes, final int rounds)
        throws RunException, IOException, InterruptedException
    {
        machines.start((long)count * DISK_BYTES_PER_FILE);
        notes.found().describe(name(), machines.settings.describe());
        final Path source = writeFiles(machines, count);
        try (RunProcesses limited = machines.limitHeap(heapMebibytes))
        {
            final ChildProcess origin = machines.runFiles(OWNER);
            final ChildProcess puller = machines.runFiles(STANDBY);
            final long startNs = System.nanoTime();
            notes.figure("many.add", 1, machines.add(source), "s", "belay files add");
            final Path last = pathOf(machines.filesDirectory(STANDBY).resolve(DIRECTORY), count - 1);
            final FilesDirectory directory = new FilesDirectory(machines.filesDirectory(STANDBY));
            // The standby may learn of the last commit slightly later than the publishing command does.
            Until.holds(20, TimeUnit.SECONDS.toNanos(1), () -> Files.exists(last));
            final long asked = directory.requestScan();
            machines.await("the downloads have not finished", 100,
                () -> directory.state().getOrDefault(FilesDirectory.COMPLETED_SCAN, 0L) >= asked, origin, puller);
            notes.figure("many.time", 1, PartRecorder.secondsSince(startNs), "s",
                "from its start until all downloads are finished");
            notes.figure(FileGoals.MISSING, 1, missing(machines.filesDirectory(STANDBY).resolve(DIRECTORY)), "",
                "files missing or different at the other node");
            limited.requireAlive(origin, puller);
            noteHeap(notes, origin);
            noteHeap(notes, puller);
        }
    }

    /** Returns a directory with the given number of fsynced files of about 1 KB each. */
    static Path writeFiles(final FilesFixture machines, final int count) throws RunException, IOException, InterruptedException
    {
        final Path source = machines.scratch(DIRECTORY);
        for (int i = 0; i < count; i++)
        {
            Files.createDirectories(pathOf(source, i).getParent());
            Files.writeString(pathOf(source, i), textOf(i));
        }

        machines.tool("sync", "--file-system", source.toString());

        return source;
    }

    static Path pathOf(final Path directory, final int index)
    {
        return directory.resolve(String.format(Locale.ROOT, "%04d/rates-%07d.csv", index / FILES_PER_DIRECTORY, index));
    }

    private static String textOf(final int index)
    {
        return (index + ",EUR,1.08\n").repeat(64);
    }

    /** Counts missing or different files by reading them, without relying on the downloader's own status. */
    private int missing(final Path directory) throws IOException
    {
        int missing = 0;
        for (int i = 0; i < count; i++)
        {
            missing += Files.exists(pathOf(directory, i)) && textOf(i).equals(Files.readString(pathOf(directory, i))) ? 0 : 1;
        }

        return missing;
    }

    private static void noteHeap(final PartRecorder notes, final ChildProcess process) throws RunException, InterruptedException
    {
        LiveHeap.mebibytes(process.pid()).ifPresent((heap) ->
            notes.figure("many.heap." + process.name(), 1, heap, "MiB", "heap of " + process.name() + " after a full GC"));
    }

    @Override
    public List<Goal> goals(final Findings found)
    {
        return List.of(FileGoals.many(found.results(), count, heapMebibytes));
    }
}
