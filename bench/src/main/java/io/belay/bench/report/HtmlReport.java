package io.belay.bench.report;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

import io.belay.bench.result.BenchFile;
import io.belay.bench.result.BenchFile.Figure;
import io.belay.bench.result.BenchJson;
import io.belay.bench.result.Measurement;
import io.belay.bench.result.PerRound;
import io.belay.bench.result.StageFigures;
import io.belay.journal.OutputFile;
import org.HdrHistogram.Histogram;

/**
 * The HTML report: a single self-contained page that needs no network, fonts or other files. This class embeds the results in the
 * resource {@code page.html}, whose script renders them.
 */
public final class HtmlReport
{
    private static final double FOREIGN_CPU_WARNING_THRESHOLD = 0.1;

    private final Run run;
    private final List<String> remarks;

    /**
     * Creates a report.
     *
     * @param file    the results to show.
     * @param remarks notes for the user, for example that runs from different machines were merged.
     */
    public HtmlReport(final BenchFile file, final List<String> remarks)
    {
        run = new Run(file);
        this.remarks = List.copyOf(remarks);
    }

    /**
     * Writes the report through {@link OutputFile}, replacing an existing file.
     *
     * @throws IOException if the file cannot be written.
     */
    public void write(final Path path) throws IOException
    {
        OutputFile.withParentDirectories(path).write((out) -> out.write(html().getBytes(StandardCharsets.UTF_8)));
    }

    /**
     * Returns the complete page.
     */
    public String html()
    {
        try (InputStream in = HtmlReport.class.getResourceAsStream("page.html"))
        {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).replace("\"the run\"", BenchJson.script(figures()));
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    private Map<String, Object> figures()
    {
        final BenchFile file = run.file();
        final List<Series> series = run.series();

        return BenchJson.object(
            "command", file.command(),
            "startedAt", file.startedAt(),
            "profile", file.profile(),
            "rounds", file.rounds(),
            "verdict", Headline.of(run),
            "remarks", allRemarks(),
            "goals", file.goals(),
            "series", series.stream().map(this::series).toList(),
            "groups", run.groups().stream().map((group) -> BenchJson.object(
                "text", run.text(group),
                "series", run.under(group).stream().map(series::indexOf).toList(),
                "floor", null == run.floor(group.bytes()) ? null : series.indexOf(run.floor(group.bytes())))).toList(),
            "figures", file.figures().stream()
                .collect(Collectors.groupingBy(Figure::name, LinkedHashMap::new, Collectors.toList()))
                .values().stream().map(HtmlReport::figure).toList(),
            "environment", file.environment(),
            "settings", file.settings().entrySet().stream().map((each) -> BenchJson.object(
                "label", KnownSystem.labelOf(each.getKey()), "values", new TreeMap<>(each.getValue()))).toList());
    }

    private List<String> allRemarks()
    {
        final List<String> all = new ArrayList<>();
        final List<Measurement> measurements = run.file().measurements();
        if (run.file().quick())
        {
            all.add("Quick run: the measurements are too short for the results to be quoted.");
        }

        final List<Measurement> invalid = measurements.stream().filter((each) -> !each.valid()).toList();
        if (!invalid.isEmpty())
        {
            final Measurement first = invalid.get(0);
            all.add(String.format(Locale.ROOT, "%d of %d measurements are invalid; the first, %s at %s in round %d: %s.",
                invalid.size(), measurements.size(), KnownSystem.labelOf(first.system()), first.load().text(),
                first.round(), first.invalidReason()));
        }

        final double[] foreign = measurements.stream().mapToDouble(Measurement::foreignCpu)
            .filter((share) -> share >= FOREIGN_CPU_WARNING_THRESHOLD).sorted().toArray();
        if (foreign.length > 0)
        {
            all.add(String.format(Locale.ROOT, "Other programs used up to %s of all cores in %d of %d measurements, so those " +
                "results reflect a busy machine.", NumberText.percent(foreign[foreign.length - 1]), foreign.length,
                measurements.size()));
        }

        all.addAll(remarks);

        return all;
    }

    private Map<String, Object> series(final Series each)
    {
        return BenchJson.object(
            "system", each.system(),
            "label", KnownSystem.labelOf(each.system()),
            "css", KnownSystem.cssClassOf(each.system()),
            "meaning", KnownSystem.of(each.system()).meaning(),
            "title", each.title(),
            "load", each.load(),
            "loadKey", each.load().key(),
            "isFloor", each.isFloor(),
            "isValid", each.isValid(),
            "count", each.counted().stream().mapToLong(Measurement::count).sum(),
            "p50", each.median(Measurement::p50Ns),
            "p99", each.median(Measurement::p99Ns),
            "p999", each.median(Measurement::p999Ns),
            "max", each.median(Measurement::maxNs),
            "rate", each.median(Measurement::rate),
            "spread", each.spread(Measurement::p50Ns),
            "p50PerFloor", perFloor(each, Measurement::p50Ns),
            "p99PerFloor", perFloor(each, Measurement::p99Ns),
            "foreignCpu", each.rounds().stream().mapToDouble(Measurement::foreignCpu).filter((share) -> share >= 0)
                .max().orElse(Double.NaN),
            "cores", each.median(Measurement::cpu),
            "curve", PercentileCurve.of(each),
            "stages", each.stages().stream().map(HtmlReport::stage).toList(),
            "rounds", each.rounds().stream().map(HtmlReport::round).toList());
    }

    private double perFloor(final Series series, final ToDoubleFunction<Measurement> value)
    {
        return KnownSystem.of(series.system()).isComparable() ? run.timePerFloor(series, value) : Double.NaN;
    }

    private static Map<String, Object> round(final Measurement each)
    {
        return BenchJson.object(
            "round", each.round(),
            "windowNs", each.windowNs(),
            "isValid", each.valid(),
            "invalidReason", each.invalidReason(),
            "isDisturbed", each.disturbed(),
            "intervals", each.intervals().stream()
                .map((stretch) -> new long[]{stretch.startNs(), stretch.p50Ns(), stretch.p99Ns(), stretch.maxNs()}).toList(),
            "hiccups", null == each.hiccups() ? List.of() : each.hiccups().intervals().stream()
                .map((stretch) -> new long[]{stretch.startNs(), stretch.maxNs()}).toList());
    }

    private static Map<String, Object> stage(final List<StageFigures> rounds)
    {
        final Histogram times = Series.sum(rounds.stream().map(StageFigures::histogram));
        final boolean isKnown = times.getTotalCount() > 0;

        return BenchJson.object(
            "label", rounds.get(0).label(),
            "p50", isKnown ? times.getValueAtPercentile(50) : PerRound.median(rounds, StageFigures::p50Ns),
            "p99", isKnown ? times.getValueAtPercentile(99) : PerRound.median(rounds, StageFigures::p99Ns));
    }

    private static Map<String, Object> figure(final List<Figure> rounds)
    {
        final Figure first = rounds.get(0);
        final double[] values = rounds.stream().mapToDouble(Figure::value).toArray();
        final boolean isOneLabel = Series.hasText(first.label()) &&
            rounds.stream().allMatch((each) -> first.label().equals(each.label()));

        return BenchJson.object(
            "label", isOneLabel ? first.label() : first.name(),
            "unit", first.unit(),
            "median", PerRound.median(values),
            "spread", PerRound.spread(values),
            "count", values.length);
    }
}
