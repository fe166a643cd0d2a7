package io.belay.journal;

import io.belay.sbe.wal.EpochStartDecoder;
import io.belay.sbe.wal.MessageHeaderDecoder;
import io.belay.support.api.PublicApi;
import io.belay.wire.Crc32c;
import io.belay.wire.Entry;
import io.belay.wire.Epoch;
import io.belay.wire.FrameBatch;
import org.agrona.DirectBuffer;

import java.nio.ByteOrder;
import java.util.function.Consumer;

/**
 * The state of one market that is derived from the journal: its last position, txid and timestamp, its epoch chain and its
 * deduplication table. Not thread-safe.
 * <p>
 * The state depends only on the market's entries and their order. A Superseded entry rolls the state back, so that it reflects
 * the live history. Only the highest epoch, the highest timestamp, the clock ceiling and the size of the deduplication table are
 * never rolled back.
 */
@PublicApi
public final class MarketHistory
{
    private final long marketId;
    private final EpochChain chain = new EpochChain();
    private final DeferredFrames deferred = new DeferredFrames();
    /** Does not include the deferred frames; use {@link #currentClients()}. */
    private ClientWindows clients = new ClientWindows();
    private boolean hasDeferred;
    private boolean isTableShared;
    private Crc32c crc;
    private long lastPosition;
    private long lastTxid;
    private long lastEpoch = Epoch.NONE;
    private long highestEpoch = Epoch.NONE;
    private long lastHlc;
    private long committedTxid;
    private long ceilingMs;

    /**
     * Creates an empty history.
     *
     * @param marketId the market.
     */
    public MarketHistory(final long marketId)
    {
        this(marketId, null);
    }

    /** Creates an empty history that shares a checksum calculator with other histories on the same thread. */
    MarketHistory(final long marketId, final Crc32c crc)
    {
        this.marketId = marketId;
        this.crc = crc;
    }

    /**
     * Applies the market's next entry.
     *
     * @param templateId the SBE template id of the entry.
     * @param buffer     contains the entry; no reference to it is kept.
     * @param offset     the offset of the entry in the buffer.
     */
    public void onEntry(final int templateId, final DirectBuffer buffer, final int offset)
    {
        highestEpoch = Math.max(highestEpoch, Entry.epoch(buffer, offset));
        if (Entry.SUPERSEDED == templateId)
        {
            supersedeFrom(Entry.position(buffer, offset), Entry.txid(buffer, offset));

            return;
        }

        if (Entry.HISTORY_BASE == templateId)
        {
            onBase(buffer, offset);

            return;
        }

        lastPosition = Entry.position(buffer, offset);
        lastEpoch = Entry.epoch(buffer, offset);
        lastHlc = Math.max(lastHlc, Entry.hlc(buffer, offset));
        committedTxid = Math.max(committedTxid, Entry.committedTxid(buffer, offset));

        switch (templateId)
        {
            case Entry.WAL_FRAME -> onFrame(buffer, offset);
            case Entry.EPOCH_START -> onEpochStart(buffer, offset);
            case Entry.EPOCH_ESTABLISHED -> chain.establish(lastEpoch);
            case Entry.CEILING_LEASE -> onCeilingLease(Entry.firstWord(buffer, offset), Entry.secondWord(buffer, offset));
            case Entry.CLIENT_SESSION -> currentClients().onSession(
                Entry.firstWord(buffer, offset), Entry.secondWord(buffer, offset), lastPosition,
                Entry.txid(buffer, offset));
            default ->
            {
                // Other entry types change no further state.
            }
        }
    }

    /**
     * Applies a HistoryBase entry, which resumes the history from a snapshot. A malformed one is ignored; verification reports
     * it.
     */
    private void onBase(final DirectBuffer buffer, final int offset)
    {
        final SnapshotHead head = SnapshotHeadCodec.decodeBase(buffer, offset);
        if (null != head && head.numbers().marketId() == marketId)
        {
            head.restore(this);
            chain.base(lastPosition, lastTxid);
        }
    }

    private void onFrame(final DirectBuffer buffer, final int offset)
    {
        lastTxid = Entry.txid(buffer, offset);
        hasDeferred = true;
        deferred.add(
            clients,
            Entry.firstWord(buffer, offset),
            Entry.secondWord(buffer, offset),
            lastTxid,
            lastEpoch,
            payloadCrc(buffer, offset));
        if (isTableShared)
        {
            deferred.applyTo(clients);
        }
    }

    /**
     * Returns the CRC32C of a frame's payload, or 0 if the payload extends past the buffer. A journal may contain frames with a
     * longer block, written by a newer version, or with an invalid length. This version never acknowledged such frames, and they
     * must not abort the replay; verification reports them.
     */
    private int payloadCrc(final DirectBuffer buffer, final int offset)
    {
        if (null == crc)
        {
            crc = new Crc32c();
        }

        final int lengthOffset = offset + Entry.HEADER_LENGTH + Entry.blockLength(buffer, offset);
        final int length = dataLength(buffer, offset);

        return length < 0 ? 0 : crc.compute(buffer, lengthOffset + Integer.BYTES, length);
    }

    /** Returns the length of the variable-length data after the entry's block, or a negative value if it exceeds the buffer. */
    static int dataLength(final DirectBuffer buffer, final int offset)
    {
        final int lengthOffset = offset + Entry.HEADER_LENGTH + Entry.blockLength(buffer, offset);
        final int available = buffer.capacity() - lengthOffset - Integer.BYTES;
        final int length = available < 0 ? -1 : buffer.getInt(lengthOffset, ByteOrder.LITTLE_ENDIAN);

        return length > available ? -1 : length;
    }

    private void onCeilingLease(final long leaseMs, final long windows)
    {
        ceilingMs = Math.max(ceilingMs, leaseMs);
        if (0 != windows)
        {
            currentClients().enlarge(clients.limits().covering(windows));
        }
    }

    private void onEpochStart(final DirectBuffer buffer, final int offset)
    {
        chain.add(
            lastEpoch,
            lastPosition,
            Entry.txid(buffer, offset),
            Entry.firstWord(buffer, offset),
            Entry.secondWord(buffer, offset));
        final EpochStartDecoder start =
            new EpochStartDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
        chain.keptBy(start.ownerNodeId(), start.standbyNodeId(), start.w(), start.alone());
        ceilingMs = Math.max(ceilingMs, start.ceiling());
    }

    /**
     * Applies the next frame from its already decoded fields. The frame belongs to the epoch of the last entry.
     *
     * @param position       the frame's position.
     * @param txid           the frame's txid.
     * @param hlc            the frame's timestamp.
     * @param committed      the committed txid that the frame carries.
     * @param clientId       the client that appended the frame.
     * @param clientSequence the number that the client assigned to the append.
     * @param payloadCrc     the CRC32C of the payload only.
     */
    public void onFrame(
        final long position,
        final long txid,
        final long hlc,
        final long committed,
        final long clientId,
        final long clientSequence,
        final int payloadCrc)
    {
        lastPosition = position;
        lastTxid = txid;
        lastHlc = Math.max(lastHlc, hlc);
        committedTxid = Math.max(committedTxid, committed);
        currentClients().onFrame(clientId, clientSequence, txid, lastEpoch, payloadCrc);
    }

    /**
     * Applies the market's next frames, with the same result as calling {@link #onEntry} for each.
     *
     * @param batch contains the frames.
     */
    public void onBatch(final FrameBatch batch)
    {
        final DirectBuffer buffer = batch.buffer();
        final int offset = batch.offset();
        final long firstTxid = Entry.txid(buffer, offset);
        final int lastIndex = batch.count() - 1;

        lastEpoch = Entry.epoch(buffer, offset);
        highestEpoch = Math.max(lastEpoch, highestEpoch);
        lastPosition = Entry.position(buffer, offset) + lastIndex;
        lastTxid = firstTxid + lastIndex;
        lastHlc = Math.max(lastHlc, Entry.hlc(buffer, offset) + lastIndex);
        committedTxid = Math.max(Entry.committedTxid(buffer, offset), committedTxid);

        currentClients().onBatch(batch);
    }

    /**
     * Returns a deep copy.
     *
     * @return an independent history with the same state, epoch chain and deduplication table.
     */
    public MarketHistory copy()
    {
        final MarketHistory copy = new MarketHistory(marketId);
        copy.restore(lastPosition, lastTxid, lastEpoch, highestEpoch, lastHlc, committedTxid, ceilingMs);
        copy.chain.addFirst(chain, chain.size());
        copy.chain.base(chain.basePosition(), chain.baseTxid());
        copy.clients = currentClients().copy();

        return copy;
    }

    /**
     * Rolls back all entries from a position on. The highest timestamp is unchanged, because timestamps must never decrease.
     *
     * @param position the first superseded position.
     * @param txid     the first superseded txid.
     */
    public void supersedeFrom(final long position, final long txid)
    {
        chain.truncateFrom(position);
        currentClients().supersedeFrom(position, txid);
        lastPosition = position - 1;
        lastTxid = txid - 1;
        committedTxid = Math.min(committedTxid, lastTxid); // Decreases only if an operator has accepted data loss.
        lastEpoch = chain.isEmpty() ? Epoch.NONE : chain.epoch(chain.size() - 1);
    }

    /**
     * Restores the state from a cycle summary or a snapshot. Does not change the epoch chain or the deduplication table.
     *
     * @param position  the position of the last entry.
     * @param txid      the txid of the last frame.
     * @param epoch     the epoch of the last entry.
     * @param highest   the highest epoch of any entry, including superseded ones.
     * @param hlc       the highest timestamp.
     * @param committed the highest txid known to be committed.
     * @param ceiling   the highest timestamp upper bound, in milliseconds since the Unix epoch.
     */
    public void restore(
        final long position,
        final long txid,
        final long epoch,
        final long highest,
        final long hlc,
        final long committed,
        final long ceiling)
    {
        lastPosition = position;
        lastTxid = txid;
        lastEpoch = epoch;
        highestEpoch = highest;
        lastHlc = hlc;
        committedTxid = committed;
        ceilingMs = ceiling;
    }

    /**
     * Returns the id of the market.
     */
    public long marketId()
    {
        return marketId;
    }

    /**
     * Returns the live epochs. The chain is not a copy, so later entries update it.
     */
    public EpochChain chain()
    {
        return chain;
    }

    /**
     * Returns the deduplication table. From this call on, every entry updates the table immediately.
     */
    public ClientWindows clients()
    {
        isTableShared = true;

        return currentClients();
    }

    /**
     * Returns the deduplication table, valid until the next entry. Unlike {@link #clients()}, this allows updates to be batched.
     */
    public ClientWindows currentClients()
    {
        if (hasDeferred)
        {
            hasDeferred = false;
            deferred.applyTo(clients);
        }

        return clients;
    }

    /**
     * Encodes the deduplication table as it was just after a frame, for the header of a snapshot. The result is exact if no
     * client has more than {@link ClientWindows#WINDOW} later frames; otherwise some appends are reported as too old.
     *
     * @param position the position of a live frame.
     * @param txid     the txid of that frame.
     * @return the encoded table, in a new array.
     */
    public byte[] clientsAsOf(final long position, final long txid)
    {
        final ClientWindows asOf = currentClients().copy();
        asOf.supersedeFrom(position + 1, txid + 1);

        return ClientWindowsCodec.encode(marketId, asOf);
    }

    /**
     * Replaces the deduplication table with one that was loaded from a file or a snapshot.
     *
     * @param table the new table, of which this history takes ownership.
     */
    public void clients(final ClientWindows table)
    {
        deferred.applyTo(clients); // Deferred frames belong to the table that is being replaced.
        clients = table;
    }

    /**
     * Returns the position of the last live entry, or 0 if there is none.
     */
    public long lastPosition()
    {
        return lastPosition;
    }

    /**
     * Returns the txid of the last live frame, or 0 if there is none.
     */
    public long lastTxid()
    {
        return lastTxid;
    }

    /**
     * Returns the epoch of the last live entry, or {@link Epoch#NONE} if there is none.
     */
    public long lastEpoch()
    {
        return lastEpoch;
    }

    /**
     * Returns the highest epoch of any entry, including superseded ones, or {@link Epoch#NONE} if there is none. A new epoch must
     * be higher.
     */
    public long highestEpoch()
    {
        return highestEpoch;
    }

    /**
     * Returns the highest timestamp of any entry, including superseded ones.
     */
    public long lastHlc()
    {
        return lastHlc;
    }

    /**
     * Returns the highest committed txid recorded in the entries. This is a lower bound: later frames may be committed too.
     */
    public long committedTxid()
    {
        return committedTxid;
    }

    /**
     * Returns the clock ceiling: the highest timestamp upper bound in any entry, including superseded ones. The market's next
     * owner must issue timestamps above it.
     *
     * @return milliseconds since the Unix epoch, or 0 if no ceiling was set.
     */
    public long ceilingMs()
    {
        return ceilingMs;
    }

    /** See {@link HeapLayout}. */
    public void listHotObjects(final Consumer<Object> list)
    {
        list.accept(this);
        if (isTableShared)
        {
            clients.listHotObjects(list);
        }
        else
        {
            deferred.listHotObjects(list);
        }
    }
}
