package io.belay.kv.serve;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.kv.wire.StoreFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Random;
import java.util.function.Function;
import java.util.stream.Stream;

/** The situations in which a key of format 4 expires early, and one of format 5 does not. */
class StrictExpiryTest
{
    private static final long TTL_MS = 3_000;

    private static ExpirySimulation.Key run(final int format, final Function<ExpirySimulation, ExpirySimulation.Key> steps)
    {
        final ExpirySimulation simulation = new ExpirySimulation(new Random(1), format);
        final ExpirySimulation.Key key = steps.apply(simulation);
        simulation.run(key.ttlMs + 5_000);
        assertTrue(key.expiredMs > 0, key::toString);

        return key;
    }

    private static void assertLate(final long lateMsMax, final Function<ExpirySimulation, ExpirySimulation.Key> steps)
    {
        final ExpirySimulation.Key key = run(StoreFormat.STRICT_TTLS, steps);

        assertTrue(key.lateMs() >= 0 && key.lateMs() <= lateMsMax, key::toString);
    }

    private static void assertEarlyOnlyInFormat4(
        final long lateMsMax, final Function<ExpirySimulation, ExpirySimulation.Key> steps)
    {
        final ExpirySimulation.Key key = run(StoreFormat.DEFAULT, steps);

        assertTrue(key.lateMs() < 0, key::toString);
        assertLate(lateMsMax, steps);
    }

    private static ExpirySimulation.Key put(final ExpirySimulation simulation, final long ttlMs)
    {
        final ExpirySimulation.Key key = simulation.put("k" + simulation.nowMs, ttlMs);
        simulation.run(20);

        return key;
    }

    @ParameterizedTest
    @ValueSource(longs = {80, 900})
    void shouldKeepAKeyThroughASmallStepThatAWriteMeetsFirst(final long stepMs)
    {
        assertEarlyOnlyInFormat4(100, (simulation) ->
        {
            final ExpirySimulation.Key key = put(simulation, TTL_MS);
            simulation.put("other", TTL_MS);
            simulation.owner().wallOffsetMs += stepMs;

            return key;
        });
    }

    @Test
    void shouldKeepAKeyWhenTheReplicasStartWithTheirClocksAhead()
    {
        assertEarlyOnlyInFormat4(250, (simulation) ->
        {
            final ExpirySimulation.Key key = put(simulation, TTL_MS);
            for (final ExpirySimulation.Machine machine : simulation.machines)
            {
                machine.wallOffsetMs = ExpirySimulation.HOUR_MS;
                machine.start();
            }

            return key;
        });
    }

    @Test
    void shouldKeepAKeyWhenTheClockIsSetBackAndForwardWithoutTheOwnersReplica()
    {
        assertEarlyOnlyInFormat4(2_500, (simulation) ->
        {
            simulation.owner().stop();
            put(simulation, 60_000);
            simulation.owner().wallOffsetMs = -10_000;
            simulation.run(2_000);
            final ExpirySimulation.Key key = simulation.put("lock", TTL_MS);
            simulation.run(5);
            simulation.owner().wallOffsetMs = 0;
            put(simulation, 60_000);

            return key;
        });
    }

    @Test
    void shouldCountTheTimeWithoutReplicasIfTheOwnerHasKeptRunning()
    {
        assertLate(100, (simulation) ->
        {
            final ExpirySimulation.Key key = put(simulation, 20_000);
            Stream.of(simulation.machines).forEach(ExpirySimulation.Machine::stop);
            simulation.run(15_000);
            Stream.of(simulation.machines).forEach(ExpirySimulation.Machine::start);

            return key;
        });
    }

    @Test
    void shouldCountAFailoverThatAReplicaHasObserved()
    {
        assertLate(100, (simulation) ->
        {
            final ExpirySimulation.Key key = put(simulation, TTL_MS);
            simulation.failOver(1_500);

            return key;
        });
    }
}
