package io.belay.bench.report;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

import io.belay.bench.result.BenchFile;
import io.belay.bench.result.Load;
import io.belay.bench.result.Measurement;
import io.belay.bench.result.PerRound;

/**
 * A result file arranged for display. Measurements are grouped by system and load, with Belay first, then the peers, and the
 * floors last.
 */
final class Run
{
    private static final Comparator<Series.Group> BY_LOAD = Comparator
        .comparing((Series.Group group) -> !group.isClosed())
        .thenComparing(Series.Group::kind)
        .thenComparingInt(Series.Group::bytes)
        .thenComparingInt(Series.Group::inFlight)
        .thenComparingDouble(Series.Group::rate)
        .thenComparingInt(Series.Group::burst);

    private final BenchFile file;
    private final List<Series> series;

    Run(final BenchFile file)
    {
        this.file = file;
        final Map<Key, List<Measurement>> rounds = new LinkedHashMap<>();
        file.measurements().stream()
            .sorted(Comparator.comparingInt(Measurement::round))
            .forEach((each) -> rounds.computeIfAbsent(Key.of(each), (key) -> new ArrayList<>()).add(each));
        series = rounds.entrySet().stream()
            .map((entry) -> new Series(entry.getKey().system(), entry.getValue().get(0).load(), entry.getValue()))
            .sorted(Comparator.comparing((Series each) -> KnownSystem.of(each.system()))
                .thenComparing(Series::system)
                .thenComparing(Series::group, BY_LOAD)
                .thenComparingInt((each) -> each.load().markets()))
            .toList();
    }

    BenchFile file()
    {
        return file;
    }

    List<Series> series()
    {
        return series;
    }

    /** Returns the loads applied to systems other than the floors, or the floors' loads if there are no others. */
    List<Series.Group> groups()
    {
        final List<Series.Group> groups = series.stream().filter((each) -> !each.isFloor()).map(Series::group)
            .distinct().sorted(BY_LOAD).toList();

        return groups.isEmpty() ? series.stream().map(Series::group).distinct().sorted(BY_LOAD).toList() : groups;
    }

    /**
     * Returns the series of one load. The floors are listed with the closed loop of 1 in flight, which is how they are measured.
     */
    List<Series> under(final Series.Group group)
    {
        return series.stream()
            .filter((each) -> each.group().equals(group) ||
                (each.isFloor() && each.load().isClosed() && each.load().bytes() == group.bytes() && group.isClosed() &&
                    1 == group.inFlight()))
            .toList();
    }

    /** Returns the total floor for the given frame size, or null if it was not measured. */
    Series floor(final int bytes)
    {
        return series.stream()
            .filter((each) -> KnownSystem.FLOOR_SUM.key().equals(each.system()) && each.load().isClosed() &&
                each.load().bytes() == bytes)
            .findFirst().orElse(null);
    }

    /** Returns the median ratio of a latency to the floor's in the same round, or NaN if no round has both. */
    double timePerFloor(final Series each, final ToDoubleFunction<Measurement> value)
    {
        final Series floor = floor(each.load().bytes());

        return null == floor ? Double.NaN :
            PerRound.of(each.counted(), value).dividedBy(PerRound.of(floor.counted(), value)).median();
    }

    /** Returns the median number of responses per p50 of the floor, or NaN if no round has both. */
    double ratePerFloor(final Series each)
    {
        final Series floor = floor(each.load().bytes());

        return null == floor ? Double.NaN : PerRound.of(each.counted(), Measurement::rate)
            .times(PerRound.of(floor.counted(), (pass) -> pass.p50Ns() / 1e9)).median();
    }

    /** Returns Belay's series, or all series if Belay was not measured. */
    List<Series> subjects()
    {
        final List<Series> belay = series.stream().filter((each) -> each.system().startsWith("belay")).toList();

        return belay.isEmpty() ? series : belay;
    }

    /** Returns the display name of a load. */
    String text(final Series.Group group)
    {
        return series.stream().filter((each) -> each.group().equals(group))
            .min(Comparator.comparingInt((each) -> each.load().markets()))
            .map((each) -> each.load().text()).orElse("");
    }

    private record Key(String system, Load load)
    {
        static Key of(final Measurement measurement)
        {
            final Load load = measurement.load();

            return new Key(measurement.system(), new Load(load.kind(), load.inFlight(), load.rate(), load.burst(),
                load.bytes(), load.markets(), ""));
        }
    }
}
