package io.belay.kv.serve;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.kv.wire.StoreFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Random;
import java.util.stream.Stream;

/** Single failovers, restarts and clock changes, and how long keys live through them in true time. */
class ExpiryTest
{
    private static final long HOUR_MS = ExpirySimulation.HOUR_MS;

    private final ExpirySimulation simulation = new ExpirySimulation(new Random(1), StoreFormat.DEFAULT);

    private void assertExpires(final ExpirySimulation.Key key, final long lateMsMax)
    {
        simulation.run(key.ttlMs + lateMsMax + 10);
        assertTrue(key.expiredMs > 0 && key.lateMs() >= 0 && key.lateMs() <= lateMsMax, key::toString);
    }

    private ExpirySimulation.Key put(final long ttlMs)
    {
        final ExpirySimulation.Key key = simulation.put("k" + simulation.nowMs, ttlMs);
        simulation.run(20);

        return key;
    }

    @Test
    void shouldKeepALockForItsTtlThroughAFailover()
    {
        final ExpirySimulation.Key lock = put(2_000);
        simulation.failOver(500);

        assertExpires(lock, 100);
    }

    @Test
    void shouldNotRenewATtlAtEachFailoverOrRestart()
    {
        final ExpirySimulation.Key key = put(30_000);
        for (int i = 0; i < 6; i++)
        {
            simulation.failOver(1_000);
            simulation.run(2_000);
            simulation.machines[i / 2 % 2].start();
            simulation.run(2_000);
        }

        assertExpires(key, 250);
    }

    @ParameterizedTest
    @ValueSource(longs = { -365 * 24 * HOUR_MS, -HOUR_MS, -1_000, 1_000, HOUR_MS, 365 * 24 * HOUR_MS })
    void shouldIgnoreAStepOfTheOwnersClock(final long stepMs)
    {
        final ExpirySimulation.Key before = put(3_000);
        simulation.owner().wallOffsetMs += stepMs;
        simulation.run(200);
        final ExpirySimulation.Key after = put(3_000);

        assertExpires(before, 100);
        assertExpires(after, 300);
    }

    @ParameterizedTest
    @ValueSource(longs = { -HOUR_MS, HOUR_MS })
    void shouldIgnoreAWrongClockOfTheNewOwner(final long offsetMs)
    {
        simulation.standby().wallOffsetMs = offsetMs;
        final ExpirySimulation.Key before = put(3_000);
        simulation.failOver(500);
        simulation.run(1_000);
        final ExpirySimulation.Key after = put(3_000);

        assertExpires(before, 100);
        assertExpires(after, 300);
    }

    @Test
    void shouldExpireANewKeyAfterTheOwnersClockWasBrieflyAhead()
    {
        simulation.owner().wallOffsetMs = HOUR_MS;
        simulation.owner().read();
        simulation.run(500);
        simulation.owner().wallOffsetMs = 0;
        simulation.run(5_000);

        assertExpires(put(2_000), 300);
    }

    @Test
    void shouldNotExpireAKeyAtAReadAfterTheOwnerHasTakenOverAnotherMarket()
    {
        final ExpirySimulation.Key lock = put(2_000);
        simulation.jumpToCeiling();
        simulation.owner().read();

        assertExpires(lock, 100);
    }

    @Test
    void shouldExpireKeysAfterAFailoverToANodeWithoutAReplicaWhileOthersAreWritten()
    {
        simulation.standby().stop();
        final ExpirySimulation.Key key = put(3_000);
        simulation.failOver(500);
        for (int i = 0; i < 30; i++)
        {
            put(60_000);
            simulation.run(200);
        }

        assertTrue(key.expiredMs > 0 && key.lateMs() >= 0 && key.lateMs() <= 2_200, key::toString);
    }

    @Test
    void shouldNotExtendATtlByTheTimeThatTheNextOwnerWasCutOff()
    {
        simulation.standby().cutOffUntilMs = simulation.nowMs + 60_000;
        final ExpirySimulation.Key key = put(90_000);
        simulation.run(61_000);
        simulation.failOver(100);

        assertExpires(key, 10_100);
    }

    @Test
    void shouldCountTheTimeDuringWhichAllReplicasWereStoppedEvenIfTheyReplayTheTtl()
    {
        Stream.of(simulation.machines).forEach(ExpirySimulation.Machine::stop);
        final ExpirySimulation.Key key = put(20_000);
        simulation.failOver(15_000);
        simulation.run(15_000);
        Stream.of(simulation.machines).forEach(ExpirySimulation.Machine::start);

        assertExpires(key, 100);
    }

    @Test
    void shouldExpireAKeyAlthoughTheFirstFramesForThatAreLost()
    {
        final ExpirySimulation.Key key = put(1_000);
        simulation.faultPercent = 100;
        simulation.run(1_400);
        simulation.faultPercent = 0;

        assertExpires(key, 800);
    }

    @Test
    void shouldAppendNothingOnceNoKeyHasATtl()
    {
        simulation.standby().wallOffsetMs = HOUR_MS;
        final ExpirySimulation.Key key = put(1_000);
        simulation.owner().wallOffsetMs = -HOUR_MS;
        assertExpires(key, 100);
        final long txid = simulation.reference.state.txid();

        simulation.run(30_000);

        assertEquals(txid, simulation.reference.state.txid());
    }
}
