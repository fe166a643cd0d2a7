package io.belay.journal.cycle.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

import io.belay.journal.CycleSummary;
import io.belay.journal.cycle.CycleName;
import io.belay.journal.cycle.JournalPaths;
import io.belay.journal.cycle.RetentionMarker;
import io.belay.journal.cycle.SummaryFile;
import io.belay.journal.disk.Disk;

/**
 * Replaces a cycle file and its summary with repaired ones, so that a crash leaves either both old or both new files.
 * <ol>
 * <li>The caller writes and fsyncs {@code NAME.repair.new}.</li>
 * <li>The original is linked into the directory {@code damaged}.</li>
 * <li>{@code NAME.repair.summary} is written atomically. This commits the replacement.</li>
 * <li>The file is renamed, and then the summary.</li>
 * </ol>
 * Readers that have the original open keep reading it.
 */
public record CycleReplacement(JournalPaths paths, Disk disk)
{
    /** The number of originals that are kept. The repaired files have all their entries, except for a torn tail. */
    public static final int ORIGINALS_KEPT = 4;
    private static final String INFIX = ".repair";

    public static Path staged(final Path file)
    {
        return file.resolveSibling(CycleName.of(CycleName.parse(file, CycleName.SUFFIX)) + INFIX + ".new");
    }

    /** Replaces a file with its staged one. The summary is null if the file is not sealed. */
    public void commit(final Path file, final CycleSummary summary) throws IOException
    {
        keepOriginal(file);
        if (null == summary)
        {
            move(staged(file), file);
        }
        else
        {
            disk.fsyncDirectory(file.getParent());
            SummaryFile.write(staged(file), summary, disk);
            complete(file);
        }
    }

    /** Completes each interrupted replacement that was committed, and discards the others. */
    public void recover() throws IOException
    {
        for (final Path directory : List.of(paths.cycles(), paths.queue()))
        {
            for (final Path path : list(directory))
            {
                final int cycle = CycleName.parse(path, INFIX + CycleName.SUMMARY_SUFFIX);
                final Path file = CycleName.file(directory, cycle);
                final CycleSummary summary = -1 == cycle ? null : SummaryFile.read(staged(file));
                if (null != summary && summary.lastSequence() >= RetentionMarker.read(paths).sequence())
                {
                    complete(file);
                }
            }

            for (final Path path : list(directory))
            {
                if (path.getFileName().toString().contains(INFIX + '.'))
                {
                    Files.deleteIfExists(path);
                }
            }
        }
    }

    private void complete(final Path file) throws IOException
    {
        disk.fsyncDirectory(file.getParent()); // A process that was killed may not have fsynced its last step.
        if (Files.exists(staged(file)))
        {
            move(staged(file), file);
        }

        move(CycleName.summary(staged(file)), CycleName.summary(file));
    }

    private void move(final Path from, final Path to) throws IOException
    {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        disk.fsyncDirectory(to.getParent());
    }

    private void keepOriginal(final Path file) throws IOException
    {
        if (Files.notExists(file))
        {
            return;
        }

        final Path directory = paths.directory().resolve("damaged");
        disk.createDirectory(directory);
        final List<Path> kept =
            list(directory).stream().filter((path) -> path.getFileName().toString().matches("\\d{9}-.*")).toList();
        final Path newest = kept.isEmpty() ? null : kept.get(kept.size() - 1);
        if (null == newest || !Files.isSameFile(newest, file))
        {
            final int number = null == newest ? 1 : Integer.parseInt(newest.getFileName().toString(), 0, 9, 10) + 1;
            Files.createLink(directory.resolve(String.format(Locale.ROOT, "%09d-%s", number, file.getFileName())), file);
            for (int i = 0; i <= kept.size() - ORIGINALS_KEPT; i++)
            {
                Files.delete(kept.get(i));
            }
        }

        disk.fsyncDirectory(directory);
    }

    private static List<Path> list(final Path directory) throws IOException
    {
        try (Stream<Path> files = Files.list(directory))
        {
            return files.sorted().toList();
        }
    }
}
