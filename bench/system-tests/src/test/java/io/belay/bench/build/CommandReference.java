package io.belay.bench.build;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.belay.bench.build.CommandHelp.Row;
import io.belay.cli.Belay;
import io.belay.cli.common.HelpGroup;
import io.belay.driver.DriverProfile;
import picocli.CommandLine;

/**
 * Renders the help of all user commands as Markdown: an index, and a page for each group of {@code belay help}. An option that
 * many commands describe in the same words is printed once, in the index if several groups have it, and otherwise on their page.
 */
final class CommandReference
{
    static final String INDEX = "commands.md";
    static final Set<String> HELP_OPTIONS = Set.of("--help", "--version");

    private static final int COMMON_OPTION_USES = 8;
    private static final int GROUP_OPTION_USES = 3;
    /** A command's exit status is common if its text is one of these, or the beginning of one. */
    private static final List<Row> COMMON_STATUSES = List.of(
        new Row("2", "invalid command line or configuration"),
        new Row("4", "the media driver or node is not running"),
        new Row("70", "internal error"),
        new Row("74", "standard output cannot be written, for example because the disk is full"),
        new Row("130", "interrupted (Ctrl-C)"),
        new Row("141", "standard output was closed"),
        new Row("143", "terminated (SIGTERM)"));

    private final Map<HelpGroup, List<CommandHelp>> commandsByGroup = new EnumMap<>(HelpGroup.class);
    private final List<Row> commonOptions;

    private CommandReference()
    {
        final CommandLine belay = commandLine();
        final StringWriter list = new StringWriter();
        Belay.commandLine().setOut(new PrintWriter(list)).execute("help");
        for (final HelpGroup group : HelpGroup.values())
        {
            commandsByGroup.put(group, list.toString().lines().dropWhile((line) -> !line.equals(group.heading() + ":")).skip(1)
                .takeWhile((line) -> !line.isEmpty())
                .map((line) -> belay.getSubcommands().get(line.strip().split(" ", 2)[0]))
                .flatMap(CommandReference::withSubcommands).map(CommandHelp::new).toList());
        }

        commandsByGroup.values().removeIf(List::isEmpty);
        commonOptions = sharedOptions(
            commandsByGroup.values().stream().flatMap(List::stream).toList(), COMMON_OPTION_USES, this::isInSeveralGroups);
    }

    /**
     * Returns the generated text of each page, by its path in the reference. Changes the default locale while it runs, because
     * picocli sorts options by that locale's upper case.
     */
    static Map<String, String> pages()
    {
        final Locale general = Locale.getDefault();
        final Locale display = Locale.getDefault(Locale.Category.DISPLAY);
        final Locale format = Locale.getDefault(Locale.Category.FORMAT);
        Locale.setDefault(Locale.ROOT);
        try
        {
            final CommandReference reference = new CommandReference();
            final Map<String, String> pages = new LinkedHashMap<>();
            pages.put(INDEX, reference.index());
            reference.commandsByGroup.forEach((group, commands) -> pages.put(pathOf(group), reference.groupPage(commands)));

            return pages;
        }
        finally
        {
            Locale.setDefault(general);
            Locale.setDefault(Locale.Category.DISPLAY, display);
            Locale.setDefault(Locale.Category.FORMAT, format);
        }
    }

    /** Returns all commands, with defaults that do not depend on the machine or the user. */
    static CommandLine commandLine()
    {
        return Belay.commandLine().setDefaultValueProvider(CommandReference::portableDefault);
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

    private static String pathOf(final HelpGroup group)
    {
        return "commands/" + group.name().toLowerCase(Locale.ROOT).replace('_', '-') + ".md";
    }

    private boolean isInSeveralGroups(final Row option)
    {
        return 1 < commandsByGroup.values().stream()
            .filter((commands) -> commands.stream().anyMatch((command) -> command.options().contains(option))).count();
    }

    /** Returns the eligible options that enough commands have. Of several with one name, only the most frequent is shared. */
    private static List<Row> sharedOptions(final List<CommandHelp> commands, final int minUses, final Predicate<Row> isEligible)
    {
        final Map<Row, Long> uses = commands.stream().flatMap((command) -> command.options().stream())
            .collect(Collectors.groupingBy(Function.identity(), LinkedHashMap::new, Collectors.counting()));
        final Map<String, Row> byName = new TreeMap<>();
        uses.keySet().stream().filter((option) -> uses.get(option) >= minUses).filter(isEligible)
            .sorted(Comparator.comparingLong((option) -> -uses.get(option)))
            .forEach((option) -> byName.putIfAbsent(option.name(), option));

        return List.copyOf(byName.values());
    }

    private String index()
    {
        final StringBuilder page = new StringBuilder("## Common options\n\n" +
            "Every command accepts `--help`. The section of each command says which of the other options it accepts.\n\n" +
            optionList(commonOptions) + "\n## Common exit statuses\n\n" +
            "The section of each command names those of these statuses that apply, and explains its other statuses.\n\n" +
            "| Status | Meaning |\n|---|---|\n");
        COMMON_STATUSES.forEach((status) -> page.append("| " + status.label() + " | " + status.text() + " |\n"));

        page.append("\n## List of commands\n");
        commandsByGroup.forEach((group, commands) ->
        {
            page.append("\n### " + group.heading() + "\n\n| Command | Purpose |\n|---|---|\n");
            commands.forEach((command) -> page.append("| [`" + command.name() + "`](" + pathOf(group) +
                anchorOf(command.name()) + ") | " + command.purpose().replace("|", "\\|") + " |\n"));
        });

        return page.toString();
    }

    private String groupPage(final List<CommandHelp> commands)
    {
        final List<Row> groupOptions = sharedOptions(commands, GROUP_OPTION_USES, (option) -> !commonOptions.contains(option));
        final List<String> sections = new ArrayList<>();
        if (!groupOptions.isEmpty())
        {
            sections.add("## Shared options\n\nThe section of each command says which of these options it accepts.\n\n" +
                optionList(groupOptions));
        }

        final Map<String, String> firstCommandByFooter = new HashMap<>();
        for (final CommandHelp command : commands)
        {
            final String footer = command.exitStatusFooter();
            final String sameFooter = footer.isEmpty() ? null : firstCommandByFooter.putIfAbsent(footer, command.name());
            sections.add(section(command, groupOptions, sameFooter));
        }

        return String.join("\n", sections);
    }

    /** The last argument is an earlier command of the page whose footer states the same exit statuses, or null. */
    private String section(final CommandHelp command, final List<Row> groupOptions, final String sameFooter)
    {
        final List<Row> statuses = command.exitStatuses().stream().filter(CommandReference::isCommon).toList();
        final Set<Row> omitted = new HashSet<>(statuses);
        omitted.addAll(commonOptions);
        omitted.addAll(groupOptions);

        final String subcommands = command.subcommands().stream()
            .map((name) -> "[`" + name + "`](" + anchorOf(command.name() + ' ' + name) + ")").collect(Collectors.joining(", "));
        final String links = (subcommands.isEmpty() ? "" : "- Subcommands: " + subcommands + '\n') +
            link("Shared options", "#shared-options", namesOf(groupOptions, command)) +
            link("Common options", "../" + INDEX + "#common-options", namesOf(commonOptions, command)) +
            link("Common exit statuses", "../" + INDEX + "#common-exit-statuses", statuses.stream().map(Row::label).toList()) +
            (null == sameFooter ? "" : link("Exit statuses", anchorOf(sameFooter), List.of("as for `" + sameFooter + '`')));

        return "## " + command.name() + "\n\n```text\n" + command.textWithout(omitted, null != sameFooter) + "\n```\n" +
            (links.isEmpty() ? "" : '\n' + links);
    }

    private static String anchorOf(final String command)
    {
        return '#' + command.replace(' ', '-');
    }

    private static boolean isCommon(final Row status)
    {
        return COMMON_STATUSES.stream()
            .anyMatch((common) -> common.label().equals(status.label()) && common.text().startsWith(status.text()));
    }

    private static List<String> namesOf(final List<Row> shared, final CommandHelp command)
    {
        return shared.stream().filter(command.options()::contains).map(Row::name).filter((name) -> !HELP_OPTIONS.contains(name))
            .map((name) -> '`' + name + '`').toList();
    }

    private static String link(final String title, final String target, final Collection<String> items)
    {
        return items.isEmpty() ? "" : "- [" + title + "](" + target + "): " + String.join(", ", items) + '\n';
    }

    private static String optionList(final List<Row> options)
    {
        return options.stream()
            .map((option) -> option.label() + '\n' + option.text().replaceAll("(.{1,76})(?: |$)", "    $1\n"))
            .collect(Collectors.joining("", "```text\n", "```\n"));
    }
}
