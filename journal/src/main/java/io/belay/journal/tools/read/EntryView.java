package io.belay.journal.tools.read;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.belay.journal.HlcText;
import io.belay.journal.tools.ReplayFrame;
import io.belay.sbe.journal.SnapshotHeadDecoder;
import io.belay.sbe.wal.EpochStartDecoder;
import io.belay.wire.Entry;
import org.agrona.DirectBuffer;

/**
 * A flyweight over one journal entry, interpreted with the schema embedded in the entry's file. Not thread-safe, and valid only
 * as long as the wrapped buffer.
 */
public final class EntryView implements ReplayFrame
{
    private static final int EPOCH_START_CEILING_OFFSET =
        Entry.HEADER_LENGTH + EpochStartDecoder.ceilingEncodingOffset();

    private SchemaIr ir;
    private long sequence;
    private DirectBuffer buffer;
    private int offset;
    private int length;
    private int templateId;
    private boolean hasPrefix;

    /**
     * Points this view at an entry.
     *
     * @param schema  schema of the file that contains the entry.
     * @param sequence the entry's sequence.
     * @param buffer   buffer that contains the entry.
     * @param offset   offset of the entry in the buffer.
     * @param length   length of the entry in bytes.
     * @return this view.
     */
    public EntryView wrap(
        final SchemaIr schema,
        final long sequence,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        this.ir = schema;
        this.sequence = sequence;
        this.buffer = buffer;
        this.offset = offset;
        this.length = length;

        final boolean isMessage =
            length >= Entry.HEADER_LENGTH && Entry.schemaId(buffer, offset) == schema.schemaId();
        templateId = isMessage ? Entry.templateId(buffer, offset) : 0;
        hasPrefix = isMessage && length >= Entry.PREFIX_LENGTH && schema.hasEntryPrefix(templateId);

        return this;
    }

    public SchemaIr ir()
    {
        return ir;
    }

    @Override
    public long sequence()
    {
        return sequence;
    }

    @Override
    public DirectBuffer buffer()
    {
        return buffer;
    }

    @Override
    public int offset()
    {
        return offset;
    }

    @Override
    public int length()
    {
        return length;
    }

    /**
     * Returns the template id, or 0 if the entry is not a message of the file's schema.
     */
    public int templateId()
    {
        return templateId;
    }

    /**
     * Returns whether the entry has the common {@link Entry} prefix, so that its market id, position and txid can be read.
     */
    public boolean hasPrefix()
    {
        return hasPrefix;
    }

    /**
     * Returns whether this version knows the entry's template, even if a newer version has added fields to it.
     */
    public boolean isKnown()
    {
        return hasPrefix && Entry.isEntry(templateId);
    }

    public boolean isFrame()
    {
        return Entry.WAL_FRAME == templateId;
    }

    public boolean isEpochStart()
    {
        return Entry.EPOCH_START == templateId;
    }

    boolean isCeilingLease()
    {
        return Entry.CEILING_LEASE == templateId;
    }

    /**
     * Returns whether this is a HistoryBase, after which the market's history continues from a snapshot.
     */
    public boolean isHistoryBase()
    {
        return Entry.HISTORY_BASE == templateId;
    }

    /**
     * Returns whether the entry has its own position in its market's history.
     */
    public boolean takesPosition()
    {
        return Entry.takesPosition(templateId);
    }

    public boolean isSuperseded()
    {
        return Entry.SUPERSEDED == templateId;
    }

    @Override
    public long marketId()
    {
        return Entry.marketId(buffer, offset);
    }

    @Override
    public long epoch()
    {
        return Entry.epoch(buffer, offset);
    }

    @Override
    public long position()
    {
        return Entry.position(buffer, offset);
    }

    @Override
    public long txid()
    {
        return Entry.txid(buffer, offset);
    }

    @Override
    public long hlc()
    {
        return Entry.hlc(buffer, offset);
    }

    /**
     * Returns whether the timestamp shows when the entry was created.
     * <p>
     * Once the owner's clock has reached its ceiling, a control entry only increments the previous timestamp, which may be hours
     * old. Only a logical counter of 0 proves that such a timestamp came from the clock. An entry that takes no position repeats
     * another entry's timestamp.
     */
    public boolean hasTime()
    {
        return hasPrefix && (isFrame() || isEpochStart() || (takesPosition() && 0 == (hlc() & HlcText.LOGICAL_MASK)));
    }

    /**
     * Returns whether this is a frame whose declared payload fits within the entry.
     */
    public boolean hasPayload()
    {
        return isFrame() && length >= payloadOffset() - offset && payloadLength() >= 0 &&
            payloadLength() <= length - (payloadOffset() - offset);
    }

    /** Uses the block length in the message header, because a newer version may have added fields before the payload's length. */
    @Override
    public int payloadOffset()
    {
        return offset + Entry.HEADER_LENGTH + (buffer.getShort(offset, LITTLE_ENDIAN) & 0xFFFF) + Integer.BYTES;
    }

    @Override
    public int payloadLength()
    {
        return buffer.getInt(payloadOffset() - Integer.BYTES, LITTLE_ENDIAN);
    }

    /**
     * Returns the clock ceiling that this entry sets, in Unix milliseconds, or 0 if it sets none.
     */
    public long ceilingMs()
    {
        if (isCeilingLease() || isHistoryBase())
        {
            return Entry.firstWord(buffer, offset);
        }

        return isEpochStart() ? buffer.getLong(offset + EPOCH_START_CEILING_OFFSET, LITTLE_ENDIAN) : 0;
    }

    /**
     * Returns whether this HistoryBase skips only control entries, so that the frames before it remain live.
     */
    boolean skipsOnlyControlEntries()
    {
        final int head = payloadOffset() + Entry.HEADER_LENGTH;

        return head + SnapshotHeadDecoder.BLOCK_LENGTH <= offset + length &&
            0 == buffer.getLong(head + SnapshotHeadDecoder.storedMsEncodingOffset(), LITTLE_ENDIAN) &&
            0 == buffer.getLong(head + SnapshotHeadDecoder.bytesLengthEncodingOffset(), LITTLE_ENDIAN);
    }

    /**
     * Returns the last position that a Superseded entry supersedes.
     */
    public long lastSupersededPosition()
    {
        return Entry.firstWord(buffer, offset);
    }

    /**
     * Returns the last txid that a Superseded entry supersedes.
     */
    public long lastSupersededTxid()
    {
        return Entry.secondWord(buffer, offset);
    }
}
