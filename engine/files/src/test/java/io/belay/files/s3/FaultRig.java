package io.belay.files.s3;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

import io.belay.files.store.AccessRefusedException;
import io.belay.files.store.Content;
import io.belay.files.store.SegmentStore;
import io.belay.files.store.StoreUnavailableException;
import io.belay.transport.Await;

/** A store whose requests go through a {@link FaultyProxy} to an empty bucket. */
abstract class FaultRig
{
    /** The smallest part size that S3 accepts. */
    static final int PART_BYTES = 5 << 20;
    static final long SHORT_STALL_MS = 1000;
    /** For a test in which a timeout is a failure. A busy machine can pause the proxy for over a second. */
    static final long LONG_STALL_MS = 4000;

    static S3Proxy server;

    FaultyProxy proxy;
    String url;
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
        url = server.newBucket();
        store = store(1, Limits.DEFAULT.stallMs());
    }

    @AfterEach
    void close() throws IOException
    {
        store.close();
        proxy.close();
    }

    S3Store store(final long backOffMs, final long stallMs)
    {
        return store(new Limits(backOffMs, stallMs, PART_BYTES, 1000), Map.of());
    }

    S3Store store(final Limits limits, final Map<String, String> settings)
    {
        final Map<String, String> all = new HashMap<>(settings);
        all.put(AwsEnvironment.ENDPOINT, proxy.endpoint());

        return new S3Store(S3Config.of(url, all, server.environment(), limits));
    }

    static byte[] bytes(final int length)
    {
        final byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);

        return bytes;
    }

    /** Writes the object "a", and returns its content. */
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

    static void assertRefused(final String expectedMessage, final Executable call)
    {
        assertFails(AccessRefusedException.class, expectedMessage, call);
    }

    static void assertUnavailable(final String expectedMessage, final Executable call)
    {
        assertFails(StoreUnavailableException.class, expectedMessage, call);
    }

    static void assertFails(final String expectedMessage, final Executable call)
    {
        assertFails(IOException.class, expectedMessage, call);
    }

    private static void assertFails(final Class<? extends IOException> type, final String expectedMessage, final Executable call)
    {
        final IOException failure = assertThrows(IOException.class, call);

        assertEquals(type, failure.getClass(), failure::getMessage);
        assertTrue(failure.getMessage().contains(expectedMessage), failure.getMessage());
        assertFalse(failure.getMessage().contains(S3Proxy.ID) || failure.getMessage().contains(S3Proxy.SECRET));
    }

    /** Interrupts the call once the proxy has seen {@code count} matching requests, and asserts that the call ends promptly. */
    void assertInterrupted(final String line, final int count, final Executable call) throws Exception
    {
        final FutureTask<Boolean> task = new FutureTask<>(() ->
        {
            assertThrows(InterruptedIOException.class, call);

            return Thread.currentThread().isInterrupted();
        });
        final Thread thread = new Thread(task);
        thread.start();
        Await.until("the proxy has seen the requests", () -> proxy.heads(line).size() >= count);
        thread.interrupt();

        assertTrue(task.get(Limits.DEFAULT.stallMs() / 2, TimeUnit.MILLISECONDS));
    }

    /** Waits, to imitate a slow link. */
    static void delay(final long ms)
    {
        final long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ms);
        Await.until("time has passed", () -> System.nanoTime() - endNs > 0);
    }
}
