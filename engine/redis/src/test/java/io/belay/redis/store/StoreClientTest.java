package io.belay.redis.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.kv.BelayStore;
import io.belay.redis.command.GatewayRuntime;
import io.belay.support.internal.log.Loggers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoreClientTest
{
    private final List<String> log = new ArrayList<>();
    private long nowNs;

    @Test
    void shouldWarnOfAMissingStoreOnlyOnceItHasHadTimeToStart(@TempDir final Path driver)
    {
        try (GatewayRuntime runtime = new GatewayRuntime(TimeUnit.SECONDS.toNanos(1), Loggers.to(log::add));
            StoreClient client = new StoreClient(
                () -> new BelayStore.Context("risk").aeronDirectoryName(driver.toString()), runtime, () -> nowNs))
        {
            assertFalse(client.connect());
            assertFalse(client.problem().isEmpty());
            assertEquals(List.of(), log);

            nowNs += TimeUnit.MINUTES.toNanos(1);
            assertFalse(client.connect());
            assertTrue(log.toString().contains("the store is unavailable"), log::toString);
        }
    }
}
