package io.belay.bench.compare;

import java.io.IOException;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

import io.belay.bench.load.LoadException;
import io.belay.bench.load.LoadPlan;
import io.belay.bench.network.Hosts;
import io.belay.bench.network.ReplicaNetwork;
import io.belay.bench.process.ForwardingSystem;
import io.belay.bench.process.LoadedSystem;
import io.belay.bench.process.RunException;
import io.belay.bench.result.BenchFile.Figure;
import io.belay.bench.result.Goals;
import io.belay.bench.result.Measurement;

/**
 * Checks with the packet counters of the followers that a system replicates over the comparison's network, in packets that
 * fit its MTU. The other systems are suspended during a turn, so they send nothing.
 */
final class LinkCheck extends ForwardingSystem
{
    /** Suffixes of a system's name, for the metrics of its turns with {@link Goals#IN_FLIGHT} requests in flight. */
    static final String PACKET_BYTES = ".link.packet.bytes";
    static final String PACKETS = ".link.packets";

    private static final int ETHERNET_HEADER_BYTES = 14;

    private final ReplicaNetwork network;

    LinkCheck(final LoadedSystem system, final ReplicaNetwork network)
    {
        super(system);
        this.network = network;
        report(Goals.LINK, network.text());
    }

    @Override
    public List<Measurement> turn(final LoadPlan plan, final int round) throws RunException, IOException, InterruptedException
    {
        if (0 == round || Goals.IN_FLIGHT != plan.inFlight() || network.hosts().isLoopback())
        {
            return super.turn(plan, round);
        }

        final Hosts hosts = network.hosts();
        final Hosts.Received first = hosts.received(1);
        final Hosts.Received second = hosts.received(2);
        final List<Measurement> measured = super.turn(plan, round);
        // Either follower of Aeron Cluster may be behind the majority.
        final Hosts.Received received = Collections.max(List.of(hosts.received(1).since(first), hosts.received(2).since(second)),
            Comparator.comparingLong(Hosts.Received::bytes));
        final String name = measured.get(0).system();
        check(name, measured.get(0).count() * plan.bytes(), received, network.mtu());
        report(new Figure(name + PACKETS, round, (double)received.packets(), "packets", name + ": packets to one follower"));
        report(new Figure(name + PACKET_BYTES, round, received.bytes() / (double)Math.max(1, received.packets()), "B",
            name + ": mean length of those packets"));

        return measured;
    }

    static void check(final String name, final long payloadBytes, final Hosts.Received received, final int mtu)
    {
        if (received.bytes() < payloadBytes)
        {
            throw new LoadException(name + " does not replicate over the link: its follower received " + received.bytes() +
                " bytes while " + payloadBytes + " were acknowledged");
        }

        if (received.bytes() > received.packets() * (mtu + ETHERNET_HEADER_BYTES))
        {
            throw new LoadException(name + " exceeds the MTU of " + mtu + ": its follower received " + received.bytes() +
                " bytes in " + received.packets() + " packets; check the interface's offloads, or use --link loopback");
        }
    }
}
