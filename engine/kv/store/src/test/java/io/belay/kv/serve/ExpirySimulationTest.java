package io.belay.kv.serve;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.kv.wire.StoreFormat;
import io.belay.wire.FuzzRun;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.EnumSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Checks the section "Expiry" of the guide under random faults. */
class ExpirySimulationTest
{
    private static final int ROUNDS = 20;
    private static final long DURATION_MS = 40_000;
    private static final long TTL_MS_MAX = 6_000;
    /** A replica sleeps up to 50 ms before it notices that a key is due. */
    private static final long LATE_MS = 80;

    private enum Fault
    {
        FAILOVER, OTHER_MARKET, CLOCK_STEP, RESTART, MISSING_REPLICA, LOSSY_LOG
    }

    @ParameterizedTest
    @ValueSource(ints = {StoreFormat.DEFAULT, StoreFormat.STRICT_TTLS})
    void shouldExpireKeysOnTimeWithoutFaults(final int format)
    {
        check(format, EnumSet.noneOf(Fault.class), 0);
    }

    @ParameterizedTest
    @ValueSource(ints = {StoreFormat.DEFAULT, StoreFormat.STRICT_TTLS})
    void shouldKeepTtlsThroughFailoversAndRestarts(final int format)
    {
        check(format, EnumSet.of(Fault.FAILOVER, Fault.OTHER_MARKET, Fault.RESTART), 300);
    }

    @ParameterizedTest
    @ValueSource(ints = {StoreFormat.DEFAULT, StoreFormat.STRICT_TTLS})
    void shouldKeepTtlsThroughFailoversAndClockSteps(final int format)
    {
        check(format, EnumSet.of(Fault.FAILOVER, Fault.OTHER_MARKET, Fault.CLOCK_STEP), 300);
    }

    @ParameterizedTest
    @ValueSource(ints = {StoreFormat.DEFAULT, StoreFormat.STRICT_TTLS})
    void shouldKeepTtlsWhenFramesAreLostDelayedAndDuplicated(final int format)
    {
        check(format, EnumSet.of(Fault.FAILOVER, Fault.CLOCK_STEP, Fault.LOSSY_LOG), 1_000);
    }

    @ParameterizedTest
    @ValueSource(ints = {StoreFormat.DEFAULT, StoreFormat.STRICT_TTLS})
    void shouldKeepTtlsWhileAReplicaIsMissing(final int format)
    {
        check(format, EnumSet.of(Fault.FAILOVER, Fault.MISSING_REPLICA), 1_500);
    }

    /** A missing replica together with a wrong clock can delay expiry for as long as the replica is missing. */
    @ParameterizedTest
    @ValueSource(ints = {StoreFormat.DEFAULT, StoreFormat.STRICT_TTLS})
    void shouldExpireNoKeyEarlyAndAllKeysEventuallyUnderAllFaults(final int format)
    {
        check(format, EnumSet.allOf(Fault.class), DURATION_MS);
    }

    private static void check(final int format, final Set<Fault> faults, final long lateMsPerFault)
    {
        FuzzRun.of("expiry with " + faults, ROUNDS, (random) ->
        {
            new Round(random, format, faults).run(lateMsPerFault);
            return false;
        });
    }

    private static final class Round
    {
        private final Random random;
        private final Set<Fault> faults;
        private final ExpirySimulation simulation;
        private final NavigableMap<Long, String> events = new TreeMap<>();
        private long lowestOffsetMs;

        Round(final Random random, final int format, final Set<Fault> faults)
        {
            this.random = random;
            this.faults = faults;
            simulation = new ExpirySimulation(random, format);
            simulation.faultPercent = faults.contains(Fault.LOSSY_LOG) ? 5 : 0;
        }

        void run(final long lateMsPerFault)
        {
            final List<Fault> kinds = faults.stream().filter((fault) -> Fault.LOSSY_LOG != fault).toList();
            final int stepsPerPut = List.of(2, 10, 60).get(random.nextInt(3));
            while (simulation.nowMs < DURATION_MS)
            {
                simulation.run(50);
                if (0 == random.nextInt(stepsPerPut))
                {
                    simulation.put("k" + simulation.nowMs, 1 + random.nextLong(TTL_MS_MAX));
                }

                if (0 == random.nextInt(4 * stepsPerPut))
                {
                    simulation.machines[random.nextInt(2)].read();
                }

                if (!kinds.isEmpty() && 0 == random.nextInt(60))
                {
                    final Fault fault = kinds.get(random.nextInt(kinds.size()));
                    events.put(simulation.nowMs, fault + inject(fault, random.nextInt(2)));
                }
            }

            Stream.of(simulation.machines).filter((machine) -> !machine.isRunning()).forEach(this::start);
            simulation.run(2 * TTL_MS_MAX);

            assertEquals(List.of(), List.copyOf(simulation.living.values()), events::toString);
            simulation.expired.forEach((key) -> judge(key, lateMsPerFault));
        }

        private String inject(final Fault fault, final int index)
        {
            final ExpirySimulation.Machine machine = simulation.machines[index];
            final String subject = machine == simulation.owner() ? " at the owner " : " at the standby ";
            switch (fault)
            {
                case FAILOVER -> simulation.failOver(random.nextInt(2_500));
                case OTHER_MARKET -> simulation.jumpToCeiling();
                case CLOCK_STEP ->
                {
                    final long sizeMs = List.of(90L, 900L, 9_000L, ExpirySimulation.HOUR_MS).get(random.nextInt(4));
                    machine.wallOffsetMs = 0 == random.nextInt(3) ? 0 : machine.wallOffsetMs + random.nextLong(-sizeMs, sizeMs);
                    lowestOffsetMs = Math.min(lowestOffsetMs, machine.wallOffsetMs);
                }
                case MISSING_REPLICA ->
                {
                    if (machine.isRunning() && simulation.machines[1 - index].isRunning())
                    {
                        machine.stop();
                    }
                    else
                    {
                        start(machine);
                    }
                }
                default -> start(machine);
            }

            return subject + (machine.isRunning() ? machine.wallOffsetMs : "stopped");
        }

        /** In format 4, the guide allows a replica that starts to shorten TTLs by as much as its clock is ahead. */
        private void start(final ExpirySimulation.Machine machine)
        {
            machine.start();
            simulation.excuse(machine.wallOffsetMs - lowestOffsetMs);
        }

        private void judge(final ExpirySimulation.Key key, final long lateMsPerFault)
        {
            final Supplier<String> message = () -> key + ", " + key.lateMs() + " ms late, after " + events.headMap(key.expiredMs);
            final boolean isLasting = faults.contains(Fault.CLOCK_STEP) && faults.contains(Fault.MISSING_REPLICA);
            final int faultCount = events.subMap(key.writtenMs - 3_000, key.expiredMs).size() + (isLasting ? 1 : 0);
            final long lateMs = key.expiredMs - Math.max(key.writtenMs + key.ttlMs, simulation.lastPauseEndMs(key.expiredMs));

            assertTrue(key.lateMs() + key.excusedMs >= -1, message);
            assertTrue(lateMs <= LATE_MS + key.outageMs + key.waitsMs() + 250L * Long.signum(lateMsPerFault) +
                faultCount * lateMsPerFault, message);
        }
    }
}
