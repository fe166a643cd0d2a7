package io.belay.redis.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import org.junit.jupiter.api.Test;

class GuessLimiterTest
{
    private static final long MILLISECOND_NS = 1_000_000;

    @Test
    void shouldAllowTenGuessesAtOnceAndThenTenASecondForOneUser()
    {
        final GuessLimiter limiter = new GuessLimiter();
        final GuessLimiter.Source anna = new GuessLimiter.Source(InetAddress.getLoopbackAddress(), "anna");
        int guessCount = 0;
        for (long nowNs = 0; nowNs <= 5_000 * MILLISECOND_NS; nowNs += MILLISECOND_NS)
        {
            limiter.forgetOld(nowNs);
            assertTrue(limiter.allows(new GuessLimiter.Source(anna.address(), "ben"), nowNs));
            for (; limiter.allows(anna, nowNs); guessCount++)
            {
                limiter.onFailure(anna, nowNs);
            }
        }

        assertEquals(10 + 50, guessCount);
    }
}
