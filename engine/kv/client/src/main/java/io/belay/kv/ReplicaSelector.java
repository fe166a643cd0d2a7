package io.belay.kv;

import io.belay.kv.wire.NodeAddresses;
import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.KvAnswerDecoder;
import io.belay.sbe.kv.KvPageDecoder;
import io.belay.sbe.kv.KvRefusalDecoder;
import io.belay.sbe.kv.KvReplicaInfoDecoder;
import io.belay.sbe.kv.KvResultDecoder;
import io.belay.sbe.kv.KvShardInfoDecoder;
import io.belay.sbe.kv.KvStatisticsDecoder;
import io.belay.sbe.kv.KvStatusDecoder;
import io.belay.sbe.kv.MessageHeaderDecoder;
import io.belay.transport.MessageHandler;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tracks the replicas of one shard that a client knows and selects the one to use. It prefers the replica on the owner's node,
 * which learns of each commit first, and falls back to any replica that is ready. Replicas are probed only while the client is
 * waiting or is using a fallback. This class does not use Aeron.
 */
final class ReplicaSelector implements AutoCloseable
{
    /** How long a call waits before it probes all replicas, and the interval between further probes. */
    static final long PROBE_NS = TimeUnit.MILLISECONDS.toNanos(50);

    /** How long a timestamp received from a replica may be used as the start of a command. Compaction lags further behind. */
    private static final long FRESH_NS = TimeUnit.MILLISECONDS.toNanos(500);
    /** How long a replica that is no longer reported must be silent before it is forgotten. The report may be outdated. */
    private static final long FORGET_AFTER_NS = TimeUnit.SECONDS.toNanos(3);
    private static final int MESSAGES_MAX = 256;

    final long session;
    private final String subject;
    private final String pinned;
    private final Dialer dialer;
    private final List<StoreReplicaConnection> connections = new ArrayList<>();
    private final Set<String> configuredAddresses;
    private final MessageHandler onMessage = this::onMessage;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final KvAnswerDecoder answer = new KvAnswerDecoder();
    private final KvResultDecoder result = new KvResultDecoder();
    private final ExpandableArrayBuffer hello = new ExpandableArrayBuffer();
    /** A client that connects on another thread reads them too. */
    private volatile List<NodeAddresses> nodes = List.of();
    private Listener listener;
    private StoreReplicaConnection polled;
    private StoreReplicaConnection selected;
    private StoreReplicaConnection lastSelected;
    private long nowNs;
    private boolean hasBacklog;
    private long probedNs;
    private long timestampReceivedNs;
    private long highestTimestamp;
    private long reportedPresent;
    private int format = StoreFormat.OLDEST;
    private boolean isSharded;
    private boolean isProbeDue = true;

    /** Discovers replicas and connects to them. */
    interface Dialer
    {
        /** Returns the node names of the replicas that have been started on this machine. */
        List<String> localNodes();

        /** Returns whether the client may connect to replicas on other machines. */
        boolean isRemote();

        /** Connects to a replica, or returns null if that is not possible now. */
        StoreReplicaConnection dial(String nodeOrAddress, boolean isLocal);

        /** Describes where replicas were searched for and what was found, for an error message. */
        String describeSearch();
    }

    /** Receives the messages of replicas. */
    interface Listener
    {
        void onAnswer(KvAnswerDecoder answer, long nowNs);

        void onResult(KvResultDecoder result, long nowNs);

        void onPage(DirectBuffer buffer, int offset, int length);

        void onRefusal(KvRefusalDecoder refusal);

        /** Called when the selected replica has applied this txid and has sent all responses that it will send up to it. */
        void onApplied(long txid);
    }

    /**
     * @param subject names the store or the shard in messages.
     * @param pinned  the node of the only replica to use, or null for any.
     */
    ReplicaSelector(final String subject, final String pinned, final List<String> addresses, final Dialer dialer,
        final long session)
    {
        this.subject = subject;
        this.pinned = pinned;
        configuredAddresses = Set.copyOf(addresses);
        this.dialer = dialer;
        this.session = session;
    }

    int poll(final Listener newListener, final long timeNs)
    {
        listener = newListener;
        nowNs = timeNs;
        int count = 0;
        for (int i = 0; i < connections.size(); i++)
        {
            polled = connections.get(i);
            count += polled.responses.poll(onMessage, MESSAGES_MAX);
        }

        hasBacklog = count > 0; // A poll also ends early at the end of a term.

        select();
        if (null != selected && null == pinned && !selected.status().isOwner() && nowNs - probedNs >= FRESH_NS)
        {
            probe(nowNs);
        }

        return count;
    }

    /** Returns whether the last poll may have left messages unread. */
    boolean hasBacklog()
    {
        return hasBacklog;
    }

    /** Sends the requests for a status that are due. */
    void sendHellos()
    {
        for (int i = 0; i < connections.size(); i++)
        {
            connections.get(i).sendHelloIfDue(hello, session, connections.get(i) == selected);
        }
    }

    private boolean onMessage(final DirectBuffer buffer, final int offset, final int length, final int sourceId)
    {
        final int template = FrameEncoder.templateOf(buffer, offset, length);
        if (KvAnswerDecoder.TEMPLATE_ID == template && !isOutdated(polled))
        {
            observeTimestamp(answer.wrapAndApplyHeader(buffer, offset, header).timestamp());
            timestampReceivedNs = nowNs;
            listener.onAnswer(answer, nowNs);
        }
        else if (KvResultDecoder.TEMPLATE_ID == template)
        {
            observeTimestamp(result.wrapAndApplyHeader(buffer, offset, header).timestamp());
            timestampReceivedNs = nowNs;
            listener.onResult(result, nowNs);
        }
        else if (KvReplicaInfoDecoder.TEMPLATE_ID == template)
        {
            polled.onInfo(new KvReplicaInfoDecoder().wrapAndApplyHeader(buffer, offset, header));
        }
        else if (KvShardInfoDecoder.TEMPLATE_ID == template)
        {
            polled.onShardInfo(new KvShardInfoDecoder().wrapAndApplyHeader(buffer, offset, header));
        }
        else if (KvRefusalDecoder.TEMPLATE_ID == template)
        {
            final KvRefusalDecoder refusal = new KvRefusalDecoder().wrapAndApplyHeader(buffer, offset, header);
            observeTimestamp(refusal.timestamp());
            listener.onRefusal(refusal);
        }
        else if (KvStatisticsDecoder.TEMPLATE_ID == template)
        {
            polled.onStatistics(ReplicaStatistics.of(new KvStatisticsDecoder().wrapAndApplyHeader(buffer, offset, header)));
        }
        else if (KvPageDecoder.TEMPLATE_ID == template && !isOutdated(polled))
        {
            listener.onPage(buffer, offset, length);
        }
        else if (KvStatusDecoder.TEMPLATE_ID == template)
        {
            onStatus(new KvStatusDecoder().wrapAndApplyHeader(buffer, offset, header));
        }

        return true;
    }

    private void onStatus(final KvStatusDecoder decoder)
    {
        final CopyStatus status = CopyStatus.of(decoder);
        if (null == status)
        {
            return;
        }

        nodes = NodeAddresses.parse(decoder.nodes());
        polled.onStatus(status);
        onFormat(polled.format());
        isSharded |= polled.shardInfo().isSharded();
        if (polled == selected && status.isReady())
        {
            observeTimestamp(status.timestamp());
            reportedPresent = polled.presentTimestamp();
            timestampReceivedNs = nowNs;
            listener.onApplied(status.txid());
        }
    }

    private void select()
    {
        StoreReplicaConnection best = null != selected && isUsable(selected) ? selected : null;
        for (int i = 0; i < connections.size(); i++)
        {
            final StoreReplicaConnection connection = connections.get(i);
            best = connection != best && isUsable(connection) &&
                (null == best || connection.isBetterThan(best)) ? connection : best;
        }

        if (best != selected)
        {
            // Tell both replicas which of them sends the responses from now on.
            Stream.of(selected, best).filter(Objects::nonNull).forEach((connection) -> connection.requestStatus(nowNs));
            selected = best;
            lastSelected = null == best ? lastSelected : best;
        }
    }

    private boolean isUsable(final StoreReplicaConnection connection)
    {
        return connection.isAlive(nowNs) && connection.status().isReady() && !isOutdated(connection) &&
            (null == pinned || pinned.equals(connection.status().node()));
    }

    /** A replica of release 4599dc31 skips the frames of format 4, so its data is wrong once the store is upgraded. */
    private boolean isOutdated(final StoreReplicaConnection connection)
    {
        return isUpgraded() && !connection.hasInfo();
    }

    /** Probes all replicas, unless that was done within the last {@link #PROBE_NS}. */
    void probeIfDue(final long timeNs)
    {
        probeIfDue(timeNs, PROBE_NS);
    }

    void probeIfDue(final long timeNs, final long intervalNs)
    {
        if (isProbeDue || timeNs - probedNs >= intervalNs)
        {
            probe(timeNs);
        }
    }

    void probe(final long timeNs)
    {
        probedNs = timeNs;
        isProbeDue = false;
        final List<String> local = dialer.localNodes();
        local.forEach((node) -> dial(node, true));
        if (dialer.isRemote())
        {
            final Set<String> addresses = new TreeSet<>(configuredAddresses);
            nodes.stream().filter((node) -> !node.store().isEmpty() && !local.contains(node.node()))
                .forEach((node) -> addresses.add(node.store()));
            forgetReplacedReplicas(timeNs);
            addresses.forEach((address) -> dial(address, false));
        }

        connections.forEach((connection) -> connection.requestStatus(timeNs));
    }

    /** Closes the connections to silent remote replicas that are neither configured nor reported. */
    private void forgetReplacedReplicas(final long timeNs)
    {
        for (final Iterator<StoreReplicaConnection> all = connections.iterator(); all.hasNext(); )
        {
            final StoreReplicaConnection connection = all.next();
            if (!connection.isLocal() && connection != selected && connection.isStatusPending() &&
                !connection.isStatusExpected(timeNs, FORGET_AFTER_NS) && !isListed(connection.nodeOrAddress))
            {
                all.remove();
                connection.close();
            }
        }
    }

    /** An empty report means that the nodes are not known. */
    private boolean isListed(final String address)
    {
        return configuredAddresses.contains(address) || nodes.isEmpty() ||
            nodes.stream().anyMatch((node) -> address.equals(node.store()));
    }

    /** Restarts the timeouts of the probes that were made at one time. */
    void restartProbeTimeouts(final long fromNs, final long toNs)
    {
        for (int i = 0; i < connections.size(); i++)
        {
            connections.get(i).restartStatusTimeout(fromNs, toNs);
        }
    }

    private void dial(final String nodeOrAddress, final boolean isLocal)
    {
        final StoreReplicaConnection connection = connections.stream()
            .anyMatch((known) -> known.nodeOrAddress.equals(nodeOrAddress)) ? null : dialer.dial(nodeOrAddress, isLocal);
        if (null != connection)
        {
            connections.add(connection);
        }
    }

    /** Returns the selected replica, or null if none is ready. */
    StoreReplicaConnection selected()
    {
        return selected;
    }

    /** Returns the status of the replica that was selected last, or else of any replica, or null if none has responded. */
    CopyStatus lastStatus()
    {
        return null != lastSelected ? lastSelected.status() :
            connections.stream().map(StoreReplicaConnection::status).filter(Objects::nonNull).findFirst().orElse(null);
    }

    /** Returns whether a status is expected from a replica that has not timed out. */
    boolean isAwaitingStatus(final long timeNs)
    {
        for (int i = 0; i < connections.size(); i++)
        {
            if (connections.get(i).isStatusPending() && (null == selected || connections.get(i).isAlive(timeNs)))
            {
                return true;
            }
        }

        return false;
    }

    /** Returns whether any replica has reported that the store is sharded. */
    boolean isSharded()
    {
        return isSharded;
    }

    /** Returns whether the selected replica has reported that a change of the shards is pending. */
    boolean isChanging()
    {
        return null != selected && selected.shardInfo().isChanging();
    }

    /** Takes over the nodes that the replicas of another shard have reported. */
    void inheritNodes(final ReplicaSelector other)
    {
        nodes = other.nodes;
    }

    /** Returns whether a replica is selected and {@link #highestTimestamp} is recent enough to be the start of a command. */
    boolean isFresh(final long timeNs)
    {
        return null != selected && 0 != highestTimestamp && timeNs - timestampReceivedNs < FRESH_NS;
    }

    /** Returns the highest timestamp that this client has observed. Only an explicit read of the past may return older data. */
    long highestTimestamp()
    {
        return highestTimestamp;
    }

    /** Returns a lower bound of the next commit timestamp, which is as recent as the last response. */
    long presentTimestamp()
    {
        return Math.max(highestTimestamp, reportedPresent);
    }

    /** Returns whether any replica has reported format 4 or later. */
    boolean isUpgraded()
    {
        return format > StoreFormat.OLDEST;
    }

    void onFormat(final int reported)
    {
        format = Math.max(format, reported);
    }

    /** Returns the highest format that any replica has reported. */
    int format()
    {
        return format;
    }

    void observeTimestamp(final long timestamp)
    {
        highestTimestamp = Math.max(highestTimestamp, timestamp);
    }

    List<NodeAddresses> nodes()
    {
        return nodes;
    }

    List<StoreReplicaConnection> connections()
    {
        return connections;
    }

    String describeUnavailability(final long timeNs)
    {
        final String waiting = connections.stream().filter((connection) -> connection.isAlive(timeNs))
            .map((connection) -> "the replica at node '" + connection.status().node() + "' " + describeState(connection))
            .collect(Collectors.joining("; "));
        final String where = subject + (null == pinned ? "" : " at node '" + pinned + "'");
        final String hint = connections.stream().anyMatch((each) -> each.shardInfo().isAbsent()) ? hintForAbsentShard() : "";

        return waiting.isEmpty() ? "no replica of " + where + " responds" + dialer.describeSearch() :
            "no usable replica of " + where + ": " + describeSilent(timeNs) + waiting + hint;
    }

    private String hintForAbsentShard()
    {
        if (!dialer.isRemote())
        {
            return ". If it is on other machines, allow the client to connect to them (remote), and set belay.node.NAME.kv and " +
                "belay.node.NAME.clients on all nodes";
        }

        return nodes.stream().allMatch((node) -> !node.store().isEmpty()) ? "" :
            ". If it is on other machines, set belay.node.NAME.kv for all nodes, and restart 'belay kv serve' on every machine";
    }

    /** Names the replicas that do not respond, if another one has reported that it does not store the shard. */
    private String describeSilent(final long timeNs)
    {
        // A node on the client's machine may be known under its name and under its address.
        final List<String> alive = connections.stream().filter((each) -> each.isAlive(timeNs)).map(this::nameOf).toList();
        final String silent = connections.stream().map(this::nameOf).filter((name) -> !alive.contains(name)).distinct()
            .collect(Collectors.joining(", "));

        return silent.isEmpty() || connections.stream().noneMatch((each) -> each.shardInfo().isAbsent()) ? "" :
            "'belay kv serve' does not respond at " + silent + "; ";
    }

    /** Returns the name of a replica's node, or its address if that is not known. */
    String nameOf(final StoreReplicaConnection replica)
    {
        return null != replica.status() ? replica.status().node() : nodes.stream()
            .filter((node) -> replica.nodeOrAddress.equals(node.store())).map(NodeAddresses::node).findFirst()
            .orElse(replica.nodeOrAddress);
    }

    /** Returns whether a replica serves the shard, or has reported that its node owns the market and that this is empty. */
    boolean isServedOrEmpty()
    {
        return connections.stream().anyMatch((replica) -> !replica.isStatusPending() && null != replica.status() &&
            (replica == selected || (replica.status().isOwner() && replica.shardInfo().isAbsent())));
    }

    private String describeState(final StoreReplicaConnection connection)
    {
        return isOutdated(connection) ? "runs a version that does not support the store's format: install this version there" :
            connection.status().isReady() ? "is ready" : connection.status().trouble();
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(connections);
    }
}
