package io.belay.node.runtime;

import static io.belay.node.runtime.BatchStorage.ALLOWED;
import static io.belay.node.runtime.BatchStorage.CHECK_FAILED;
import static io.belay.node.runtime.BatchStorage.OLD_READER;
import static io.belay.node.runtime.BatchStorage.STARTING;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

import io.belay.support.internal.log.Loggers;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The hold time, on a simulated clock. {@code ReleasedReadersTest} covers the detection of real readers. */
class BatchGateTest
{
    private static final Duration SECOND = Duration.ofSeconds(1);

    @TempDir
    private Path directory;
    @TempDir
    private Path driver;
    private final ByteArrayOutputStream log = new ByteArrayOutputStream();
    private long nowNs;
    private int signals;
    private BatchGate gate;

    private BatchStorage start(final boolean isNew)
    {
        signals = 0;
        gate = new BatchGate(directory, driver, () -> signals, isNew, () -> nowNs,
            Loggers.to(new PrintStream(log, true, UTF_8)::println));

        return after(Duration.ZERO);
    }

    private BatchStorage after(final Duration time)
    {
        nowNs += time.toNanos();
        gate.doWork();

        return gate.state();
    }

    @Test
    void shouldStoreNoBatchesWhileItCannotListReaders() throws IOException
    {
        Files.delete(driver);
        assertEquals(CHECK_FAILED, start(true));
        assertTrue(log.toString(UTF_8).contains(driver.toString()));

        Files.createDirectory(driver);
        assertEquals(ALLOWED, after(SECOND));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "0", "-1", "soon", "999999999999999999999999"})
    void shouldHoldForTheFullTimeIfTheFileIsCorrupt(final String content) throws IOException
    {
        Files.writeString(directory.resolve(BatchGate.HOLD_FILE), content);
        start(false);

        assertEquals(OLD_READER, after(Duration.ofDays(6)));
        assertEquals(ALLOWED, after(Duration.ofDays(1)));
    }

    @Test
    void shouldWaitForReadersToReconnectAfterARestart()
    {
        assertEquals(STARTING, start(false));
        assertEquals(STARTING, after(Duration.ofSeconds(4)));
        assertEquals(ALLOWED, after(SECOND));
    }

    @Test
    void shouldCloseAtOnceAndCountOnlyTheTimeThatTheNodeRuns()
    {
        assertEquals(ALLOWED, start(true));
        signals++;
        assertEquals(OLD_READER, gate.state());
        gate.onClose();

        start(false);
        assertEquals(OLD_READER, after(Duration.ofDays(4)));
        nowNs += Duration.ofDays(30).toNanos();
        start(false);
        assertEquals(OLD_READER, after(Duration.ofDays(2)));
        assertEquals(ALLOWED, after(Duration.ofDays(1)));
        assertFalse(Files.exists(directory.resolve(BatchGate.HOLD_FILE)));
    }

    @Test
    void shouldEndTheHoldWhenItsFileIsDeletedUnlessTheReaderIsStillAttached() throws IOException
    {
        start(true);
        signals++;
        after(SECOND);
        Files.delete(directory.resolve(BatchGate.HOLD_FILE));
        signals++;
        assertEquals(OLD_READER, after(SECOND));

        Files.delete(directory.resolve(BatchGate.HOLD_FILE));
        assertEquals(ALLOWED, after(SECOND));
        assertEquals(2, log.toString(UTF_8).lines().count());
    }
}
