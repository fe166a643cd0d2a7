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
 * Exits this process when its parent exits, even by {@code kill -9}: standard input is a pipe from the parent, which the kernel
 * then closes. The shutdown hooks run as after a signal, and the JVM is halted if they take too long.
 */
public final class ParentGuard
{
    private static final int EXIT_ORPHANED = 143;
    private static final long EXIT_TIMEOUT_MS = 5_000;
    private static final int DELETE_ATTEMPTS = 100;

    private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();

    /**
     * Starts watching standard input on a separate thread.
     *
     * @param directories the directories to delete if the parent dies, since no other process would.
     */
    public ParentGuard(final List<Path> directories)
    {
        final Thread thread = new Thread(() -> watch(directories), "parent-guard");
        thread.setDaemon(true);
        thread.start();
    }

    /** Returns the next line from the parent, or null on timeout. */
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
            // A read error also means that the parent is gone.
        }

        for (final Path directory : directories)
        {
            // Retry, because this process may still be creating files there.
            for (int i = 0; i < DELETE_ATTEMPTS && Files.exists(directory); i++)
            {
                IoUtil.delete(directory.toFile(), true);
            }
        }

        CompletableFuture.delayedExecutor(EXIT_TIMEOUT_MS, TimeUnit.MILLISECONDS)
            .execute(() -> Runtime.getRuntime().halt(EXIT_ORPHANED));
        System.exit(EXIT_ORPHANED);
    }
}
