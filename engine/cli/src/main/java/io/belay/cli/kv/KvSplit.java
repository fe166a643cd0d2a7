package io.belay.cli.kv;

import java.util.function.Function;

import io.belay.kv.ShardPlan;
import io.belay.kv.ShardPlanner;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** Moves a part of a shard to another one. */
@Command(
    name = "split",
    description = {
        "Moves the keys from KEY to the end of its range into another shard. Without KEY, moves the upper half of the keys of " +
            "--shard. Clients continue meanwhile; writes to the range pause briefly at the end.",
        KvShardChange.CONTINUES},
    sortOptions = false,
    mixinStandardHelpOptions = true)
final class KvSplit extends KvShardChange
{
    @Parameters(paramLabel = "KEY", arity = "0..1", description = "The first key to move. It need not have a value.")
    private String name;

    @Option(names = "--shard", paramLabel = "MARKET", order = 1,
        description = "The shard to split in the middle. With KEY, the shard that must hold it.")
    private String shard;

    @Option(names = "--to", paramLabel = "MARKET", order = 2,
        description = "The shard that gets the keys (default: the first spare market).")
    private String destination;

    @Override
    Function<ShardPlanner, ShardPlan> parse()
    {
        if (null == name && null == shard)
        {
            throw new ParameterException(spec.commandLine(), "specify where to split: a key, or --shard");
        }

        if (null == name)
        {
            return (planner) -> planner.splitInHalf(shard, destination);
        }

        final byte[] key = key(name);

        return (planner) -> null == shard ? planner.split(key, destination) : planner.splitWithin(shard, key, destination);
    }
}
