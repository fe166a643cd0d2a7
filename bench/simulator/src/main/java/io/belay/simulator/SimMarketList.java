package io.belay.simulator;

import io.belay.journal.internal.markets.MarketRecord;
import io.belay.replication.MarketDefinition;
import io.belay.replication.internal.markets.MarketCommands;
import io.belay.replication.internal.markets.MarketResult;
import io.belay.sbe.client.CommandCode;
import io.belay.wire.MarketId;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The settings and the commands with which operators create, close and delete markets. */
final class SimMarketList
{
    private static final int CREATED_MAX = 5;
    private static final int TIMEOUT_BEATS = 50;

    final SimMarketChecks checks;
    /** The markets that operators may create. The world knows them from the start, but the nodes do not. */
    final List<MarketDefinition> creatable = new ArrayList<>();

    private final SimWorld world;
    private final List<String> configuredNames;
    /** The default owner and standby in each node's settings, where they have been edited. */
    private final Map<SimNode, List<Integer>> defaults = new HashMap<>();
    private final List<Request> pending = new ArrayList<>();

    enum Verb
    {
        CREATE, CLOSE, DELETE, FORCE_DELETE
    }

    /** A command. It never ends if its node dies. */
    record Request(Verb verb, List<String> names, CompletableFuture<MarketResult> result)
    {
        boolean hasSucceeded()
        {
            return result.isDone() && CommandCode.DONE == result.join().code();
        }

        @Override
        public String toString()
        {
            return verb + " " + names + (result.isDone() ? ": " + result.join() : "");
        }
    }

    SimMarketList(final SimWorld world)
    {
        this.world = world;
        checks = new SimMarketChecks(world);
        configuredNames = new ArrayList<>(world.markets().stream().map(MarketDefinition::name).toList());
        for (int i = 0; i < CREATED_MAX; i++)
        {
            // With three nodes, the second market has a minimum W of 2, and the third has a spare instead of a follower.
            final MarketDefinition model = world.markets().get(i % configuredNames.size());
            final String name = "NEW-" + i;
            creatable.add(new MarketDefinition(name, MarketId.of(name), SimWorld.ALPHA, SimWorld.BETA, 2, model.degradeAfterNs(),
                model.failoverAfterNs(), model.replaceAfterNs(), 2 == i ? List.of() : model.memberNodeIds(),
                1 == i && model.hasFollowers() ? 2 : 1));
        }
        world.markets().addAll(creatable);
    }

    List<String> configuredNames()
    {
        return configuredNames;
    }

    /** Adds a market to the settings of all nodes, unless it is there. */
    void configure(final String name)
    {
        if (!configuredNames.contains(name))
        {
            configuredNames.add(name);
        }
    }

    void editDefaults(final SimNode node, final SimNode owner, final SimNode standby)
    {
        world.trace(() -> "the settings of " + node + " place new markets on " + owner + " and " + standby);
        defaults.put(node, List.of(owner.nodeId, standby.nodeId));
    }

    /** Returns a market as a node's current settings define it. */
    MarketDefinition settingsAt(final SimNode node, final long marketId)
    {
        final MarketDefinition market = world.ledger().market(marketId).definition;
        final List<Integer> placement = defaults.get(node);

        return null == placement || configuredNames.contains(market.name()) ? market :
            new MarketDefinition(market.name(), marketId, placement.get(0), placement.get(1), 2, market.degradeAfterNs(),
                market.failoverAfterNs(), market.replaceAfterNs(), market.memberNodeIds(), market.wMin());
    }

    /** Begins a command at a running node. */
    Request begin(final SimNode node, final Verb verb, final List<MarketDefinition> markets)
    {
        final MarketCommands commands = node.marketHost().commands;
        final List<String> names = markets.stream().map(MarketDefinition::name).toList();
        final long timeoutNs = TIMEOUT_BEATS * SimNode.HEARTBEAT_NS;
        final CompletableFuture<MarketResult> result = switch (verb)
        {
            case CREATE -> commands.create(markets.stream().map((market) -> recordAt(node, market)).toList(), timeoutNs);
            case CLOSE -> commands.close(names, timeoutNs);
            case DELETE, FORCE_DELETE ->
            {
                markets.forEach((market) -> checks.onDeleteRequested(market.marketId(), Verb.FORCE_DELETE == verb));
                yield commands.delete(names, Verb.FORCE_DELETE == verb, timeoutNs);
            }
        };
        final Request request = new Request(verb, names, result);
        world.inject(Fault.OPERATOR, () -> "an operator at " + node + ": " + request);
        pending.add(request);

        return request;
    }

    private MarketRecord recordAt(final SimNode node, final MarketDefinition market)
    {
        final MarketDefinition settings = settingsAt(node, market.marketId());

        return MarketRecord.created(market.name(), settings.ownerNodeId(), settings.standbyNodeId());
    }

    /** Runs a command to its end, whatever that is. */
    Request run(final SimNode node, final Verb verb, final MarketDefinition market)
    {
        final Request request = begin(node, verb, List.of(market));
        world.passUntil(2 * TIMEOUT_BEATS, request.result::isDone);

        return request;
    }

    /** Runs a command that must succeed. */
    void complete(final SimNode node, final Verb verb, final MarketDefinition market)
    {
        final Request request = run(node, verb, market);
        Property.AGREED.check(request.hasSucceeded(), () -> "at " + node + ", " + request);
    }

    /** Lets the commands that have begun end. */
    void awaitCommands()
    {
        world.passChecked((TIMEOUT_BEATS + 1) * SimNode.HEARTBEAT_NS);
    }

    void check()
    {
        for (final Request request : pending.stream().filter((each) -> each.result.isDone()).toList())
        {
            pending.remove(request);
            world.trace(() -> "the operator receives: " + request);
            if (!world.isCalm())
            {
                world.tally().onMarketEvent(request.verb + " " + request.result.join().code());
            }

            if (Verb.CLOSE == request.verb)
            {
                request.result.join().rows().forEach(checks::onClosed);
            }
        }
        checks.check();
    }
}
