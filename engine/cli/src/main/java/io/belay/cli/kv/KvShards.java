package io.belay.cli.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

import io.belay.cli.common.CompactNumbers;
import io.belay.cli.common.InconsistentStores;
import io.belay.kv.BelayStore;
import io.belay.kv.CopyStatus;
import io.belay.kv.PartitionRule;
import io.belay.kv.ShardMap;
import io.belay.kv.ShardRange;
import io.belay.kv.Shards;
import io.belay.node.cli.ExitCodes;
import io.belay.support.text.TerminalText;
import io.belay.support.text.TextTable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** Prints the ranges and shards of a store, or where one key lives. */
@Command(
    name = "shards",
    description = "Shows the ranges of keys, the shard that holds each, the owner and the size of each shard, the spare " +
        "markets, the partition rules, and any move in progress. With KEY, shows only where that key lives. With --check, " +
        "compares the shards with each other and with the shard map, which is needed after a rebuild or an accepted loss.",
    footer = {"Exit status: 0 the shards are healthy, 1 a shard is unhealthy or unknown, or",
        "--check has found problems, 2 invalid command line, 4 no replica is reachable,",
        "6 KEY belongs to no partition of its rule, or a move prevents the check."},
    sortOptions = false,
    mixinStandardHelpOptions = true)
final class KvShards extends KvShardAction
{
    private static final String UNKNOWN = "-";

    @Parameters(paramLabel = "KEY", arity = "0..1", description = "A key, which need not have a value.")
    private String name;

    @Option(names = "--check", description = "Reports ranges with no holder or with two, and locks that no client will release.")
    private boolean checks;

    @Option(names = "--repair", description = "Implies --check, and repairs what it finds. Keys that only an outdated copy " +
        "has are saved before that copy is deleted, to a temporary file whose path is printed.")
    private boolean repairs;

    /** @param hasMovedKeys whether the keys and the fill level may include ranges that the shard does not serve. */
    private record Row(ShardSummary shard, OptionalLong keys, OptionalLong fullPercent, boolean hasMovedKeys)
    {
    }

    @Override
    boolean isOperatorCommand()
    {
        return repairs;
    }

    /** A rebuild without the configuration names a store after its first market. */
    private Optional<String> problemOfRebuild(final BelayStore store, final Path directory)
    {
        final Stream<String> markets = store.status().values().stream().filter(Objects::nonNull).map(CopyStatus::market);

        return Stream.concat(Stream.of(storeName()), markets)
            .filter((each) -> Files.exists(InconsistentStores.file(directory, each))).findFirst()
            .map((each) -> InconsistentStores.problem(directory, each));
    }

    @Override
    Action prepare()
    {
        if (checks || repairs)
        {
            if (null != name)
            {
                throw new ParameterException(spec.commandLine(), "--check and --repair cover the whole store, so omit KEY");
            }

            return (store) -> ShardCheckReport.run(store, repairs, isJson(), spec.commandLine().getOut(),
                nodeDirectory().flatMap((directory) -> problemOfRebuild(store, directory)).orElse(""));
        }

        final byte[] key = null == name ? null : key(name);

        return (store) ->
        {
            final ShardOverview overview = ShardOverview.of(storeName(), store.shards());

            return null == key ? showAll(overview, store.shards()) : showKey(overview, key);
        };
    }

    private int showKey(final ShardOverview overview, final byte[] key)
    {
        if (null == overview.map())
        {
            overview.problems().forEach(this::warn);
            return ExitCodes.UNREACHABLE;
        }

        final Optional<PartitionRule> rule =
            overview.map().rules().stream().filter((each) -> each.range().contains(key)).findFirst();
        final Optional<String> partition = rule.flatMap(
            (found) -> found.partitions().stream().filter((each) -> found.rangeOf(each).contains(key)).findFirst());
        if (rule.isPresent() && partition.isEmpty())
        {
            warn("key " + quote(key) + " matches the partition rule " + quote(rule.get().prefix()) + ", but belongs to none of " +
                "its partitions. Check the key, or add its partition with 'belay kv partition add'");
            return ExitCodes.PRECONDITION;
        }

        final ShardSummary shard = overview.shard(overview.map().shardOf(key));
        addFields(shard);
        partition.ifPresent((found) -> line.text("partition", found));
        printLine();
        shard.problems().forEach(this::warn);

        return shard.isHealthy() ? ExitCodes.OK : ExitCodes.NEGATIVE;
    }

    private void addFields(final ShardSummary shard)
    {
        line.word("shard", shard.market());
        line.word("state", shard.state());
        shard.owner().ifPresent((owner) -> line.word("owner", TerminalText.of(owner.node())));
    }

    private int showAll(final ShardOverview overview, final Shards client)
    {
        final List<Row> rows = overview.shards().stream().map((shard) -> rowOf(shard, client)).toList();
        if (isJson())
        {
            printJson(overview, rows);
        }
        else
        {
            printText(overview, rows);
        }

        return overview.isHealthy() ? ExitCodes.OK : ExitCodes.NEGATIVE;
    }

    private static Row rowOf(final ShardSummary shard, final Shards client)
    {
        return shard.newest()
            .map((replica) -> new Row(shard, OptionalLong.of(replica.status().keys()), replica.fullPercent(),
                ShardOverview.ifReachable(() -> client.storesMovedKeys(shard.market())).orElse(true)))
            .orElseGet(() -> new Row(shard, OptionalLong.empty(), OptionalLong.empty(), false));
    }

    private void printText(final ShardOverview overview, final List<Row> rows)
    {
        final PrintWriter out = spec.commandLine().getOut();
        if (null != overview.map())
        {
            final TextTable<ShardRange> ranges = new TextTable<>(overview.map().ranges());
            ranges.left("shard", ShardRange::shard);
            ranges.left("start", (range) -> formatStart(range.range()));
            ranges.left("end", (range) -> formatEnd(range.range()));
            ranges.print(out);
            out.println();
        }

        final TextTable<Row> shards = new TextTable<>(rows);
        shards.left("shard", (row) -> row.shard.market());
        shards.left("state", (row) -> row.shard.state());
        shards.left("owner", (row) -> row.shard.owner().map((owner) -> TerminalText.of(owner.node())).orElse(UNKNOWN));
        shards.right("keys", (row) -> KvStatisticsText.text(row.keys, CompactNumbers::count));
        shards.right("full", (row) -> KvStatisticsText.text(row.fullPercent, (percent) -> percent + "%"));
        shards.left("", (row) -> row.hasMovedKeys ? "includes moved ranges" : "");
        shards.print(out);

        printNotes(null == overview.map() ? List.of() : notesOn(overview));
        printNotes(overview.problems());
    }

    private List<String> notesOn(final ShardOverview overview)
    {
        final ShardMap map = overview.map();
        final List<String> notes = new ArrayList<>();
        notes.add("spare markets: " + (overview.spareMarkets().isEmpty() ? "none" : String.join(", ", overview.spareMarkets())));
        map.rules().forEach((rule) -> notes.add(describe(rule)));
        map.pendingMoves().stream().limit(1)
            .forEach((move) -> notes.add("moving " + describe(move) + ": " + map.copiedKeys() + " keys copied"));
        map.pendingMoves().stream().skip(1).forEach((move) -> notes.add("then " + describe(move)));
        if (map.isChanging() && map.pendingMoves().isEmpty())
        {
            notes.add("changing the partition rules");
        }

        if (!map.isChanging() && !map.lastFailure().isEmpty())
        {
            notes.add("the last change has failed: " + EscapedText.escape(map.lastFailure().getBytes(UTF_8)));
        }

        return notes;
    }

    /** Omits what is unknown. */
    private void printJson(final ShardOverview overview, final List<Row> rows)
    {
        line.text("store", storeName());
        line.objects("shards", rows, (row) ->
        {
            addFields(row.shard);
            row.keys.ifPresent((keys) ->
            {
                line.number("keys", keys);
                line.flag("includesMovedRanges", row.hasMovedKeys);
            });
            row.fullPercent.ifPresent((percent) -> line.number("fullPercent", percent));
        });
        if (null != overview.map())
        {
            addJsonMap(overview.map());
            line.texts("spareMarkets", overview.spareMarkets());
        }

        line.texts("problems", overview.problems());
        printLine();
    }

    private void addJsonMap(final ShardMap map)
    {
        line.number("mapVersion", map.version());
        line.objects("ranges", map.ranges(), (range) ->
        {
            addJsonRange(range.range());
            line.text("shard", range.shard());
        });
        line.objects("rules", map.rules(), (rule) -> addJsonRule(rule, map));
        line.flag("changing", map.isChanging());
        addJsonMoves(map.pendingMoves());
        line.number("copiedKeys", map.copiedKeys());
        line.text("lastFailure", map.lastFailure());
    }
}
