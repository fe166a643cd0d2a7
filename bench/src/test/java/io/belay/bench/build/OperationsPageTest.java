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

import io.belay.cli.Belay;
import io.belay.cli.config.KnownKeys;
import io.belay.driver.DriverConfig;
import io.belay.driver.DriverProfile;
import io.belay.driver.DriverSetting;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Operators believe the tables of OPERATIONS.md, so each must say what the code says. */
class OperationsPageTest
{
    private static final Pattern STATES = Pattern.compile("^  ([A-Z_]{4,}(?:, [A-Z_]{4,})*)\\s", Pattern.MULTILINE);
    private static final Pattern NAME = Pattern.compile("`([^`]+)`");
    private static final String OWN_PACKAGE = "io.belay.driver.";

    private final String page;

    OperationsPageTest() throws IOException
    {
        page = Files.readString(Repository.root().resolve("engine/OPERATIONS.md"));
    }

    /** With {@code -Dbelay.golden.write=true} it writes them. */
    @Test
    void shouldListEachSettingAsConfigDocsDoes() throws IOException
    {
        final KnownKeys keys = new KnownKeys();

        assertEquals(List.of(), keys.withoutMeaning(), "each needs its lines in meanings.txt");
        assertTable("engine/OPERATIONS.md", keys.nodeTable());
        assertTable("engine/STORE.md", keys.storeTable());
    }

    private static void assertTable(final String name, final String made) throws IOException
    {
        final Path file = Repository.root().resolve(name);
        final String text = Files.readString(file);
        final int begin = text.indexOf("\n" + made.substring(0, made.indexOf(" | default |") + 2)) + 1;
        assertTrue(begin > 0, name + " has no table of settings");
        final int end = text.indexOf("\n\n", begin) + 1;
        if (Boolean.getBoolean("belay.golden.write"))
        {
            Files.writeString(file, text.substring(0, begin) + made + text.substring(end));
        }
        else
        {
            assertEquals(made, text.substring(begin, end), name + ": edit meanings.txt, then -Dbelay.golden.write=true");
        }
    }

    @Test
    void shouldListWhatEachProfileOfTheDriverSets()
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
        table("| key of the driver | dev | frugal | low-latency | throughput |")
            .forEach((row) -> written.put(nameIn(row), row.subList(1, row.size())));

        assertEquals(expected, written);
    }

    private static String valueOf(final DriverSetting setting)
    {
        return null == setting ? "" : setting.value().replace(OWN_PACKAGE, "");
    }

    @Test
    void shouldListEachCommand()
    {
        final Set<String> expected = new TreeSet<>(Set.of("crash")); // Its module is not on this class path.
        Belay.commandLine().getSubcommands().forEach((name, command) ->
        {
            if (!command.getCommandSpec().usageMessage().hidden())
            {
                expected.add(name);
            }
        });
        expected.removeAll(Set.of("help", "exit-codes")); // These only print documentation.

        final Set<String> written = new TreeSet<>();
        table("| command |").forEach((row) ->
            NAME.matcher(row.get(0)).results().forEach((name) -> written.add(name.group(1))));

        assertEquals(expected, written);
    }

    @Test
    void shouldExplainEachExitCodeAndEachStateOfAMarket()
    {
        final CommandLine belay = Belay.commandLine();
        final List<String> codes = new ArrayList<>();
        table("| exit code |").forEach((row) -> codes.addAll(List.of(row.get(0).split(", ", -1))));
        final List<String> listed = belay.getSubcommands().get("exit-codes").getUsageMessage().lines()
            .filter((line) -> line.matches(" +\\d+ .*")).map((line) -> line.strip().split(" ", 2)[0]).toList();
        final Set<String> states = new TreeSet<>();
        STATES.matcher(belay.getSubcommands().get("status").getUsageMessage()).results()
            .forEach((match) -> states.addAll(List.of(match.group(1).split(", ", -1))));
        final Set<String> written = new TreeSet<>();
        table("| state |").forEach((row) ->
            NAME.matcher(row.get(0)).results().forEach((name) -> written.add(name.group(1))));

        assertEquals(listed, codes);
        assertEquals(states, written);
    }

    private static String nameIn(final List<String> row)
    {
        return row.get(0).replace("`", "");
    }

    /** The cells of each row of the table whose head begins so. */
    private List<List<String>> table(final String head)
    {
        final int begin = page.indexOf("\n" + head);
        assertTrue(begin >= 0, "there is no table " + head);

        return page.substring(begin + 1).lines().takeWhile((line) -> line.startsWith("|")).skip(2)
            .map((line) -> List.of(line.substring(2, line.length() - 1).split(" ?\\| ?", -1)).stream()
                .map(String::strip)
                .toList())
            .toList();
    }
}
