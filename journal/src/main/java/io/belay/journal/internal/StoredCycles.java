package io.belay.journal.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ObjIntConsumer;
import java.util.stream.Stream;

import io.belay.journal.Cycle;
import io.belay.journal.CycleCursor;
import io.belay.journal.CycleDefect;
import io.belay.journal.CycleFile;
import io.belay.journal.CycleSummary;
import io.belay.journal.NewerFormatException;
import io.belay.journal.cycle.CycleCatalog;
import io.belay.journal.cycle.CycleName;
import io.belay.journal.cycle.JournalPaths;
import io.belay.journal.cycle.MarkerFile;
import io.belay.journal.cycle.RetentionMarker;
import io.belay.journal.cycle.SummaryFile;
import io.belay.journal.disk.Disk;
import io.belay.sbe.journal.CycleHeaderDecoder;
import io.belay.wire.Entry;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Lists the cycles of a journal that cannot be opened, including those whose header or whole file is lost. */
final class StoredCycles
{
    private StoredCycles()
    {
    }

    static JournalStorage storageOf(final Path directory, final Disk disk) throws IOException
    {
        final JournalPaths paths = new JournalPaths(directory);
        final MarkerFile identity = MarkerFile.read(paths.identity());
        long journalId = null == identity ? 0 : identity.first();
        int directBytes = 0;
        for (final Path path : paths.cycleFiles())
        {
            directBytes = 0 == directBytes ? disk.directBytes(path) : directBytes;
            try (CycleFile file = CycleFile.open(path))
            {
                if (CycleDefect.NEWER_FORMAT == file.defect())
                {
                    throw new NewerFormatException(path + " has a newer format; use a newer version of Belay");
                }

                journalId = 0 == journalId && CycleDefect.NONE == file.defect() ? file.journalId() : journalId;
            }
            catch (final InternalError ignore)
            {
                // The header is in an unreadable sector.
            }
        }

        return new JournalStorage(paths, journalId, disk, directBytes, 0);
    }

    /** Returns the cycles, oldest first. */
    static List<Cycle> list(final JournalStorage storage) throws IOException
    {
        final long retained = RetentionMarker.read(storage.paths()).sequence();
        final List<Cycle> cycles = new ArrayList<>();
        long nextSequence = retained;
        for (final Path path : paths(storage.paths()))
        {
            final int number = CycleName.parse(path, CycleName.SUFFIX);
            final CycleSummary summary = summaryOf(storage, path, number);
            if (null != summary && (Files.exists(path) || (summary.firstSequence() >= retained && summary.entries() > 0)))
            {
                final CycleSummary previous = cycles.isEmpty() ? null : cycles.get(cycles.size() - 1).summary();
                cycles.add(new Cycle(path, number, summary.firstSequence(), CycleCatalog.share(summary, previous)));
                nextSequence = summary.lastSequence() + 1;
            }
            else if (Files.exists(path))
            {
                try (IntactRecords records = IntactRecords.of(storage, new Cycle(path, number, 1, null), Long.MAX_VALUE - 1))
                {
                    final long first = null == records.header() ? nextSequence : new CycleHeaderDecoder()
                        .wrap(new UnsafeBuffer(records.header()), Entry.HEADER_LENGTH, CycleHeaderDecoder.BLOCK_LENGTH, 0)
                        .firstSequence();
                    cycles.add(new Cycle(path, number, first, null));
                    nextSequence = Math.max(first, records.lastSequence() + 1);
                }
            }
        }

        return cycles;
    }

    private static CycleSummary summaryOf(final JournalStorage storage, final Path path, final int number) throws IOException
    {
        final CycleSummary summary = SummaryFile.read(path);

        return null != summary && summary.journalId() == storage.journalId() && summary.cycle() == number ? summary : null;
    }

    private static Collection<Path> paths(final JournalPaths paths) throws IOException
    {
        final Map<Path, Path> byName = new TreeMap<>();
        for (final Path directory : List.of(paths.queue(), paths.cycles()))
        {
            try (Stream<Path> files = Files.list(directory))
            {
                files.map((file) -> CycleName.parse(file, CycleName.SUMMARY_SUFFIX)).filter((number) -> -1 != number)
                    .map((number) -> CycleName.file(directory, number)).forEach((file) -> byName.put(file.getFileName(), file));
            }
        }

        paths.cycleFiles().forEach((file) -> byName.put(file.getFileName(), file));

        return byName.values();
    }

    /** Reads a file as recovery does, up to its first defect, and returns the sequence after the last entry, or 0. */
    static long read(final Cycle cycle, final ObjIntConsumer<DirectBuffer> handler) throws IOException
    {
        try (CycleFile file = CycleFile.open(cycle.path()))
        {
            if (CycleDefect.NONE != file.defect())
            {
                return 0;
            }

            final CycleCursor cursor = file.cursor();
            while (CycleCursor.Step.ENTRY == cursor.next())
            {
                if (cursor.messageLength() >= Entry.PREFIX_LENGTH)
                {
                    handler.accept(cursor.buffer(), cursor.messageOffset());
                }
            }

            return cursor.nextSequence();
        }
        catch (final NoSuchFileException | InternalError ex)
        {
            return 0;
        }
    }
}
