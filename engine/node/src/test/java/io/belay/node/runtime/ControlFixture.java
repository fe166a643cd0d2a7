package io.belay.node.runtime;

import io.belay.client.ReloadReport;
import io.belay.node.NodeConfig;
import io.belay.node.ReloadFixture;
import io.belay.node.ReloadableConfig;
import io.belay.node.internal.requests.MarketAdmin;
import io.belay.replication.internal.machine.SharedMachines;
import io.belay.replication.internal.markets.MarketCommands;
import org.agrona.ErrorHandler;

import java.util.function.Consumer;

/** The parts of one node process that check operators' commands against the settings, and need no media driver. */
public final class ControlFixture
{
    private final ReloadableConfig config;
    private final KnownNodeNames names;

    public ControlFixture(final ReloadableConfig config, final ErrorHandler errors)
    {
        this.config = config;
        names = new KnownNodeNames(errors);
        names.store(config.config());
    }

    public MarketAdmin marketAdmin(final MarketCommands commands, final SharedMachines machines)
    {
        return new MarketRequests(config::config, commands, machines);
    }

    public ReloadReport reload(final Consumer<NodeConfig> apply)
    {
        return ReloadFixture.reload(config, names::check, apply.andThen(names::store));
    }
}
