package io.belay.node.runtime;

import java.util.function.LongSupplier;

import io.belay.replication.OwnerAgent;
import io.belay.wake.Sleeper;

/**
 * The appends of a running node, for the agent that lets them gather. Of the owner's thread.
 *
 * @param owner    who takes them.
 * @param sleeper  of that thread.
 * @param ownSyncs how often that thread has waited for the disk.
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
            sleeper.expects(); // Nobody rings when their time is up.
        }
    }
}
