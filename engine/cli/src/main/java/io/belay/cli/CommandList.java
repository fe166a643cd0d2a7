package io.belay.cli;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

import io.belay.cli.common.HelpGroup;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/**
 * Registers the subcommands of {@code belay}, and lists them by group. {@code belay --help} prints an overview that fits on one
 * screen, and {@code belay help} describes each command with the first line of its header.
 */
final class CommandList
{
    private static final String OVERVIEW_SECTION = "overview";
    /** The commands that a new user needs first, which the overview describes. A package may lack {@code demo}. */
    private static final List<String> FIRST_COMMANDS = List.of("dev", "demo", "init", "up");

    private final CommandLine parent;
    private final Map<HelpGroup, List<String>> namesByGroup = new EnumMap<>(HelpGroup.class);

    CommandList(final CommandLine parent)
    {
        this.parent = parent;
    }

    /** Registers a subcommand, and lists it last in its group unless it is hidden. */
    void add(final HelpGroup group, final CommandLine command)
    {
        parent.addSubcommand(command);
        if (!command.getCommandSpec().usageMessage().hidden())
        {
            namesByGroup.computeIfAbsent(group, (_) -> new ArrayList<>()).add(command.getCommandName());
        }
    }

    /** Makes the overview the parent's help. The command {@code help} restores its present sections, with the full list. */
    void installInHelp()
    {
        final UsageMessageSpec usage = parent.getCommandSpec().usageMessage();
        final List<String> allSections = List.copyOf(usage.sectionKeys());
        usage.sectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, (help) -> fullList());
        usage.sectionMap().put(OVERVIEW_SECTION, (help) -> overview());
        usage.sectionKeys(List.of(UsageMessageSpec.SECTION_KEY_SYNOPSIS, OVERVIEW_SECTION));

        final CommandLine helpCommand = parent.getSubcommands().get("help");
        if (null != helpCommand)
        {
            helpCommand.getCommandSpec().preprocessor((args, command, arg, info) ->
            {
                usage.sectionKeys(allSections);

                return false;
            });
        }
    }

    private String overview()
    {
        final StringBuilder text = new StringBuilder("Belay is a replicated write-ahead log.\n\nGet started:\n");
        final int nameWidth = widthOf(FIRST_COMMANDS);
        FIRST_COMMANDS.stream().filter(parent.getSubcommands()::containsKey)
            .forEach((name) -> text.append(row(name, nameWidth, descriptionOf(name))));

        text.append("\nMore commands:\n");
        final int headingWidth = widthOf(namesByGroup.keySet().stream().map(HelpGroup::heading).toList());
        namesByGroup.forEach((group, names) -> text.append(row(group.heading(), headingWidth,
            names.stream().filter((name) -> !FIRST_COMMANDS.contains(name)).collect(Collectors.joining(" ")))));

        return HelpWrapper.wrap(text + "\nRun 'belay help' for a description of each command, 'belay COMMAND --help' for a " +
            "command's options, and 'belay --version' for the version.\n");
    }

    private String fullList()
    {
        final int nameWidth = widthOf(namesByGroup.values().stream().flatMap(List::stream).toList());
        final StringBuilder text = new StringBuilder();
        namesByGroup.forEach((group, names) ->
        {
            text.append('\n').append(group.heading()).append(":\n");
            names.forEach((name) -> text.append(row(name, nameWidth, descriptionOf(name))));
        });

        return text.toString();
    }

    private String descriptionOf(final String name)
    {
        final CommandSpec command = parent.getSubcommands().get(name).getCommandSpec();
        final String[] header = command.usageMessage().header();

        return 0 == header.length ? "" : header[0];
    }

    private static String row(final String label, final int labelWidth, final String text)
    {
        return "  " + label + " ".repeat(labelWidth - label.length() + 2) + text + '\n';
    }

    private static int widthOf(final List<String> labels)
    {
        return labels.stream().mapToInt(String::length).max().orElse(0);
    }
}
