package io.belay.cli.kv;

import java.util.List;
import java.util.Set;

import io.belay.clock.Hlc;
import io.belay.kv.Answer;
import io.belay.kv.BelayStore;
import io.belay.node.cli.ExitCodes;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Switches a store to the newest format. */
@Command(
    name = "upgrade",
    description = "Switches a store of version 0.2 to format 4. This cannot be undone. It checks that the replica of every " +
        "node responds and supports the format, and then switches all of them at one position in the log. Clients continue " +
        "meanwhile, including those of version 0.2. Running it again is safe.",
    footer = {"Exit status: 0 the store has format 4, 2 invalid command line,",
        "4 not upgraded because a replica is unreachable or too old, or there is no",
        "owner, 5 outcome unknown (run it again)."},
    sortOptions = false,
    mixinStandardHelpOptions = true)
final class KvUpgrade extends KvAction
{
    @Option(names = "--no-replica", paramLabel = "NODE", split = ",", order = 1,
        description = "States that this node runs no 'belay kv serve'. May be repeated. Do not name a node whose replica is " +
            "only stopped or unreachable: it would diverge if it ran version 0.2.")
    private List<String> nodesWithoutReplica;

    @Override
    Action prepare()
    {
        return this::upgrade;
    }

    private int upgrade(final BelayStore store)
    {
        final Answer answer = store.upgrade(null == nodesWithoutReplica ? Set.of() : Set.copyOf(nodesWithoutReplica));
        final boolean hasUpgraded = answer.count() > 0;
        final int format = store.format();
        if (isJson())
        {
            line.text("store", storeName());
            line.number("format", format);
            line.flag("upgraded", hasUpgraded);
            printCommit(answer);

            return ExitCodes.OK;
        }

        println(hasUpgraded ?
            "Store '" + storeName() + "' was upgraded to format " + format + " at " + Hlc.toString(answer.timestamp()) + "." :
            "Store '" + storeName() + "' already has format " + format + ".");
        println("Next, make sure that belay.kv." + storeName() + ".format=" + format + " is set on all nodes. Version 0.2 does " +
            "not start with this setting, so it cannot serve wrong data by mistake.");
        reportW(answer);

        return ExitCodes.OK;
    }
}
