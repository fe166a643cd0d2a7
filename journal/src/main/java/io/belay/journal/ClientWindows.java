package io.belay.journal;

import io.belay.support.api.PublicApi;
import io.belay.wire.Entry;
import io.belay.wire.Epoch;
import io.belay.wire.FrameBatch;
import org.agrona.collections.Long2ObjectHashMap;

import java.util.Arrays;
import java.util.Comparator;
import java.util.function.Consumer;

/**
 * The deduplication table of one market, which makes retried appends idempotent. For each client it records the client sequences
 * of the most recent frames, and the client's incarnation. Not thread-safe, even for lookups.
 * <p>
 * The table depends only on the market's entries and their order, so both replicas, a restarted node and a promoted standby give
 * the same results. It never reports an append as new if the append may be in the live history. Results are exact within the
 * following limits, which are the same on every node:
 * <ul>
 * <li>The last {@link #WINDOW} frames of each client. A sequence that is not among them, and is not higher than the sequences of
 *     all older frames, is {@link Remembered#TOO_OLD}.</li>
 * <li>The {@link #CLIENTS_MAX} most recently active clients. Once a client has been evicted, appends of unknown clients are
 *     {@link Remembered#FORGOTTEN}.</li>
 * <li>{@link #FRAMES_MAX} frames in total, enough for the full windows of 16 clients; the oldest frames are evicted first. In
 *     addition, at most {@link #WINDOW} frames of a client may be superseded at once. If either of these two limits is exceeded,
 *     one replica may report an append as too old while another still finds it.</li>
 * </ul>
 * <p>
 * An owner that allows more appends in flight than the default raises the first and the last limit with an entry in the log.
 * <p>
 * By default the table stores up to twice the window, at 4 to 12 bytes per frame, which is 16 to 48 KiB per client. Once a
 * client's window has reached its final size, adding a frame does not allocate.
 */
@PublicApi
public final class ClientWindows
{
    /** The least number of frames per client that are deduplicated: twice the default limit on a client's appends in flight. */
    public static final int WINDOW = 2_048;

    /** The maximum number of clients per market. Beyond it, the least recently active client is evicted. */
    public static final int CLIENTS_MAX = 1_024;

    /** The maximum number of frames stored per market, across all clients, unless an owner has raised it. */
    public static final int FRAMES_MAX = 65_536;

    private final Long2ObjectHashMap<ClientWindow> clients = new Long2ObjectHashMap<>();
    private final EpochRuns epochs = new EpochRuns();
    /** Null until the market reaches its maximum number of frames. */
    private OldestFrameHeap oldestFrameHeap;
    /** The last epoch in {@link #epochs}, or {@link Epoch#NONE} if unknown. Saves two cache misses per frame. */
    private long lastEpoch = Epoch.NONE;
    private DeduplicationLimits limits = DeduplicationLimits.DEFAULT;
    private ClientWindow cachedClient;
    private int frames;
    private boolean isForgetful;
    private long forgottenIncarnation;
    private long foundTxid;
    private long foundEpoch;
    private long foundIncarnation;
    private int foundCrc;

    /** Creates an empty table, for a market to which no client has appended. */
    public ClientWindows()
    {
    }

    /**
     * Creates an empty table for a market whose entries are partly unknown, so that an unknown client may have appended before.
     *
     * @param highestIncarnation the highest incarnation that such a client may have.
     * @return a table for which {@link #isForgetful()} is true.
     */
    public static ClientWindows forgetful(final long highestIncarnation)
    {
        final ClientWindows windows = new ClientWindows();
        windows.isForgetful = true;
        windows.forgottenIncarnation = highestIncarnation;

        return windows;
    }

    /**
     * Records the market's next frame.
     *
     * @param clientId       the client that appended the frame.
     * @param clientSequence the number that the client assigned to the append.
     * @param txid           the frame's txid, which must be greater than that of every earlier frame.
     * @param epoch          the epoch in which the frame was written.
     * @param payloadCrc     the CRC32C of the payload only.
     */
    public void onFrame(
        final long clientId,
        final long clientSequence,
        final long txid,
        final long epoch,
        final int payloadCrc)
    {
        final ClientWindow client = clientOf(clientId, !isForgetful);
        frames -= client.makeRoom(1, clientSequence, limits);
        evictDownTo(limits.framesMax() - 1);
        client.add(clientSequence, txid, payloadCrc);
        onAdded(client, 1, txid, epoch);
    }

    /** Records the frames of a batch, with the same result as calling {@link #onFrame} for each. */
    void onBatch(final FrameBatch batch)
    {
        final long firstSequence = Entry.secondWord(batch.buffer(), batch.offset());
        final long firstTxid = Entry.txid(batch.buffer(), batch.offset());
        final long epoch = Entry.epoch(batch.buffer(), batch.offset());
        final int count = batch.count();
        final ClientWindow client = clientOf(Entry.firstWord(batch.buffer(), batch.offset()), !isForgetful);

        final boolean mayEvict = frames + Math.min(count, limits.clientFramesMax() - client.size()) > limits.framesMax();
        final boolean isAscending = firstSequence > client.highestSequence() && firstSequence <= Long.MAX_VALUE - count;
        if (isAscending && !mayEvict && count <= ClientWindow.CAPACITY)
        {
            frames -= client.makeRoom(count, firstSequence + count - 1, limits);
            client.addAll(firstSequence, firstTxid, batch);
            onAdded(client, count, firstTxid, epoch);
            return;
        }

        batch.rewind();
        while (batch.next())
        {
            onFrame(client.clientId(), firstSequence + batch.index(), firstTxid + batch.index(), epoch, batch.payloadCrc());
        }
    }

    private void onAdded(final ClientWindow client, final int count, final long firstTxid, final long epoch)
    {
        frames += count;
        if (epoch != lastEpoch || Epoch.NONE == epoch)
        {
            epochs.add(firstTxid, epoch);
            lastEpoch = epoch;
        }

        if (null != oldestFrameHeap)
        {
            oldestFrameHeap.onFrames(client);
        }
    }

    /** Evicts the market's oldest frames until at most the given number remain. */
    void evictDownTo(final int frameCount)
    {
        for (; frames > frameCount; frames--)
        {
            if (null == oldestFrameHeap)
            {
                oldestFrameHeap = new OldestFrameHeap(clients.values());
            }

            oldestFrameHeap.oldest().evictOldest();
        }
    }

    DeduplicationLimits limits()
    {
        return limits;
    }

    /** Sets limits that are at least the current ones. */
    void enlarge(final DeduplicationLimits larger)
    {
        limits = larger;
    }

    /** Returns whether the frames fit into a table with the default limits. */
    boolean fitsDefaultLimits()
    {
        boolean fits = frames <= FRAMES_MAX;
        for (final ClientWindow client : clients.values())
        {
            fits &= client.size() <= ClientWindow.CAPACITY;
        }

        return fits;
    }

    /** Returns a copy with the default limits, without the oldest frames that exceed them. */
    ClientWindows copyWithDefaultLimits()
    {
        final ClientWindows copy = copy();
        copy.limits = DeduplicationLimits.DEFAULT;
        for (final ClientWindow client : copy.clients.values())
        {
            copy.frames -= client.makeRoom(0, 0, copy.limits);
        }
        copy.evictDownTo(FRAMES_MAX);

        return copy;
    }

    /**
     * Records that a client has started an incarnation. A client that is not in the table is treated as having no earlier frames;
     * the owner that writes the ClientSession entry is responsible for checking that.
     *
     * @param clientId    the client.
     * @param incarnation the number of the new incarnation.
     * @param position    the position of the ClientSession entry.
     * @param txid        the txid of the last frame before that entry.
     */
    public void onSession(final long clientId, final long incarnation, final long position, final long txid)
    {
        clientOf(clientId, true).beginIncarnation(incarnation, position, txid);
    }

    private ClientWindow clientOf(final long clientId, final boolean isCompleteIfNew)
    {
        if (null != cachedClient && cachedClient.clientId() == clientId)
        {
            return cachedClient;
        }

        cachedClient = clients.get(clientId);
        if (null == cachedClient)
        {
            if (CLIENTS_MAX == clients.size())
            {
                evictLeastRecentClient();
            }

            cachedClient = new ClientWindow(clientId, isCompleteIfNew);
            clients.put(clientId, cachedClient);
        }

        return cachedClient;
    }

    private void evictLeastRecentClient()
    {
        ClientWindow leastRecent = null;
        for (final ClientWindow client : clients.values())
        {
            if (null == leastRecent || client.lastTxid() < leastRecent.lastTxid() ||
                (client.lastTxid() == leastRecent.lastTxid() && client.clientId() < leastRecent.clientId()))
            {
                leastRecent = client;
            }
        }

        if (null != leastRecent)
        {
            clients.remove(leastRecent.clientId());
            frames -= leastRecent.size();
            forgottenIncarnation = Math.max(forgottenIncarnation, leastRecent.incarnation());
            oldestFrameHeap = null;
            isForgetful = true;
        }
    }

    /** Adds a decoded client window, replacing any window of the same client. */
    void restore(final ClientWindow client)
    {
        final ClientWindow previous = clients.put(client.clientId(), client);
        frames += client.size() - (null == previous ? 0 : previous.size());
    }

    /**
     * Removes the frames and incarnations of a superseded tail of the log.
     *
     * @param position the first superseded position.
     * @param txid     the first superseded txid.
     */
    public void supersedeFrom(final long position, final long txid)
    {
        frames = 0;
        cachedClient = null;
        oldestFrameHeap = null;
        lastEpoch = Epoch.NONE;
        epochs.truncateFrom(txid);
        for (final ClientWindow client : clients.values())
        {
            client.supersedeFrom(position, txid);
            frames += client.size();
        }

        clients.values().removeIf(ClientWindow::isEmpty);
    }

    /**
     * Looks up an append. Does not allocate.
     *
     * @param clientId       the client that sent the append.
     * @param clientSequence the number that the client assigned to the append.
     * @return the result. After {@link Remembered#KNOWN}, {@link #foundTxid()} and the other {@code found} methods describe the
     *         frame, until the next successful lookup.
     */
    public Remembered find(final long clientId, final long clientSequence)
    {
        final ClientWindow client = client(clientId);
        if (null == client)
        {
            return isForgetful ? Remembered.FORGOTTEN : classifyUnknownClient(clientSequence);
        }

        final int index = client.indexOf(clientSequence, limits);
        if (index < 0)
        {
            return client.classifyAbsent(clientSequence, limits);
        }

        foundTxid = client.txid(index);
        foundEpoch = epochs.epochOf(foundTxid);
        foundIncarnation = client.incarnationOf(foundTxid);
        foundCrc = client.crc(index);

        return Remembered.KNOWN;
    }

    /** Classifies an append of a client that has never appended. Client sequences start at 1. */
    private static Remembered classifyUnknownClient(final long clientSequence)
    {
        return clientSequence > 0 ? Remembered.NEW : Remembered.TOO_OLD;
    }

    /**
     * Returns the txid of the frame that {@link #find} last found.
     */
    public long foundTxid()
    {
        return foundTxid;
    }

    /**
     * Returns the epoch of the frame that {@link #find} last found.
     */
    public long foundEpoch()
    {
        return foundEpoch;
    }

    /**
     * Returns the client incarnation that appended the frame that {@link #find} last found. An incarnation's entry precedes all
     * its frames in the log, and follows the frames of earlier incarnations.
     *
     * @return the incarnation, or 0 if the client had none or the table no longer contains it.
     */
    public long foundIncarnation()
    {
        return foundIncarnation;
    }

    /**
     * Returns the CRC32C of the payload of the frame that {@link #find} last found.
     */
    public int foundCrc()
    {
        return foundCrc;
    }

    /**
     * Returns whether the table contains a client.
     *
     * @param clientId the client.
     * @return false if the client has never appeared or has been evicted.
     */
    public boolean isKnown(final long clientId)
    {
        return clients.containsKey(clientId);
    }

    /**
     * Returns the highest client sequence that a client is known to have in the live history.
     *
     * @param clientId the client.
     * @return the sequence, or 0 if none is known.
     */
    public long lastSequence(final long clientId)
    {
        final ClientWindow client = client(clientId);

        return null == client ? 0 : client.highestSequence();
    }

    /**
     * Returns a client's latest incarnation. Does not allocate.
     *
     * @param clientId the client.
     * @return the incarnation, or 0 if none is known.
     */
    public long incarnation(final long clientId)
    {
        final ClientWindow client = client(clientId);

        return null == client ? 0 : client.incarnation();
    }

    /**
     * Returns the number for a client's next incarnation. The number also exceeds the incarnations of all evicted clients,
     * because this client may be one of them, and appends of its earlier incarnations must remain distinguishable.
     *
     * @param clientId the client.
     * @return the incarnation, at least 1.
     */
    public long nextIncarnation(final long clientId)
    {
        return Math.max(incarnation(clientId), forgottenIncarnation) + 1;
    }

    /**
     * Returns whether the table is incomplete, so that a client that it does not contain may have appended before.
     */
    public boolean isForgetful()
    {
        return isForgetful;
    }

    /**
     * Returns the number of clients in the table.
     */
    public int clientCount()
    {
        return clients.size();
    }

    /**
     * Returns the number of frames stored, across all clients.
     */
    public int frameCount()
    {
        return frames;
    }

    long forgottenIncarnation()
    {
        return forgottenIncarnation;
    }

    /** Returns whether the table is equivalent to a new, empty one, and so does not need to be persisted. */
    public boolean isBlank()
    {
        return clients.isEmpty() && !isForgetful && 0 == forgottenIncarnation && !limits.isEnlarged();
    }

    EpochRuns epochs()
    {
        return epochs;
    }

    /** Returns the client's window, or null if the table does not contain the client. */
    ClientWindow client(final long clientId)
    {
        return null != cachedClient && cachedClient.clientId() == clientId ? cachedClient : clients.get(clientId);
    }

    /** Writes the {@link #clientCount()} client ids in ascending order. */
    void sortedIds(final long[] ids)
    {
        int count = 0;
        for (final ClientWindow client : clients.values())
        {
            ids[count++] = client.clientId();
        }

        Arrays.sort(ids, 0, count);
    }

    /** Returns the windows of all clients, sorted by client id. */
    ClientWindow[] clientsInOrder()
    {
        final ClientWindow[] all = clients.values().toArray(new ClientWindow[0]);
        Arrays.sort(all, Comparator.comparingLong(ClientWindow::clientId));

        return all;
    }

    /** Returns the txid of the oldest stored frame, or 0 if there is none. */
    long oldestTxid()
    {
        long oldest = 0;
        for (final ClientWindow client : clients.values())
        {
            if (client.size() > 0 && (0 == oldest || client.oldestTxid() < oldest))
            {
                oldest = client.oldestTxid();
            }
        }

        return oldest;
    }

    /**
     * Returns a deep copy.
     *
     * @return an independent table that gives the same results, also after both have received the same further entries.
     */
    public ClientWindows copy()
    {
        final ClientWindows copy = new ClientWindows();
        copy.epochs.copyFrom(epochs);
        copy.limits = limits;
        copy.frames = frames;
        copy.isForgetful = isForgetful;
        copy.forgottenIncarnation = forgottenIncarnation;
        for (final ClientWindow client : clients.values())
        {
            copy.clients.put(client.clientId(), client.copy());
        }

        return copy;
    }

    /** See {@link HeapLayout}. */
    void listHotObjects(final Consumer<Object> list)
    {
        list.accept(this);
        if (null != cachedClient)
        {
            cachedClient.listHotObjects(list);
        }
    }
}
