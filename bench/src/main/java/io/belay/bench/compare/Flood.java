package io.belay.bench.compare;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;

import io.belay.bench.load.ChildResult;
import io.belay.bench.load.LoadException;
import io.belay.bench.load.LoadPlan;
import io.belay.bench.process.LoadedSystem;
import io.belay.bench.process.RunException;
import io.belay.bench.result.BenchFile.Figure;
import io.belay.bench.result.LinkGoals;
import io.belay.bench.result.Measurement;
import io.belay.driver.seal.Datagram;
import io.belay.driver.seal.DatagramEncryptor;
import io.belay.driver.seal.Keyring;
import org.agrona.concurrent.SystemEpochClock;

/**
 * An encrypted system whose open loops are measured three times in each turn: with no flood, with datagrams that fail
 * authentication sent to its owner, and with the same datagrams sent to a socket of the benchmark. Nothing reads that socket, so
 * the difference between the two floods is the whole cost of receiving and rejecting the datagrams.
 * <p>
 * These datagrams are the most expensive kind to reject: each has the id of the secret, the current time and a new sender session
 * id.
 */
final class Flood implements LoadedSystem
{
    private static final int PER_MILLISECOND = 50;
    private static final long MILLISECOND_NS = 1_000_000;
    private static final int FRAME_BYTES = 256;
    /**
     * The most that a delayed sender catches up. The kernel would drop a larger burst, which would then cost the receiver
     * nothing.
     */
    private static final long BEHIND_NS_MAX = 20 * MILLISECOND_NS;

    private final LoadedSystem system;
    private final InetSocketAddress owner;
    private final DatagramEncryptor encryptor;
    private final List<Figure> rates = new ArrayList<>();
    private volatile boolean isOver;

    Flood(final LoadedSystem system, final InetSocketAddress owner, final Keyring keyring)
    {
        this.system = system;
        this.owner = owner;
        encryptor = new DatagramEncryptor(() -> keyring, SystemEpochClock.INSTANCE);
    }

    @Override
    public Measurement run(final LoadPlan plan) throws RunException, IOException, InterruptedException
    {
        return system.run(plan);
    }

    @Override
    public List<Measurement> turn(final LoadPlan plan, final int round) throws RunException, IOException, InterruptedException
    {
        final List<Measurement> found = new ArrayList<>(system.turn(plan, round));
        if (LoadPlan.Kind.OPEN == plan.kind())
        {
            try (DatagramChannel unrelated = DatagramChannel.open().bind(new InetSocketAddress(owner.getAddress(), 0)))
            {
                for (int i = round; i < round + 2; i++) // Each flood comes first in every other round.
                {
                    found.add(0 == i % 2 ? flooded(LinkGoals.FLOODED, owner, plan, round) :
                        flooded(LinkGoals.UNRELATED_FLOOD, unrelated.getLocalAddress(), plan, round));
                }
            }
        }

        return found;
    }

    private Measurement flooded(final String name, final SocketAddress target, final LoadPlan plan, final int round)
        throws RunException, IOException, InterruptedException
    {
        isOver = false;
        final FutureTask<Double> sending = new FutureTask<>(() -> send(target));
        new Thread(sending, "flood").start();
        try
        {
            return system.run(plan).ofSystem(name);
        }
        finally
        {
            isOver = true;
            rates.add(new Figure(name + LinkGoals.FLOOD_RATE, round, await(sending), "/s", name + ": unauthenticated datagrams " +
                "sent"));
        }
    }

    private static double await(final FutureTask<Double> sending) throws InterruptedException
    {
        try
        {
            return sending.get();
        }
        catch (final ExecutionException ex)
        {
            throw new LoadException("cannot send the unauthenticated datagrams: " + ex.getCause());
        }
    }

    /** Returns the datagrams sent per second. */
    private double send(final SocketAddress target) throws IOException
    {
        final long startNs = System.nanoTime();
        long sent = 0;
        final ByteBuffer encrypted = encryptor.encrypt(ByteBuffer.allocate(FRAME_BYTES));
        final ByteBuffer datagram = ByteBuffer.allocateDirect(encrypted.remaining()).put(encrypted);
        try (DatagramChannel socket = DatagramChannel.open().connect(target))
        {
            for (long dueNs = System.nanoTime(); !isOver; dueNs += MILLISECOND_NS)
            {
                dueNs = Math.max(dueNs, System.nanoTime() - BEHIND_NS_MAX);
                LockSupport.parkNanos(dueNs - System.nanoTime());
                for (int i = 0; i < PER_MILLISECOND; i++)
                {
                    socket.write(datagram.rewind()
                        .putLong(Datagram.SENDER_SESSION_OFFSET, ThreadLocalRandom.current().nextLong()));
                    sent++;
                }
            }
        }

        return sent * 1e9 / (System.nanoTime() - startNs);
    }

    @Override
    public ChildResult end() throws RunException, InterruptedException
    {
        return new ChildResult(system.end().settings(), rates.stream().filter((rate) -> rate.round() > 0).toList());
    }
}
