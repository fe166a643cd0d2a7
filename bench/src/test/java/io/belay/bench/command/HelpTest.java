package io.belay.bench.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

import io.belay.cli.Belay;
import io.belay.cli.common.HelpGroup;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** The help of all commands, including plug-ins, on a terminal of 80 columns. */
class HelpTest
{
    private static final int COLUMNS = 80;
    /** Commands that only other commands start. */
    private static final Set<String> INTERNAL = Set.of("child", "trader");

    @Test
    void shouldListEveryUserCommandInAGroupWithADescription()
    {
        final CommandLine belay = Belay.commandLine();
        final Set<String> expected = new TreeSet<>(belay.getSubcommands().keySet());
        expected.removeAll(INTERNAL);

        final List<String> listed = new ArrayList<>();
        for (final HelpGroup group : HelpGroup.values())
        {
            final List<String> lines = linesOf(group, belay.getUsageMessage());
            assertEquals(HelpGroup.OTHER == group, lines.isEmpty(), () -> group + " lists " + lines);
            for (final String line : lines)
            {
                assertTrue(line.matches("  [a-z-]+  +[A-Z].*\\."), () -> "the header must be one sentence: '" + line + "'");
                listed.add(line.strip().split(" ", 2)[0]);
            }
        }

        assertEquals(List.copyOf(expected), listed.stream().sorted().toList());
    }

    @Test
    void shouldListPlugInsInTheGroupThatTheyChoose()
    {
        final List<String> lines = linesOf(HelpGroup.DEMOS, Belay.commandLine().getUsageMessage());

        assertEquals(List.of("bench", "demo"), lines.stream().map((line) -> line.strip().split(" ", 2)[0]).sorted().toList());
    }

    private static List<String> linesOf(final HelpGroup group, final String help)
    {
        return help.lines().dropWhile((line) -> !line.equals(group.heading() + ":")).skip(1)
            .takeWhile((line) -> !line.isEmpty()).toList();
    }

    @Test
    void shouldFitEveryLineOfHelpIn80Columns()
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
