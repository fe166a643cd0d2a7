package io.belay.cli.kv;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Function;

import io.belay.kv.PartitionRule;
import io.belay.kv.ShardMap;
import io.belay.kv.ShardPlan;
import io.belay.kv.ShardPlanner;
import io.belay.node.cli.ExitCodes;
import io.belay.support.text.TextTable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code belay kv partition} command, which lists and changes partition rules. */
@Command(
    name = "partition",
    description = "Assigns keys of a known shape to shards by name. With a rule for the prefix orders/, the key orders/BTC/17 " +
        "belongs to the partition BTC, and is rejected until that partition is added.",
    subcommands = {
        KvPartition.ListRules.class, KvPartition.AddRule.class, KvPartition.RemoveRule.class, KvPartition.Add.class,
        KvPartition.Remove.class},
    mixinStandardHelpOptions = true)
final class KvPartition implements Callable<Integer>
{
    @Spec
    private CommandSpec spec;

    @Override
    public Integer call()
    {
        throw new ParameterException(spec.commandLine(), "missing subcommand: " + String.join(", ", spec.subcommands().keySet()));
    }

    /** Prints the rules and their partitions. */
    @Command(
        name = "list",
        description = "Prints each partition rule, and the shard of each of its partitions.",
        footer = {"Exit status: 0 printed, 2 invalid command line,", "4 the first shard is unreachable or has no owner."},
        sortOptions = false,
        mixinStandardHelpOptions = true)
    static final class ListRules extends KvShardAction
    {
        @Override
        Action prepare()
        {
            return (store) ->
            {
                final ShardMap map = store.shards().map();
                map.rules().forEach((rule) -> printRule(rule, map));

                return ExitCodes.OK;
            };
        }

        private void printRule(final PartitionRule rule, final ShardMap map)
        {
            if (isJson())
            {
                addJsonRule(rule, map);
                printLine();

                return;
            }

            println(describe(rule));
            final TextTable<String> table = new TextTable<>(rule.partitions());
            table.left("partition", this::quote);
            table.left("shard", (partition) -> map.shardOf(rule.rangeOf(partition).from()));
            table.print(spec.commandLine().getOut());
        }
    }

    /** The commands that change one rule. */
    abstract static class OfRule extends KvShardChange
    {
        @Parameters(index = "0", paramLabel = "PREFIX", description = "The prefix of the keys that the rule covers.")
        private String prefix;

        final String prefix()
        {
            return text(prefix);
        }

        /** Parses a part of a key. */
        final String text(final String argument)
        {
            final String text = EscapedText.textOf(bound(argument));
            if (null == text)
            {
                throw new IllegalArgumentException("the prefix of a rule and the name of a partition must be UTF-8 text");
            }

            return text;
        }

        final String describeRule()
        {
            return "the partition rule " + quote(prefix());
        }
    }

    /** Adds a rule. */
    @Command(
        name = "add-rule",
        description = {
            "Adds a rule without partitions, so that all keys with its prefix are rejected. No such key may have a value, and " +
                "the prefix must lie within one shard.",
            KvShardChange.CONTINUES},
        sortOptions = false,
        mixinStandardHelpOptions = true)
    static final class AddRule extends OfRule
    {
        @Option(names = "--separator", paramLabel = "CHARACTER", order = 1,
            description = "The ASCII character that ends the name of a partition in a key (default: /).")
        private String separator = "/";

        @Override
        Function<ShardPlanner, ShardPlan> parse()
        {
            if (1 != separator.length())
            {
                throw new ParameterException(spec.commandLine(), "--separator must be one character, such as / or :");
            }

            final PartitionRule rule = new PartitionRule(prefix(), separator.charAt(0), List.of());

            return (planner) -> planner.addRule(rule.prefix(), rule.separator());
        }

        @Override
        RuleChange ruleChange()
        {
            return new RuleChange(true, describeRule());
        }
    }

    /** Removes a rule. */
    @Command(
        name = "remove-rule",
        description = {
            "Removes a rule. Its partitions keep their keys and their shards, as ordinary ranges.",
            KvShardChange.CONTINUES},
        sortOptions = false,
        mixinStandardHelpOptions = true)
    static final class RemoveRule extends OfRule
    {
        @Override
        Function<ShardPlanner, ShardPlan> parse()
        {
            final String prefix = prefix();

            return (planner) -> planner.removeRule(prefix);
        }

        @Override
        RuleChange ruleChange()
        {
            return new RuleChange(false, describeRule());
        }
    }

    /** The commands that change one partition. */
    abstract static class OfPartition extends OfRule
    {
        @Parameters(index = "1", paramLabel = "NAME", description = "The name of the partition, without the separator.")
        private String name;

        final String name()
        {
            return text(name);
        }

        final String describePartition()
        {
            return "the partition " + quote(name()) + " of the rule " + quote(prefix());
        }
    }

    /** Adds or moves a partition. */
    @Command(
        name = "add",
        description = {
            "Adds a partition to a rule, or moves an existing partition to another shard.",
            KvShardChange.CONTINUES},
        sortOptions = false,
        mixinStandardHelpOptions = true)
    static final class Add extends OfPartition
    {
        @Option(names = "--to", paramLabel = "MARKET", order = 1,
            description = "The shard that will hold the partition (default: the shard in whose range it lies).")
        private String destination;

        @Override
        Function<ShardPlanner, ShardPlan> parse()
        {
            final String prefix = prefix();
            final String name = name();

            return (planner) -> planner.assignPartition(prefix, name, destination);
        }

        @Override
        RuleChange ruleChange()
        {
            return new RuleChange(true, describePartition());
        }
    }

    /** Removes a partition. */
    @Command(
        name = "remove",
        description = {
            "Removes a partition, so that its keys are rejected. None of them may have a value.",
            KvShardChange.CONTINUES},
        sortOptions = false,
        mixinStandardHelpOptions = true)
    static final class Remove extends OfPartition
    {
        @Override
        Function<ShardPlanner, ShardPlan> parse()
        {
            final String prefix = prefix();
            final String name = name();

            return (planner) -> planner.removePartition(prefix, name);
        }

        @Override
        RuleChange ruleChange()
        {
            return new RuleChange(false, describePartition());
        }
    }
}
