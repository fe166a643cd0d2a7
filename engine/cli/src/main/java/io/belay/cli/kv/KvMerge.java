package io.belay.cli.kv;

import java.util.function.Function;

import io.belay.kv.ShardPlan;
import io.belay.kv.ShardPlanner;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** Moves a range into the shard before it, or all ranges of a shard into another one. */
@Command(
    name = "merge",
    description = {
        "Moves the range that begins at KEY into the shard that holds the keys before it. With --shard and --to, moves all " +
            "ranges and partitions of a shard instead. A shard without ranges becomes a spare market.",
        KvShardChange.CONTINUES},
    sortOptions = false,
    mixinStandardHelpOptions = true)
final class KvMerge extends KvShardChange
{
    @Parameters(paramLabel = "KEY", arity = "0..1", description = "The start of a range, as 'belay kv shards' prints it.")
    private String name;

    @Option(names = "--shard", paramLabel = "MARKET", order = 1, description = "The shard to empty. Use instead of KEY.")
    private String shard;

    @Option(names = "--to", paramLabel = "MARKET", order = 2, description = "With --shard, the shard that gets its keys.")
    private String destination;

    @Override
    Function<ShardPlanner, ShardPlan> parse()
    {
        if ((null == name) == (null == shard) || (null == shard) != (null == destination))
        {
            throw new ParameterException(spec.commandLine(), "specify what to merge: either a key, or --shard and --to");
        }

        if (null == name)
        {
            return (planner) -> planner.drain(shard, destination);
        }

        final byte[] key = key(name);

        return (planner) -> planner.merge(key);
    }
}
