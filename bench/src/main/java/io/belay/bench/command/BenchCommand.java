package io.belay.bench.command;

import io.belay.bench.change.ChangesCommand;
import io.belay.bench.change.RecoveryCommand;
import io.belay.bench.compare.CompareCommand;
import io.belay.bench.compare.FanoutCommand;
import io.belay.bench.compare.FloorCommand;
import io.belay.bench.compare.LinksCommand;
import io.belay.bench.compare.StartUpCommand;
import io.belay.bench.engine.EngineCommand;
import io.belay.bench.faults.FaultsCommand;
import io.belay.bench.files.FilesCommand;
import io.belay.bench.followers.FollowersCommand;
import io.belay.bench.kv.KvCommand;
import io.belay.bench.markets.MarketsCommand;
import io.belay.bench.redis.RedisCommand;
import io.belay.bench.report.CheckCommand;
import io.belay.bench.report.ReportCommand;
import io.belay.bench.watch.WatchCommand;
import io.belay.cli.common.HelpGroup;
import io.belay.cli.common.SubCommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import java.util.concurrent.Callable;

/**
 * The {@code belay bench} command, which groups the benchmarks.
 */
@Command(
    name = "bench",
    header = "Runs benchmarks on this machine.",
    mixinStandardHelpOptions = true,
    description = "Runs benchmarks on this machine. The media driver, the owner, the standby and the client each run as a " +
        "separate process.",
    subcommands = {
        LatencyCommand.class,
        ThroughputCommand.class,
        SweepCommand.class,
        StandbyCommand.class,
        FloorCommand.class,
        CompareCommand.class,
        ChangesCommand.class,
        RecoveryCommand.class,
        FaultsCommand.class,
        FollowersCommand.class,
        MarketsCommand.class,
        SiteCommand.class,
        FanoutCommand.class,
        LinksCommand.class,
        StartUpCommand.class,
        FilesCommand.class,
        KvCommand.class,
        EngineCommand.class,
        RedisCommand.class,
        WatchCommand.class,
        PartsCommand.class,
        ReportCommand.class,
        CheckCommand.class
    })
public final class BenchCommand implements SubCommand, Callable<Integer>
{
    @Spec
    private CommandSpec spec;

    @Override
    public HelpGroup helpGroup()
    {
        return HelpGroup.DEMOS;
    }

    @Override
    public Integer call()
    {
        throw new ParameterException(spec.commandLine(), "missing benchmark name; choose one of " +
            String.join(", ", spec.subcommands().keySet()));
    }
}
