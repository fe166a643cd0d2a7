package io.belay.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The simulator's command line, and the commands that it prints for the user to run next. */
class SimulatorMainTest
{
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    private int run(final List<String> arguments)
    {
        final PrintStream before = System.out;
        out.reset();
        System.setOut(new PrintStream(out, true, StandardCharsets.UTF_8));
        try
        {
            return SimulatorMain.run(arguments.toArray(String[]::new));
        }
        finally
        {
            System.setOut(before);
        }
    }

    @Test
    void shouldPrintSameHashOnlyForSameRuns()
    {
        assertEquals(hashOf("1"), hashOf("1"));
        assertNotEquals(hashOf("1"), hashOf("2"));
    }

    private String hashOf(final String seed)
    {
        assertEquals(0, run(List.of("--seed", seed, "--count", "4", "--mix", "CHANGES")));
        final String line = out.toString(StandardCharsets.UTF_8).strip();

        return line.substring(line.indexOf("; hash ") + 7);
    }

    @Test
    void shouldListEachFaultWithTheRuleThatItBreaks()
    {
        assertEquals(0, run(List.of("--faults")));

        assertEquals(
            PlantedFaults.ALL.stream().map((fault) -> fault.name() + " " + fault.breaks()).toList(),
            out.toString(StandardCharsets.UTF_8).lines().map((line) -> line.replaceFirst(" +", " ")).toList());
    }

    @Test
    @Tag("slow")
    void shouldReproducePlantedFaultWithPrintedReplayCommand()
    {
        assertEquals(1, run(List.of("--count", "1000", "--fault", "make-the-same-epoch-as-another-node")));
        final List<String> lines = out.toString(StandardCharsets.UTF_8).lines().toList();
        final String replay = lines.get(lines.size() - 1);
        assertTrue(replay.startsWith("Replay: belay-sim --seed "), replay);

        assertEquals(1, run(List.of(replay.substring(replay.indexOf("--")).split(" "))), replay);
    }

    @Test
    @Tag("slow")
    void shouldPlayTheScenarioOfAFaultThatHasOne()
    {
        assertEquals(1, run(List.of("--fault", "cancel-after-the-release")));
        assertTrue(out.toString(StandardCharsets.UTF_8).contains("VIOLATION in scenario SHARD_MOVER_DIES_AFTER_THE_RELEASE"));

        assertEquals(0, run(List.of("--fault", "cancel-after-the-release", "--seed", "1")));
        assertTrue(out.toString(StandardCharsets.UTF_8).contains("seed 1 of "));
    }
}
