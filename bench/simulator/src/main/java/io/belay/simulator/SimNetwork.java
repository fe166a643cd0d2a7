package io.belay.simulator;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;

/**
 * The channels of the simulated world, by name: what a node is sent, what it sends itself, what clients and nodes say.
 */
final class SimNetwork
{
    private static final int MESSAGE_LENGTH_MAX = 1 << 20;
    private static final int SNAPSHOT_MESSAGE_LENGTH_MAX = 512;

    private final Dice dice;
    private final int[] nodeIds;
    private final Map<String, SimChannel> channels = new LinkedHashMap<>();
    private final Trace trace;
    private final boolean[][] isCut;

    SimNetwork(final Dice dice, final Trace trace, final int... nodeIds)
    {
        this.dice = dice;
        this.trace = trace;
        this.nodeIds = nodeIds;
        isCut = new boolean[nodeIds.length + 1][nodeIds.length + 1];
    }

    Trace trace()
    {
        return trace;
    }

    /** Whether nothing passes from one node to another. */
    boolean isCut(final int fromNodeId, final int toNodeId)
    {
        return isCut[fromNodeId][toNodeId];
    }

    void cut(final int fromNodeId, final int toNodeId, final boolean value)
    {
        isCut[fromNodeId][toNodeId] = value;
    }

    /** No partition is left. */
    void heal()
    {
        for (final boolean[] from : isCut)
        {
            Arrays.fill(from, false);
        }
    }

    /** What one node has sent to another. */
    List<SimEar.Lane> lanesBetween(final int fromNodeId, final int toNodeId)
    {
        final List<SimEar.Lane> lanes = new ArrayList<>(walTo(toNodeId).lanes());
        lanes.addAll(acksTo(toNodeId).lanes());
        lanes.addAll(peersTo(toNodeId).lanes());
        lanes.addAll(snapshotsTo(toNodeId).lanes());
        lanes.removeIf((lane) -> lane.fromNodeId != fromNodeId);

        return lanes;
    }

    SimChannel walTo(final int nodeId)
    {
        return channel("wal to " + nodeId);
    }

    /** The WAL of the markets that a node keeps alone. */
    SimChannel soloWal(final int nodeId)
    {
        return channel("solo wal " + nodeId);
    }

    SimChannel acksTo(final int nodeId)
    {
        return channel("acks to " + nodeId);
    }

    SimChannel ownAcks(final int nodeId)
    {
        return channel("own acks " + nodeId);
    }

    SimChannel peersTo(final int nodeId)
    {
        return channel("peers to " + nodeId);
    }

    /** What the snapshots' agents of other nodes say to that of a node: in short messages, so that a snapshot takes some. */
    SimChannel snapshotsTo(final int nodeId)
    {
        return shortChannel("snapshots to " + nodeId);
    }

    /** The same between pullers and servers of files. */
    SimChannel filesTo(final String endpoint)
    {
        return shortChannel("files to " + endpoint);
    }

    private SimChannel shortChannel(final String name)
    {
        return channels.computeIfAbsent(name, (key) -> new SimChannel(name, this, dice, SNAPSHOT_MESSAGE_LENGTH_MAX));
    }

    SimChannel appendsTo(final int nodeId)
    {
        return channel("appends to " + nodeId);
    }

    /** What nodes answer to one trading process, by the number of its stream. */
    SimChannel answersTo(final int streamId)
    {
        return channel("answers to " + streamId);
    }

    /** What clients ask the copy of a store beside a node. */
    SimChannel toStore(final int nodeId)
    {
        return channel("requests to the copy at " + nodeId);
    }

    /** What a copy answers to one client, by the number of its stream. */
    SimChannel fromStore(final int streamId)
    {
        return channel("store's answers to " + streamId);
    }

    SimChannel responses()
    {
        return channel("responses");
    }

    private SimChannel channel(final String name)
    {
        return channels.computeIfAbsent(name, (key) -> new SimChannel(name, this, dice, MESSAGE_LENGTH_MAX));
    }

    /** What owners have sent to the other node: there, and in acks, messages are lost and late. */
    List<SimEar.Lane> walLanes()
    {
        return lanesToAll(this::walTo);
    }

    /** What replicas have sent to the other node. */
    List<SimEar.Lane> ackLanes()
    {
        return lanesToAll(this::acksTo);
    }

    /** What the snapshots' agents have sent to each other. */
    List<SimEar.Lane> snapshotLanes()
    {
        return lanesToAll(this::snapshotsTo);
    }

    List<SimEar.Lane> appendLanes()
    {
        return lanesToAll(this::appendsTo);
    }

    private List<SimEar.Lane> lanesToAll(final IntFunction<SimChannel> channelTo)
    {
        return Arrays.stream(nodeIds).mapToObj(channelTo).flatMap((channel) -> channel.lanes().stream()).toList();
    }

    /** The open sources of nodes, to each other and to themselves. */
    List<SimStream> nodeStreams()
    {
        final List<SimStream> streams = new ArrayList<>();
        for (final int nodeId : nodeIds)
        {
            streams.addAll(walTo(nodeId).sources());
            streams.addAll(soloWal(nodeId).sources());
            streams.addAll(acksTo(nodeId).sources());
            streams.addAll(ownAcks(nodeId).sources());
        }

        return streams;
    }
}
