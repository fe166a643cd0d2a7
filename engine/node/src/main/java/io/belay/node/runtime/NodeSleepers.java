package io.belay.node.runtime;

import java.nio.file.Path;

import io.belay.node.NodeConfig;
import io.belay.node.NodeConfig.Threading;
import io.belay.wake.Sleeper;
import org.agrona.CloseHelper;

/**
 * The {@link Sleeper} of each of a node's threads, through which the thread blocks when idle and wakes other threads.
 *
 * @param owner     for the thread that accepts appends.
 * @param journal   for the thread that writes the journal, which may be the same thread.
 * @param snapshots for the thread that stores snapshots.
 * @param repairs   for the thread that exchanges the entries of damaged files.
 * @param followers for the thread that feeds followers.
 */
record NodeSleepers(Sleeper owner, Sleeper journal, Sleeper snapshots, Sleeper repairs, Sleeper followers)
    implements AutoCloseable
{
    static NodeSleepers of(final NodeConfig config, final String aeronDirectory)
    {
        final Path directory = Path.of(aeronDirectory);
        final Sleeper owner = Sleeper.ofAgent(directory);
        final Sleeper journal = Threading.SHARED == config.threading() ? owner.ofLodger() : Sleeper.ofAgent(directory);

        return new NodeSleepers(
            owner, journal, Sleeper.ofCaller(directory), Sleeper.ofCaller(directory), Sleeper.ofCaller(directory));
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(owner, journal, snapshots, repairs, followers);
    }
}
