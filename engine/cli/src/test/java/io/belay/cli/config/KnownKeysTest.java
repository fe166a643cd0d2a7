package io.belay.cli.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;

import org.junit.jupiter.api.Test;

class KnownKeysTest
{
    @Test
    void shouldRejectDescriptionOfUnusedKey()
    {
        assertThrows(IllegalStateException.class, () -> new KnownKeys(KnownKeys.meanings() + "belay.gone\n    of old\n"));
    }

    @Test
    void shouldReportKeyWithoutDescription()
    {
        assertEquals(List.of(), new KnownKeys().withoutMeaning(), "each needs its lines in meanings.txt");
        assertEquals(
            List.of("belay.wal.mtu"),
            new KnownKeys(KnownKeys.meanings().replaceFirst("belay.wal.mtu\n.*\n", "")).withoutMeaning());
    }

    @Test
    void shouldDeriveDefaultsAndRangesFromParser()
    {
        final KnownKeys keys = new KnownKeys();

        assertTrue(keys.nodeTable().contains("\n| `belay.client.window` | 1024 | 1 to 65536, a power of two | Maximum "));
        assertTrue(keys.nodeTable().contains("\n| `belay.append.gather` | 0us; with frugal 500us | 0s to 100ms | "));
        assertTrue(keys.nodeTable().contains("\n| `belay.driver.profile` | | dev, frugal, low-latency, throughput | "));
        assertTrue(keys.storeTable().contains("\n| `history` | 30m | 1s to 8784h | "));
    }

    @Test
    void shouldFindKeysWithNamesInThem()
    {
        final KnownKeys keys = new KnownKeys();

        assertEquals(
            List.of("belay.market.standby.lost", "belay.market.standby.lost", "belay.market.standby", "belay.node.NAME.files",
                "belay.kv.NAME.snapshot.interval", "none", "none"),
            List.of("belay.market.standby.lost", "belay.market.BTC.USD.standby.lost", "belay.market.NAME.standby",
                "belay.node.a.b.files", "belay.kv.risk.snapshot.interval", "belay.market.M.window", "belay.node..id").stream()
                .map((key) -> keys.find(key).map(KnownKey::key).orElse("none")).toList());
    }
}
