package io.belay.journal;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A missing file is not reported as a permission error. */
class ReadPermissionTest
{
    private static final int CHECKS = 50_000;

    @TempDir
    private Path folder;

    @Test
    void shouldNotReportDeniedForPathBelowRegularFile() throws IOException
    {
        assertFalse(ReadPermission.isDenied(Files.createFile(folder.resolve("file")).resolve("below")));
    }

    @Test
    void shouldNotReportDeniedForConcurrentlyCreatedAndDeletedFile() throws InterruptedException
    {
        final Path file = folder.resolve("file");
        final AtomicBoolean isOver = new AtomicBoolean();
        final Thread other = new Thread(() ->
        {
            while (!isOver.get())
            {
                createAndDelete(file);
            }
        });
        other.start();
        try
        {
            for (int i = 0; i < CHECKS; i++)
            {
                assertFalse(ReadPermission.isDenied(file));
            }
        }
        finally
        {
            isOver.set(true);
            other.join();
        }
    }

    private static void createAndDelete(final Path file)
    {
        try
        {
            Files.createFile(file);
            Files.delete(file);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }
}
