package io.belay.cli;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

import io.belay.cli.common.HelpGroup;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.IHelpSectionRenderer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/** Registers the subcommands of {@code belay}, and lists them by group in its help, each with the first line of its header. */
final class CommandList implements IHelpSectionRenderer
{
    private final CommandLine parent;
    private final Map<HelpGroup, List<CommandSpec>> commandsByGroup = new EnumMap<>(HelpGroup.class);

    private CommandList(final CommandLine parent)
    {
        this.parent = parent;
    }

    /** Returns an empty list, which replaces picocli's own command list in the help of the given command. */
    static CommandList installIn(final CommandLine parent)
    {
        final CommandList list = new CommandList(parent);
        parent.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, list);

        return list;
    }

    /** Registers a subcommand, and lists it last in its group unless it is hidden. */
    void add(final HelpGroup group, final CommandLine command)
    {
        parent.addSubcommand(command);
        if (!command.getCommandSpec().usageMessage().hidden())
        {
            commandsByGroup.computeIfAbsent(group, (unused) -> new ArrayList<>()).add(command.getCommandSpec());
        }
    }

    @Override
    public String render(final Help help)
    {
        final int nameWidth =
            commandsByGroup.values().stream().flatMap(List::stream).mapToInt((spec) -> spec.name().length()).max().orElse(1);
        final StringBuilder text = new StringBuilder();
        commandsByGroup.forEach((group, commands) ->
        {
            text.append(String.format("%n%s:%n", group.heading()));
            for (final CommandSpec command : commands)
            {
                final String[] header = command.usageMessage().header();
                text.append(String.format("  %-" + nameWidth + "s  %s%n", command.name(), 0 == header.length ? "" : header[0]));
            }
        });

        return text.toString();
    }
}
