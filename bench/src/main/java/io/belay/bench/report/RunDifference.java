package io.belay.bench.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import io.belay.bench.result.BenchFile;
import io.belay.bench.result.BenchFile.Figure;
import io.belay.bench.result.Goals;
import io.belay.bench.result.Measurement;
import io.belay.bench.result.PerRound;

/**
 * Compares Belay's results in a new run with those of a base run. If both runs measured the floor, each result is compared as a
 * ratio to the floor of its own round, which compensates for a different or slower machine. Peer systems are not compared.
 * Disturbed rounds count only if there are no undisturbed ones.
 */
final class RunDifference
{
    /** Bytes per append. The smallest object takes 16 bytes, so a smaller difference means one allocation in many appends. */
    private static final double ALLOCATED_NEGLIGIBLE = 0.5;
    /** The packets and journal files of a comparison describe its conditions. Neither more nor fewer of them is worse. */
    private static final Pattern CONDITION =
        Pattern.compile(".+\\.(link\\.packet.*|files\\.(reused|from\\.pool|zero\\.filled|allocated))");

    private final Run base;
    private final Run now;
    private final List<MetricChange> changes = new ArrayList<>();
    private final List<String> losses = new ArrayList<>();
    private final List<String> remarks = new ArrayList<>();
    private int comparedLoads;
    private boolean isRelative;
    private boolean isAbsolute;

    RunDifference(final BenchFile base, final BenchFile now)
    {
        this.base = new Run(quiet(base));
        this.now = new Run(quiet(now));
        for (final Series before : this.base.series())
        {
            if (before.system().startsWith("belay"))
            {
                compare(before);
            }
        }
        compareFigures();
        addRemarks();
    }

    /** Returns the changes of all metrics that both runs have. */
    List<MetricChange> changes()
    {
        return changes;
    }

    /** Returns whether the base run measured Belay but the runs have no such load in common. */
    boolean hasNoCommonLoad()
    {
        return 0 == comparedLoads && losses.isEmpty() &&
            base.series().stream().anyMatch((each) -> each.system().startsWith("belay"));
    }

    /**
     * Returns the CPU differences that make absolute results incomparable; empty if results are compared relative to the floor.
     */
    List<String> machineDifferences()
    {
        return isRelative ? List.of() : cpuDifferences();
    }

    /**
     * Returns the measurements that were valid in the base run and are invalid in the new one. They are regressions at any
     * tolerance.
     */
    List<String> losses()
    {
        return losses;
    }

    /** Returns notes that help the user interpret the results. */
    List<String> remarks()
    {
        return remarks;
    }

    private void compare(final Series before)
    {
        final String what = before.system() + ", " + before.load().text();
        final Series after = now.series().stream()
            .filter((each) -> each.system().equals(before.system()) && each.group().equals(before.group()) &&
                each.load().markets() == before.load().markets())
            .findFirst().orElse(null);
        if (null == after)
        {
            remarks.add("Only in the base: " + what + ".");
        }
        else if (!before.isValid())
        {
            remarks.add("Invalid in the base, so not compared: " + what + ".");
        }
        else if (!after.isValid())
        {
            losses.add(what + ": " + after.rounds().get(0).invalidReason());
        }
        else
        {
            comparedLoads++;
            addTime(before, after, what + ": p50", Measurement::p50Ns);
            addTime(before, after, what + ": p99", Measurement::p99Ns);
            compareRates(before, after, what);
        }
    }

    private void addTime(
        final Series before, final Series after, final String what, final ToDoubleFunction<Measurement> value)
    {
        final double baseRatio = base.timePerFloor(before, value);
        final double nowRatio = now.timePerFloor(after, value);
        if (Double.isNaN(baseRatio) || Double.isNaN(nowRatio))
        {
            isAbsolute = true;
            changes.add(new MetricChange(what, "ns", before.median(value), after.median(value), true));
        }
        else
        {
            isRelative = true;
            changes.add(new MetricChange(what, "x floor", baseRatio, nowRatio, true));
        }
    }

    /**
     * Compares the rates of a closed loop; an open loop's rate is an input. Multiplying a rate by the floor's latency normalises
     * it.
     */
    private void compareRates(final Series before, final Series after, final String what)
    {
        if (!before.group().isClosed())
        {
            return;
        }

        final double baseRatio = base.ratePerFloor(before);
        final double nowRatio = now.ratePerFloor(after);
        if (Double.isNaN(baseRatio) || Double.isNaN(nowRatio))
        {
            changes.add(new MetricChange(
                what + ": rate", "/s", before.median(Measurement::rate), after.median(Measurement::rate), false));
        }
        else
        {
            changes.add(new MetricChange(what + ": rate", "per floor", baseRatio, nowRatio, false));
        }
    }

    private void compareFigures()
    {
        final Map<String, List<Figure>> before = byName(base.file());
        final Map<String, List<Figure>> after = byName(now.file());
        before.forEach((name, figures) ->
        {
            if (after.containsKey(name) && !name.startsWith(Goals.CLUSTER_PREFIX) && !CONDITION.matcher(name).matches())
            {
                final String unit = figures.get(0).unit();
                changes.add(new MetricChange(name, unit,
                    PerRound.median(figures, Figure::value), PerRound.median(after.get(name), Figure::value),
                    !unit.endsWith("/s"),
                    name.contains(Goals.ALLOCATED_PREFIX) || name.endsWith(Goals.ALLOCATION_MEAN) ? ALLOCATED_NEGLIGIBLE : 0));
            }
        });
    }

    private static Map<String, List<Figure>> byName(final BenchFile file)
    {
        return file.figures().stream().collect(Collectors.groupingBy(Figure::name, TreeMap::new, Collectors.toList()));
    }

    private List<String> cpuDifferences()
    {
        return EnvironmentDifferences.differences(
            EnvironmentDifferences.CPUS, "the base", base.file().environment(), "the new run", now.file().environment());
    }

    private static List<String> links(final Run run)
    {
        return run.file().settings().values().stream().filter(Objects::nonNull).map((settings) -> settings.get(Goals.LINK))
            .filter(Objects::nonNull).distinct().toList();
    }

    private void addRemarks()
    {
        remarks.addAll(cpuDifferences());
        if (!links(base).equals(links(now)))
        {
            remarks.add("The runs used different networks, which changes their results: see the setting 'link' in each. A run " +
                "without it used loopback with 64 KiB datagrams, and no retention.");
        }
        if (isRelative)
        {
            remarks.add("Latencies are ratios to the floor of the same round (x floor). Rates are responses per p50 of the " +
                "floor (per floor).");
        }
        if (isAbsolute)
        {
            remarks.add("At least one run did not measure the floor, so absolute values are compared. They depend on the " +
                "machine as much as on Belay.");
        }
        if (base.file().quick() || now.file().quick())
        {
            remarks.add("At least one run was a quick run: its measurements are short and its results unreliable.");
        }
    }

    /** Returns the results without disturbed rounds, except for series that have no undisturbed round. */
    private static BenchFile quiet(final BenchFile file)
    {
        final List<Measurement> kept = new Run(file).series().stream()
            .flatMap((series) ->
            {
                final List<Measurement> quiet = series.rounds().stream().filter((each) -> !each.disturbed()).toList();

                return (quiet.isEmpty() ? series.rounds() : quiet).stream();
            })
            .toList();

        return new BenchFile(file.schema(), file.command(), file.startedAt(), file.profile(), file.rounds(),
            file.quick(), file.environment(), file.settings(), kept, file.figures(), file.goals());
    }
}
