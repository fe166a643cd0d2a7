package io.belay.journal;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

import org.junit.jupiter.api.function.Executable;

/** Takes images of a journal before each fsync of an action. */
final class RepairImages
{
    private final Path directory;
    private final Random random = new Random(69);
    private int imageCount;

    RepairImages(final Path directory)
    {
        this.directory = directory;
    }

    /** Returns what a kill, a power cut, and a power cut after random write-back would leave at each step. */
    List<Path> of(final StableDisk disk, final Path journal, final Executable action) throws IOException
    {
        final List<Path> images = new ArrayList<>();
        final Runnable interrupt = () -> assertDoesNotThrow(() ->
        {
            final StableDisk killed = new StableDisk();
            killed.assumeFsynced(journal);
            killed.cut(journal, newImage(images));
            disk.cut(journal, newImage(images));
            disk.cut(journal, newImage(images), random, 0.3);
        });
        disk.assumeFsynced(journal);
        disk.beforeFsync(interrupt);
        assertDoesNotThrow(action);
        disk.beforeFsync(() -> {});
        disk.cut(journal, newImage(images));

        return images;
    }

    private Path newImage(final List<Path> images)
    {
        images.add(directory.resolve(imageCount++ + "/journal"));

        return images.get(images.size() - 1);
    }
}
