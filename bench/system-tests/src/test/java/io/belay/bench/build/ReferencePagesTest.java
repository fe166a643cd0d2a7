package io.belay.bench.build;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.belay.cli.Belay;
import io.belay.cli.config.KnownKeys;
import io.belay.client.BelayException;
import io.belay.client.RefusalCode;
import io.belay.client.SnapshotResult;
import io.belay.driver.DriverConfig;
import io.belay.driver.DriverProfile;
import io.belay.driver.DriverSetting;
import io.belay.fanout.ReaderException;
import io.belay.kv.Result;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Checks the reference pages of the manual against the code. With {@code -Dbelay.golden.write=true}, rewrites the generated parts
 * of {@code commands.md}, the pages in {@code commands} and {@code settings.md} instead of comparing them.
 */
@Isolated("CommandReference changes the default locale")
class ReferencePagesTest
{
    private static final Pattern STATES = Pattern.compile("^  ([A-Z_]{4,}(?:, [A-Z_]{4,})*)\\s", Pattern.MULTILINE);
    private static final Pattern NAME = Pattern.compile("`([^`]+)`");
    private static final String OWN_PACKAGE = "io.belay.driver.";

    @Test
    void shouldListEachSettingAsConfigDocsDoes() throws IOException
    {
        final KnownKeys keys = new KnownKeys();

        assertEquals(List.of(), keys.withoutMeaning(), "each setting needs a description in meanings.txt");
        assertGenerated("settings.md",
            "## Node settings\n\n" + keys.nodeTable() + "\n## Key-value store settings\n\n" + keys.storeTable());
    }

    @Test
    void shouldShowTheHelpOfEachCommand() throws IOException
    {
        final Map<String, String> pages = CommandReference.pages();
        for (final Map.Entry<String, String> page : pages.entrySet())
        {
            assertGenerated(page.getKey(), page.getValue());
        }

        assertEquals(
            pages.keySet().stream().skip(1).map(ReferencePagesTest::page).sorted().toList(), PagesTest.pages(page("commands")));
        final String index = Files.readString(page(CommandReference.INDEX));
        assertTrue(index.contains("belay crash"), "the introduction must mention crash, which no package contains");
    }

    /** Compares the generated pages with the declarations of the commands, whereas the generator starts from their help. */
    @Test
    void shouldDocumentEachOptionAndExitStatusOfEachCommand()
    {
        final Map<String, String> pages = CommandReference.pages();
        final String index = pages.get(CommandReference.INDEX);
        final List<String> missing = new ArrayList<>();
        for (final CommandLine command : CommandReference.withSubcommands(CommandReference.commandLine()).skip(1).toList())
        {
            final String name = command.getCommandSpec().qualifiedName();
            final List<String> homes = pages.values().stream().filter((page) -> !section(page, name).isEmpty()).toList();
            assertEquals(1, homes.size(), name);
            assertTrue(index.contains("| [`" + name + "`](commands/"), name);

            command.getCommandSpec().options().stream()
                .filter((option) -> !option.hidden() && !isDocumented(option, section(homes.get(0), name), homes.get(0), index))
                .forEach((option) -> missing.add(name + " " + option.longestName()));
            command.getCommandSpec().usageMessage().exitCodeList().forEach((status, meaning) ->
            {
                if (!isDocumented(status.strip(), meaning.strip(), section(homes.get(0), name), index))
                {
                    missing.add(name + " " + status);
                }
            });

            final String footerHome = linkedItems(section(homes.get(0), name), "Exit statuses").stream()
                .map((item) -> item.split("`", -1)[1]).findFirst().orElse(name);
            final String footer = String.join(" ", command.getCommandSpec().usageMessage().footer()).replace("%n", " ");
            if (!oneLine(section(homes.get(0), footerHome)).contains(oneLine(footer.replace("%%", "%"))))
            {
                missing.add(name + " footer");
            }
        }

        assertEquals(List.of(), missing);
    }

    private static boolean isDocumented(final OptionSpec option, final String section, final String page, final String index)
    {
        final String name = '`' + option.longestName() + '`';
        final boolean isCommon =
            CommandReference.HELP_OPTIONS.contains(option.longestName()) || linkedItems(section, "Common options").contains(name);

        return describes(section, option) || (isCommon && describes(section(index, "Common options"), option)) ||
            (linkedItems(section, "Shared options").contains(name) && describes(section(page, "Shared options"), option));
    }

    private static boolean isDocumented(final String status, final String meaning, final String section, final String index)
    {
        return oneLine(section).contains(oneLine(status + " " + meaning)) ||
            (linkedItems(section, "Common exit statuses").contains(status) && index.contains("| " + status + " | " + meaning));
    }

    private static boolean describes(final String text, final OptionSpec option)
    {
        final String description = oneLine(String.join(" ", option.description()));

        return Pattern.compile(Pattern.quote(option.longestName()) + "([=\\[]\\S*)? " + Pattern.quote(description))
            .matcher(oneLine(text)).find();
    }

    /** Returns the options or statuses that the section of a command lists after the link with the given title. */
    private static List<String> linkedItems(final String section, final String title)
    {
        return section.lines().filter((line) -> line.startsWith("- [" + title + "]"))
            .flatMap((line) -> Stream.of(line.split(": ", 2)[1].split(", ", -1))).toList();
    }

    /** Returns the text under a second-level heading, or an empty string if the page lacks the heading. */
    private static String section(final String page, final String heading)
    {
        return page.lines().dropWhile((line) -> !line.equals("## " + heading)).skip(1)
            .takeWhile((line) -> !line.startsWith("## ")).collect(Collectors.joining("\n"));
    }

    private static String oneLine(final String text)
    {
        return text.replaceAll("\\s+", " ").strip();
    }

    private static void assertGenerated(final String name, final String generated) throws IOException
    {
        GeneratedPage.check(name, ReferencePagesTest.class, generated);
    }

    @Test
    void shouldListWhatEachProfileOfTheDriverSets() throws IOException
    {
        final List<DriverProfile> profiles = List.of(
            DriverProfile.DEV, DriverProfile.FRUGAL, DriverProfile.LOW_LATENCY, DriverProfile.THROUGHPUT);
        final Set<String> keys = new TreeSet<>();
        profiles.forEach((profile) ->
            DriverConfig.of(profile).settings().forEach((setting) -> keys.add(setting.key())));

        final Map<String, List<String>> expected = new TreeMap<>();
        for (final String key : keys)
        {
            expected.put(key, profiles.stream().map((profile) -> valueOf(DriverConfig.of(profile).setting(key))).toList());
        }

        final Map<String, List<String>> written = new TreeMap<>();
        table("driver.md", "| Key | `dev` | `frugal` | `low-latency` | `throughput` |")
            .forEach((row) -> written.put(row.get(0).replace("`", ""), row.subList(1, row.size())));

        assertEquals(expected, written);
    }

    private static String valueOf(final DriverSetting setting)
    {
        return null == setting ? "" : setting.value().replace(OWN_PACKAGE, "");
    }

    @Test
    void shouldExplainEachExitStatus() throws IOException
    {
        final List<String> listed = Belay.commandLine().getSubcommands().get("exit-codes").getUsageMessage().lines()
            .filter((line) -> line.matches(" +\\d+ .*")).map((line) -> line.strip().split(" ", 2)[0]).toList();

        assertEquals(listed, table("exit-statuses.md", "| Status |").stream().map((row) -> row.get(0)).toList());
    }

    @Test
    void shouldExplainEachStateOfAMarket() throws IOException
    {
        final String help = Belay.commandLine().getSubcommands().get("status").getUsageMessage(CommandLine.Help.Ansi.OFF);
        final int begin = help.indexOf("\nStates of a market");
        final Set<String> states = new TreeSet<>();
        STATES.matcher(help.substring(begin, help.indexOf("\n\n", begin))).results()
            .forEach((match) -> states.addAll(List.of(match.group(1).split(", ", -1))));

        assertEquals(states, namesIn(table("status.md", "| State |")));
    }

    @Test
    void shouldExplainEachErrorCode() throws IOException
    {
        assertCodes(RefusalCode.class, "| `RefusalCode` |");
        assertCodes(BelayException.Code.class, "| `BelayException.Code` |");
        assertCodes(SnapshotResult.class, "| `SnapshotResult` |");
        assertCodes(ReaderException.Code.class, "| `ReaderException.Code` |");
        assertCodes(Result.class, "| `Result` |");
    }

    private static void assertCodes(final Class<? extends Enum<?>> type, final String header) throws IOException
    {
        assertEquals(
            new TreeSet<>(Stream.of(type.getEnumConstants()).map(Enum::name).toList()), namesIn(table("error-codes.md", header)));
    }

    /** Returns the names that the first column has in backquotes. */
    private static Set<String> namesIn(final List<List<String>> table)
    {
        final Set<String> names = new TreeSet<>();
        table.forEach((row) -> NAME.matcher(row.get(0)).results().forEach((name) -> names.add(name.group(1))));

        return names;
    }

    /** Returns the cells of each row of the first table whose header starts with the given text. */
    private static List<List<String>> table(final String name, final String header) throws IOException
    {
        final String text = Files.readString(page(name));
        final int begin = text.indexOf("\n" + header);
        assertTrue(begin >= 0, name + " has no table " + header);

        return text.substring(begin + 1).lines().takeWhile((line) -> line.startsWith("|")).skip(2)
            .map((line) -> Stream.of(line.substring(2, line.length() - 1).split(" ?\\| ?", -1)).map(String::strip).toList())
            .toList();
    }

    private static Path page(final String name)
    {
        return Repository.manual().resolve("reference").resolve(name);
    }
}
