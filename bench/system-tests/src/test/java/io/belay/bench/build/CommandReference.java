package io.belay.bench.build;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

import io.belay.cli.Belay;
import io.belay.cli.common.HelpGroup;
import io.belay.cli.common.SavedDefaults;
import io.belay.driver.DriverProfile;
import picocli.CommandLine;

/** Renders the help of all user commands as Markdown, in the groups and the order of {@code belay --help}. */
final class CommandReference
{
    private static final int COLUMNS = 80;

    private CommandReference()
    {
    }

    /** Changes the default locale while it runs, because picocli sorts options by that locale's upper case. */
    static String markdown()
    {
        final Locale general = Locale.getDefault();
        final Locale display = Locale.getDefault(Locale.Category.DISPLAY);
        final Locale format = Locale.getDefault(Locale.Category.FORMAT);
        Locale.setDefault(Locale.ROOT);
        try
        {
            return render();
        }
        finally
        {
            Locale.setDefault(general);
            Locale.setDefault(Locale.Category.DISPLAY, display);
            Locale.setDefault(Locale.Category.FORMAT, format);
        }
    }

    private static String render()
    {
        // Saved defaults describe the machine and the user, so neither their values nor their help section may appear.
        final CommandLine belay =
            Belay.commandLine().setDefaultValueProvider(CommandReference::portableDefault).setUsageHelpWidth(COLUMNS);
        belay.setHelpSectionKeys(
            belay.getHelpSectionKeys().stream().filter((key) -> !SavedDefaults.SECTION.equals(key)).toList());

        final StringBuilder index = new StringBuilder("## List of commands\n\n| Group | Command | Purpose |\n|---|---|---|\n");
        final StringBuilder sections = new StringBuilder();
        for (final HelpGroup group : HelpGroup.values())
        {
            String label = group.heading();
            for (final CommandLine command : commandsOf(group, belay))
            {
                if (!label.isEmpty())
                {
                    sections.append("\n## ").append(label).append('\n');
                }

                final String name = command.getCommandSpec().qualifiedName();
                final String link = "[`" + name + "`](#" + name.replace(' ', '-') + ")";
                index.append("| " + label + " | " + link + " | " + purpose(command) + " |\n");
                sections.append("\n### " + name + "\n\n```text\n" + help(command) + "\n```\n");
                label = "";
            }
        }

        return index.append(sections).toString();
    }

    /** Returns the rule for a default that depends on the number of CPUs, or null to show the option's own default. */
    private static String portableDefault(final CommandLine.Model.ArgSpec argument)
    {
        final boolean isProfile =
            argument instanceof CommandLine.Model.OptionSpec option && "--profile".equals(option.longestName());

        return isProfile && DriverProfile.ofMachine().profileName().equals(argument.initialValue()) ?
            "frugal with fewer than 4 CPUs, otherwise dev" : null;
    }

    /** Returns a command followed by its subcommands at any depth, without hidden ones and without the crash harness. */
    static Stream<CommandLine> withSubcommands(final CommandLine command)
    {
        final CommandLine.Model.CommandSpec spec = command.getCommandSpec();

        return spec.usageMessage().hidden() || "belay crash".equals(spec.qualifiedName()) ? Stream.empty() : Stream.concat(
            Stream.of(command), command.getSubcommands().values().stream().distinct().flatMap(CommandReference::withSubcommands));
    }

    private static List<CommandLine> commandsOf(final HelpGroup group, final CommandLine belay)
    {
        return help(belay).lines().dropWhile((line) -> !line.equals(group.heading() + ":")).skip(1)
            .takeWhile((line) -> !line.isEmpty())
            .map((line) -> belay.getSubcommands().get(line.strip().split(" ", 2)[0]))
            .flatMap(CommandReference::withSubcommands)
            .toList();
    }

    /** Returns the header of a command, or else the first sentence of its description. */
    private static String purpose(final CommandLine command)
    {
        final CommandLine.Model.UsageMessageSpec usage = command.getCommandSpec().usageMessage();
        final String text = 0 < usage.header().length ? usage.header()[0] : usage.description()[0];

        return text.split("(?<=\\.) ", 2)[0].replace("|", "\\|");
    }

    private static String help(final CommandLine command)
    {
        return command.getUsageMessage(CommandLine.Help.Ansi.OFF).replaceAll("(?m) +$", "").strip();
    }
}
