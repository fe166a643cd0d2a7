package io.belay.node.runtime;

import java.util.function.LongSupplier;

import io.belay.replication.OwnerAgent;
import io.belay.wake.Sleeper;

/**
 * Adapts the owner agent for the {@link GatheringAgent}. Confined to the owner agent's thread.
 *
 * @param owner    the agent that accepts appends.
 * @param sleeper  the sleeper of that thread.
 * @param ownSyncs returns the number of fsyncs that the thread has performed.
 */
record OwnerIntake(OwnerAgent owner, Sleeper sleeper, LongSupplier ownSyncs) implements GatheringAgent.Intake
{
    @Override
    public long takenCount()
    {
        return owner.requestCount();
    }

    @Override
    public int awaitedCount()
    {
        return owner.awaitedCount();
    }

    @Override
    public long syncCount()
    {
        return ownSyncs.getAsLong();
    }

    @Override
    public void letGather(final boolean isToGather)
    {
        owner.takesRequests(!isToGather);
        sleeper.letCallersWait(isToGather);
        if (isToGather)
        {
            sleeper.expects(); // No wake-up signal arrives when the batching time ends.
        }
    }
}
