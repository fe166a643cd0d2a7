package io.belay.simulator;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/**
 * The named channels of the simulated world, and the partitions between its nodes.
 */
final class SimNetwork
{
    private static final int MESSAGE_LENGTH_MAX = 1 << 20;
    private static final int SNAPSHOT_MESSAGE_LENGTH_MAX = 512;
    private static final int REPAIR_MESSAGE_LENGTH_MAX = 120;

    private final SimRandom random;
    private final int[] nodeIds;
    private final Map<String, SimChannel> channels = new LinkedHashMap<>();
    private final Trace trace;
    private final boolean[][] isCut;

    SimNetwork(final SimRandom random, final Trace trace, final int... nodeIds)
    {
        this.random = random;
        this.trace = trace;
        this.nodeIds = nodeIds;
        isCut = new boolean[nodeIds.length + 1][nodeIds.length + 1];
    }

    Trace trace()
    {
        return trace;
    }

    /** Returns whether messages from one node to another are blocked. */
    boolean isCut(final int fromNodeId, final int toNodeId)
    {
        return isCut[fromNodeId][toNodeId];
    }

    void cut(final int fromNodeId, final int toNodeId, final boolean value)
    {
        isCut[fromNodeId][toNodeId] = value;
    }

    /** Removes all partitions. */
    void heal()
    {
        for (final boolean[] from : isCut)
        {
            Arrays.fill(from, false);
        }
    }

    /** Returns the lanes from one node to another. */
    List<SimReceiver.Lane> lanesBetween(final int fromNodeId, final int toNodeId)
    {
        final List<SimReceiver.Lane> lanes = new ArrayList<>(walTo(toNodeId).lanes());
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

    /** Returns the WAL channel of a node's markets that have no standby. */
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

    /** Returns the channel to a node's snapshot agent. Its messages are short, so that a snapshot needs several. */
    SimChannel snapshotsTo(final int nodeId)
    {
        return shortChannel("snapshots to " + nodeId);
    }

    /** Returns the channel to a node's repair agent. Its messages are shorter than most entries. */
    SimChannel repairsTo(final int nodeId)
    {
        return channels.computeIfAbsent(
            "repairs to " + nodeId, (name) -> new SimChannel(name, this, random, REPAIR_MESSAGE_LENGTH_MAX));
    }

    List<SimReceiver.Lane> repairLanes()
    {
        return lanesToAll(this::repairsTo);
    }

    SimChannel followerStatusTo(final int nodeId)
    {
        return channel("follower status to " + nodeId);
    }

    SimChannel followerEntriesTo(final int nodeId)
    {
        return channel("follower entries to " + nodeId);
    }

    /** Returns the lanes between followers and owners, in both directions. */
    List<SimReceiver.Lane> followerLanes()
    {
        return Stream.concat(lanesToAll(this::followerStatusTo).stream(), lanesToAll(this::followerEntriesTo).stream()).toList();
    }

    /** Returns a channel between file pullers and file servers, also with short messages. */
    SimChannel filesTo(final String endpoint)
    {
        return shortChannel("files to " + endpoint);
    }

    private SimChannel shortChannel(final String name)
    {
        return channels.computeIfAbsent(name, (key) -> new SimChannel(name, this, random, SNAPSHOT_MESSAGE_LENGTH_MAX));
    }

    SimChannel appendsTo(final int nodeId)
    {
        return channel("appends to " + nodeId);
    }

    /** Returns the response channel of one trading process, by stream id. */
    SimChannel answersTo(final int streamId)
    {
        return channel("responses to " + streamId);
    }

    /** Returns the request channel of a node's replica of a shard. */
    SimChannel toStore(final SimMarket market, final int nodeId)
    {
        return channel("requests to the replica of " + market + " at " + nodeId);
    }

    /** Returns the channel from store replicas to one client, by stream id. */
    SimChannel fromStore(final int streamId)
    {
        return channel("store responses to " + streamId);
    }

    /** Returns a channel from gateways to the replica of a state machine at a node. */
    SimChannel hellosTo(final int nodeId, final boolean isLocal)
    {
        return channel((isLocal ? "local" : "remote") + " hellos to " + nodeId);
    }

    /** Returns the channel from the replicas of a state machine to a gateway, by stream id. */
    SimChannel repliesTo(final int streamId)
    {
        return channel("replies to " + streamId);
    }

    SimChannel responses()
    {
        return channel("responses");
    }

    private SimChannel channel(final String name)
    {
        return channels.computeIfAbsent(name, (key) -> new SimChannel(name, this, random, MESSAGE_LENGTH_MAX));
    }

    /** Returns the WAL lanes between nodes. Messages are lost and delayed on these and on the ack lanes. */
    List<SimReceiver.Lane> walLanes()
    {
        return lanesToAll(this::walTo);
    }

    /** Returns the ack lanes between nodes. */
    List<SimReceiver.Lane> ackLanes()
    {
        return lanesToAll(this::acksTo);
    }

    /** Returns the lanes between snapshot agents. */
    List<SimReceiver.Lane> snapshotLanes()
    {
        return lanesToAll(this::snapshotsTo);
    }

    List<SimReceiver.Lane> peerLanes()
    {
        return lanesToAll(this::peersTo);
    }

    List<SimReceiver.Lane> appendLanes()
    {
        return lanesToAll(this::appendsTo);
    }

    private List<SimReceiver.Lane> lanesToAll(final IntFunction<SimChannel> channelTo)
    {
        return Arrays.stream(nodeIds).mapToObj(channelTo).flatMap((channel) -> channel.lanes().stream()).toList();
    }

    /** Returns the open WAL and ack streams of all nodes, including those from a node to itself. */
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
