package io.belay.bench.process;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import org.agrona.IoUtil;

/**
 * Ends this process when the one that started it has ended, {@code kill -9} included: standard input is a pipe from
 * there, and the kernel closes it. The end is in order, as after a signal, unless that takes too long.
 */
public final class ParentGuard
{
    private static final int EXIT_ORPHANED = 143;
    private static final long EXIT_TIMEOUT_MS = 5_000;
    private static final int DELETE_ATTEMPTS = 100;

    private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();

    /**
     * Watches from now on, on a thread of its own.
     *
     * @param directories that nobody else would delete when the parent has died.
     */
    public ParentGuard(final List<Path> directories)
    {
        final Thread thread = new Thread(() -> watch(directories), "parent-guard");
        thread.setDaemon(true);
        thread.start();
    }

    /** The next line that the parent says; null when none has come in time. */
    public String line(final long timeoutMs) throws InterruptedException
    {
        return lines.poll(timeoutMs, TimeUnit.MILLISECONDS);
    }

    private void watch(final List<Path> directories)
    {
        try
        {
            new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).lines().forEach(lines::add);
        }
        catch (final UncheckedIOException ignore)
        {
            // No parent any more, in other words.
        }

        for (final Path directory : directories)
        {
            for (int i = 0; i < DELETE_ATTEMPTS && Files.exists(directory); i++) // This process may still make files there.
            {
                IoUtil.delete(directory.toFile(), true);
            }
        }

        CompletableFuture.delayedExecutor(EXIT_TIMEOUT_MS, TimeUnit.MILLISECONDS)
            .execute(() -> Runtime.getRuntime().halt(EXIT_ORPHANED));
        System.exit(EXIT_ORPHANED);
    }
}
