package io.belay.cli.kv;

import java.io.Console;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

import io.belay.cli.journal.output.Progress;
import io.belay.kv.ShardMap;
import io.belay.kv.ShardPlan;
import io.belay.kv.ShardPlanner;
import io.belay.kv.Shards;
import io.belay.node.cli.ExitCodes;
import io.belay.support.process.ShutdownHook;
import org.agrona.concurrent.SystemNanoClock;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Base class of the commands that change the shards. It makes a plan, has it confirmed, carries it out, and prints it. */
@Command(
    footer = {"Exit status: 0 done, 2 invalid command line or impossible request,",
        "4 a shard is unreachable, 5 the change has not ended yet,",
        "6 refused or cancelled: for example, another change is in progress,",
        "the destination is full, --yes is needed, or the store has format 3."})
abstract class KvShardChange extends KvShardAction
{
    static final String CONTINUES = "The store itself carries out the change, so interrupting this command does not stop it. " +
        "'belay kv shards' shows its progress. Needs format 4.";

    @Option(names = "--dry-run", order = 20, description = "Prints what would change, and changes nothing.")
    private boolean isDryRun;

    @Option(names = "--yes", order = 21,
        description = "Makes the first change of a store although clients of version 0.2 are connected. They cannot use a " +
            "sharded store.")
    private boolean isConfirmed;

    @Option(names = "--progress", order = 22, description = "Prints progress on standard error even if it is not a terminal.")
    private boolean isProgressForced;

    private long copiedKeys;
    private long copiedKeysOfMove;

    /** Parses and validates the arguments, and returns the function that makes the plan. */
    abstract Function<ShardPlanner, ShardPlan> parse();

    /** Describes how the plan changes the partition rules. Called only if it does. */
    RuleChange ruleChange()
    {
        return null;
    }

    /** What a command adds to the partition rules or removes from them, such as "the partition 'BTC'". */
    record RuleChange(boolean isAdded, String subject)
    {
    }

    @Override
    boolean isOperatorCommand()
    {
        return !isDryRun;
    }

    @Override
    final Action prepare()
    {
        final Function<ShardPlanner, ShardPlan> planning = parse();

        return (store) ->
        {
            final ShardPlanner planner = store.shards().planner();
            final ShardPlan plan = planning.apply(planner);
            if (!mayProceed(plan))
            {
                warn("nothing was changed: upgrade those clients first, or specify --yes");
                return ExitCodes.PRECONDITION;
            }

            final ShardMap map = isDryRun ? planner.map() : execute(store.shards(), plan.confirmed());
            if (isJson())
            {
                printJson(plan, map);
            }
            else
            {
                printText(plan, plan.rules().equals(planner.map().rules()) ? null : ruleChange());
            }

            return ExitCodes.OK;
        };
    }

    private boolean mayProceed(final ShardPlan plan)
    {
        if (!plan.isFirstChange())
        {
            return true;
        }

        final long count = plan.releasedClients();
        warn("WARNING clients of version 0.2 cannot use store '" + storeName() + "' once it is sharded, and " +
            (0 == count ? "none is" : 1 == count ? "1 is" : count + " are") + " connected now");

        return 0 == count || isDryRun || isConfirmed || isConfirmedAtTerminal();
    }

    /** With another console provider than the default, there can be a console without a terminal. */
    @SuppressWarnings("SystemConsoleNull")
    private boolean isConfirmedAtTerminal()
    {
        final Console console = System.console();
        if (null == console || !Progress.isTerminal())
        {
            return false;
        }

        final String answer = console.readLine("Continue? [y/N] ");

        return null != answer && List.of("y", "yes").contains(answer.strip().toLowerCase(Locale.ROOT));
    }

    private ShardMap execute(final Shards shards, final ShardPlan plan)
    {
        final Progress progress = Progress.withoutTotal(
            isProgressForced || Progress.isTerminal() ? spec.commandLine().getErr() : null, SystemNanoClock.INSTANCE,
            "keys copied");
        try (ShutdownHook hook = new ShutdownHook("belay-kv-change", () ->
            warn("interrupted, but the store continues a change that it has accepted: check 'belay kv shards'")))
        {
            hook.register();

            return shards.execute(plan, (map) -> progress.update(0, countCopied(map)));
        }
        finally
        {
            progress.end();
        }
    }

    /** Returns the keys that all moves have copied so far. The map's count begins again with each move. */
    private long countCopied(final ShardMap map)
    {
        copiedKeys += Math.max(0, map.copiedKeys() - copiedKeysOfMove);
        copiedKeysOfMove = map.copiedKeys();

        return copiedKeys;
    }

    private void printText(final ShardPlan plan, final RuleChange change)
    {
        plan.moves().forEach((move) -> println((isDryRun ? "would move " : "moved ") + describe(move)));
        if (null != change)
        {
            println((isDryRun ? (change.isAdded ? "would add " : "would remove ") : change.isAdded ? "added " : "removed ") +
                change.subject);
        }
    }

    private void printJson(final ShardPlan plan, final ShardMap map)
    {
        line.text("store", storeName());
        line.flag("dryRun", isDryRun);
        addJsonMoves(plan.moves());
        line.flag("firstChange", plan.isFirstChange());
        line.number("oldClients", plan.releasedClients());
        line.number("mapVersion", map.version());
        printLine();
    }
}
