package io.belay.bench.fanout;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.belay.bench.process.ChildMain;
import io.belay.bench.process.Until;
import io.belay.bench.result.BenchJson;

/**
 * The child process that reads the frames that Belay commits. Its argument is a {@link ReadSpec} in JSON.
 */
public final class ReadMain
{
    private static final long POLL_INTERVAL_MS = 2;

    private ReadMain()
    {
    }

    public static void main(final String[] args) throws InterruptedException
    {
        ChildMain.run((parent) -> read(BenchJson.ofLine(args[0], ReadSpec.class)));
    }

    private static void read(final ReadSpec spec) throws InterruptedException
    {
        final FrameTimes times = FrameTimes.open(Path.of(spec.times()));
        final List<TimedReader> readers = new ArrayList<>();
        for (int i = 0; i < spec.live() + spec.stopped(); i++)
        {
            readers.add(new TimedReader(spec, times, 0 == i && 0 == spec.lastTxid(), i >= spec.live()));
        }

        System.out.println(ChildMain.READY);
        Until.holds(POLL_INTERVAL_MS, () -> times.hasBegun() || times.hasEnded());
        readers.forEach(TimedReader::start);
        Until.holds(POLL_INTERVAL_MS, () -> readers.stream().noneMatch(TimedReader::isConnecting));
        times.followed();
        for (final TimedReader each : readers)
        {
            each.join();
        }

        System.out.println(ChildMain.DONE + BenchJson.line(readers.get(0).result(
            readers.subList(0, spec.live()).stream().mapToLong(TimedReader::frames).min().orElse(0))));
    }
}
