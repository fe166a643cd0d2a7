package io.belay.bench.kv;

import io.belay.bench.compare.AlternatingRunner;
import io.belay.bench.floor.DiskSpaceCheck;
import io.belay.bench.load.LoadException;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import io.belay.bench.result.Goal;
import io.belay.bench.result.KvGoals;
import io.belay.bench.run.Findings;
import io.belay.bench.run.Part;
import io.belay.bench.run.PartRecorder;

import java.io.IOException;
import java.io.Writer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * Compares {@code belay kv import} of a CSV file with that of a file a tenth as long. Each import gets new nodes and a new store,
 * which is warmed up and has the same size for both files. The time of an import of one row is subtracted, because the start of
 * the command would otherwise weigh ten times as much on each row of the short file.
 *
 * @param isShuffled whether the rows are scattered over the key range, instead of being in key order as an export writes them.
 */
record ImportPart(AlternatingRunner turns, int rows, boolean isShuffled) implements Part<KvFixture>
{
    static final String NAME = "import";

    private static final int FACTOR = 10;
    /** The warm-up writes the keys below this number, and the file of one row the key with this number. */
    private static final int WARM_KEYS = 1000;
    private static final int FIRST_KEY = WARM_KEYS + 1;
    /** The space of a row in the CSV files, both journals and both replicas. */
    private static final long DISK_BYTES_PER_ROW = 2750;
    /** A prime. Its multiples modulo a smaller number of rows visit each row once. */
    private static final long STRIDE = Integer.MAX_VALUE;
    /** The typical rate of an import, and the typical time to start and stop its processes. */
    private static final double ROWS_PER_SECOND = 100_000;
    private static final int START_SECONDS = 11;

    @Override
    public String name()
    {
        return NAME;
    }

    @Override
    public double seconds(final int rounds)
    {
        return rounds * (2 * (START_SECONDS + (turns.warmupNs() + turns.commitWaitNs()) / 1e9) + 1.1 * rows / ROWS_PER_SECOND);
    }

    @Override
    public void measure(final KvFixture site, final PartRecorder notes, final int rounds)
        throws RunException, IOException, InterruptedException
    {
        DiskSpaceCheck.require(site.directory(), DISK_BYTES_PER_ROW * rows);
        final Path oneRow = write(site.directory().resolve("one.csv"), WARM_KEYS, 1);
        final Path small = write(site.directory().resolve("small.csv"), FIRST_KEY, rows / FACTOR);
        final Path large = write(site.directory().resolve("large.csv"), FIRST_KEY, rows);
        for (int round = 1; round <= rounds; round++)
        {
            for (final boolean isLarge : List.of(0 == round % 2, 1 == round % 2))
            {
                // The logs are outside the fixture's data directory, so that they are kept after a failure.
                try (LocalCluster cluster = new LocalCluster(site.cluster().directories().out().resolve("store"), false))
                {
                    measureImport(site.in(cluster), notes, round, oneRow, isLarge ? large : small, isLarge);
                    cluster.discard();
                }
            }
        }
    }

    private void measureImport(
        final KvFixture site, final PartRecorder notes, final int round, final Path oneRow, final Path file,
        final boolean isLarge)
        throws RunException, IOException, InterruptedException
    {
        final int count = isLarge ? rows : rows / FACTOR;
        final Map<String, String> settings = new TreeMap<>(site.start(rows, turns.warmupNs()));
        settings.put("order of rows", isShuffled ? "shuffled" : "by key");
        notes.found().describe(NAME, settings, turns.warmUp());
        try (StoreClient client = new StoreClient(site, WARM_KEYS))
        {
            client.warmAndFill(turns);
            site.awaitIdle(client, turns.commitWaitNs());
            final double startSeconds = ImportProcess.run(site, "import-one", oneRow).seconds();
            final ImportProcess.Cost cost = ImportProcess.run(site, NAME, file);
            final long found = client.countFrom(FIRST_KEY);
            if (count != found)
            {
                throw new LoadException("the store has " + found + " of the " + count + " imported keys");
            }

            site.requireServing();
            final String size = isLarge ? KvGoals.LARGE : KvGoals.SMALL;
            final String label = String.format(Locale.ROOT, "import of %,d rows: ", count);
            notes.figure("import.time" + size, round, cost.seconds(), "s", label + "time");
            notes.figure(KvGoals.IMPORT_HEAP + size, round, cost.heapMebibytes(), "MiB", label + "most live heap");
            if (cost.seconds() <= startSeconds)
            {
                throw new LoadException(label + "it took no longer than that of one row; raise --rows");
            }

            notes.figure(KvGoals.IMPORT_ROW + size, round, (cost.seconds() - startSeconds) * 1e6 / count, "us",
                label + "time per row, without the command's start");
        }
    }

    /** Writes and fsyncs a file with consecutive keys. Its values consist of letters, so that no field needs quotes. */
    Path write(final Path file, final int firstKey, final int count) throws IOException
    {
        final StringBuilder ending = new StringBuilder(",");
        for (final byte each : new Workload(count).value())
        {
            ending.append((char)('a' + Math.floorMod(each, 26)));
        }

        final String valueAndNewline = ending.append('\n').toString();
        try (Writer out = Files.newBufferedWriter(file, StandardCharsets.US_ASCII))
        {
            out.write("key,value\n");
            for (int i = 0; i < count; i++)
            {
                final int number = firstKey + (isShuffled ? (int)(i * STRIDE % count) : i);
                out.write(new String(Workload.key(number), StandardCharsets.US_ASCII));
                out.write(valueAndNewline);
            }
        }

        try (FileChannel channel = FileChannel.open(file))
        {
            channel.force(false);
        }

        return file;
    }

    @Override
    public List<Goal> goals(final Findings found)
    {
        return KvGoals.imports(found.results(), rows);
    }
}
