package io.belay.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.belay.support.child.Jvm;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LaunchLockTest
{
    private static final int PROCESSES = 3;
    private static final int ROUNDS = 100;

    @TempDir
    private Path folder;

    /** Repeatedly increments the number in a file. Without the lock, concurrent processes would lose updates. */
    public static void main(final String[] args)
    {
        final Path folder = Path.of(args[0]);
        for (int i = 0; i < ROUNDS; i++)
        {
            LaunchLock.whileHeld(folder.resolve("driver"), () -> addOne(folder.resolve("count")));
        }
    }

    private static int addOne(final Path file)
    {
        try
        {
            final int next = 1 + Integer.parseInt(Files.readString(file));
            Files.writeString(file, Integer.toString(next));

            return next;
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    @Test
    void shouldAdmitOneProcessAtATimeAndLeaveNoFiles() throws Exception
    {
        final Path count = Files.writeString(folder.resolve("count"), "0");
        final List<Process> processes = new ArrayList<>();
        for (int i = 0; i < PROCESSES; i++)
        {
            processes.add(new ProcessBuilder(Jvm.small(LaunchLockTest.class, folder.toString())).inheritIO().start());
        }

        for (final Process process : processes)
        {
            assertEquals(0, process.waitFor());
        }

        assertEquals(Integer.toString(PROCESSES * ROUNDS), Files.readString(count));
        try (var left = Files.list(folder))
        {
            assertEquals(List.of(count), left.toList());
        }
    }
}
