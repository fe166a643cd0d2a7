package io.belay.journal.powercut;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

import io.belay.journal.powercut.PowerSwitch.WriteBack;

/**
 * Chooses the pages to write back before a cut. The kernel may do that at any time and in any order, so later pages can reach the
 * disk before earlier ones.
 */
final class WriteBackPlan
{
    private static final int PAGE = 4096;
    private static final int PIECE = 1 << 20;
    /** The length of the header page and the queue's indexes, which precede a file's first entry. */
    private static final int HEAD_BYTES = 140 << 10;
    private static final int HEAD_PAGES = 2;
    private static final int TAIL_BYTES = 96 << 10;
    private static final int TAIL_PAGES = 12;
    /** A file is full when no index fits after its last entry. */
    private static final int FULL_BYTES = 68 << 10;
    /** The current cycle file and the previous one. */
    private static final int FILES = 2;

    private final Storage storage;
    private final int cycleBytes;
    private final boolean isReordered;
    private final Random random;

    WriteBackPlan(final Storage storage, final int cycleBytes, final boolean isReordered, final Random random)
    {
        this.storage = storage;
        this.cycleBytes = cycleBytes;
        this.isReordered = isReordered;
        this.random = random;
    }

    /** Returns the ranges to write back, in order. The list is empty unless the variant reorders pages. */
    List<WriteBack> plan(final long cycleOffset) throws IOException
    {
        final List<WriteBack> all = new ArrayList<>();
        if (isReordered)
        {
            final List<Path> files = lastFiles(storage.journal().resolve("queue"));
            for (int i = 0; i < files.size(); i++)
            {
                add(all, files.get(i), i == files.size() - 1 ? HEAD_BYTES + cycleOffset : cycleBytes - FULL_BYTES);
            }

            if (null != storage.cached())
            {
                addHalf(all, storage.cached());
            }
        }

        return all;
    }

    private void add(final List<WriteBack> all, final Path file, final long endOffset)
    {
        all.add(page(file, 0));
        for (int i = 0; i < HEAD_PAGES; i++)
        {
            all.add(page(file, random.nextInt(HEAD_BYTES)));
        }

        for (int i = 0; i < TAIL_PAGES; i++)
        {
            all.add(page(file, Math.max(0, endOffset + PAGE - random.nextInt(TAIL_BYTES))));
        }
    }

    private static WriteBack page(final Path file, final long offset)
    {
        return new WriteBack(file, offset & -PAGE, PAGE);
    }

    /** Adds a random half of the image, as the part that the device's cache has persisted. */
    private void addHalf(final List<WriteBack> all, final Path image) throws IOException
    {
        final long pieces = Files.size(image) / PIECE;
        for (long i = 0; i < pieces; i++)
        {
            if (random.nextBoolean())
            {
                all.add(new WriteBack(image, i * PIECE, PIECE));
            }
        }
    }

    private static List<Path> lastFiles(final Path directory) throws IOException
    {
        if (!Files.isDirectory(directory))
        {
            return List.of();
        }

        try (Stream<Path> paths = Files.list(directory))
        {
            final List<Path> files = paths.filter(path -> path.toString().endsWith(".cq4")).sorted().toList();

            return files.subList(Math.max(0, files.size() - FILES), files.size());
        }
    }
}
