package io.belay.node.runtime;

import io.aeron.exceptions.AeronException;
import io.belay.journal.MarketHistory;
import io.belay.journal.Markets;
import io.belay.journal.internal.markets.MarketRecord;
import io.belay.node.ConfigException;
import io.belay.node.MarketSettings;
import io.belay.node.NodeConfig;
import io.belay.node.NodeRefusedException;
import io.belay.node.internal.BackupNeeds;
import io.belay.replication.MarketDefinition;
import io.belay.replication.internal.markets.MarketHost;
import io.belay.wire.MarketId;
import org.agrona.concurrent.Agent;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The control thread's agent. It keeps the running markets equal to the configured and created ones, less the deleted ones. */
final class NodeMarkets implements MarketHost, Agent
{
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(1);
    /** Leaves most of the agents' time to the running markets, while many new ones start. */
    private static final long START_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(2);

    private final Supplier<NodeConfig> config;
    private final StoredMarketList stored;
    private final MarketWiring wiring;
    private final Path driverDirectory;
    private final LongConsumer onDeleted;
    private final Runnable onChanged;
    /** The names of the markets that could not be started yet, by id. */
    private final Map<Long, String> waiting = new LinkedHashMap<>();
    /** The histories of the markets that the journal had at the start, but the settings did not. */
    private final Map<Long, MarketHistory> unlisted = new HashMap<>();
    private long retriedNs = System.nanoTime();
    private long nextStartNs = retriedNs;
    private volatile int freeCount;
    private volatile String problem;

    /**
     * Creates the agent, without markets.
     *
     * @param onDeleted receives the id of each deleted market, once no agent has it.
     * @param onChanged runs after markets have been started or redefined.
     */
    NodeMarkets(
        final Supplier<NodeConfig> config,
        final StoredMarketList stored,
        final MarketWiring wiring,
        final Path driverDirectory,
        final LongConsumer onDeleted,
        final Runnable onChanged)
    {
        this.config = config;
        this.stored = stored;
        this.wiring = wiring;
        this.driverDirectory = driverDirectory;
        this.onDeleted = onDeleted;
        this.onChanged = onChanged;
    }

    /** Starts all markets during the node's setup. */
    void startAll(final Markets histories)
    {
        stored.lastDeletedIds().forEach(onDeleted::accept);
        stored.names(config.get()).forEach((marketId, name) ->
        {
            try
            {
                final MarketDefinition definition = stored.definitionOf(config.get(), name);
                requireStandby(definition.keptAs(histories.get(marketId)));
                start(definition, false);
            }
            catch (final ConfigException ex)
            {
                if (null != histories.get(marketId))
                {
                    throw ex;
                }
                waiting.put(marketId, name); // Another node has created it, with settings that this one lacks.
            }
        });
        histories.all().stream().filter((history) -> null == wiring.get(history.marketId()))
            .forEach((history) -> unlisted.put(history.marketId(), history.copy()));
        freeCount = wiring.freeCount();
    }

    /** Another node's market may name a removed node, because a spare does not learn of new replicas. */
    private void requireStandby(final MarketDefinition market)
    {
        final Map<String, NodeConfig.NodeAddress> nodes = config.get().nodes();
        final int standbyId = market.standbyNodeId();
        if (config.get().self().id() == market.ownerNodeId() && 0 != standbyId &&
            nodes.values().stream().noneMatch((node) -> node.id() == standbyId))
        {
            throw new ConfigException("the journal names node id " + standbyId + " as a standby, but no belay.node.<name>.id " +
                "has that value; the configured nodes are " + String.join(", ", nodes.keySet()));
        }
    }

    private void start(final MarketDefinition definition, final boolean isRunning)
    {
        wiring.add(definition, config.get(), isRunning);
        final MarketRecord known = stored.list().get(definition.marketId());
        if (null != known && !known.isOpen())
        {
            wiring.onClosed(known, isRunning);
        }
    }

    @Override
    public void store(final List<MarketRecord> records) throws IOException
    {
        stored.file().append(records);
    }

    @Override
    public void apply(final List<MarketRecord> records)
    {
        final List<Long> addedIds = new ArrayList<>();
        for (final MarketRecord changed : records)
        {
            final boolean isRunning = null != wiring.get(changed.marketId());
            if (changed.isDeleted())
            {
                remove(changed.marketId());
            }
            else if (isRunning && !changed.isOpen())
            {
                wiring.onClosed(changed, true);
            }
            else if (!isRunning && changed.hasPlacement())
            {
                waiting.put(changed.marketId(), changed.name());
                addedIds.add(changed.marketId());
            }
        }

        final String firstProblem = startWaiting(addedIds);
        problem = null == firstProblem && !waiting.isEmpty() ? problem : firstProblem;
    }

    private void remove(final long marketId)
    {
        waiting.remove(marketId);
        if (null != wiring.get(marketId))
        {
            wiring.remove(marketId, () ->
            {
                onDeleted.accept(marketId);
                freeCount = wiring.freeCount();
            });
        }
    }

    private void startAllWaiting()
    {
        problem = startWaiting(List.copyOf(waiting.keySet()));
    }

    /** Starts some of the waiting markets, and returns the first problem, or null. */
    private String startWaiting(final List<Long> marketIds)
    {
        String firstProblem = null;
        for (final long marketId : marketIds)
        {
            final String name = waiting.get(marketId);
            awaitNextStart();
            final long startNs = System.nanoTime();
            final String reason = tryToStart(name);
            if (null == reason)
            {
                nextStartNs = startNs + intervalAfterNs(marketId);
                waiting.remove(marketId);
            }
            else if (null == firstProblem)
            {
                firstProblem = "market " + name + " does not run on this node: " + reason;
            }
        }
        freeCount = wiring.freeCount();
        onChanged.run();

        return firstProblem;
    }

    /** A new task unparks this thread early. */
    private void awaitNextStart()
    {
        while (nextStartNs - System.nanoTime() > 0 && !Thread.currentThread().isInterrupted())
        {
            LockSupport.parkNanos(nextStartNs - System.nanoTime());
        }
    }

    /** A standby stays ahead, because the owner polls every market that waits for it. */
    private long intervalAfterNs(final long marketId)
    {
        final boolean isOwner = config.get().self().id() == wiring.get(marketId).definition().ownerNodeId();

        return isOwner ? START_INTERVAL_NS : START_INTERVAL_NS / 2;
    }

    private String tryToStart(final String name)
    {
        if (0 == wiring.freeCount())
        {
            return "there is no space for it; delete markets, or raise " + MarketSettings.MAX_KEY + " and restart the node";
        }

        try
        {
            final MarketDefinition definition = stored.definitionOf(config.get(), name);
            requireStandby(definition.keptAs(unlisted.get(definition.marketId())));
            start(definition, true);

            return null;
        }
        catch (final ConfigException | NodeRefusedException | AeronException | UncheckedIOException ex)
        {
            return ex.getMessage();
        }
    }

    /** Throws {@link ConfigException} if the markets of a configuration cannot run beside the current ones. */
    void checkReload(final NodeConfig next)
    {
        final Map<Long, String> names = stored.names(next);
        for (final MarketDefinition market : next.markets())
        {
            final String known = names.getOrDefault(market.marketId(), market.name());
            if (!known.equals(market.name()))
            {
                throw new ConfigException("market '" + market.name() + "' has the same id as '" + known + "': rename it");
            }
        }

        final Set<String> added = next.markets().stream().map(MarketDefinition::name).collect(Collectors.toSet());
        config.get().markets().forEach((market) -> added.remove(market.name()));
        added.stream().filter((name) -> stored.list().isDeleted(MarketId.of(name))).findFirst().ifPresent((name) ->
        {
            throw new ConfigException("market '" + name + "' has been deleted, and a name is never reused: add a suffix");
        });
        final long count = added.stream().filter((name) -> null == wiring.get(MarketId.of(name))).count();
        if (count > wiring.freeCount())
        {
            throw new ConfigException("the node has space for " + wiring.freeCount() + " more markets, but needs " + count +
                ": delete markets, or raise " + MarketSettings.MAX_KEY + " and restart it");
        }
        wiring.all().forEach((market) -> requireSamePolicy(market, next));
    }

    private void requireSamePolicy(final HostedMarket market, final NodeConfig next)
    {
        final MarketDefinition old = market.definition();
        final MarketDefinition changed = stored.definitionOf(next, old.name());
        if (!policyOf(old).equals(policyOf(changed)) || market.isPlainStream() != next.marketSettings().isPlainStream(old.name()))
        {
            throw new ConfigException("the running market '" + old.name() + "' would get another W, failover policy or kind " +
                "of snapshots: restart the node for that, or use a prefix that only new markets have");
        }

        if (!firstShardOf(old.name(), config.get()).equals(firstShardOf(old.name(), next)))
        {
            throw new ConfigException("the running market '" + old.name() + "' would become a shard: restart the node for " +
                "that, or add a new market instead");
        }
    }

    private static String firstShardOf(final String market, final NodeConfig config)
    {
        return config.firstShards().getOrDefault(market, market);
    }

    private static List<Number> policyOf(final MarketDefinition market)
    {
        return List.of(market.w(), market.wMin(), market.degradeAfterNs(), market.failoverAfterNs(), market.replaceAfterNs());
    }

    /** Applies a configuration that has passed {@link #checkReload}, and is now the current one. */
    void onReloaded()
    {
        stored.names(config.get()).forEach((marketId, name) ->
        {
            if (null == wiring.get(marketId))
            {
                waiting.put(marketId, name);
            }
            else
            {
                wiring.redefine(stored.definitionOf(config.get(), name));
            }
        });
        startAllWaiting();
    }

    @Override
    public int freeCount()
    {
        return freeCount;
    }

    @Override
    public String describeUse(final Map<Long, Long> asked, final boolean isOwner)
    {
        final Map<Long, Long> lastTxids = new HashMap<>(asked);
        lastTxids.keySet().removeIf((marketId) -> null == wiring.get(marketId)); // Another command has deleted it.
        final NodeConfig node = config.get();
        final String reader =
            new ReaderNeeds(driverDirectory, node.self().id(), node.self().name(), wiring::nameOf).reason(lastTxids);

        return null != reader || !isOwner ? reader :
            new BackupNeeds(node.directory(), node.hasColdTier()).refusal(lastTxids, wiring::nameOf);
    }

    /** Returns why a market of the list does not run here, or null. Thread-safe. */
    String problem()
    {
        return problem;
    }

    @Override
    public int doWork()
    {
        if (System.nanoTime() - retriedNs < RETRY_NS)
        {
            return 0;
        }

        retriedNs = System.nanoTime();
        wiring.compact();
        startAllWaiting();

        return 1; // A pause between two starts may have consumed the wake-up for a new task.
    }

    @Override
    public String roleName()
    {
        return "belay-markets";
    }
}
