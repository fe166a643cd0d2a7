package io.belay.bench.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.belay.bench.report.FigurePlan.Block;
import io.belay.bench.report.FigurePlan.Kind;
import io.belay.bench.result.BenchFile;
import io.belay.bench.result.BenchFile.Figure;
import io.belay.bench.result.BenchJson;
import io.belay.bench.result.Environment;
import io.belay.bench.result.Goal;
import io.belay.bench.result.Measurement;
import io.belay.cli.Belay;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FigurePagesTest
{
    private static final Path REPOSITORY = Path.of("..");
    private static final String COMMIT = "0123456789ab";
    private static final String CPU = "Some CPU";
    private static final String PLAN = """
        # A comment
        run first compare --core
        Rate | rate belay closed-256
        Rate against the cluster | rate belay closed-256 / rate aeron-cluster-1 closed-256 | peer
        Latency against the cluster | p50 belay closed-256 / p50 aeron-cluster-1 closed-256 | peer
        Listed | goal met: listed | peer

        run second compare --mtu 9000
        Pause | metric pause

        table headline
        Pause again | second: metric pause

        chart rates Rates & more
        Belay | first: rate belay closed-256
        Cluster | first: rate aeron-cluster-1 closed-256
        """;

    @TempDir
    private Path root;

    @BeforeEach
    void writePlanPagesAndResults() throws IOException
    {
        Files.createDirectories(root.resolve("scripts"));
        Files.createDirectories(root.resolve("engine/docs/reference"));
        Files.createDirectories(root.resolve("engine/docs/images"));
        Files.writeString(root.resolve(FigurePages.PLAN), PLAN);
        Files.writeString(page(0), parts("headline"));
        Files.writeString(page(1), parts("machine", "summary", "first", "second"));
        writeRun("first", COMMIT, CPU, false);
        writeRun("second", COMMIT, CPU, false);
    }

    @Test
    void shouldRefuseRunsOfDifferentCommitsOrMachines() throws IOException
    {
        writeRun("second", "ba9876543210", CPU, false);
        assertRefused("Different revision");
        writeRun("second", COMMIT, "Another CPU", false);
        assertRefused("Different CPU model");
    }

    @Test
    void shouldRefuseQuickRunsUncommittedSourcesAndMissingRuns() throws IOException
    {
        writeRun("second", COMMIT, CPU, true);
        assertRefused("the run second was a quick run");
        writeRun("first", COMMIT + "+", CPU, false);
        writeRun("second", COMMIT + "+", CPU, false);
        assertRefused("its sources were not committed");
        Files.delete(root.resolve("second.json"));
        assertRefused("second.json does not exist");
    }

    @Test
    void shouldRefuseFiguresThatWereNotMeasured() throws IOException
    {
        for (final String source : List.of("goal unmeasured", "metric none", "rate belay closed-1"))
        {
            Files.writeString(root.resolve(FigurePages.PLAN), PLAN.replace("| metric pause", "| " + source));
            assertRefused("the run second has not measured '" + source + "'");
        }
    }

    @Test
    void shouldRefuseAnInvalidPlanAndPagesThatDoNotMatchIt() throws IOException
    {
        Files.writeString(page(1), parts("machine", "summary", "first", "third"));
        assertRefused("unknown or repeated table third");
        assertRefused("no page has the line <!-- figures: second -->");
        Files.writeString(root.resolve(FigurePages.PLAN), "run first compare\nRate | rate belay closed-256 | pier");
        assertRefused("line 2 ");
    }

    @Test
    void shouldWriteEachResultWithItsTargetAndShowWhatIsMissedOrSlower() throws IOException
    {
        FigurePages.write(root, root);

        final String page = Files.readString(page(1));
        assertTrue(page.contains("""
            $ scripts/belay bench compare --core
            ```

            | Measurement | Result | Spread | Target |
            |---|---|---|---|
            | Rate | 100,000/s | 20 % |  |
            | Rate against the cluster | 0.50 ×, **the other is faster** | 20 % |  |
            | Latency against the cluster | 0.25 × | 0 % |  |
            | Listed | 2.00 × | 10 % | ≥ 1.5 × |
            | missed, not listed | 1.20 s |  | ≤ 250 ms, **missed** |
            | zero in most rounds | 0 |  | ≤ 1 × |
            | a count | 1 |  | 0, **missed** |

            <!-- end of figures -->
            """), page);
        assertTrue(page.contains("measurements:\n\n- `bench compare`: Rate against the cluster\n\nThese"), page);
        assertTrue(page.contains("targets:\n\n- `bench compare`: missed, not listed\n"), page);
        assertTrue(page.contains("| 2027-01-04, `" + COMMIT + "` |"), page);
        assertTrue(page.contains("| Other products | Aeron Cluster 1.51.0, etcd 3.4.23 |\n"), page);
        assertFalse(page.contains("old result"), page);
        assertTrue(Files.readString(page(0)).contains("| Pause again | 493 ms |"));

        FigurePages.write(root, root);
        assertEquals(page, Files.readString(page(1)));
    }

    @Test
    void shouldDrawBarsInProportionToTheirValues() throws IOException
    {
        FigurePages.write(root, root);

        final String svg = Files.readString(root.resolve("engine/docs/images/rates.svg"));
        assertTrue(svg.matches("(?s).*>Rates &amp; more<.*width=\"190\".*>100,000/s<.*width=\"380\".*>200,000/s<.*"), svg);
    }

    /** A mistake here would otherwise show only after hours of measuring. */
    @Test
    void shouldHaveValidCommandsAndAPlaceForEachTableInTheRealPlan() throws IOException
    {
        final FigurePlan plan = FigurePlan.parse(Files.readAllLines(REPOSITORY.resolve(FigurePages.PLAN)));
        final List<String> places = new ArrayList<>();
        for (final String page : FigurePages.PAGES)
        {
            FigurePages.PART.matcher(Files.readString(REPOSITORY.resolve(page))).results()
                .forEach((part) -> places.add(part.group(2)));
        }

        assertEquals(
            Stream.concat(Stream.of("machine", "summary"),
                plan.blocks().stream().filter((block) -> Kind.CHART != block.kind()).map(Block::name)).sorted().toList(),
            places.stream().sorted().toList());
        for (final Block run : plan.of(Kind.RUN))
        {
            final String[] arguments = ("bench " + run.text().replaceAll("\"\\$\\(.*\\)\"", "baseline")).split(" ", -1);
            assertEquals(List.of(), Belay.commandLineFor(arguments).parseArgs(arguments).errors());
        }
    }

    private void assertRefused(final String reason) throws IOException
    {
        final Exception ex = assertThrows(Exception.class, () -> FigurePages.write(root, root));

        assertTrue(ex.getMessage().contains(reason), ex::toString);
        assertEquals(parts("headline"), Files.readString(page(0)));
    }

    private Path page(final int index)
    {
        return root.resolve(FigurePages.PAGES.get(index));
    }

    private static String parts(final String... names)
    {
        return String.join("Prose\n",
            Stream.of(names).map((name) -> "<!-- figures: " + name + " -->\nold result\n<!-- end of figures -->\n").toList());
    }

    private void writeRun(final String name, final String commit, final String cpu, final boolean isQuick) throws IOException
    {
        final List<Measurement> measurements = new ArrayList<>();
        for (int round = 1; round <= 3; round++)
        {
            measurements.add(measurement("belay", round, 80_000 + 10_000 * round, 1000));
            measurements.add(measurement("aeron-cluster-1", round, 50_000, 9000));
            measurements.add(measurement("aeron-cluster-1-two-threads", round, 200_000, 4000));
        }

        final List<Goal> goals = List.of(
            new Goal("met: listed", 2, 0.1, "x", 3, 1.5, 3, false, Goal.MUST, null),
            new Goal("missed, not listed", 1200, 0, "ms", 1, 250, 20, true, Goal.MISSED, null),
            new Goal("zero in most rounds", 0, Double.POSITIVE_INFINITY, "x", 3, 1, 1, true, Goal.MUST, null),
            new Goal("a count", 1, 0, "failovers", 1, 0, 0, true, Goal.MISSED, null),
            new Goal("unmeasured", 0, 0, "x", 0, 1, 1, true, Goal.UNKNOWN, "not measured"));
        final Environment machine = new Environment(2, cpu, 1L << 34, "Linux 6.18.0", "none", "none", "OpenJDK 17", List.of(),
            "data", "ext4 on /dev/vda", "write back", "dev", commit, "1.51.0");
        final Map<String, Map<String, String>> settings = Map.of("belay", Map.of("profile", "dev"),
            "aeron-cluster-1", Map.of("version", "Aeron Cluster 1.51.0"), "etcd-1", Map.of("version", "etcd 3.4.23"));
        BenchJson.write(new BenchFile(BenchFile.SCHEMA, "compare", "2027-01-04T05:00:00Z", "dev", 3, isQuick, machine, settings,
            measurements, List.of(new Figure("pause", 1, 493, "ms", "pause")), goals), root.resolve(name + ".json"));
    }

    private static Measurement measurement(final String system, final int round, final double rate, final long p50Ns)
    {
        return new Measurement(system, SampleRun.closed(256, 1), round, "2027-01-04T05:00:00Z", 1, 1, 0, rate, true, null, false,
            0, 0, 0, p50Ns, p50Ns, p50Ns, p50Ns, p50Ns, null, List.of(), List.of(), null);
    }
}
