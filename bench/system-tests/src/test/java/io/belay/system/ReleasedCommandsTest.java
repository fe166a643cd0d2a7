package io.belay.system;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

import io.belay.fixture.Child;
import io.belay.node.config.ClusterStatusMode;
import io.belay.transport.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Every command keeps the exit statuses, columns, status words and JSON keys of every release. If this test fails, change the
 * product and not the record: a different output needs a new option or command.
 */
@Timeout(value = 600, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class ReleasedCommandsTest
{
    private static final String OLD_CLUSTER_STATUS = "-D" + ClusterStatusMode.KEY + "=coordinators";

    /** For each step and its further arguments, the facts that any release has recorded. */
    private final Map<String, Map<List<String>, Set<String>>> expected = new LinkedHashMap<>();

    @TempDir
    private Path directory;

    @Test
    void shouldDetectOnlyChangesThatBreakScripts()
    {
        final String table = "MARKET  STATE\nfiles  LIVE\n";
        final String json = "{\"markets\":[{\"state\":\"LIVE\",\"w\":2}]}";

        assertEquals(List.of("exit 0"), broken(table, new CommandRun(4, table, "")));
        assertEquals(List.of("columns MARKET STATE"), broken(table, "STATE  MARKET\nLIVE  files\n"));
        assertEquals(List.of("word LIVE"), broken(table, table.replace("LIVE", "ALIVE")));
        assertEquals(List.of("field txid"), broken("DURABLE txid=1", "DURABLE id=1"));
        assertEquals(List.of("key markets[].w number"), broken(json, json.replace("2", "\"2\"")));
        assertEquals(List.of("value markets[].state LIVE"), broken(json, json.replace("LIVE", "live")));
        assertEquals(List.of(), broken(table, "a new line\nMARKET  W  STATE\nfiles  2  LIVE\n"));
        assertEquals(List.of(), broken(json, json.replace("2", "1,\"lag\":0")));
    }

    private static List<String> broken(final String before, final String after)
    {
        return broken(before, new CommandRun(0, after, ""));
    }

    private static List<String> broken(final String before, final CommandRun after)
    {
        return CommandContract.broken(CommandContract.factsOf(new CommandRun(0, before, "")), CommandContract.factsOf(after));
    }

    @ParameterizedTest
    @EnumSource
    void shouldHaveARecordOfEachCommand(final Release release) throws IOException
    {
        final Set<String> steps = recordOf(release).keySet();

        assertEquals(List.of(), release.lines("surface.txt").stream()
            .filter((line) -> line.matches("command .* --help") && !line.contains("exit-codes"))
            .map((line) -> line.replaceAll("^command | --help$", ""))
            .filter((command) -> steps.stream().noneMatch((step) -> (step + " ").contains(": " + command + " "))).toList());
    }

    @Test
    void shouldKeepExitStatusesColumnsStatusWordsAndJsonKeys() throws IOException
    {
        for (final Release release : Release.values())
        {
            recordOf(release).forEach((step, facts) -> expected.computeIfAbsent(step, (key) -> new LinkedHashMap<>())
                .computeIfAbsent(argumentsFor(release, step), (key) -> new TreeSet<>()).addAll(facts));
        }

        try (CommandScenario scenario =
            new CommandScenario(Release.newest(), Child.classPath(), CommandRun::of, this::check, directory))
        {
            scenario.run();
        }

        assertEquals(Set.of(), expected.keySet(), "recorded steps that the scenario no longer has");
    }

    /** This is the one command that two releases define differently. */
    private static List<String> argumentsFor(final Release release, final String step)
    {
        return Release.SECOND == release && step.contains(": cluster status ") ? List.of(OLD_CLUSTER_STATUS) : List.of();
    }

    private void check(final String step, final boolean isRepeatable, final Function<List<String>, CommandRun> command)
    {
        final Map<List<String>, Set<String>> records = expected.remove(step);
        (null == records ? Map.of(List.<String>of(), Set.<String>of()) : records).forEach((arguments, facts) ->
        {
            final List<CommandRun> runs = new ArrayList<>();
            final Supplier<List<String>> broken = () -> CommandContract.broken(facts, CommandContract.factsOf(runs.get(0)));
            Await.until(step, () ->
            {
                runs.add(0, command.apply(arguments));

                return !isRepeatable || broken.get().isEmpty(); // A node shows a change only at its next refresh.
            }, () -> "no " + broken.get() + " in " + runs.get(0));
            assertEquals(List.of(), broken.get(), () -> step + ": " + runs.get(0));
        });
    }

    private static Map<String, List<String>> recordOf(final Release release) throws IOException
    {
        final Map<String, List<String>> record = new LinkedHashMap<>();
        for (final String step : String.join("\n", release.lines("commands.txt")).split("\n(?=\\S)", -1))
        {
            final List<String> lines = step.lines().map(String::strip).toList();
            record.put(lines.get(0), lines.subList(1, lines.size()));
        }

        return record;
    }
}
