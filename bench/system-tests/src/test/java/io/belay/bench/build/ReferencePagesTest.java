package io.belay.bench.build;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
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

/**
 * Checks the reference pages of the manual against the code. With {@code -Dbelay.golden.write=true}, rewrites the generated parts
 * of {@code commands.md} and {@code settings.md} instead of comparing them.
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
        assertGenerated("commands.md", CommandReference.markdown());

        final String page = Files.readString(page("commands.md"));
        assertEquals(
            CommandReference.withSubcommands(Belay.commandLine()).skip(1)
                .map((command) -> "### " + command.getCommandSpec().qualifiedName()).sorted().toList(),
            page.lines().filter((line) -> line.startsWith("### belay ")).sorted().toList());
        assertTrue(page.contains("belay crash"), "the introduction must mention crash, which no package contains");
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
