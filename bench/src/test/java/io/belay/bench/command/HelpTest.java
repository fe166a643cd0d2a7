package io.belay.bench.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;

import io.belay.cli.Belay;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/**
 * Help on a terminal of 80 columns and 24 lines, with all commands there are.
 */
class HelpTest
{
    private static final int COLUMNS = 80;
    private static final int LINES = 24;

    @Test
    void shouldShowAllCommandsOnOneScreen()
    {
        final List<String> lines = Belay.commandLine().getUsageMessage().lines().toList();
        assertTrue(lines.size() < LINES, () -> String.join("\n", lines)); // One is the prompt's.
        assertTrue(lines.stream().anyMatch((line) -> line.startsWith("  bench ")), () -> String.join("\n", lines));
    }

    @Test
    void shouldBreakNoLineThatIsBrokenAlready()
    {
        final List<String> tooLong = new ArrayList<>();
        collect(Belay.commandLine(), tooLong);
        assertEquals(List.of(), tooLong);
    }

    private static void collect(final CommandLine command, final List<String> tooLong)
    {
        final List<String> lines = new ArrayList<>(List.of(command.getCommandSpec().usageMessage().footer()));
        lines.addAll(command.getUsageMessage().lines().filter((line) -> !line.contains(".properties")).toList());
        lines.stream().filter((line) -> line.length() > COLUMNS)
            .forEach((line) -> tooLong.add(command.getCommandName() + ": " + line));
        command.getSubcommands().values().forEach((sub) -> collect(sub, tooLong));
    }
}
