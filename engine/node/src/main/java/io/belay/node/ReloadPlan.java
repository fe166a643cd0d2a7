package io.belay.node;

import io.belay.client.Change;
import io.belay.client.ReloadReport;
import io.belay.driver.DriverSetting;
import io.belay.journal.internal.markets.MarketList;
import io.belay.node.config.FilesKeys;
import io.belay.node.config.RedisKeys;
import io.belay.replication.MarketDefinition;
import io.belay.wire.MarketId;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Overlays a running node's settings with those changes of its files that need no restart. A setting that has disappeared keeps
 * its value, because a file that is cut off between two lines looks the same. Only the values of reloadable settings are
 * reported, and none of those is a secret.
 */
final class ReloadPlan
{
    private static final String MARKETS = "belay.markets";
    private static final List<String> POLICY = List.of("w", NodeConfig.W_MIN, NodeConfig.STANDBY_LOST, NodeConfig.DEGRADE_AFTER,
        NodeConfig.FAILOVER_AFTER, NodeConfig.REPLACE_AFTER, "snapshots");
    private static final Pattern MARKET_KEY = Pattern.compile("belay\\.market\\.(?:(.+?)\\.)??(?:cold\\.keep|cold\\.snapshots|" +
        NodeConfig.MARKET_KEYS.stream().map(Pattern::quote).collect(Collectors.joining("|")) + ")");
    private static final Pattern NODE_KEY = Pattern.compile("belay\\.node\\.(.+)\\.([a-z]+)");
    private static final Pattern SHARDS_KEY = Pattern.compile("belay\\.kv\\..+\\.markets");
    private static final Set<String> RELOADABLE = Set.of(
        MarketSettings.DYNAMIC_KEY, "belay.journal.retention.bytes", "belay.journal.retention.age", "belay.files.cold.keep",
        "belay.files.cold.snapshots", RedisKeys.READ_MARKETS, RedisKeys.WRITE_MARKETS);
    /** A node's coordinator key only says where one of the fixed members runs. */
    private static final Set<String> OF_OTHER_NODES = Set.of("endpoint", "clients", "files", "kv", "serve", "coordinator");

    private final NodeConfig running;
    private final NodeConfig wanted;
    private final MarketList list;
    private final Map<String, DriverSetting> before;
    private final Map<String, DriverSetting> after;
    private final Map<String, DriverSetting> canonicalBefore;
    private final Map<String, DriverSetting> canonicalAfter;
    private final Map<String, DriverSetting> next;
    private final Set<String> liveMarkets = new HashSet<>();
    private final List<String> applied = new ArrayList<>();
    private final List<String> needsRestart = new ArrayList<>();
    private final List<String> warnings;
    private final Settings settings;
    private final NodeConfig config;

    /**
     * Reads and validates the new settings, and changes nothing.
     *
     * @param current       the settings from which the running configuration was read.
     * @param nodeNamesById all nodes that are or were configured.
     * @throws ConfigException if the reload must be refused.
     */
    ReloadPlan(
        final Settings current,
        final NodeConfig running,
        final Supplier<Settings> source,
        final Map<Integer, String> nodeNamesById,
        final MarketList list) throws IOException
    {
        this.running = running;
        this.list = list;
        final Settings loaded = source.get();
        before = GivenSettings.of(current);
        after = GivenSettings.of(loaded);
        TruncatedFiles.check(before, after);
        wanted = NodeConfig.from(loaded);
        warnings = loaded.warnings();
        canonicalBefore = current.inEffect();
        canonicalAfter = loaded.inEffect();
        checkNodeIds(loaded, nodeNamesById);

        next = new TreeMap<>(before);
        mergeMarkets();
        next.keySet().removeIf((key) -> !after.containsKey(key) && isObsolete(key));
        after.keySet().stream().filter(this::isReloadable).forEach((key) -> next.put(key, after.get(key)));
        keepPolicies();
        Stream.concat(before.keySet().stream(), after.keySet().stream()).filter((key) -> !MARKETS.equals(key))
            .distinct().sorted().forEach(this::describe);
        settings = GivenSettings.toSettings(next);
        config = validate();
        checkGateway(current, loaded);
        if (!after.equals(GivenSettings.of(source.get())))
        {
            throw new ConfigException("the configuration changed while it was read: reload it again when it is complete");
        }
    }

    private void checkNodeIds(final Settings loaded, final Map<Integer, String> nodeNamesById)
    {
        for (final NodeConfig.NodeAddress node : wanted.nodes().values())
        {
            final int oldId = running.nodes().getOrDefault(node.name(), node).id();
            final String oldName = nodeNamesById.getOrDefault(node.id(), node.name());
            if (oldId != node.id() || !oldName.equals(node.name()))
            {
                throw loaded.wrong("belay.node." + node.name() + ".id", Integer.toString(node.id()), oldId != node.id() ?
                    "changes the id of a node, which is part of its epochs: set it to " + oldId + " again" :
                    "reuses the id of node " + oldName + ", so both could create the same epoch: choose an unused id");
            }
        }
    }

    /** Gateways learn of a reload later than their node, and learn nothing of a change that needs a restart. */
    private void checkGateway(final Settings current, final Settings loaded)
    {
        final Set<String> added = RedisKeys.internalMarkets(loaded);
        added.removeAll(RedisKeys.internalMarkets(current));
        for (final String market : added)
        {
            final boolean wasKnown = liveMarkets.contains(market) || running.marketSettings().allowsCreation(market);
            if ((wasKnown && RedisKeys.from(current).isWritable(market)) ||
                (!RedisKeys.internalMarkets(settings).contains(market) && RedisKeys.from(settings).isWritable(market)))
            {
                throw new ConfigException("Redis clients could append to '" + market + "', which is meant for a store or for " +
                    "files: choose another name, or first narrow " + RedisKeys.WRITE_MARKETS + " and reload all machines");
            }
        }
    }

    private void mergeMarkets()
    {
        final Set<String> listed = wanted.markets().stream().map(MarketDefinition::name).collect(Collectors.toSet());
        final Set<String> merged = new LinkedHashSet<>();
        list.markets().forEach((market) -> liveMarkets.add(market.name()));
        for (final MarketDefinition market : running.markets())
        {
            if (!list.isDeleted(market.marketId()))
            {
                liveMarkets.add(market.name());
                merged.add(market.name());
                if (!listed.contains(market.name()))
                {
                    warnings.add(MARKETS + " lacks '" + market.name() + "', which keeps running: list it again before the next " +
                        "restart, or use 'belay market close' and 'belay market delete'");
                }
            }
        }

        for (final MarketDefinition market : wanted.markets())
        {
            final boolean isAdded = merged.add(market.name());
            if (list.isDeleted(market.marketId()))
            {
                warnings.add(MARKETS + " lists '" + market.name() + "', which stays deleted: remove it, or choose a new name");
            }
            else if (isAdded)
            {
                applied.add(MARKETS + ": added " + market.name());
            }
        }

        final DriverSetting given = after.getOrDefault(MARKETS, before.get(MARKETS));
        if (null != given)
        {
            next.put(MARKETS, new DriverSetting(MARKETS, String.join(",", merged), given.origin()));
        }
    }

    /** Returns whether a key belongs to a removed node, or only to markets that neither exist nor can be created. */
    private boolean isObsolete(final String key)
    {
        final Matcher node = NODE_KEY.matcher(key);
        if (node.matches())
        {
            return !wanted.nodes().containsKey(node.group(1)) && !running.self().name().equals(node.group(1));
        }

        final Matcher market = MARKET_KEY.matcher(key);
        if (!market.matches() || null == market.group(1))
        {
            return false;
        }

        final String scope = market.group(1);
        final MarketSettings allowed = (after.containsKey(MarketSettings.DYNAMIC_KEY) ? wanted : running).marketSettings();
        if (MarketId.isName(scope))
        {
            final boolean isLive = liveMarkets.contains(scope) || liveMarkets.contains(scope + ".cold");

            return !isLive && (list.isDeleted(MarketId.of(scope)) || !allowed.allowsCreation(scope));
        }

        final String prefix = scope.substring(0, scope.length() - 1);

        return !allowed.allowsCreation(prefix) &&
            Stream.concat(liveMarkets.stream(), allowed.dynamicPatterns().stream()).noneMatch((name) -> name.startsWith(prefix));
    }

    private boolean isReloadable(final String key)
    {
        final Matcher node = NODE_KEY.matcher(key);
        if (node.matches())
        {
            return !running.nodes().containsKey(node.group(1)) ||
                (!running.self().name().equals(node.group(1)) && OF_OTHER_NODES.contains(node.group(2)));
        }

        if (SHARDS_KEY.matcher(key).matches())
        {
            return before.containsKey(key) && after.containsKey(key) && shards(after, key).startsWith(shards(before, key));
        }

        if (RedisKeys.FROM.equals(key))
        {
            return after.containsKey(key) && !after.get(key).value().isBlank();
        }

        return RELOADABLE.contains(key) || MARKET_KEY.matcher(key).matches();
    }

    private static String shards(final Map<String, DriverSetting> given, final String key)
    {
        return given.get(key).value().replaceAll("\\s", "") + ",";
    }

    /** Takes back each key that would change the policy of an existing market, which may uncover a wider one that would too. */
    private void keepPolicies()
    {
        final Settings old = GivenSettings.toSettings(before);
        final Set<String> conflicts = new HashSet<>();
        do
        {
            conflicts.clear();
            final Settings merged = GivenSettings.toSettings(next);
            for (final String market : liveMarkets)
            {
                findShortenedBackup(old, merged, market, conflicts);
                for (final String suffix : POLICY)
                {
                    final String key = MarketSettings.keyOf(merged, market, suffix);
                    if (differs(before, next, key) && !Objects.equals(GivenSettings.valueOf(canonicalAfter, key),
                        GivenSettings.valueOf(canonicalBefore, MarketSettings.keyOf(old, market, suffix))))
                    {
                        conflicts.add(key);
                    }
                }
            }
            conflicts.forEach((key) -> next.compute(key, (same, value) -> before.get(key)));
        }
        while (!conflicts.isEmpty());
    }

    /** Only a market's own key may shorten its backup: the exceptions to a wider key could be in lines that were cut off. */
    private void findShortenedBackup(final Settings old, final Settings merged, final String market, final Set<String> keys)
    {
        for (final String suffix : List.of("cold.keep", "cold.snapshots"))
        {
            final String key = MarketSettings.keyOf(merged, market, suffix);
            if (differs(before, next, key) && !key.equals("belay.market." + market + "." + suffix) &&
                retained(merged, key, market) < retained(old, MarketSettings.keyOf(old, market, suffix), market))
            {
                keys.add(key);
            }
        }
    }

    private long retained(final Settings from, final String key, final String market)
    {
        final boolean isCount = key.endsWith(".snapshots");
        final long value = isCount ? FilesKeys.snapshotsKept(from, key) : FilesKeys.keepMs(from, key);

        return 0 == value && (isCount || running.marketSettings().isPlainStream(market)) ? Long.MAX_VALUE : value;
    }

    private static boolean differs(final Map<String, DriverSetting> one, final Map<String, DriverSetting> other, final String key)
    {
        return !Objects.equals(GivenSettings.valueOf(one, key), GivenSettings.valueOf(other, key));
    }

    private void describe(final String key)
    {
        if (!differs(before, after, key) || !differs(canonicalBefore, canonicalAfter, key))
        {
            return;
        }

        if (differs(before, next, key))
        {
            applied.add(key + (next.containsKey(key) ? "=" + next.get(key).value() : " removed") +
                (before.containsKey(key) ? " (was " + before.get(key).value() + ")" : ""));
        }
        else if (after.containsKey(key))
        {
            needsRestart.add(key + (isReloadable(key) ? " (it applies to an existing market)" : ""));
        }
        else
        {
            needsRestart.add(key + " (it is missing from the file, and keeps its value" +
                (isReloadable(key) ? "; to change it, set it explicitly)" : ")"));
        }
    }

    private NodeConfig validate()
    {
        final NodeConfig merged;
        try
        {
            merged = NodeConfig.from(settings);
        }
        catch (final ConfigException ex)
        {
            throw new ConfigException("the changes conflict with the markets and settings that remain until a restart: " +
                ex.getMessage() + (needsRestart.isEmpty() ? "" : ". These need a restart: " + String.join(", ", needsRestart)));
        }

        if (merged.marketSettings().marketsMax() > running.marketSettings().marketsMax())
        {
            throw new ConfigException(MARKETS + " would exceed the limit of " + running.marketSettings().marketsMax() +
                " markets: raise " + MarketSettings.MAX_KEY + ", and restart the node");
        }

        return merged;
    }

    /** Returns the settings that are in effect after the reload. */
    Settings settings()
    {
        return settings;
    }

    NodeConfig config()
    {
        return config;
    }

    ReloadReport report()
    {
        return new ReloadReport(Change.Ending.DONE, "", List.copyOf(applied), List.copyOf(needsRestart), List.copyOf(warnings));
    }
}
