package io.belay.site;

import org.agrona.CloseHelper;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class GrowthCheckTest
{
    private static List<String> check(final Usage.Resource resource, final boolean isHealthy, final IntToLongFunction amount)
    {
        return GrowthCheck.growingResources(IntStream.range(0, 90)
            .mapToObj((time) -> new Usage(5.0 * time, isHealthy, Map.of(resource, Map.of("alpha", amount.applyAsLong(time)))))
            .toList(), true);
    }

    @ParameterizedTest
    @EnumSource
    void shouldFindALeakBelowALargeBaseAndPeaks(final Usage.Resource resource)
    {
        assertEquals(1, check(resource, true, (time) -> 10_000L + time + (0 == time % 10 ? 500 : 0)).size());
    }

    @Test
    void shouldNotPassWithoutHealthySamples()
    {
        assertEquals(1, check(Usage.Resource.DISK, false, (time) -> 1).size());
    }

    @Test
    void shouldNotPassWithoutHealthySamplesInTheMiddleThird()
    {
        final List<Usage> leak = IntStream.range(0, 90).mapToObj((time) -> new Usage(5.0 * time, time < 20 || time >= 80,
            Map.of(Usage.Resource.DESCRIPTORS, Map.of("alpha", (long)time)))).toList();

        assertEquals(
            List.of("the site was healthy too rarely to judge its resources"), GrowthCheck.growingResources(leak, true));
    }

    @Test
    void shouldAcceptAWarmUpASingleStepAndRetention()
    {
        assertEquals(List.of(), check(Usage.Resource.MEMORY, true, (time) -> 10L * Math.min(time, 40)));
        assertEquals(List.of(), check(Usage.Resource.THREADS, true, (time) -> time < 60 ? 10 : 90));
        assertEquals(List.of(), check(Usage.Resource.DISK, true, (time) -> time % 10 * 50L));
    }

    @Test
    void shouldAcceptChangesOfRoleButFindALeakAmongThem()
    {
        final long[] levels = {160, 220, 170, 195, 140, 190, 200, 175, 215};

        assertEquals(List.of(), check(Usage.Resource.DESCRIPTORS, true, (time) -> levels[time / 10]));
        assertEquals(1, check(Usage.Resource.DESCRIPTORS, true, (time) -> levels[time / 10] + time).size());
    }

    @Test
    void shouldGiveTimesWithFewHealthySamplesTheSameWeight()
    {
        final long[] levels = {175, 172, 168, 165, 162, 160, 174, 176, 190};

        assertEquals(List.of(), checkMostlyHealthyLate((time) -> levels[time / 10]));
        assertEquals(1, checkMostlyHealthyLate((time) -> 160L + time / 4).size());
    }

    private static List<String> checkMostlyHealthyLate(final IntToLongFunction amount)
    {
        return GrowthCheck.growingResources(IntStream.range(0, 90).mapToObj((time) -> new Usage(5.0 * time,
            time >= 50 || 0 == time % 25, Map.of(Usage.Resource.DESCRIPTORS, Map.of("alpha", amount.applyAsLong(time)))))
            .toList(), true);
    }

    @Test
    void shouldFindTheDescriptorsThatThisProcessLeaks() throws IOException
    {
        final List<Usage> usages = new ArrayList<>();
        final List<InputStream> leaked = new ArrayList<>();
        for (int time = 0; time < 150; time++)
        {
            leaked.add(Files.newInputStream(Path.of("/dev/null")));
            usages.add(new Usage(time, true, new EnumMap<>(Usage.Resource.class)));
            usages.get(time).addProcess("test", ProcessHandle.current().pid());
        }

        CloseHelper.closeAll(leaked);
        assertTrue(GrowthCheck.growingResources(usages, false).toString().contains("test keeps using more descriptors"));
    }

    @Test
    void shouldAcceptDescriptorsThatHaveMovedFromTheSameServiceOnAnotherMachine()
    {
        assertEquals(List.of(), checkBeside("beta node", 1, true));
        assertEquals(1, checkBeside("beta node", 1, false).size());
        assertEquals(1, checkBeside("beta node", 2, true).size());
        assertEquals(1, checkBeside("beta kv", 1, true).size());
    }

    private static List<String> checkBeside(final String shrinkingProcess, final long growth, final boolean hasEvents)
    {
        return GrowthCheck.growingResources(IntStream.range(0, 90).mapToObj((time) -> new Usage(5.0 * time, true,
            Map.of(Usage.Resource.DESCRIPTORS, Map.of("alpha node", growth * time, shrinkingProcess, 90L - time)))).toList(),
            hasEvents);
    }
}
