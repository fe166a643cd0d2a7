package io.belay.simulator;

import java.util.ArrayList;
import java.util.List;

import io.belay.sbe.wal.SnapshotResponseDecoder;
import io.belay.wire.Entry;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Injects network faults between nodes, and between a node and its clients: delayed, lost, corrupted and duplicated messages,
 * partitions and back pressure.
 */
final class SimNetworkFaults
{
    private final SimWorld world;
    private final SimRandom random;

    SimNetworkFaults(final SimWorld world)
    {
        this.world = world;
        random = world.random();
    }

    private SimReceiver.Lane anyLane()
    {
        return random.any(random.nextBoolean() ? world.network().walLanes() : world.network().ackLanes());
    }

    /** Returns a random lane with messages in flight, or null. */
    private SimReceiver.Lane anyBusy(final List<SimReceiver.Lane> lanes)
    {
        return random.any(lanes.stream().filter((lane) -> !lane.messages.isEmpty()).toList());
    }

    void togglePause()
    {
        final SimReceiver.Lane lane = anyLane();
        if (null != lane && !lane.isEnded)
        {
            lane.isPaused = !lane.isPaused;
            if (lane.isPaused)
            {
                world.inject(Fault.LATE_MESSAGES, () -> lane + " stalls");
            }
        }
    }

    void loseTail()
    {
        final SimReceiver.Lane lane =
            anyBusy(random.nextBoolean() ? world.network().walLanes() : world.network().ackLanes());
        if (null != lane)
        {
            lose(lane, 1 + random.nextInt(3));
        }
    }

    void endLane()
    {
        final SimReceiver.Lane lane = anyLane();
        if (null != lane)
        {
            lose(lane, random.nextInt(4));
            reset(lane);
        }
    }

    private void reset(final SimReceiver.Lane lane)
    {
        world.inject(Fault.CONNECTION_RESET, () -> lane + " is reset");
        lane.end();
        world.becomeLossy(); // Messages are lost until the receiver has noticed.
    }

    private void lose(final SimReceiver.Lane lane, final int count)
    {
        final int lost = lane.loseTail(count);
        if (lost > 0)
        {
            world.becomeLossy();
            world.inject(Fault.LOST_MESSAGES, () -> lane + " loses its last " + lost + " messages");
        }
    }

    /** Flips a bit of an entry. Messages without their own checksum are not corrupted, because they rely on the network's. */
    void damage()
    {
        final SimReceiver.Lane lane = anyBusy(world.network().walLanes());
        if (null != lane)
        {
            final List<byte[]> entries = SimBatches.entriesOf(lane.messages.peekLast());
            if (!entries.isEmpty())
            {
                flipLast(lane);
                world.becomeLossy();
                world.inject(Fault.DAMAGED_MESSAGE, () -> lane + ": a bit of " + new SimEntry(entries.get(0)) + " is flipped");
            }
        }
    }

    /** Delivers the first frames of a batch singly before the batch, so that the batch is partly a duplicate. */
    void overlapBatches()
    {
        for (final SimReceiver.Lane lane : world.network().walLanes())
        {
            final List<byte[]> frames = lane.messages.isEmpty() ? List.of() : SimBatches.entriesOf(lane.messages.peekLast());
            if (frames.size() > 1)
            {
                final byte[] batch = lane.messages.pollLast();
                lane.messages.addAll(frames.subList(0, 1 + random.nextInt(frames.size() - 1)));
                lane.messages.addLast(batch);
                world.inject(Fault.REPEATED_MESSAGE, () -> lane + " delivers the first frames of a batch twice");
            }
        }
    }

    /** Delays, drops or corrupts messages of a snapshot transfer, or resets its stream. The snapshot agents must detect this. */
    void disturbSnapshots()
    {
        disturbTransfer(random.any(world.network().snapshotLanes()));
    }

    void disturbPeers()
    {
        disturbTransfer(random.any(world.network().peerLanes()));
    }

    void disturbRepairs()
    {
        disturbTransfer(random.any(world.network().repairLanes()));
    }

    /** Delays or drops the messages between a follower and an owner, or resets their stream, or blocks it. */
    void disturbFollowers()
    {
        if (random.oneIn(4))
        {
            final SimStream stream = random.any(world.network().followerEntriesTo(random.any(world.nodes()).nodeId).sources());
            if (null != stream)
            {
                stream.block(random.nextBoolean());
            }
        }
        else
        {
            disturbTransfer(random.any(world.network().followerLanes()));
        }
    }

    private void disturbTransfer(final SimReceiver.Lane lane)
    {
        if (null == lane || lane.isEnded)
        {
            return;
        }

        switch (random.nextInt(4))
        {
            case 0 ->
            {
                lane.isPaused = !lane.isPaused;
                world.inject(Fault.LATE_MESSAGES, () -> lane + (lane.isPaused ? " stalls" : " resumes"));
            }
            case 1 ->
            {
                final int lost = lane.loseTail(1 + random.nextInt(3));
                world.inject(Fault.LOST_MESSAGES, () -> lane + " loses its last " + lost + " messages");
            }
            case 2 -> damageResponse(lane);
            default ->
            {
                world.inject(Fault.CONNECTION_RESET, () -> lane + " is reset");
                lane.end();
            }
        }
    }

    /** Corrupts only responses, because requests have no checksum. */
    private void damageResponse(final SimReceiver.Lane lane)
    {
        final byte[] bytes = lane.messages.peekLast();
        if (null != bytes && SnapshotResponseDecoder.TEMPLATE_ID == Entry.templateId(new UnsafeBuffer(bytes), 0))
        {
            flipLast(lane);
            world.inject(Fault.DAMAGED_MESSAGE, () -> lane + ": a bit of a snapshot chunk is flipped");
        }
    }

    /** Disturbs a lane between a puller and a file server. Does nothing if the lane is null. */
    void disturbFiles(final SimReceiver.Lane lane)
    {
        if (null == lane)
        {
            return;
        }

        if (lane.isPaused || random.oneIn(4))
        {
            lane.isPaused = !lane.isPaused;
            world.inject(Fault.LATE_MESSAGES, () -> lane + (lane.isPaused ? " stalls" : " resumes"));
        }
        else if (random.nextBoolean())
        {
            flipLast(lane);
            world.inject(Fault.DAMAGED_MESSAGE, () -> lane + ": a bit is flipped");
        }
        else if (random.oneIn(3))
        {
            lane.messages.addLast(lane.messages.peekFirst());
            world.inject(Fault.REPEATED_MESSAGE, () -> lane + " delivers a message twice");
        }
        else
        {
            lose(lane, 1 + random.nextInt(3));
        }
    }

    /** Flips a bit in a copy of the last message, because other receivers share the original array. */
    private void flipLast(final SimReceiver.Lane lane)
    {
        final byte[] damaged = lane.messages.pollLast().clone();
        damaged[Entry.HEADER_LENGTH + random.nextInt(damaged.length - Entry.HEADER_LENGTH)] ^= 4;
        lane.messages.addLast(damaged);
    }

    void repeat()
    {
        final SimReceiver.Lane lane = anyBusy(world.network().walLanes());
        if (null != lane)
        {
            lane.messages.addLast(lane.messages.peekLast());
            world.inject(Fault.REPEATED_MESSAGE, () -> lane + " delivers its last message twice");
        }
    }

    /**
     * Starts or ends a partition between two nodes, in one or both directions. When it ends, the queued messages arrive late, and
     * the connections may be reset.
     */
    void partition()
    {
        final List<SimNode> nodes = new ArrayList<>(world.nodes());
        final SimNode from = nodes.remove(random.nextInt(nodes.size()));
        final SimNode to = random.any(nodes);
        final boolean isOneWay = random.nextBoolean();
        final boolean isCut = !world.network().isCut(from.nodeId, to.nodeId);
        cut(from, to, isCut);
        if (!isOneWay)
        {
            cut(to, from, isCut);
        }

        if (isCut)
        {
            world.inject(isOneWay ? Fault.ONE_WAY_PARTITION : Fault.PARTITION,
                () -> "messages from " + from + " to " + to + " are blocked" + (isOneWay ? "" : ", in both directions"));
        }
    }

    private void cut(final SimNode from, final SimNode to, final boolean isCut)
    {
        world.network().cut(from.nodeId, to.nodeId, isCut);
        if (!isCut && random.nextBoolean())
        {
            world.network().lanesBetween(from.nodeId, to.nodeId).forEach(this::reset);
        }
    }

    void block()
    {
        final SimStream stream = random.any(world.network().nodeStreams());
        if (null != stream)
        {
            final boolean isBlocked = random.nextBoolean();
            stream.block(isBlocked);
            if (isBlocked)
            {
                world.inject(Fault.BACK_PRESSURE, () -> stream + " is back-pressured");
            }
        }

        final SimClient client = random.any(world.clients());
        if (null != client && random.oneIn(3))
        {
            client.block(random.nextBoolean());
        }
    }

    /** Heals all network faults and ends the sources of dead processes. */
    void stop()
    {
        world.network().heal();
        world.network().nodeStreams().forEach((stream) -> stream.block(false));
        world.clients().forEach((client) -> client.block(false));
        world.network().walLanes().forEach(SimNetworkFaults::heal);
        world.network().ackLanes().forEach(SimNetworkFaults::heal);
        world.network().appendLanes().forEach(SimNetworkFaults::heal);
        world.network().snapshotLanes().forEach(SimNetworkFaults::heal);
        world.network().repairLanes().forEach(SimNetworkFaults::heal);
        world.network().followerLanes().forEach(SimNetworkFaults::heal);
        world.nodes().forEach((node) -> world.network().followerEntriesTo(node.nodeId).sources().forEach((s) -> s.block(false)));
        if (world.mix().changesMarkets())
        {
            world.network().peerLanes().forEach(SimNetworkFaults::heal);
        }
    }

    private static void heal(final SimReceiver.Lane lane)
    {
        lane.isPaused = false;
        if (lane.isOrphan)
        {
            lane.end();
        }
    }
}
