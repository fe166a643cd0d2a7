package io.belay.bench.build;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.belay.cli.common.SavedDefaults;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/** The help of one command, divided so that the reference can leave out single options and exit statuses. */
final class CommandHelp
{
    private static final Pattern OPTION_START = Pattern.compile("^(?= {2,6}-)", Pattern.MULTILINE);
    private static final Pattern STATUS_START = Pattern.compile("^(?= {2}\\d)", Pattern.MULTILINE);

    private final CommandSpec spec;
    private final Map<String, String> sections = new LinkedHashMap<>();

    /** An option or an exit status, without the layout that it has in the help of one command. */
    record Row(String label, String text)
    {
        static Row parse(final String lines)
        {
            final String[] cells = lines.strip().split("\\s{2,}", 2);

            return new Row(cells[0], 1 == cells.length ? "" : cells[1].replaceAll("\\s+", " "));
        }

        /** Returns the last name of an option, which is the long one, without its parameter. */
        String name()
        {
            final String names = label.split("[=\\[]", 2)[0];

            return names.substring(names.lastIndexOf(' ') + 1);
        }
    }

    CommandHelp(final CommandLine command)
    {
        spec = command.getCommandSpec();
        final Help help = new Help(spec, Help.defaultColorScheme(Help.Ansi.OFF));
        // Saved defaults describe the machine and the user.
        command.getHelpSectionKeys().stream()
            .filter((key) -> !SavedDefaults.SECTION.equals(key) && command.getHelpSectionMap().containsKey(key))
            .forEach((key) -> sections.put(key, command.getHelpSectionMap().get(key).render(help)));
    }

    String name()
    {
        return spec.qualifiedName();
    }

    /** Returns the header of the command, or else the first sentence of its description. */
    String purpose()
    {
        final UsageMessageSpec usage = spec.usageMessage();

        return (0 < usage.header().length ? usage.header()[0] : usage.description()[0]).split("(?<=\\.) ", 2)[0];
    }

    List<Row> options()
    {
        return split(sections.get(UsageMessageSpec.SECTION_KEY_OPTION_LIST), OPTION_START).map(Row::parse).toList();
    }

    List<Row> exitStatuses()
    {
        return split(sections.get(UsageMessageSpec.SECTION_KEY_EXIT_CODE_LIST), STATUS_START).map(Row::parse).toList();
    }

    /** Returns the footer if it states the exit statuses, as in a command without a list of them, or else an empty string. */
    String exitStatusFooter()
    {
        final String heading = sections.get(UsageMessageSpec.SECTION_KEY_FOOTER_HEADING);
        final String footer = (heading + sections.get(UsageMessageSpec.SECTION_KEY_FOOTER)).strip();

        return footer.startsWith("Exit status") ? footer : "";
    }

    /** Returns the names of the subcommands that the help lists. */
    List<String> subcommands()
    {
        return spec.subcommands().values().stream().map(CommandLine::getCommandSpec)
            .filter((subcommand) -> !subcommand.usageMessage().hidden()).map(CommandSpec::name).distinct().toList();
    }

    /** Returns the help without its list of subcommands, and without the given options and exit statuses. */
    String textWithout(final Set<Row> omitted, final boolean omitsFooter)
    {
        final Map<String, String> rest = new LinkedHashMap<>(sections);
        rest.remove(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING);
        rest.remove(UsageMessageSpec.SECTION_KEY_COMMAND_LIST);
        if (omitsFooter)
        {
            rest.remove(UsageMessageSpec.SECTION_KEY_FOOTER_HEADING);
            rest.remove(UsageMessageSpec.SECTION_KEY_FOOTER);
        }

        omit(rest, UsageMessageSpec.SECTION_KEY_OPTION_LIST_HEADING, UsageMessageSpec.SECTION_KEY_OPTION_LIST, OPTION_START,
            omitted);
        omit(rest, UsageMessageSpec.SECTION_KEY_EXIT_CODE_LIST_HEADING, UsageMessageSpec.SECTION_KEY_EXIT_CODE_LIST, STATUS_START,
            omitted);

        return String.join("", rest.values()).replaceAll("(?m) +$", "").strip();
    }

    private static void omit(
        final Map<String, String> sections, final String heading, final String list, final Pattern start, final Set<Row> omitted)
    {
        final String kept =
            split(sections.get(list), start).filter((row) -> !omitted.contains(Row.parse(row))).collect(Collectors.joining());
        sections.put(list, kept);
        if (kept.isEmpty())
        {
            sections.remove(heading);
        }
    }

    private static Stream<String> split(final String list, final Pattern start)
    {
        return start.splitAsStream(list).filter((row) -> !row.isBlank());
    }
}
