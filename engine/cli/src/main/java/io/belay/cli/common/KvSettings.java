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

/** Turns the settings of a machine into what {@code belay kv} works with. */
public final class KvSettings
{
    private final Settings settings;
    private final KvKeys keys;

    /**
     * Reads all keys, but opens nothing that they name.
     *
     * @param settings of a node, or of a machine without one.
     * @throws ConfigException naming what is wrong.
     */
    public KvSettings(final Settings settings)
    {
        this.settings = settings;
        keys = new KvKeys(settings);
    }

    /**
     * @return of the stores that are configured.
     */
    public List<String> names()
    {
        return keys.stores().stream().map(KvKeys.Store::name).toList();
    }

    /**
     * @return of the store processes that hear other machines.
     */
    public List<String> addresses()
    {
        return keys.nodes().stream().map(NodeAddresses::store).filter((address) -> !address.isEmpty()).toList();
    }

    /**
     * @return of the process beside the node that is named.
     * @throws ConfigException when something is missing, or a key is not known.
     */
    public ProcessConfig process()
    {
        final NodeConfig node = NodeConfig.from(settings);
        final List<StoreConfig> stores = keys.stores().stream().map((store) ->
            new StoreConfig(store.name(), store.market(), store.sizeBytes(), store.historyNs(), store.snapshotIntervalNs()))
            .toList();
        if (stores.isEmpty())
        {
            throw new ConfigException("there is nothing to serve: set belay.kv.NAME.markets to a market of its own");
        }

        return new ProcessConfig(node.self().name(), node.directory(), NodeDriver.directoryOf(node),
            settings.has(KvKeys.DIRECTORY) ? settings.path(KvKeys.DIRECTORY) : node.directory().resolve("kv"),
            keys.nodes(), stores);
    }

    /**
     * @return the directory of the media driver that a client on this machine is to use; null for Aeron's default.
     */
    public String driverDirectory()
    {
        return settings.flag("belay.driver.embedded", false) && settings.has("belay.node") ?
            NodeDriver.directoryOf(NodeConfig.from(settings)) : settings.aeron().get("aeron.dir");
    }

    /**
     * @return how links are sealed.
     */
    public LinkConfig link()
    {
        return LinkSettings.from(settings);
    }
}
