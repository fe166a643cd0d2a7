package io.belay.node.runtime;

import java.nio.file.Path;

import io.belay.node.NodeConfig;
import io.belay.node.NodeConfig.Threading;
import io.belay.wake.Sleeper;
import org.agrona.CloseHelper;

/**
 * By whom the threads of a node are woken, when they sleep, and wake others.
 *
 * @param owner     of the thread that takes appends.
 * @param journal   of the thread that stores entries, which may be the same.
 * @param snapshots of the thread that keeps snapshots.
 */
record NodeSleepers(Sleeper owner, Sleeper journal, Sleeper snapshots) implements AutoCloseable
{
    static NodeSleepers of(final NodeConfig config, final String aeronDirectory)
    {
        final Path directory = Path.of(aeronDirectory);
        final Sleeper owner = Sleeper.ofAgent(directory);
        final Sleeper journal = Threading.SHARED == config.threading() ? owner.ofLodger() : Sleeper.ofAgent(directory);

        return new NodeSleepers(owner, journal, Sleeper.ofCaller(directory));
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(owner, journal, snapshots);
    }
}
