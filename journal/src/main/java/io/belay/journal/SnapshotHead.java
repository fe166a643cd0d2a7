package io.belay.journal;

import io.belay.sbe.wal.HistoryBaseEncoder;
import io.belay.sbe.wal.MessageHeaderEncoder;
import io.belay.support.api.PublicApi;
import io.belay.wire.Crc32c;
import io.belay.wire.Entry;
import io.belay.wire.Incarnation;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * The header that precedes the application data in a snapshot file. It contains everything that a replica without the entries
 * needs to know about the market up to the snapshot: position, epoch chain and deduplication table. Immutable and thread-safe,
 * provided that callers do not modify the results of {@link #chain()} and {@link #clients()}.
 */
@PublicApi
public final class SnapshotHead
{
    /** Used instead of a length that will only be known when the last byte has been written. */
    public static final long LENGTH_UNKNOWN = -1;

    private static final long STORED_NEVER = 0;

    final Numbers numbers;
    private final EpochChain chain;
    private final byte[] clients;
    private final long bytesLength;
    private final Sha256 sha256;

    /**
     * The state of a market as of a snapshot.
     *
     * @param marketId      the market.
     * @param txid          the txid of the last frame that the snapshot includes. That frame is committed.
     * @param position      the position of that frame.
     * @param epoch         the epoch of that frame.
     * @param highestEpoch  the highest epoch ever observed in the market.
     * @param committedTxid the highest txid known to be committed, at most {@code txid}.
     * @param lastHlc       the highest timestamp up to {@code position}.
     * @param ceilingMs     the highest timestamp upper bound, in milliseconds since the Unix epoch, or 0 if none was set.
     * @param journalId     the journal id of the node that first stored the snapshot.
     * @param storedMs      when the snapshot was first stored, in milliseconds since the Unix epoch; 0 for a header from
     *                      {@link SnapshotHead#ofEntries}.
     */
    public record Numbers(
        long marketId,
        long txid,
        long position,
        long epoch,
        long highestEpoch,
        long committedTxid,
        long lastHlc,
        long ceilingMs,
        long journalId,
        long storedMs)
    {
    }

    SnapshotHead(
        final Numbers numbers,
        final EpochChain chain,
        final int chainSize,
        final byte[] clients,
        final long bytesLength,
        final Sha256 sha256)
    {
        this.numbers = numbers;
        this.clients = clients;
        this.bytesLength = bytesLength;
        this.sha256 = sha256;
        final EpochChain copy = new EpochChain();
        copy.addFirst(chain, chainSize);
        this.chain = TrimmedChains.fit(copy, SnapshotHeadCodec.CHAIN_COUNT_MAX);
    }

    /**
     * Creates the header for a snapshot as of a committed frame, before the application data has been written.
     *
     * @param history   the market's history, at or after that frame.
     * @param frame     contains the last frame that the snapshot includes; no reference to it is kept.
     * @param offset    the offset of the frame in the buffer.
     * @param journalId the id of the local journal.
     * @param nowMs     the current time in milliseconds since the Unix epoch.
     * @param clients   the encoded deduplication table from {@link MarketHistory#clientsAsOf}. The array is not copied.
     * @return the header, to be passed to {@link SnapshotStore#begin}.
     * @throws IllegalArgumentException if the entry is not a live frame of that history.
     */
    public static SnapshotHead asOf(
        final MarketHistory history,
        final DirectBuffer frame,
        final int offset,
        final long journalId,
        final long nowMs,
        final byte[] clients)
    {
        final long position = Entry.position(frame, offset);
        final int chainSize = sizeUpTo(history.chain(), position);
        if (Entry.WAL_FRAME != Entry.templateId(frame, offset) ||
            history.marketId() != Entry.marketId(frame, offset) || 0 == chainSize ||
            history.chain().epoch(chainSize - 1) != Entry.epoch(frame, offset))
        {
            throw new IllegalArgumentException("the entry at position " + position + " is not a live frame of market " +
                Long.toHexString(history.marketId()));
        }

        final long txid = Entry.txid(frame, offset);
        final Numbers numbers = new Numbers(
            history.marketId(), txid, position, Entry.epoch(frame, offset), history.highestEpoch(), txid,
            Entry.hlc(frame, offset), history.ceilingMs(), journalId, nowMs);

        return new SnapshotHead(numbers, history.chain(), chainSize, clients, LENGTH_UNKNOWN, null);
    }

    /**
     * Creates a header that summarizes the entries up to a position and has no application data. It is sent to a replica that has
     * all frames up to that position, and lacks only control entries that retention has deleted.
     *
     * @param history   the market's history, at or after that position.
     * @param position  the position of the last entry to include.
     * @param txid      the txid of the last frame up to that position, or 0 if there is none.
     * @param journalId the id of the local journal.
     * @return the header.
     */
    public static SnapshotHead ofEntries(
        final MarketHistory history, final long position, final long txid, final long journalId)
    {
        final int chainSize = sizeUpTo(history.chain(), position);
        final Numbers numbers = new Numbers(
            history.marketId(), txid, position, history.chain().epoch(chainSize - 1), history.highestEpoch(),
            Math.min(txid, history.committedTxid()), position < history.lastPosition() ? 0 : history.lastHlc(),
            history.ceilingMs(), journalId, STORED_NEVER);

        return new SnapshotHead(
            numbers, history.chain(), chainSize, history.clientsAsOf(position, txid), 0, Sha256.OF_NOTHING);
    }

    private static int sizeUpTo(final EpochChain chain, final long position)
    {
        int size = chain.size();
        while (size > 0 && chain.position(size - 1) > position)
        {
            size--;
        }

        return size;
    }

    /**
     * Returns a copy with the values that are known once all application data has been written.
     *
     * @param length the length of the application data in bytes.
     * @param digest the digest of the application data.
     * @return the completed header.
     */
    public SnapshotHead with(final long length, final Sha256 digest)
    {
        return new SnapshotHead(numbers, chain, chain.size(), clients, length, digest);
    }

    /**
     * Returns a copy for a later position, up to which only control entries follow the snapshot's frame.
     *
     * @param later  the state of the market at that position, with the same txid.
     * @param epochs the epochs up to that position.
     * @return the header for the same application data.
     */
    public SnapshotHead movedTo(final Numbers later, final EpochChain epochs)
    {
        return new SnapshotHead(later, epochs, epochs.size(), clients, bytesLength, sha256);
    }

    /**
     * Replaces a market's state with that of the snapshot, as if all entries up to the snapshot had been applied. The target's
     * highest epoch, timestamp and clock ceiling are kept if they are higher.
     *
     * @param target the history to overwrite.
     * @throws IllegalArgumentException if the history belongs to another market.
     */
    public void restore(final MarketHistory target)
    {
        if (target.marketId() != numbers.marketId)
        {
            throw new IllegalArgumentException("a snapshot of market " + Long.toHexString(numbers.marketId) +
                " cannot be restored into market " + Long.toHexString(target.marketId()));
        }

        target.restore(
            numbers.position, numbers.txid, numbers.epoch, Math.max(numbers.highestEpoch, target.highestEpoch()),
            Math.max(numbers.lastHlc, target.lastHlc()), numbers.committedTxid,
            Math.max(numbers.ceilingMs, target.ceilingMs()));
        target.chain().clear();
        target.chain().addFirst(chain, chain.size());
        final ClientWindows table = ClientWindowsCodec.decode(numbers.marketId, clients);
        target.clients(null == table ? ClientWindows.forgetful(Incarnation.last(target.highestEpoch())) : table);
    }

    /**
     * Encodes the HistoryBase entry, after which a journal's history of the market continues from this snapshot. If the
     * deduplication table does not fit into the entry, it is omitted. Appends of earlier clients are then rejected as
     * {@link Remembered#FORGOTTEN}, and never mistaken for new ones. A chain that does not fit is trimmed to half of the entry.
     *
     * @param buffer    the destination, written from offset 0; must be expandable or large enough.
     * @param lengthMax the maximum length of an entry in bytes.
     * @return the length of the entry in bytes.
     */
    public int encodeBase(final MutableDirectBuffer buffer, final int lengthMax)
    {
        final int capacity = SnapshotHeadCodec.chainCapacity(lengthMax - Entry.FRAME_BYTES_OFFSET);
        final EpochChain fitted = chain.size() <= capacity ? chain : TrimmedChains.fit(chain, capacity / 2);
        final byte[] fullHeader =
            SnapshotHeadCodec.encode(new SnapshotHead(numbers, fitted, fitted.size(), clients, bytesLength, sha256)).array();
        final byte[] head = fullHeader.length <= lengthMax - Entry.FRAME_BYTES_OFFSET ? fullHeader : SnapshotHeadCodec.encode(
            new SnapshotHead(numbers, fitted, fitted.size(), new byte[0], bytesLength, sha256)).array();
        final HistoryBaseEncoder encoder = new HistoryBaseEncoder()
            .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
            .marketId(numbers.marketId)
            .epoch(numbers.epoch)
            .position(numbers.position)
            .txid(numbers.txid)
            .committedTxid(numbers.committedTxid)
            .hlc(numbers.lastHlc)
            .ceiling(numbers.ceilingMs)
            .reserved(0)
            .crc32c(0)
            .putHead(head, 0, head.length);
        new Crc32c().seal(buffer, 0, encoder.limit());

        return encoder.limit();
    }

    /**
     * Returns whether this header was created by {@link #ofEntries}, and so does not belong to an application's snapshot.
     */
    public boolean isOfEntries()
    {
        return STORED_NEVER == numbers.storedMs && 0 == bytesLength;
    }

    /**
     * Returns a reader of the encoded header alone, for sending a header from {@link #ofEntries}, which has no file.
     */
    public SnapshotReader open()
    {
        return new SnapshotHeadReader(this);
    }

    /**
     * Returns the state of the market as of the snapshot.
     */
    public Numbers numbers()
    {
        return numbers;
    }

    /**
     * Returns the live epochs up to the snapshot. The caller must not modify the chain.
     */
    public EpochChain chain()
    {
        return chain;
    }

    /**
     * Returns the encoded deduplication table. The caller must not modify the array.
     */
    public byte[] clients()
    {
        return clients;
    }

    /**
     * Returns the length of the application data in bytes, or {@link #LENGTH_UNKNOWN} if it has not been stored yet.
     */
    public long bytesLength()
    {
        return bytesLength;
    }

    /**
     * Returns the digest of the application data, or null if it has not been stored yet.
     */
    public Sha256 sha256()
    {
        return sha256;
    }
}
