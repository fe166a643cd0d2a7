package io.belay.cli.common;

import java.util.List;

import io.belay.driver.LinkConfig;
import io.belay.kv.serve.ProcessConfig;
import io.belay.kv.serve.StoreConfig;
import io.belay.kv.wire.NodeAddresses;
import io.belay.node.ConfigException;
import io.belay.node.NodeConfig;
import io.belay.node.Settings;
import io.belay.node.config.KvKeys;
import io.belay.node.config.LinkSettings;
import io.belay.node.runtime.NodeDriver;

/** Builds the configuration of {@code belay kv} from a machine's settings. */
public final class KvSettings
{
    private final Settings settings;
    private final KvKeys keys;

    /**
     * Parses the settings, without opening any file or address that they refer to.
     *
     * @param settings the settings of a node, or of a machine without a node.
     * @throws ConfigException if a setting is invalid.
     */
    public KvSettings(final Settings settings)
    {
        this.settings = settings;
        keys = new KvKeys(settings);
    }

    /**
     * @return the names of the configured stores.
     */
    public List<String> names()
    {
        return keys.stores().stream().map(KvKeys.Store::name).toList();
    }

    /**
     * @return the addresses at which store processes accept clients from other machines.
     */
    public List<String> addresses()
    {
        return keys.nodes().stream().map(NodeAddresses::store).filter((address) -> !address.isEmpty()).toList();
    }

    /**
     * @return the configuration of the store process that runs alongside the node in {@code belay.node}.
     * @throws ConfigException if a required setting is missing, or a key is unknown.
     */
    public ProcessConfig process()
    {
        final NodeConfig node = NodeConfig.from(settings);
        final List<StoreConfig> stores = keys.stores().stream().flatMap((store) -> store.markets().stream().map((market) ->
            new StoreConfig(store.name(), market, store.sizeBytes(), store.historyNs(), store.snapshotIntervalNs(),
                store.format(), store.markets(), store.heat(), store.movePacePercent()))).toList();
        if (stores.isEmpty())
        {
            throw new ConfigException("no store is configured: set belay.kv.NAME.markets to a market that only this store uses");
        }

        return new ProcessConfig(node.self().name(), node.directory(), NodeDriver.directoryOf(node),
            settings.has(KvKeys.DIRECTORY) ? settings.path(KvKeys.DIRECTORY) : node.directory().resolve("kv"),
            keys.nodes(), stores);
    }

    /**
     * @return the media driver directory for clients on this machine, or null for Aeron's default.
     */
    public String driverDirectory()
    {
        return settings.flag("belay.driver.embedded", false) && settings.has("belay.node") ?
            NodeDriver.directoryOf(NodeConfig.from(settings)) : settings.aeron().get("aeron.dir");
    }

    /**
     * @return the link encryption settings.
     */
    public LinkConfig link()
    {
        return LinkSettings.from(settings);
    }
}
