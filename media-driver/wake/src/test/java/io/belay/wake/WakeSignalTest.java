package io.belay.wake;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

import static org.junit.jupiter.api.Assertions.assertTrue;

class WakeSignalTest
{
    @Test
    void shouldNotSleepAfterASignalThatPrecededADeregistration(@TempDir final Path directory) throws IOException
    {
        try (WakeSignal signal = new WakeSignal(directory.resolve("s")))
        {
            signal.signal();
            signal.deregisterClosed();

            assertTrue(signal.await(TimeUnit.DAYS.toMillis(1)));
        }
    }
}
