package io.belay.node;

import io.belay.journal.ReadPermission;
import io.belay.node.status.StatusFileMapper;
import io.belay.support.api.Internal;
import io.belay.transport.SharedFile;
import io.belay.wire.MarketId;
import org.agrona.IoUtil;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.io.File;
import java.nio.MappedByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

import static io.belay.node.MarketTableLayout.FIELDS;
import static io.belay.node.MarketTableLayout.HEADER_LENGTH;
import static io.belay.node.MarketTableLayout.SLOT_FIELDS;

/**
 * Publishes the status of a node's markets to other processes, in a memory-mapped file in the media driver's directory.
 * {@link MarketTableLayout} has the format.
 * <p>
 * Released readers expect rows without gaps, whose names never change, but they map the file again for each read. The table
 * therefore only appends to a file. To grow, to reuse the space of removed rows, or to change the nodes, it writes a new file and
 * renames it. Its methods are thread-safe, may block on that, and throw {@link NodeRefusedException} if there is no space.
 * <p>
 * Aeron counters are unsuitable, because a driver has only 8,192 of them and allocates each with a
 * round trip: a thousand markets would exhaust them and take twenty seconds to start. The file is not in the node directory,
 * because a write there could block while the journal fsyncs the same disk.
 */
@Internal
public final class MarketTable
{
    /** The values of {@link MarketField#FOLLOWERS} for a market that has followers. */
    public static final int HAS_FOLLOWERS = 1;
    public static final int IS_FOLLOWER = 2;
    public static final int IS_FOLLOWER_AND_STANDBY_RESPONDS = 3;
    /** The state code of a standby whose replication session is open, but which is not yet following the owner. */
    public static final int STANDBY_OPENED = 1;
    /** The code of a derived field. Its offset lies beyond the end of the table, so an attempt to set the field fails. */
    public static final int DERIVED = Integer.MAX_VALUE / Long.BYTES;
    /** The flags in {@link MarketField#LIST_STATE}. */
    public static final int CLOSED = 1;
    public static final int CONFLICTING = 2;
    public static final int JUST_CREATED = 4;

    private static final int ROWS_MIN = 16;

    private final File file;
    private final long instance;
    private final int capacity;
    private final Set<Row> rows = new LinkedHashSet<>();
    /** The most followers that any row has had. */
    private final AtomicInteger followersMax = new AtomicInteger();
    private final UnsafeBuffer report = new UnsafeBuffer(new byte[0]);
    private Map<Integer, String> names;
    private Map<Integer, String> sites;
    private int slots;
    private int nameLengthMax;
    private UnsafeBuffer buffer;
    /** The number of rows for which the file has space, and the number that it has, including removed ones. */
    private int room;
    private int used;

    /**
     * The contents of the table, as read by another process.
     *
     * @param markets   the markets, sorted by name.
     * @param names     the names of nodes and coordinators by id; see {@link #create}.
     * @param sequences the sequence of each row by market name, which increases with each update; empty if the table has no
     *                  shadows.
     */
    public record Contents(List<NodeStatus.Market> markets, Map<Integer, String> names, Map<String, Long> sequences)
    {
        public static final Contents EMPTY = new Contents(List.of(), Map.of(), Map.of());

        /** Returns whether there was a table. It may have no markets, but then it still names its node. */
        public boolean exists()
        {
            return !markets.isEmpty() || !names.isEmpty();
        }
    }

    /** The row of one market. Only one thread at a time may write to it. */
    public final class Row
    {
        /** Guards the row's location. Only the table waits for it. */
        private final Lock lock = new ReentrantLock();
        private final long marketId;
        private final byte[] name;
        private long[] values = new long[FIELDS + slots * SLOT_FIELDS];
        private int length = FIELDS;
        /** Null once the row is removed. */
        private UnsafeBuffer mapping;
        private int index;

        private Row(final long marketId, final String name)
        {
            this.marketId = marketId;
            this.name = name.getBytes(StandardCharsets.UTF_8);
        }

        /** Sets a value, which readers see after the next {@link #publish}. */
        public void set(final MarketField field, final long value)
        {
            values[field.code] = value;
        }

        /** Removes the followers, like {@link #set}. */
        public void clearFollowers()
        {
            length = FIELDS;
        }

        /** Adds a follower, like {@link #set}. The values are those of {@link MarketFollower}. */
        public void addFollower(
            final int nodeId,
            final MarketFollower.State state,
            final long txid,
            final long lag,
            final long lagNs,
            final long silentNs)
        {
            if (length == values.length) // A reload has added a node.
            {
                values = Arrays.copyOf(values, length + SLOT_FIELDS);
            }
            values[length++] = nodeId;
            values[length++] = state.code;
            values[length++] = txid;
            values[length++] = lag;
            values[length++] = lagNs;
            values[length++] = silentNs;
            followersMax.accumulateAndGet((length - FIELDS) / SLOT_FIELDS, Math::max);
        }

        /**
         * Publishes the values atomically. The first call makes the row visible. Never blocks: if the row is just being moved to
         * a new file, the next call publishes them.
         */
        public void publish()
        {
            if (lock.tryLock())
            {
                try
                {
                    if (null != mapping)
                    {
                        MarketTableLayout.publish(mapping, index, values, length);
                    }
                }
                finally
                {
                    lock.unlock();
                }
            }
        }

        private void moveTo(final UnsafeBuffer target, final int targetIndex)
        {
            lock.lock();
            try
            {
                if (null != mapping && null != target)
                {
                    MarketTableLayout.move(mapping, index, target, targetIndex);
                }
                mapping = target;
                index = targetIndex;
            }
            finally
            {
                lock.unlock();
            }
        }
    }

    /** The garbage collector unmaps the last file, because an agent may publish for as long as it has a row. */
    private MarketTable(final File file, final long instance, final int capacity)
    {
        this.file = file;
        this.instance = instance;
        this.capacity = capacity;
    }

    /** Decodes the state in a follower slot. */
    public static MarketFollower.State followerState(final long code)
    {
        return MarketFollower.State.of(code);
    }

    private static File file(final String aeronDirectory, final int nodeId)
    {
        return new File(aeronDirectory, "belay-node-" + nodeId + ".markets");
    }

    /**
     * Creates an empty table, replacing the table of an earlier run.
     *
     * @param names  the names of the markets that may be added.
     * @param peerNames the names of the nodes by id, and of the coordinators by -1, -2 and so on.
     */
    public static MarketTable create(
        final String aeronDirectory,
        final int nodeId,
        final long instance,
        final List<String> names,
        final Map<Integer, String> peerNames)
    {
        return create(aeronDirectory, nodeId, instance, names.size(), peerNames, Map.of());
    }

    /**
     * Creates an empty table, in which each row has a follower slot for each node.
     *
     * @param capacity the most markets at a time. The size of the file depends only on those that are added.
     */
    public static MarketTable create(
        final String aeronDirectory,
        final int nodeId,
        final long instance,
        final int capacity,
        final Map<Integer, String> peerNames,
        final Map<Integer, String> sites)
    {
        final MarketTable table = new MarketTable(file(aeronDirectory, nodeId), instance, capacity);
        table.setNodes(peerNames, sites);

        return table;
    }

    /** Replaces the names and the sites. Call this before a new node becomes a follower. */
    public synchronized void setNodes(final Map<Integer, String> peerNames, final Map<Integer, String> nodeSites)
    {
        names = Map.copyOf(peerNames);
        sites = Map.copyOf(nodeSites);
        slots = Math.max(slots, (int)names.keySet().stream().filter((id) -> id > 0).count());
        replaceFile(rows.size());
    }

    /**
     * Adds the row of a market.
     *
     * @throws IllegalStateException if the table has reached its capacity.
     */
    public synchronized Row add(final long marketId, final String marketName)
    {
        reserve(1);
        final Row row = new Row(marketId, marketName);
        nameLengthMax = Math.max(nameLengthMax, row.name.length);
        MarketTableLayout.hide(buffer, used);
        MarketTableLayout.append(buffer, used, marketId, row.name);
        row.moveTo(buffer, used++);
        rows.add(row);

        return row;
    }

    /** Makes sure that the given number of calls of {@link #add} succeed, if they follow directly. */
    public synchronized void reserve(final int count)
    {
        if (rows.size() + count > capacity)
        {
            throw new IllegalStateException("a node cannot have more than " + capacity + " markets; see belay.markets.max");
        }
        if (used + count > room)
        {
            replaceFile(rows.size() + count);
        }
    }

    /** Removes a row, whose later updates are ignored. Released tools show it without a role until {@link #compact}. */
    public synchronized void remove(final Row row)
    {
        if (rows.remove(row))
        {
            row.moveTo(null, row.index);
            MarketTableLayout.hide(buffer, row.index);
        }
    }

    /** Frees the space of the removed rows, if there are any. This copies all other rows, so call it once after a batch. */
    public synchronized void compact()
    {
        if (used > rows.size())
        {
            replaceFile(rows.size());
        }
    }

    private void replaceFile(final int count)
    {
        final int nextRoom = Math.min(capacity, Math.max(ROWS_MIN, count + count / 2));
        final MarketTableLayout layout = new MarketTableLayout(nextRoom, slots, MarketId.NAME_LENGTH_MAX, names, sites);
        final File nextFile = new File(file + ".next");
        UnsafeBuffer unused = null;
        try
        {
            final UnsafeBuffer next = new UnsafeBuffer(StatusFileMapper.create(nextFile, layout.length(true)));
            unused = next;
            layout.format(next, instance, true);
            final int[] indexes = rows.stream().mapToInt((row) -> row.index).toArray();
            int index = 0;
            for (final Row row : rows)
            {
                MarketTableLayout.append(next, index, row.marketId, row.name);
                row.moveTo(next, index++);
            }

            if (!nextFile.renameTo(file))
            {
                rows.forEach((row) -> row.moveTo(buffer, indexes[row.index]));
                throw new NodeRefusedException(
                    NodeFailure.Kind.NOT_USABLE, file + " cannot be replaced. Check the permissions", null);
            }
            unused = buffer;
            buffer = next;
            room = nextRoom;
            used = index;
        }
        finally
        {
            IoUtil.delete(nextFile, true);
            if (null != unused)
            {
                IoUtil.unmap(unused.byteBuffer());
            }
        }
    }

    /**
     * Reads the table of one run of a node. The result is empty if the file is missing, or is from another run or format version.
     */
    public static Contents read(final String aeronDirectory, final int nodeId, final long instance)
    {
        final MappedByteBuffer mapping = SharedFile.map(file(aeronDirectory, nodeId).toPath(), HEADER_LENGTH);
        if (null == mapping)
        {
            ReadPermission.require(file(aeronDirectory, nodeId).toPath()); // An unreadable table is not an empty one.

            return Contents.EMPTY;
        }

        try
        {
            final UnsafeBuffer buffer = new UnsafeBuffer(mapping);

            return MarketTableLayout.isOf(buffer, instance) ? MarketTableLayout.contents(buffer) : Contents.EMPTY;
        }
        finally
        {
            IoUtil.unmap(mapping);
        }
    }

    /** Copies a consistent version of each visible row, without the shadows, and returns the length in bytes. */
    public synchronized int copyTo(final MutableDirectBuffer target, final int offset)
    {
        final MarketTableLayout layout = new MarketTableLayout(rows.size(), followersMax.get(), nameLengthMax, names, sites);
        final int length = layout.length(false);
        if (report.capacity() < length)
        {
            report.wrap(new byte[length + length / 2]);
        }
        report.setMemory(0, length, (byte)0);
        layout.format(report, instance, false);
        int index = 0;
        for (final Row row : rows)
        {
            if (MarketTableLayout.copyRow(buffer, row.index, report, index))
            {
                MarketTableLayout.append(report, index++, row.marketId, row.name);
            }
        }
        target.putBytes(offset, report, 0, length);

        return length;
    }

    /**
     * Decodes the output of {@link #copyTo}.
     *
     * @throws IllegalArgumentException if the header is invalid.
     * @throws IndexOutOfBoundsException if the table is truncated or malformed.
     */
    public static Contents decode(final byte[] bytes)
    {
        final UnsafeBuffer buffer = new UnsafeBuffer(bytes);
        if (!MarketTableLayout.isValid(buffer))
        {
            throw new IllegalArgumentException("the data is not a valid market table");
        }

        return MarketTableLayout.contents(buffer);
    }
}
