package io.belay.bench.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;

import io.belay.bench.result.Load;
import io.belay.bench.result.Measurement;
import io.belay.bench.result.Results;
import org.junit.jupiter.api.Test;

class VariantRatiosTest
{
    private static final Load ONE = new Load("closed", 1, 0, 1, 256, 1, "1 in flight");

    @Test
    void shouldPrintNothingWithoutBothVariants()
    {
        assertEquals(List.of(), lines(List.of(of("belay", 1, 100))));
        assertEquals(List.of(), lines(List.of(of("belay", 1, 100), of("belay-variant", 2, 100))));
    }

    @Test
    void shouldTakeTheMedianOfEachRoundsRatios()
    {
        final List<String> lines = lines(List.of(
            of("belay", 1, 100), of("belay-variant", 1, 50), of("belay", 2, 400), of("belay-variant", 2, 320),
            of("belay", 3, 100), of("belay-variant", 3, 900), of("nio-pair", 3, 1)));

        assertEquals(1, lines.size());
        assertTrue(lines.get(0).endsWith("frames/s 1.25  p50 0.80  p99 0.80  cores 1.00  rounds 3"), lines.get(0));
    }

    private static List<String> lines(final List<Measurement> all)
    {
        return VariantRatios.lines(new Results(all, List.of(), false));
    }

    private static Measurement of(final String system, final int round, final long ns)
    {
        return new Measurement(system, ONE, round, "", 1, 1, 0, 1e9 / ns, true, null, false, 0, 1, 0, ns, ns, ns, ns, ns, "",
            List.of(), List.of(), null);
    }
}
