package io.belay.driver;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import org.agrona.concurrent.CachedNanoClock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.function.IntSupplier;

import static org.junit.jupiter.api.Assertions.assertEquals;

class DriverAgentsTest
{
    @TempDir
    private Path directory;

    /** Fails if an upgrade of Aeron or Agrona hides the agents, which would only make nodes slower. */
    @Test
    void shouldRunOneAgentAtATime()
    {
        final CachedNanoClock clock = new CachedNanoClock();
        final MediaDriver.Context context = new MediaDriver.Context()
            .aeronDirectoryName(directory.resolve("driver").toString()).threadingMode(ThreadingMode.INVOKER).nanoClock(clock);
        try (MediaDriver driver = MediaDriver.launch(context))
        {
            final DriverAgents parts = DriverAgents.of(driver);
            for (final IntSupplier part : List.of(parts.sender(), parts.receiver(), parts.conductor()))
            {
                clock.advance(1);
                assertEquals(0, part.getAsInt(), "the driver has no clients");
            }

            assertEquals(List.of(1L, 2L, 3L), List.of(context.senderCachedNanoClock().nanoTime(),
                context.receiverCachedNanoClock().nanoTime(), context.cachedNanoClock().nanoTime()));
        }
    }
}
