package io.belay.node.runtime;

import io.belay.journal.internal.markets.MarketRecord;
import io.belay.node.MarketSettings;
import io.belay.node.NodeConfig;
import io.belay.node.internal.requests.MarketAdmin;
import io.belay.replication.internal.machine.SharedMachines;
import io.belay.replication.internal.markets.MarketCommands;
import io.belay.replication.internal.markets.MarketResult;
import io.belay.wire.MarketId;
import io.belay.wire.MarketNames;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Checks the operators' commands on markets against the node's settings, and passes them to the owner agent. */
record MarketRequests(Supplier<NodeConfig> config, MarketCommands commands, SharedMachines machines) implements MarketAdmin
{
    @Override
    public CompletableFuture<MarketResult> create(final List<String> names, final long timeoutNs)
    {
        final MarketSettings settings = config.get().marketSettings();

        return ifAllowed(names,
            (name) -> settings.allowsCreation(name) ? null :
                MarketSettings.DYNAMIC_KEY + " does not allow this name; add a prefix there, and run 'belay config reload'",
            () -> commands.create(names.stream().distinct().map(settings::definitionOf)
                .map((each) -> MarketRecord.created(each.name(), each.ownerNodeId(), each.standbyNodeId())).toList(), timeoutNs));
    }

    @Override
    public CompletableFuture<MarketResult> close(final List<String> names, final long timeoutNs)
    {
        return ifAllowed(names, this::describeService, () -> commands.close(names, timeoutNs));
    }

    @Override
    public CompletableFuture<MarketResult> delete(final List<String> names, final boolean isForced, final long timeoutNs)
    {
        return ifAllowed(names, this::describeService, () -> commands.delete(names, isForced, timeoutNs));
    }

    @Override
    public CompletableFuture<MarketResult> list(final List<String> names)
    {
        return ifAllowed(names, (name) -> null, () -> commands.list(names));
    }

    private static CompletableFuture<MarketResult> ifAllowed(
        final List<String> names, final UnaryOperator<String> refusalOf, final Supplier<CompletableFuture<MarketResult>> command)
    {
        final MarketNames valid = new MarketNames();
        try
        {
            names.stream().distinct().forEach(valid::add);
        }
        catch (final IllegalArgumentException ex)
        {
            return CompletableFuture.completedFuture(MarketResult.refused(ex.getMessage()));
        }

        for (final String name : names)
        {
            final String refusal = refusalOf.apply(name);
            if (null != refusal)
            {
                return CompletableFuture.completedFuture(MarketResult.refused("market " + name + ": " + refusal));
            }
        }

        return command.get();
    }

    /** Returns which service would stop for good if a market were closed, or null. */
    private String describeService(final String name)
    {
        final NodeConfig node = config.get();
        if (node.leaseReads().containsKey(name) || name.equals(node.marketSettings().filesMarket()))
        {
            return (node.leaseReads().containsKey(name) ? "a key-value store" : "file distribution") +
                " uses it; first remove that from the settings, and restart the nodes";
        }

        final long marketId = MarketId.of(name);

        return machines.local().stream().noneMatch((each) -> marketId == each.marketId() || marketId == each.outputMarketId()) ?
            null : "a state machine uses it; retire the state machine first";
    }
}
