package io.belay.cli.kv;

import java.util.List;
import java.util.Set;

import io.belay.clock.Hlc;
import io.belay.kv.Answer;
import io.belay.kv.BelayStore;
import io.belay.kv.wire.StoreFormat;
import io.belay.node.cli.ExitCodes;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Switches a store to a later format. */
@Command(
    name = "upgrade",
    description = "Switches a store to a later format. This cannot be undone. It checks that the replica of every " +
        "node responds and supports the format, and then switches all of them at one position in the log. Clients continue " +
        "meanwhile, including those of earlier versions. Running it again is safe.",
    footer = {"Exit status: 0 the store has the format, 2 invalid command line,",
        "4 not upgraded because a replica is unreachable or too old, or there is no",
        "owner, 5 outcome unknown (run it again)."},
    sortOptions = false,
    mixinStandardHelpOptions = true)
final class KvUpgrade extends KvAction
{
    @Option(names = "--format", paramLabel = "N", defaultValue = "4", order = 0,
        description = "4, which has watches, adds and shards, or 5, in which also no key expires early. Format 5 needs " +
            "version 0.4 for all nodes and replicas. Default: 4.")
    private int wantedFormat;

    @Option(names = "--no-replica", paramLabel = "NODE", split = ",", order = 1,
        description = "States that this node runs no 'belay kv serve'. May be repeated. Do not name a node whose replica is " +
            "only stopped or unreachable: it would diverge if it ran version 0.2.")
    private List<String> nodesWithoutReplica;

    @Override
    boolean isOperatorCommand()
    {
        return true;
    }

    @Override
    Action prepare()
    {
        return this::upgrade;
    }

    private int upgrade(final BelayStore store)
    {
        final Answer answer =
            store.upgrade(wantedFormat, null == nodesWithoutReplica ? Set.of() : Set.copyOf(nodesWithoutReplica));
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
        println("Next, make sure that belay.kv." + storeName() + ".format=" + format + " is set on all nodes. " +
            (StoreFormat.DEFAULT == format ? "Version 0.2 does" : "Versions before 0.4 do") +
            " not start with this setting, so " + (StoreFormat.DEFAULT == format ? "it" : "they") +
            " cannot serve wrong data by mistake.");
        reportW(answer);

        return ExitCodes.OK;
    }
}
