package io.belay.node;

import io.belay.client.ReloadReport;

import java.util.function.Consumer;

/** Lets other packages reload a configuration without a {@link Node}. */
public final class ReloadFixture
{
    private ReloadFixture()
    {
    }

    public static ReloadReport reload(
        final ReloadableConfig config, final Consumer<NodeConfig> check, final Consumer<NodeConfig> apply)
    {
        return config.reload(false, check, apply);
    }
}
