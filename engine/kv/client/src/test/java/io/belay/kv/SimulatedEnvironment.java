package io.belay.kv;

import io.belay.client.log.LogAppender;
import io.belay.transport.TransportException;

/** Lets the simulator provide the package-private {@link ClientEnvironment} of a {@link BelayStore}. */
public interface SimulatedEnvironment
{
    long nanoTime();

    long randomSeed();

    SimulatedStoreClient.Endpoints endpoints(String shard);

    LogAppender log(String shard);

    void idle(int work, long remainingNs);

    void sleep(long ns);

    static BelayStore connect(final BelayStore.Context context, final SimulatedEnvironment simulated)
    {
        return BelayStore.create(new BelayStore.Context(context), (copy) -> new ClientEnvironment()
        {
            // The client asks for the log of a shard right after its dialer.
            private String lastShard;

            @Override
            public long nanoTime()
            {
                return simulated.nanoTime();
            }

            @Override
            public long randomSeed()
            {
                return simulated.randomSeed();
            }

            @Override
            public ReplicaSelector.Dialer dialer(final String shard)
            {
                lastShard = shard;
                return new SimulatedStoreClient.LocalDialer(simulated.endpoints(shard));
            }

            @Override
            public LogAppender log(final ReplicaSelector replicas)
            {
                return simulated.log(lastShard);
            }

            @Override
            public void idle(final int work, final long remainingNs)
            {
                simulated.idle(work, remainingNs);
            }

            @Override
            public void sleep(final long ns)
            {
                simulated.sleep(ns);
            }

            @Override
            public void wake()
            {
                // Only one thread uses a simulated client.
            }

            @Override
            public String describeLoss(final TransportException cause)
            {
                return cause.getMessage();
            }

            @Override
            public void closeLogs()
            {
                // The simulator closes them when the process ends.
            }

            @Override
            public void close()
            {
                // The simulator closes the streams when the process ends.
            }
        });
    }

    /** Returns the timestamp of a client's last blocking read, which the methods of {@link Reads} do not reveal. */
    static long lastReadTimestamp(final BelayStore store)
    {
        return store.connection.read.page.page().timestamp();
    }
}
