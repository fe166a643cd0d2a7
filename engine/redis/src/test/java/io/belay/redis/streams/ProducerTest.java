package io.belay.redis.streams;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class ProducerTest
{
    /** With another client id, an upgraded gateway would store a repeated frame again. */
    @Test
    void shouldKeepTheClientIdThatJournalsHaveStored()
    {
        assertEquals(0x6516FA2B6070A529L, new Producer("BTC-USD", "desk").clientId());
    }
}
