package io.belay.files.s3;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

import io.belay.files.store.Content;
import io.belay.files.store.SegmentStore;
import io.belay.transport.Await;

/** A store whose requests go through a {@link FaultyProxy} to an empty bucket. */
abstract class FaultRig
{
    /** The least that S3 takes. */
    static final int PART_BYTES = 5 << 20;
    static final long SHORT_STALL_MS = 1000;

    static S3Proxy server;

    FaultyProxy proxy;
    S3Config config;
    S3Store store;

    @BeforeAll
    static void startServer(@TempDir final Path directory)
    {
        server = S3Proxy.start(directory);
    }

    @AfterAll
    static void stopServer()
    {
        server.close();
    }

    @BeforeEach
    void open() throws IOException
    {
        proxy = new FaultyProxy(server.endpoint());
        config = S3Config.of(server.newBucket(), proxy.endpoint(), "", null, server.environment());
        store = store(config, 1, Limits.USUAL.stallMs());
    }

    @AfterEach
    void close() throws IOException
    {
        store.close();
        proxy.close();
    }

    static S3Store store(final S3Config config, final long backOffMs, final long stallMs)
    {
        return new S3Store(config, new Limits(backOffMs, stallMs, PART_BYTES, 1000), Clock.systemUTC());
    }

    static byte[] bytes(final int length)
    {
        final byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);

        return bytes;
    }

    /** The object "a". */
    byte[] written(final int length) throws IOException
    {
        final byte[] bytes = bytes(length);
        assertTrue(store.write("a", Content.of(bytes)));

        return bytes;
    }

    byte[] read(final long offset, final long length) throws IOException
    {
        try (InputStream in = store.open("a", offset, length))
        {
            return in.readAllBytes();
        }
    }

    byte[] read() throws IOException
    {
        return read(0, SegmentStore.TO_THE_END);
    }

    static void assertFails(final String words, final Executable call)
    {
        final IOException failure = assertThrows(IOException.class, call);

        assertFalse(failure instanceof RetryableException);
        assertTrue(failure.getMessage().contains(words), failure.getMessage());
        assertFalse(failure.getMessage().contains(S3Proxy.ID) || failure.getMessage().contains(S3Proxy.SECRET));
    }

    /** Interrupts the call when the proxy has seen so many such requests. */
    void assertInterrupted(final String line, final int count, final Executable call) throws Exception
    {
        final FutureTask<Boolean> task = new FutureTask<>(() ->
        {
            assertThrows(InterruptedIOException.class, call);

            return Thread.currentThread().isInterrupted();
        });
        final Thread thread = new Thread(task);
        thread.start();
        Await.until("it waits", () -> proxy.heads(line).size() >= count && Thread.State.TIMED_WAITING == thread.getState());
        thread.interrupt();

        assertTrue(task.get(Limits.USUAL.stallMs() / 2, TimeUnit.MILLISECONDS));
    }

    /** Makes a link slow. */
    static void pace(final long ms)
    {
        final long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ms);
        Await.until("time has passed", () -> System.nanoTime() - endNs > 0);
    }
}
