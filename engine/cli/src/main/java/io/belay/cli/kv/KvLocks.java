package io.belay.cli.kv;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import io.belay.kv.Answer;
import io.belay.kv.Shards;
import io.belay.kv.StoreLock;
import io.belay.node.cli.ExitCodes;
import io.belay.support.text.TextTable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Lists and resolves the locks of transactions across shards. */
@Command(
    name = "locks",
    description = "Lists the unfinished transactions across shards, with one row for each shard in which they hold locks. The " +
        "store resolves a lock automatically after a few seconds, unless the transaction's primary shard is unavailable.",
    footer = {"Exit status: 0 printed or resolved, 2 invalid command line,",
        "4 a shard is unreachable, so the list may be incomplete or a lock remains."},
    sortOptions = false,
    mixinStandardHelpOptions = true)
final class KvLocks extends KvShardAction
{
    private static final String UNRESOLVED = "unresolved";

    @Option(names = "--resolve", order = 1,
        description = "Finishes the transactions now: completes those that have committed, and aborts the others. This is " +
            "always safe; a client that is still running retries.")
    private boolean isResolving;

    private final Set<String> unreachablePrimaries = new HashSet<>();
    private boolean isComplete = true;

    /** @param outcome null without {@code --resolve}. */
    private record Row(StoreLock lock, String outcome)
    {
    }

    @Override
    boolean isOperatorCommand()
    {
        return isResolving;
    }

    @Override
    Action prepare()
    {
        return (store) -> show(store.shards());
    }

    private int show(final Shards client)
    {
        final ShardOverview overview = ShardOverview.of(storeName(), client);
        if (null == overview.map())
        {
            reportIncomplete("the shard map is unknown, so shards may be missing");
        }

        final List<StoreLock> locks = new ArrayList<>();
        overview.shards().forEach((shard) -> locks.addAll(locksOf(shard, client)));
        locks.sort(Comparator.comparingLong(StoreLock::ageMs).reversed());
        final List<Row> rows = new ArrayList<>();
        locks.forEach((lock) -> rows.add(new Row(lock, isResolving ? resolve(lock, client) : null)));
        if (isJson())
        {
            rows.forEach(this::printJson);
        }
        else if (rows.isEmpty() && isComplete)
        {
            println("no locks");
        }
        else
        {
            printTable(rows);
        }

        return isComplete ? ExitCodes.OK : ExitCodes.UNREACHABLE;
    }

    private List<StoreLock> locksOf(final ShardSummary shard, final Shards client)
    {
        final Optional<List<StoreLock>> locks =
            shard.newest().flatMap((replica) -> ShardOverview.ifReachable(() -> client.locks(shard.market())));
        if (locks.isEmpty() || shard.owner().isEmpty())
        {
            reportIncomplete("the locks of shard " + shard.market() + (locks.isEmpty() ? " are unknown" : " may be outdated") +
                ": check 'belay kv status'");
        }

        return locks.orElse(List.of());
    }

    /** Waits only once for each primary that is unreachable. */
    private String resolve(final StoreLock lock, final Shards client)
    {
        if (unreachablePrimaries.contains(lock.primary()))
        {
            return UNRESOLVED;
        }

        final Optional<Answer> decision = ShardOverview.ifReachable(() -> client.resolve(lock));
        if (decision.isEmpty())
        {
            unreachablePrimaries.add(lock.primary());
            reportIncomplete("a lock in shard " + lock.shard() + " remains, because that shard or its primary " + lock.primary() +
                " is unavailable: check 'belay kv status'");
        }

        return decision.map((answer) -> answer.isDone() ? "committed" : "aborted").orElse(UNRESOLVED);
    }

    private void reportIncomplete(final String problem)
    {
        isComplete = false;
        warn(problem);
    }

    private void printTable(final List<Row> rows)
    {
        final TextTable<Row> table = new TextTable<>(rows);
        table.left("shard", (row) -> row.lock.shard());
        table.left("primary", (row) -> row.lock.primary());
        table.right("age", (row) -> KvStatisticsText.time(row.lock.ageMs()));
        table.right("locks", (row) -> Integer.toString(row.lock.count()));
        if (isResolving)
        {
            table.left("outcome", Row::outcome);
        }

        table.left("key", (row) -> quote(row.lock.key()));
        table.print(spec.commandLine().getOut());
    }

    private void printJson(final Row row)
    {
        line.text("shard", row.lock.shard());
        line.text("primary", row.lock.primary());
        line.number("ageMs", row.lock.ageMs());
        line.number("locks", row.lock.count());
        addJsonKey("key", row.lock.key());
        line.word("transaction", row.lock.transaction());
        if (isResolving)
        {
            line.word("outcome", row.outcome);
        }

        printLine();
    }
}
