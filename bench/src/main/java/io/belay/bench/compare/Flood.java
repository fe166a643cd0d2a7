package io.belay.bench.compare;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;

import io.belay.bench.load.ChildResult;
import io.belay.bench.load.LoadException;
import io.belay.bench.load.LoadPlan;
import io.belay.bench.process.LoadedSystem;
import io.belay.bench.process.RunException;
import io.belay.bench.result.Measurement;
import io.belay.driver.seal.Datagram;
import io.belay.driver.seal.Keyring;
import io.belay.driver.seal.Sealer;
import org.agrona.concurrent.SystemEpochClock;

/**
 * A system whose owner gets foreign datagrams while it is measured, of the dearest kind: as from somebody who has listened, they
 * have the id of the secret and the time of day, and each has a new life.
 */
final class Flood implements LoadedSystem
{
    private static final int PER_MILLISECOND = 50;
    private static final long MILLISECOND_NS = 1_000_000;
    private static final int FRAME_BYTES = 256;
    /** A sender that was not run makes up for no more: the datagrams would be dropped by the kernel, and cost nothing. */
    private static final long BEHIND_NS_MAX = 20 * MILLISECOND_NS;

    private final LoadedSystem system;
    private final InetSocketAddress target;
    private final Sealer sealer;
    private volatile boolean isOver;

    Flood(final LoadedSystem system, final InetSocketAddress target, final Keyring keyring)
    {
        this.system = system;
        this.target = target;
        sealer = new Sealer(() -> keyring, SystemEpochClock.INSTANCE);
    }

    @Override
    public Measurement run(final LoadPlan plan) throws RunException, IOException, InterruptedException
    {
        isOver = false;
        final FutureTask<Void> sending = new FutureTask<>(this::send);
        new Thread(sending, "flood").start();
        try
        {
            return system.run(plan);
        }
        finally
        {
            isOver = true;
            await(sending);
        }
    }

    private static void await(final FutureTask<Void> sending) throws InterruptedException
    {
        try
        {
            sending.get();
        }
        catch (final ExecutionException ex)
        {
            throw new LoadException("the foreign datagrams cannot be sent: " + ex.getCause());
        }
    }

    private Void send() throws IOException
    {
        final ByteBuffer sealed = sealer.seal(ByteBuffer.allocate(FRAME_BYTES));
        final ByteBuffer datagram = ByteBuffer.allocateDirect(sealed.remaining()).put(sealed);
        try (DatagramChannel socket = DatagramChannel.open().connect(target))
        {
            for (long dueNs = System.nanoTime(); !isOver; dueNs += MILLISECOND_NS)
            {
                dueNs = Math.max(dueNs, System.nanoTime() - BEHIND_NS_MAX);
                LockSupport.parkNanos(dueNs - System.nanoTime());
                for (int i = 0; i < PER_MILLISECOND; i++)
                {
                    socket.write(datagram.rewind().putLong(Datagram.LIFE_OFFSET, ThreadLocalRandom.current().nextLong()));
                }
            }
        }

        return null;
    }

    @Override
    public ChildResult end() throws RunException, InterruptedException
    {
        return system.end();
    }
}
