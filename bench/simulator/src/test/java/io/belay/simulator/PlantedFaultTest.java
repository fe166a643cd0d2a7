package io.belay.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the simulator detects every planted fault. Otherwise a run without violations would prove little. */
@Tag("slow")
@Isolated
class PlantedFaultTest
{
    private static final int SEED_COUNT = 1_000;

    static List<PlantedFault> faults()
    {
        return PlantedFaults.ALL;
    }

    @Test
    void shouldReportMissingSourceTextAfterCodeChange()
    {
        final PlantedFault.Edit edit = new PlantedFault.Edit("Some.java", "a < b", "a > b");

        assertTrue(message(edit, "a <= b").contains("Some.java contains no occurrence of 'a < b'"));
        assertTrue(message(edit, "a < b; a < b").contains("more than one"));
        assertEquals("if (a > b)", edit.applyTo("if (a < b)"));
    }

    private static String message(final PlantedFault.Edit edit, final String source)
    {
        return assertThrows(IllegalStateException.class, () -> edit.applyTo(source)).getMessage();
    }

    /** Reports all faults that no longer match the source in one failure. */
    @Test
    void shouldMatchSourceTextOfEachFault() throws IOException
    {
        final List<String> misfits = new ArrayList<>();
        for (final PlantedFault fault : PlantedFaults.ALL)
        {
            for (final PlantedFault.Edit edit : fault.edits())
            {
                try
                {
                    edit.applyTo(Files.readString(Sources.find(Sources.root(), edit.source())));
                }
                catch (final IllegalStateException ex)
                {
                    misfits.add(fault.name() + ": " + ex.getMessage());
                }
            }
        }

        assertEquals(List.of(), misfits, () -> String.join("\n", misfits));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("faults")
    void shouldFindAPlantedFaultWithinAThousandSeeds(final PlantedFault fault) throws Exception
    {
        final long[] range = {fault.seed(), SEED_COUNT};
        final String found = new FaultPlanter(fault).find(range);

        assertNotNull(found, fault::breaks);
        System.out.println(fault.name() + " found by seed " + range[0] + " of " + fault.where() + ": " + found);
    }

    @Test
    void shouldReportAFailedAssertionAndThenThePropertyThatItsFaultBreaks() throws Exception
    {
        final FaultPlanter planter = new FaultPlanter(PlantedFaults.named("acknowledge-alone-before-the-own-disk"));
        final String first = planter.find(new long[]{1, 10}, true);
        final String second = planter.find(new long[]{1, 10});

        assertTrue(first.matches("ASSERTED .* the local journal has acknowledged only .*Quorum.advance.*"), first);
        assertTrue(second.startsWith("SANE "), second);
    }

    @Test
    void shouldFindNothingWithoutAFault() throws Exception
    {
        final PlantedFault none = new PlantedFault("none", "nothing", Mix.TWO_WAY, 1, List.of(new PlantedFault.Edit(
            "Quorum.java", "return 0;", "return 0L;")));

        assertEquals(null, new FaultPlanter(none).find(new long[]{1, 10}));
    }

    @Test
    void shouldRemoveAFaultAfterItsSearch() throws Exception
    {
        assumeTrue(null != FaultAgent.instrumentation(), "this JVM has no FaultAgent, so each fault needs a new class loader");
        final PlantedFault fault = PlantedFaults.named("ignore-the-token");
        final Schedule schedule = Schedule.of(fault.seed(), (Mix)fault.where());
        final long hash = SimRun.of(schedule, false).hash();
        final FaultPlanter planter = new FaultPlanter(fault);

        assertTrue(planter.changesOnlyMethodBodies());
        assertNotNull(planter.find(new long[]{fault.seed(), SEED_COUNT}));
        assertEquals(hash, SimRun.of(schedule, false).hash());
    }

    /** The first adds fields, and the second changes the value of a static field. */
    @ParameterizedTest
    @ValueSource(strings = {"check-the-lease-too-early", "allow-no-clock-drift"})
    void shouldNotRedefineAClassWhoseFieldsChange(final String name)
    {
        assertFalse(new FaultPlanter(PlantedFaults.named(name)).changesOnlyMethodBodies());
    }
}
