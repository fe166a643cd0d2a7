package io.belay.bench.report;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import io.belay.bench.report.FigurePlan.Block;
import io.belay.bench.report.FigurePlan.Kind;
import io.belay.bench.report.FigurePlan.Row;
import io.belay.bench.result.BenchFile;
import io.belay.bench.result.Environment;
import io.belay.node.cli.ExitCodes;

/**
 * Writes the results of {@code scripts/figures} into the README and the manual. It changes no file unless all runs are complete,
 * and come from one commit on one machine.
 */
final class FigurePages
{
    static final String PLAN = "scripts/figures.txt";
    static final List<String> PAGES = List.of("README.md", "engine/docs/reference/benchmarks.md");
    /** A generated part of a page. Its name is that of a table, {@code machine} or {@code summary}. */
    static final Pattern PART = Pattern.compile("(<!-- figures: ([a-z-]+) -->\n).*?(<!-- end of figures -->)", Pattern.DOTALL);

    private final FigurePlan plan;
    private final Map<String, BenchFile> runs = new LinkedHashMap<>();
    private final Map<Block, List<PublishedFigure>> figures = new LinkedHashMap<>();

    private FigurePages(final FigurePlan plan)
    {
        this.plan = plan;
    }

    /** The arguments are the root of the checkout, and the directory that has a JSON file for each run. */
    public static void main(final String[] arguments)
    {
        try
        {
            write(Path.of(arguments[0]), Path.of(arguments[1]));
        }
        catch (final IOException | IllegalArgumentException ex)
        {
            System.err.println("belay: cannot publish the figures of " + PLAN + ":\n" + ex.getMessage());
            System.exit(ExitCodes.NEGATIVE);
        }
    }

    static void write(final Path root, final Path results) throws IOException
    {
        final FigurePages pages = new FigurePages(FigurePlan.parse(Files.readAllLines(root.resolve(PLAN))));
        pages.read(results);
        pages.evaluate();
        for (final Map.Entry<String, String> file : pages.files(root).entrySet())
        {
            Files.writeString(root.resolve(file.getKey()), file.getValue());
        }
    }

    private void read(final Path results) throws IOException
    {
        final List<String> problems = new ArrayList<>();
        for (final Block block : plan.of(Kind.RUN))
        {
            final BenchFile run = ResultFile.read(results.resolve(block.name() + ".json"));
            runs.put(block.name(), run);
            if (run.quick() || null == run.environment() || !run.environment().gitRevision().matches("[0-9a-f]+"))
            {
                problems.add("the run " + block.name() + " was a quick run, or its sources were not committed");
            }

            final Map.Entry<String, BenchFile> first = runs.entrySet().iterator().next();
            problems.addAll(EnvironmentDifferences.differences(
                EnvironmentDifferences.ALL, first.getKey(), first.getValue().environment(), block.name(), run.environment()));
        }

        requireNone(problems);
    }

    private void evaluate()
    {
        final List<String> problems = new ArrayList<>();
        for (final Block block : plan.blocks())
        {
            final List<PublishedFigure> rows = new ArrayList<>();
            for (final Row row : block.rows())
            {
                try
                {
                    rows.add(PublishedFigure.of(row, run(row.run())));
                }
                catch (final IllegalArgumentException ex)
                {
                    problems.add(ex.getMessage());
                }
            }

            if (Kind.RUN == block.kind())
            {
                final Set<String> listed = block.rows().stream().map(Row::source).collect(Collectors.toSet());
                run(block.name()).goals().stream()
                    .filter((goal) -> goal.rounds() > 0 && !listed.contains(PublishedFigure.GOAL + goal.name()))
                    .forEach((goal) -> rows.add(PublishedFigure.of(goal.name(), goal, false)));
            }

            figures.put(block, rows);
        }

        requireNone(problems);
    }

    private BenchFile run(final String name)
    {
        if (!runs.containsKey(name))
        {
            throw new IllegalArgumentException("there is no run " + name);
        }

        return runs.get(name);
    }

    /** Returns the new content of each page and chart, by its path. */
    private Map<String, String> files(final Path root) throws IOException
    {
        final Map<String, String> files = new LinkedHashMap<>();
        final Map<String, String> parts = new LinkedHashMap<>(Map.of("machine", machine(), "summary", summary()));
        figures.forEach((block, rows) ->
        {
            if (Kind.CHART == block.kind())
            {
                files.put("engine/docs/images/" + block.name() + ".svg", BarChart.svg(block.text(), rows));
            }
            else
            {
                parts.put(block.name(), Kind.RUN == block.kind() ? resultTable(block, rows) : shortTable(rows));
            }
        });

        final Set<String> unused = new HashSet<>(parts.keySet());
        final List<String> problems = new ArrayList<>();
        for (final String page : PAGES)
        {
            files.put(page, PART.matcher(Files.readString(root.resolve(page))).replaceAll((part) ->
            {
                if (!unused.remove(part.group(2)))
                {
                    problems.add(page + " has the unknown or repeated table " + part.group(2));
                }

                return Matcher.quoteReplacement(part.group(1) + "\n" + parts.get(part.group(2)) + "\n" + part.group(3));
            }));
        }

        unused.forEach((name) -> problems.add("no page has the line <!-- figures: " + name + " -->"));
        requireNone(problems);

        return files;
    }

    private String machine()
    {
        final BenchFile first = runs.values().iterator().next();
        final Environment machine = first.environment();

        return String.format(Locale.ROOT, """
            | Subject | Description |
            |---|---|
            | Date and commit | %s, `%s` |
            | Machine | %d cores of %s, %.0f GiB%s |
            | Software | %s, %s, %s, Aeron %s |
            | Other products | %s |
            """, first.startedAt().split("T", 2)[0], machine.gitRevision(), machine.cores(), machine.cpuModel(),
            machine.memoryBytes() / (double)(1L << 30), "none".equals(machine.virtual()) ? "" : ", " + machine.virtual(),
            machine.kernel().split("-", 2)[0], machine.fileSystem().split(" ", 2)[0], machine.jvm(), machine.aeron(),
            peerVersions());
    }

    /** Only other products have a version among their settings. */
    private String peerVersions()
    {
        return runs.values().stream().flatMap((run) -> run.settings().values().stream())
            .map((settings) -> settings.get("version")).filter(Objects::nonNull).distinct()
            .sorted(String.CASE_INSENSITIVE_ORDER).collect(Collectors.joining(", "));
    }

    private String summary()
    {
        return "Another product is faster in these measurements:\n\n" + list(PublishedFigure::isPeerFaster) +
            "\nThese measurements miss their targets:\n\n" + list(PublishedFigure::isMissed);
    }

    private String list(final Predicate<PublishedFigure> filter)
    {
        final String items = plan.of(Kind.RUN).stream().flatMap((block) -> figures.get(block).stream().filter(filter)
            .map((figure) -> "- `bench " + run(block.name()).command() + "`: " + figure.label() + "\n"))
            .collect(Collectors.joining());

        return items.isEmpty() ? "- None\n" : items;
    }

    private static String resultTable(final Block block, final List<PublishedFigure> rows)
    {
        return "```console\n$ scripts/belay bench " + block.text() + "\n```\n\n" +
            "| Measurement | Result | Spread | Target |\n|---|---|---|---|\n" +
            rows.stream().map((row) -> "| " + String.join(" | ", row.label(),
                row.valueText() + (row.isPeerFaster() ? ", **the other is faster**" : ""),
                Double.isNaN(row.spread()) || 0 == row.value() ? "" : NumberText.percent(row.spread()),
                row.targetText() + (row.isMissed() ? ", **missed**" : "")) + " |\n").collect(Collectors.joining());
    }

    private static String shortTable(final List<PublishedFigure> rows)
    {
        return "| Measurement | Result |\n|---|---|\n" +
            rows.stream().map((row) -> "| " + row.label() + " | " + row.valueText() + " |\n").collect(Collectors.joining());
    }

    private static void requireNone(final List<String> problems)
    {
        if (!problems.isEmpty())
        {
            throw new IllegalArgumentException(String.join("\n", problems));
        }
    }
}
