package io.belay.cli;

import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.IHelpSectionRenderer;
import picocli.CommandLine.Model.UsageMessageSpec;

/**
 * Wraps help at 80 columns, and only at spaces. Picocli also breaks lines after a dot and before a bracket, which would split
 * paths and the names of settings. It is therefore given so wide a page that it wraps nothing.
 */
final class HelpWrapper
{
    private static final int COLUMNS = 80;
    private static final int UNWRAPPED_COLUMNS = 4000;
    private static final List<String> TEXT_SECTIONS = List.of(
        UsageMessageSpec.SECTION_KEY_DESCRIPTION, UsageMessageSpec.SECTION_KEY_PARAMETER_LIST,
        UsageMessageSpec.SECTION_KEY_OPTION_LIST, UsageMessageSpec.SECTION_KEY_COMMAND_LIST,
        UsageMessageSpec.SECTION_KEY_EXIT_CODE_LIST, UsageMessageSpec.SECTION_KEY_FOOTER);

    private HelpWrapper()
    {
    }

    /** Holds the patterns, so that only a command that prints help compiles them. */
    private static final class Patterns
    {
        static final Pattern COLOUR = Pattern.compile("\\e\\[[0-9;]*m");
        /** The columns of a table row before its last one, or else the indentation of a line. */
        static final Pattern FIRST_COLUMNS = Pattern.compile("(.{0,38} {2})?");
        static final Pattern SPACES_AND_WORD = Pattern.compile("( *)([^ ]+)");
    }

    /** Takes over the wrapping for a command and all the subcommands that it has so far. */
    static void installIn(final CommandLine command)
    {
        command.getCommandSpec().usageMessage().width(UNWRAPPED_COLUMNS);
        final Map<String, IHelpSectionRenderer> sections = command.getHelpSectionMap();
        sections.remove(UsageMessageSpec.SECTION_KEY_SYNOPSIS_HEADING); // The heading is part of the synopsis's first line.
        sections.put(UsageMessageSpec.SECTION_KEY_SYNOPSIS, HelpWrapper::synopsis);
        for (final String key : TEXT_SECTIONS)
        {
            final IHelpSectionRenderer unwrapped = sections.get(key);
            sections.put(key, (help) -> wrap(unwrapped.render(help)));
        }

        command.getSubcommands().values().stream().distinct().forEach(HelpWrapper::installIn);
    }

    /** Returns the synopsis with its heading. Further lines are indented to the end of the command's name. */
    static String synopsis(final Help help)
    {
        final int indent = help.synopsisHeadingLength() + help.commandSpec().qualifiedName().length() + 1;

        return help.fullSynopsis().lines().map((line) -> wrapLine(line, indent) + '\n').collect(Collectors.joining());
    }

    /** Wraps each line of a text. The row of a table continues in its last column. */
    static String wrap(final String text)
    {
        return Stream.of(text.split("\n", -1)).map((line) -> wrapLine(line, indentOf(line))).collect(Collectors.joining("\n"));
    }

    private static int indentOf(final String line)
    {
        final Matcher columns = Patterns.FIRST_COLUMNS.matcher(withoutColours(line));

        return columns.lookingAt() ? columns.end() : 0;
    }

    private static String wrapLine(final String line, final int indent)
    {
        final StringBuilder text = new StringBuilder();
        int column = 0;
        for (final Matcher next = Patterns.SPACES_AND_WORD.matcher(line); next.find();)
        {
            final int width = withoutColours(next.group(2)).length();
            final int start = column + next.group(1).length();
            final boolean needsNewLine = start > indent && start + width > COLUMNS;
            text.append(needsNewLine ? '\n' + " ".repeat(indent) : next.group(1)).append(next.group(2));
            column = (needsNewLine ? indent : start) + width;
        }

        return text.toString();
    }

    private static String withoutColours(final String text)
    {
        return Patterns.COLOUR.matcher(text).replaceAll("");
    }
}
