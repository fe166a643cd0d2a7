package io.belay.replication.internal.machine;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** What the owner agent and the thread that watches the local replicas tell each other. Thread-safe. */
public final class SharedMachines
{
    private final Set<Long> paired = ConcurrentHashMap.newKeySet();
    private volatile List<LocalMachine> local = List.of();

    public List<LocalMachine> local()
    {
        return local;
    }

    public void local(final List<LocalMachine> machines)
    {
        local = List.copyOf(machines);
    }

    /** Records whether a state machine has ready replicas beside this node and another one. */
    public void setPaired(final long marketId, final boolean isPaired)
    {
        if (isPaired)
        {
            paired.add(marketId);
        }
        else
        {
            paired.remove(marketId);
        }
    }

    public boolean isPaired(final long marketId)
    {
        return paired.contains(marketId);
    }
}
