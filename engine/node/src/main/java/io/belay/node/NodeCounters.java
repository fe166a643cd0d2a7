package io.belay.node;

import java.nio.charset.StandardCharsets;

import io.aeron.Aeron;
import io.aeron.Counter;
import io.belay.node.MetricDefinition.Unit;
import io.belay.support.api.PublicApi;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * Creates and decodes the Aeron counters that publish a node's status. The status of its markets is in the {@link MarketTable}.
 * <p>
 * A counter's key consists of: int32 node id, int32 field code, int64 instance (a random id of this run of the node), and the
 * int32 length and UTF-8 bytes of the node's name. All values are little-endian.
 */
@PublicApi
public final class NodeCounters
{
    /** The type id of these counters. Clients discover a node through a different counter, with the type id 7400. */
    public static final int NODE_TYPE_ID = 7402;

    private final Aeron aeron;
    private final int nodeId;
    private final String nodeName;
    private final long instance;

    /**
     * The status fields of a node, in the order in which they appear in JSON output. Read them with {@link NodeStatus#value}.
     * Released codes never change. The text output and {@code --watch} automatically show, by name, each field that is declared
     * after {@link #COORDINATORS_AWAY}.
     */
    public enum NodeField
    {
        JOURNAL_SEQUENCE(0, "journal-sequence", "journal.sequence", Unit.TOTAL, "entries appended to the journal"),
        JOURNAL_DURABLE_SEQUENCE(
            1, "journal-durable-sequence", "journal.durableSequence", Unit.TOTAL, "entries fsynced by the journal"),
        JOURNAL_FAILED(2, "journal-failed", "journal.failed", Unit.FLAG, "1 if the journal has failed"),
        JOURNAL_WAITS(22, "journal-waits-for-disk", "journal.waitsForDisk", Unit.FLAG,
            "1 if the journal is waiting for its disk, which is full or fails to create a file"),
        JOURNAL_BYTES(15, "journal-bytes", "journal.bytes", Unit.TOTAL, "bytes of the entries appended to the journal"),
        FORCES(16, "forces", "journal.forces", Unit.TOTAL, "fsyncs of the journal"),
        FORCE_P50_NS(17, "force-p50-ns", "journal.forceP50Ns", Unit.NS, "median fsync duration in the last second"),
        FORCE_P99_NS(18, "force-p99-ns", "journal.forceP99Ns", Unit.NS,
            "99th percentile of the fsync duration in the last second"),
        FORCE_MAX_NS(19, "force-max-ns", "journal.forceMaxNs", Unit.NS, "maximum fsync duration in the last second"),
        CLIENTS(3, "clients", "clients", Unit.COUNT, "connected clients"),
        APPENDS_REFUSED(4, "appends-refused", "refusedTries", Unit.TOTAL, "appends refused, counting every attempt"),
        DEFECTS(5, "messages-unreadable", "unreadable", Unit.TOTAL, "malformed messages received"),
        APPENDS(8, "appends", "appends", Unit.TOTAL, "appends to which this node has assigned a txid"),
        ACKS(9, "acks", "acks", Unit.TOTAL, "appends with the outcome DURABLE"),
        UNKNOWN(10, "appends-unknown", "unknown", Unit.TOTAL, "appends with the outcome UNKNOWN"),
        ACK_P50_NS(11, "ack-p50-ns", "ackP50Ns", Unit.NS, "median acknowledgement latency at the owner in the last second"),
        ACK_P99_NS(12, "ack-p99-ns", "ackP99Ns", Unit.NS, "99th percentile of the acknowledgement latency in the last second"),
        ACK_P999_NS(13, "ack-p999-ns", "ackP999Ns", Unit.NS,
            "99.9th percentile of the acknowledgement latency in the last second"),
        ACK_MAX_NS(14, "ack-max-ns", "ackMaxNs", Unit.NS, "maximum acknowledgement latency in the last second"),
        OWNER_ALLOCATED(20, "allocated-bytes-of-owner-thread", "ownerAllocatedBytes", Unit.TOTAL,
            "heap bytes allocated by the owner agent's thread; 0 if the JVM does not measure this"),
        JOURNAL_ALLOCATED(21, "allocated-bytes-of-journal-thread", "journalAllocatedBytes", Unit.TOTAL,
            "heap bytes allocated by the journal agent's thread, which is also the owner agent's with SHARED threading"),
        BACKGROUND_FORCES(160, "background-forces", "journal.backgroundForces", Unit.TOTAL,
            "fsyncs of the journal that were passed to the I/O thread because of a backlog"),
        BLOCKED_TASKS(120, "blocked-tasks", "blockedTasks", Unit.COUNT, "background tasks that are blocked"),
        JOURNAL_EXPIRED_BYTES(121, "journal-expired-bytes", "journal.expiredBytes", Unit.COUNT,
            "size of the journal files that exceed the retention limits and have not been deleted"),
        ERRORS(6, "errors", "errorCount", Unit.TOTAL, "errors observed"),
        LINK_SECRETS(26, "link-secrets", "link.secrets", Unit.COUNT,
            "number of secrets with which the media driver can decrypt datagrams"),
        LINK_TAKES_PLAIN(27, "link-takes-plain", "link.takesPlain", Unit.FLAG,
            "1 if the media driver accepts plaintext datagrams"),
        LINK_FILE_REFUSED(28, "link-file-refused", "link.fileRefused", Unit.FLAG,
            "1 if the secret file has become invalid, so that the media driver still uses its previous contents"),
        LINK_PLAIN(29, "link-refused-plain", "link.refusedPlain", Unit.TOTAL,
            "datagrams rejected because they were not encrypted"),
        LINK_FOREIGN(30, "link-refused-foreign", "link.refusedForeign", Unit.TOTAL,
            "datagrams rejected because they were encrypted with an unknown secret, or were altered"),
        LINK_REPEATED(31, "link-refused-repeated", "link.refusedRepeated", Unit.TOTAL, "datagrams rejected as replays"),
        LINK_STALE(32, "link-refused-stale", "link.refusedStale", Unit.TOTAL,
            "datagrams rejected because a new sender's clock differed by more than 5 minutes"),
        LINK_SEALED(35, "link-sealed", "link.sealedDatagrams", Unit.TOTAL, "datagrams encrypted by the media driver"),
        LINK_FORBIDDEN(70, "link-refused-forbidden", "link.refusedForbidden", Unit.TOTAL,
            "datagrams rejected because the role of their secret does not permit them"),
        LINK_FAILED_AUTHENTICATIONS(71, "link-failed-authentications", "link.failedAuthentications", Unit.TOTAL,
            "datagrams that named an accepted secret but failed authentication; also counted as foreign"),
        LINK_REKEYS(72, "link-rekeys", "link.rekeys", Unit.TOTAL, "rotations of a sending key that reached its usage limit"),
        LINK_NAKS(140, "link-naks", "link.naks", Unit.TOTAL,
            "retransmissions that the node's media drivers have requested because incoming datagrams were missing"),
        LINK_RETRANSMITS(141, "link-retransmits", "link.retransmits", Unit.TOTAL,
            "retransmissions that the node's media drivers have sent because outgoing datagrams were missing"),
        LINK_OFFLOADED(142, "link-offloaded", "link.offloaded", Unit.TOTAL,
            "datagrams that the node's media drivers have sent in batches, with UDP segmentation offload"),
        LINK_OFFLOAD_FALLBACKS(143, "link-offload-fallbacks", "link.offloadFallbacks", Unit.TOTAL,
            "times that a socket has suspended UDP segmentation offload for a minute, because batches were refused or lost"),
        SCRUBBED_BYTES(110, "scrubbed-bytes", "scrubbedBytes", Unit.TOTAL,
            "bytes of journal files and snapshots verified from the device"),
        DAMAGED_FILES(111, "damaged-files", "damagedFiles", Unit.COUNT,
            "journal files and snapshots that are known to be damaged, and have not been repaired"),
        DAMAGE_FOUND(112, "damage-found", "damageFound", Unit.TOTAL, "journal files and snapshots found to be damaged"),
        FILES_REPAIRED(113, "files-repaired", "filesRepaired", Unit.TOTAL, "damaged files that were repaired or replaced"),
        SCRUB_BACKLOG(119, "scrub-backlog", "scrubBacklogBytes", Unit.COUNT, "bytes of new sealed files not yet verified"),
        FILES_REUSED(90, "files-reused", "filesReused", Unit.TOTAL, "journal files started by overwriting a retired file"),
        FILES_FROM_POOL(91, "files-from-pool", "filesFromPool", Unit.TOTAL,
            "journal files started from the pool of zero-filled files"),
        FILES_ZERO_FILLED(92, "files-zero-filled", "filesZeroFilled", Unit.TOTAL,
            "journal files started after they were filled with zeros just ahead of the writer"),
        FILES_ALLOCATED(93, "files-allocated", "filesAllocated", Unit.TOTAL,
            "journal files started with blocks that were only allocated, which makes writes slower"),
        POOL_FILES(94, "pool-files", "poolFiles", Unit.COUNT, "zero-filled journal files that are ready in the pool"),
        /** The id of the secret that encrypts outgoing datagrams; -1 while they are sent as plaintext. */
        LINK_SEALING_ID(33, "link-sealing-id"),
        /** The code of a {@link io.belay.node.status.LinkStatus.Network}. */
        LINK_NETWORK(34, "link-network"),
        /** The code of a {@link io.belay.node.runtime.BatchStorage}. */
        BATCH_STORAGE(36, "batch-storage"),
        DATAGRAM_BYTES(130, "datagram-bytes", "datagramBytes", Unit.COUNT,
            "maximum size of the datagrams that the node sends to other nodes"),
        PATHS_DROPPING_LARGE(131, "paths-dropping-large", "pathsDroppingLarge", Unit.COUNT,
            "other nodes to which the network carries small datagrams, but not full ones"),
        PATHS_FRAGMENTING(133, "paths-fragmenting", "pathsFragmenting", Unit.COUNT,
            "other nodes during whose last path test this machine sent IP fragments"),
        PATHS_UNTESTED(132, "paths-untested", "pathsUntested", Unit.COUNT,
            "other nodes to which the path could not be tested with full datagrams, usually because they are down"),
        /** 1 if the node's configuration names a cold tier. */
        COLD_TIER(37, "cold-tier"),
        /** 1 once every market of the node has been published in the market table. */
        STARTED(7, "started"),
        /**
         * The number of the coordinator that is the leader, starting at 1; -1 if no leader responds; 0 if this is not yet known.
         */
        COORDINATOR(23, "leading-coordinator"),
        /**
         * A bit mask of the coordinators that are not participating while the others have a quorum. Bit 0 is the first
         * coordinator.
         */
        COORDINATORS_AWAY(24, "coordinators-away"),
        HELD(25, "appends-held", "held", Unit.TOTAL, "appends acknowledged early (received by both nodes, not yet fsynced)");

        public final int code;
        final String label;
        @SuppressWarnings("ImmutableEnumChecker") // The function is stateless.
        final MetricDefinition<NodeStatus> metric;

        /** Creates a field that is only an input to other values, and has no metric of its own. */
        NodeField(final int code, final String label)
        {
            this(code, label, null, null, null);
        }

        NodeField(final int code, final String label, final String name, final Unit unit, final String help)
        {
            this.code = code;
            this.label = label;
            metric = null == name ? null : new MetricDefinition<>(name, unit, help, (status) -> unit.of(status.value(this)));
        }

        /**
         * Returns the field with the given code.
         *
         * @param code the field code from a counter's key.
         * @return the field, or null if the code belongs to a newer version.
         */
        public static NodeField of(final int code)
        {
            for (final NodeField field : values())
            {
                if (field.code == code)
                {
                    return field;
                }
            }

            return null;
        }
    }

    public NodeCounters(final Aeron aeron, final int nodeId, final String nodeName, final long instance)
    {
        this.aeron = aeron;
        this.nodeId = nodeId;
        this.nodeName = nodeName;
        this.instance = instance;
    }

    public static int nodeId(final DirectBuffer key)
    {
        return key.getInt(0, LITTLE_ENDIAN);
    }

    public static int field(final DirectBuffer key)
    {
        return key.getInt(4, LITTLE_ENDIAN);
    }

    /** Returns the instance (the random id of a run of the node) from a counter's key. */
    public static long instance(final DirectBuffer key)
    {
        return key.getLong(8, LITTLE_ENDIAN);
    }

    /** Returns the node name from a counter's key. If the length is invalid, returns "?", which is not a valid node name. */
    public static String nodeName(final DirectBuffer key)
    {
        final int length = key.getInt(16, LITTLE_ENDIAN);
        if (length < 0 || length > key.capacity() - 20)
        {
            return "?";
        }

        final byte[] name = new byte[length];
        key.getBytes(20, name);

        return new String(name, StandardCharsets.UTF_8);
    }

    public Counter node(final NodeField field)
    {
        final byte[] name = nodeName.getBytes(StandardCharsets.UTF_8);
        final UnsafeBuffer key = new UnsafeBuffer(new byte[20 + name.length]);
        key.putInt(0, nodeId, LITTLE_ENDIAN);
        key.putInt(4, field.code, LITTLE_ENDIAN);
        key.putLong(8, instance, LITTLE_ENDIAN);
        key.putInt(16, name.length, LITTLE_ENDIAN);
        key.putBytes(20, name);

        return add(NODE_TYPE_ID, key, "belay-node-" + field.label + ": node=" + nodeName);
    }

    private Counter add(final int typeId, final UnsafeBuffer key, final String label)
    {
        final UnsafeBuffer text = new UnsafeBuffer(label.getBytes(StandardCharsets.US_ASCII));

        return aeron.addCounter(typeId, key, 0, key.capacity(), text, 0, text.capacity());
    }
}
