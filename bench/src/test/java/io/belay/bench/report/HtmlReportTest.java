package io.belay.bench.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.belay.bench.result.BenchFile;
import io.belay.bench.result.IntervalFigures;
import io.belay.bench.result.Measurement;
import io.belay.bench.result.PerRound;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class HtmlReportTest
{
    private static final int BYTES_MAX = 300_000;

    @Test
    void shouldEscapeTextFromResultFile() throws IOException, InterruptedException
    {
        final String evil = "</script><script>alert(\"&\")</script><b>\u2028";
        final BenchFile run = new SampleRun(1, SampleRun.START)
            .add(evil, SampleRun.closed(1, 1), 1, 1000, 1000, true).file(evil, 1, false);
        final BenchFile file = new BenchFile(run.schema(), run.command(), evil, evil, 1, false, run.environment(),
            Map.of(evil, Map.of(evil, evil)), run.measurements(),
            List.of(new BenchFile.Figure(evil, 1, 1, evil, evil)), run.goals());
        final HtmlReport page = new HtmlReport(file, List.of(evil));

        assertFalse(page.html().contains("<script>alert"), page.html());
        assertEquals(2, count("</script>", page.html()));
        final String shown = show(page);
        assertTrue(shown.contains(
            "<p class=\"remark\">&lt;/script&gt;&lt;script&gt;alert(&quot;&amp;&quot;)&lt;/script&gt;&lt;b&gt;"),
            shown);
    }

    @Test
    void shouldRenderWithoutMeasurements() throws IOException, InterruptedException
    {
        final String shown = show(new HtmlReport(new SampleRun(1, SampleRun.START).file("compare", 0, true), List.of()));

        assertTrue(shown.contains("0 of 15 goals met"), shown);
        assertTrue(shown.contains("15 not measured"), shown);
        assertFalse(shown.contains("class=\"good\""), shown);
    }

    @Test
    void shouldBeSelfContained()
    {
        for (final BenchFile run : List.of(SampleRun.compare(1, 2), SampleRun.sweep(1)))
        {
            final String html = new HtmlReport(run, List.of()).html();

            // The only URL is the SVG namespace, which the script needs to create elements.
            final String others = html.replace("http://www.w3.org/2000/svg", "");
            for (final String need : List.of("http:", "https:", "//www", " src=", "href=", "url(", "@import", "fetch("))
            {
                assertFalse(others.contains(need), need);
            }
        }
    }

    @Test
    void shouldStaySmallWhenFiveRoundsOfAllSystemsAreShown()
    {
        final int bytes = new HtmlReport(SampleRun.compare(1, 5), List.of()).html().getBytes(StandardCharsets.UTF_8).length;

        assertTrue(bytes < BYTES_MAX, bytes + " bytes");
    }

    @Test
    void shouldSummarizeMissedGoalsInOneLine()
    {
        final SampleRun sample = new SampleRun(5, SampleRun.START);
        sample.add("belay", SampleRun.closed(1, 1), 1, 200_000, 5000, true);
        sample.add("nio-pair", SampleRun.closed(1, 1), 1, 60_000, 16_000, true);
        sample.add("belay", SampleRun.open(5000), 1, 200_000, 5000, true);
        sample.add("nio-pair", SampleRun.open(5000), 1, 60_000, 5000, true);

        final Headline verdict = Headline.of(new Run(sample.file("compare", 1, true)));

        assertFalse(verdict.isGood());
        assertEquals("0 of 15 goals met, none at the aim; 2 missed; 13 not measured.", verdict.text());
        assertTrue(verdict.details().startsWith("Missed: p50, 1 in flight, against the bare pair (3.3"),
            verdict.details());
        assertTrue(verdict.details().contains("; p99, open loop at 5,000/s, against the bare pair in the same loop (3."),
            verdict.details());
    }

    @Test
    void shouldShowHighestSustainedRate()
    {
        final Headline verdict = Headline.of(new Run(SampleRun.sweep(1)));

        assertTrue(
            verdict.text().startsWith("5 of 7 rates sustained; highest: Belay, open loop, 100,000/s, 256 bytes: p50 "),
            verdict.text());
    }

    @Test
    void shouldMarkSingleMeasurementInvalidWhenRateWasMissed()
    {
        final Headline verdict = Headline.of(new Run(new SampleRun(1, SampleRun.START)
            .add("belay", SampleRun.open(5000), 1, 90_000, 4000, false).file("latency", 1, false)));

        assertFalse(verdict.isGood());
        assertTrue(verdict.text().startsWith("INVALID. Belay, "), verdict.text());
        assertEquals("Invalid: the rate was missed: 4000 a second.", verdict.details());
    }

    @Test
    void shouldReportCpuUsedByOtherProcesses() throws IOException, InterruptedException
    {
        final BenchFile quiet = SampleRun.compare(1, 1);
        final Measurement first = quiet.measurements().get(0);
        final Measurement busy = new Measurement(first.system(), first.load(), first.round(), first.startedAt(),
            first.windowNs(), first.count(), 0, first.rate(), true, null, false, 0.42, 0, 0, first.p50Ns(), first.p90Ns(),
            first.p99Ns(), first.p999Ns(), first.maxNs(), first.histogram(), List.of(), List.of(), null);
        final BenchFile run = new BenchFile(quiet.schema(), quiet.command(), quiet.startedAt(), quiet.profile(), 1,
            false, null, Map.of(), List.of(busy, quiet.measurements().get(1)), List.of(), List.of());

        assertFalse(show(new HtmlReport(quiet, List.of())).contains("Other programs used"));
        assertTrue(show(new HtmlReport(run, List.of())).contains("up to 42 % of all cores in 1 of 2 measurements"));
    }

    @Test
    void shouldNameTheNumberOfMarketsOnce()
    {
        final List<String> titles = new Run(SampleRun.compare(1, 1)).series().stream().map(Series::title).toList();

        assertTrue(titles.contains("Belay, 1,000 markets, 256 in flight, 256 bytes"), titles.toString());
        assertTrue(titles.contains("Aeron Cluster, level 1, 64 in flight, 256 bytes"), titles.toString());
    }

    @Test
    void shouldPreservePeaksWhenIntervalsOutnumberPixels() throws IOException, InterruptedException
    {
        final List<IntervalFigures> intervals = new ArrayList<>();
        for (int i = 0; i < 1000; i++)
        {
            intervals.add(new IntervalFigures(i * 5_000_000L, 10, 100_000, 200_000, 503 == i ? 50_000_000 : 300_000));
        }
        final Measurement each = SampleRun.sweep(1).measurements().get(0);
        final Measurement run = new Measurement(each.system(), each.load(), 1, each.startedAt(), 5_000_000_000L,
            each.count(), 0, each.rate(), true, null, false, 0, 0, 0, each.p50Ns(), each.p90Ns(), each.p99Ns(),
            each.p999Ns(), each.maxNs(), each.histogram(), intervals, List.of(), null);
        final String shown = show(new HtmlReport(new BenchFile(BenchFile.SCHEMA, "latency", null, "dev", 1, false, null, Map.of(),
            List.of(run), List.of(), List.of()), List.of()));

        final Matcher line = Pattern.compile("class=\"line t-max\" data-key=\"max\" d=\"([^\"]+)\"").matcher(shown);
        assertTrue(line.find(), shown);
        assertTrue(line.group(1).matches("M.*L50\\d\\.\\d 0\\.0L.*"), line.group(1));
        assertTrue(line.group(1).split("L").length <= 240, line.group(1));
    }

    @Test
    void shouldMarkMissedRatesAndDisturbedRounds() throws IOException, InterruptedException
    {
        final String sweep = show(new HtmlReport(SampleRun.sweep(1), List.of()));
        assertEquals(6, count("class=\"dot [^\"]* missed\"", sweep));
        assertEquals(1, count("rate missed</text>", sweep));
        assertEquals(5, count("<td>3, 1 ⚑</td>", show(new HtmlReport(SampleRun.compare(1, 3), List.of()))));
    }

    @Test
    void shouldShowNoRatioForNonPersistentSystem() throws IOException, InterruptedException
    {
        final String html = show(new HtmlReport(SampleRun.compare(1, 3), List.of()));

        assertTrue(row(html, "aeron-cluster-0", "closed-64").contains("<td>–</td><td>–</td>"));
        assertFalse(row(html, "aeron-cluster-1", "closed-64").contains("<td>–</td>"));
    }

    @Test
    void shouldShowTheMedianOfTheRounds() throws IOException, InterruptedException
    {
        final BenchFile run = SampleRun.compare(1, 5);
        final Stream<Measurement> rounds = run.measurements().stream()
            .filter((each) -> "bookkeeper".equals(each.system()) && 256 == each.load().inFlight());
        final double p99Ns = PerRound.median(rounds.mapToDouble(Measurement::p99Ns).toArray());

        final String row = row(show(new HtmlReport(run, List.of())), "bookkeeper", "closed-256");

        assertTrue(row.contains(">" + NumberText.time(p99Ns) + "<"), row);
    }

    @Test
    void shouldTickItsAxesAtRoundValues() throws IOException, InterruptedException
    {
        final String sweep = show(new HtmlReport(SampleRun.sweep(1), List.of()));
        final String rates = sweep.substring(sweep.indexOf("Latency against rate, belay"), sweep.indexOf("requests per second"));
        final String percentiles = sweep.substring(sweep.indexOf("Latency by percentile, "), sweep.indexOf(">percentile<"));
        final String time = sweep.substring(sweep.indexOf("Latency over time, "), sweep.indexOf("Hiccups of"));

        assertEquals(List.of("100 µs", "1 ms", "10 ms", "100 ms"), labels("y", rates));
        assertEquals(List.of("1,000/s", "10,000/s", "100,000/s"), labels("x", rates));
        assertEquals(List.of("0", "90", "99", "99.9", "99.99", "99.999"), labels("x", percentiles));
        assertEquals(List.of("0 s", "1 s", "2 s", "3 s", "4 s", "5 s"), labels("x", time));
        assertTrue(labels("y", time).containsAll(List.of("100 µs", "200 µs", "500 µs", "1 ms")), time); // A short series keeps
                                                                                                        // every step.
    }

    /** Runs the page's script with Node.js, and returns what it draws. */
    private static String show(final HtmlReport page) throws IOException, InterruptedException
    {
        final Path script = Path.of("src/test/resources/io/belay/bench/report/document.js");
        final Process process;
        try
        {
            process = new ProcessBuilder("node", script.toString()).redirectErrorStream(true).start();
        }
        catch (final IOException ex)
        {
            return abort("no node here: the page's script needs something that runs it");
        }

        try (Writer writer = process.outputWriter(StandardCharsets.UTF_8))
        {
            writer.write(page.html());
        }

        final String shown = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), shown);

        return shown;
    }

    private static List<String> labels(final String axis, final String plot)
    {
        return Pattern.compile("<text class=\"" + axis + "\"[^>]*>([^<]*)<").matcher(plot).results()
            .map((label) -> label.group(1)).toList();
    }

    private static String row(final String html, final String system, final String load)
    {
        final int start = html.indexOf("data-system=\"" + system + "\" data-load=\"" + load + "\"");
        assertTrue(start > 0, system);

        return html.substring(start, html.indexOf("</tr>", start));
    }

    private static int count(final String pattern, final String html)
    {
        final Matcher matcher = Pattern.compile(pattern).matcher(html);
        int count = 0;
        while (matcher.find())
        {
            count++;
        }

        return count;
    }
}
