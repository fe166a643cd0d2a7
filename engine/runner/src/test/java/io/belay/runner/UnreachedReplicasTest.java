package io.belay.runner;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

/** The addresses are literals, so that no name server is asked. */
class UnreachedReplicasTest
{
    private static final String UNKNOWN = "[unknown]:20140";
    private static final String KNOWN = "127.0.0.1:20140";

    private final long startNs = System.nanoTime();

    @Test
    void shouldNeitherWaitForALookupNorStartASecondOne()
    {
        final List<Runnable> lookups = new ArrayList<>();
        final UnreachedReplicas unreached = new UnreachedReplicas(lookups::add);
        unreached.add(KNOWN);

        assertNull(unreached.poll(startNs + TimeUnit.HOURS.toNanos(1)));
        assertNull(unreached.poll(startNs + TimeUnit.HOURS.toNanos(2)));
        assertEquals(1, lookups.size());

        lookups.get(0).run();
        assertEquals(KNOWN, unreached.poll(startNs + TimeUnit.HOURS.toNanos(2)));
    }

    @Test
    void shouldReturnAKnownAddressOnceThoughAnEarlierOneStaysUnknown()
    {
        final UnreachedReplicas unreached = new UnreachedReplicas(Runnable::run);
        unreached.add(UNKNOWN);
        unreached.add(KNOWN);

        assertEquals(List.of(KNOWN), LongStream.range(1, 20)
            .mapToObj((hour) -> unreached.poll(startNs + TimeUnit.HOURS.toNanos(hour))).filter(Objects::nonNull).toList());
    }
}
