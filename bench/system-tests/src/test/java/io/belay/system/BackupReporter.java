package io.belay.system;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

import io.belay.files.cold.ColdTierStatus;
import io.belay.files.cold.RecoveryPoint;

/** Keeps a node's status file fresh, as {@code belay files run} does, with the recovery points that a test chooses. */
final class BackupReporter implements AutoCloseable
{
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final ScheduledFuture<?> refresh;
    private final Path directory;
    private Map<String, RecoveryPoint> points;

    BackupReporter(final Path directory)
    {
        this.directory = directory;
        refresh = timer.scheduleWithFixedDelay(this::write, 2, 2, TimeUnit.SECONDS);
    }

    synchronized void report(final Map<String, RecoveryPoint> newPoints)
    {
        points = newPoints;
        write();
    }

    private synchronized void write()
    {
        try
        {
            if (null != points)
            {
                new ColdTierStatus(System.currentTimeMillis(), 60_000, true, "", points).write(directory);
            }
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    @Override
    public synchronized void close()
    {
        points = null;
        refresh.cancel(false);
        timer.shutdown();
    }
}
