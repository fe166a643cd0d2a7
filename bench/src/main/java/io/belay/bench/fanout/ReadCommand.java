package io.belay.bench.fanout;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

import io.belay.bench.load.LoadException;
import io.belay.bench.load.LoadProcess;
import io.belay.bench.process.Until;
import io.belay.bench.result.BenchJson;
import io.belay.driver.TimerSlack;
import io.belay.node.cli.ExitCodes;
import io.belay.node.cli.SubCommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * The process that reads what Belay commits.
 */
@Command(
    name = "bench-read",
    hidden = true,
    mixinStandardHelpOptions = true,
    description = "Follows a market of a run of belay bench, which writes its configuration.")
public final class ReadCommand implements SubCommand, Callable<Integer>
{
    private static final long LOOK_MS = 2;

    @Parameters(paramLabel = "FILE", description = "What to read, as JSON.")
    private Path file;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException
    {
        TimerSlack.setNs(1);
        final ReadSpec told = BenchJson.read(file, ReadSpec.class);
        try (FrameTimes times = FrameTimes.open(Path.of(told.times())))
        {
            BenchJson.write(read(told, times), Path.of(told.out()));

            return ExitCodes.OK;
        }
        catch (final LoadException ex)
        {
            spec.commandLine().getErr().println("belay bench-read: " + ex.getMessage());

            return ExitCodes.CORRUPTION;
        }
    }

    private ReadResult read(final ReadSpec told, final FrameTimes times) throws InterruptedException
    {
        final List<TimedReader> readers = new ArrayList<>();
        for (int i = 0; i < told.live() + told.stopped(); i++)
        {
            readers.add(new TimedReader(told, times, 0 == i && 0 == told.lastTxid(), i >= told.live()));
        }

        spec.commandLine().getOut().println(LoadProcess.READY + " readers pid=" + ProcessHandle.current().pid());
        spec.commandLine().getOut().flush();
        Until.holds(LOOK_MS, () -> times.hasBegun() || times.hasEnded());
        readers.forEach(TimedReader::start);
        Until.holds(LOOK_MS, () -> readers.stream().noneMatch(TimedReader::isConnecting));
        times.followed();
        for (final TimedReader each : readers)
        {
            each.join();
        }

        return readers.get(0).result(
            readers.subList(0, told.live()).stream().mapToLong(TimedReader::frames).min().orElse(0));
    }
}
