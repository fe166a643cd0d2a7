package io.belay.driver;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;

import io.belay.wake.Sleeper;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReceivedRoutesTest
{
    @Test
    void shouldNotRememberEverySessionThatHasEverSent(@TempDir final Path directory)
    {
        final ReceivedRoutes routes = new ReceivedRoutes();
        try (Sleeper sleeper = Sleeper.ofPollingCaller(directory))
        {
            for (int sessionId = 0; sessionId <= ReceivedRoutes.COUNT_MAX; sessionId++)
            {
                routes.onReceived(sleeper, sessionId, 1);
            }
        }

        assertTrue(routes.size() <= ReceivedRoutes.COUNT_MAX);
    }
}
