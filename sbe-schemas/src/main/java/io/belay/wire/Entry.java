package io.belay.wire;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.belay.sbe.wal.CeilingLeaseDecoder;
import io.belay.sbe.wal.ClientSessionDecoder;
import io.belay.sbe.wal.EpochEstablishedDecoder;
import io.belay.sbe.wal.EpochStartDecoder;
import io.belay.sbe.wal.HistoryBaseDecoder;
import io.belay.sbe.wal.SnapshotMarkDecoder;
import io.belay.sbe.wal.SupersededDecoder;
import io.belay.sbe.wal.WalFrameDecoder;
import io.belay.support.api.PublicApi;
import org.agrona.DirectBuffer;

/**
 * Reads the common prefix of a market's entries (frames and control entries) without a template-specific SBE decoder.
 * <pre>
 *   0                8         16      24         32     40              48    56      64      72       76
 *  +----------------+---------+-------+----------+------+---------------+-----+-------+-------+--------+-- - -
 *  | message header | market  | epoch | position | txid | committed     | HLC | word  | word  | CRC32C | rest
 *  |                | id      |       |          |      | txid          |     |       |       |        |
 *  +----------------+---------+-------+----------+------+---------------+-----+-------+-------+--------+-- - -
 * </pre>
 * All fields are little-endian. The checksum covers the whole message except the checksum field. The meaning of the two 64-bit
 * words depends on the template:
 * <ul>
 * <li>{@link #WAL_FRAME}: client id and client sequence.</li>
 * <li>{@link #EPOCH_START} and {@link #EPOCH_ESTABLISHED}: journal ids of the owner and the standby.</li>
 * <li>{@link #SUPERSEDED}: last superseded position and txid.</li>
 * <li>{@link #SNAPSHOT_MARK}: the snapshot's txid and length.</li>
 * <li>{@link #CEILING_LEASE} and {@link #HISTORY_BASE}: clock ceiling in Unix milliseconds. The second word is 0, or in the
 *     former the owner's limits on appends in flight.</li>
 * <li>{@link #CLIENT_SESSION}: client id and incarnation.</li>
 * </ul>
 * <p>
 * All methods are thread-safe, and none blocks, allocates or retains the buffer. The accessors do not validate the message, so
 * call {@link #check} first on bytes that have not been validated:
 * <pre>{@code
 * if (Defect.NONE == Entry.check(buffer, offset, length) && Entry.WAL_FRAME == Entry.templateId(buffer, offset))
 * {
 *     long txid = Entry.txid(buffer, offset);
 *     byte[] payload = new byte[Entry.frameBytesLength(buffer, offset)];
 *     buffer.getBytes(offset + Entry.FRAME_BYTES_OFFSET, payload);
 * }
 * }</pre>
 */
@PublicApi
public final class Entry
{
    /** Template id of a frame, which holds one event appended by a client. */
    public static final int WAL_FRAME = WalFrameDecoder.TEMPLATE_ID;
    /** Template id of the control entry that begins an epoch. */
    public static final int EPOCH_START = EpochStartDecoder.TEMPLATE_ID;
    /** Template id of the control entry that records that the epoch's EpochStart is fsynced at W replicas. */
    public static final int EPOCH_ESTABLISHED = EpochEstablishedDecoder.TEMPLATE_ID;
    /** Template id of the entry that logically truncates a market's tail. It is local to one journal, and takes no position. */
    public static final int SUPERSEDED = SupersededDecoder.TEMPLATE_ID;

    /**
     * Template id of the entry after which a market's history continues from a snapshot. It is local to one journal, and takes no
     * position.
     */
    public static final int HISTORY_BASE = HistoryBaseDecoder.TEMPLATE_ID;

    /** Template id of the control entry that records that the application has stored a snapshot. */
    public static final int SNAPSHOT_MARK = SnapshotMarkDecoder.TEMPLATE_ID;
    /** Template id of the control entry that raises the clock ceiling, which is the upper bound of timestamps. */
    public static final int CEILING_LEASE = CeilingLeaseDecoder.TEMPLATE_ID;
    /** Template id of the control entry that begins an incarnation of a client. */
    public static final int CLIENT_SESSION = ClientSessionDecoder.TEMPLATE_ID;

    /** Length of the SBE message header in bytes. */
    public static final int HEADER_LENGTH = 8;
    /** Offset of the checksum from the start of an entry. */
    public static final int CRC_OFFSET = 72;
    /** Length of the common prefix in bytes, including the message header and the checksum. */
    public static final int PREFIX_LENGTH = 76;
    /** Offset of the payload from the start of a frame. */
    public static final int FRAME_BYTES_OFFSET = 80;

    private static final int TEMPLATE_ID_OFFSET = 2;
    private static final int SCHEMA_ID_OFFSET = 4;
    private static final int VERSION_OFFSET = 6;
    private static final int MARKET_ID_OFFSET = 8;
    private static final int EPOCH_OFFSET = 16;
    private static final int POSITION_OFFSET = 24;
    private static final int TXID_OFFSET = 32;
    private static final int COMMITTED_TXID_OFFSET = 40;
    private static final int HLC_OFFSET = 48;
    private static final int FIRST_WORD_OFFSET = 56;
    private static final int SECOND_WORD_OFFSET = 64;

    private Entry()
    {
    }

    /**
     * Checks that a message passes {@link MessageGuard#check} and is an entry. Does not verify the checksum; use
     * {@link Crc32c#matches} for that.
     *
     * @param buffer buffer that contains the message.
     * @param offset offset of the message in the buffer.
     * @param length length of the message in bytes.
     * @return the first problem found, or {@link Defect#NONE} if the entry is well-formed.
     */
    public static Defect check(final DirectBuffer buffer, final int offset, final int length)
    {
        if (length >= HEADER_LENGTH)
        {
            if (WalFrameDecoder.SCHEMA_ID != schemaId(buffer, offset))
            {
                return Defect.WRONG_SCHEMA;
            }

            // A newer version may define entries that this one does not know; report those as NEWER_VERSION.
            if (version(buffer, offset) <= WalFrameDecoder.SCHEMA_VERSION && !isEntry(templateId(buffer, offset)))
            {
                return Defect.UNKNOWN_TEMPLATE;
            }
        }

        return MessageGuard.check(buffer, offset, length);
    }

    /**
     * Tests whether messages of a template are entries, which have the common prefix and its checksum.
     *
     * @param templateId a template id of the WAL's schema.
     * @return true for frames and control entries.
     */
    public static boolean isEntry(final int templateId)
    {
        return switch (templateId)
        {
            case WAL_FRAME, EPOCH_START, EPOCH_ESTABLISHED, SUPERSEDED, SNAPSHOT_MARK, CEILING_LEASE,
                CLIENT_SESSION, HISTORY_BASE -> true;
            default -> false;
        };
    }

    /**
     * Tests whether entries of a template take a position in their market's history, which is the same at every replica.
     *
     * @param templateId the template id of an entry.
     * @return false for {@link #SUPERSEDED} and {@link #HISTORY_BASE}, which are local to one journal; otherwise true.
     */
    public static boolean takesPosition(final int templateId)
    {
        return SUPERSEDED != templateId && HISTORY_BASE != templateId;
    }

    /**
     * Reads the block length from a message header.
     *
     * @param buffer buffer that contains at least {@link #HEADER_LENGTH} bytes of the message.
     * @param offset offset of the message in the buffer.
     * @return the length of the message's fixed-length fields in bytes.
     */
    public static int blockLength(final DirectBuffer buffer, final int offset)
    {
        return unsignedShort(buffer, offset);
    }

    /**
     * Reads the template id, which identifies the kind of message, from a message header.
     *
     * @param buffer buffer that contains at least {@link #HEADER_LENGTH} bytes of the message.
     * @param offset offset of the message in the buffer.
     * @return the template id.
     */
    public static int templateId(final DirectBuffer buffer, final int offset)
    {
        return unsignedShort(buffer, offset + TEMPLATE_ID_OFFSET);
    }

    /**
     * Reads the schema id from a message header.
     *
     * @param buffer buffer that contains at least {@link #HEADER_LENGTH} bytes of the message.
     * @param offset offset of the message in the buffer.
     * @return the schema id.
     */
    public static int schemaId(final DirectBuffer buffer, final int offset)
    {
        return unsignedShort(buffer, offset + SCHEMA_ID_OFFSET);
    }

    /**
     * Reads the schema version from a message header.
     *
     * @param buffer buffer that contains at least {@link #HEADER_LENGTH} bytes of the message.
     * @param offset offset of the message in the buffer.
     * @return the schema version.
     */
    public static int version(final DirectBuffer buffer, final int offset)
    {
        return unsignedShort(buffer, offset + VERSION_OFFSET);
    }

    /**
     * Reads the id of an entry's market.
     *
     * @param buffer buffer that contains the entry.
     * @param offset offset of the entry in the buffer.
     * @return the market id, see {@link MarketId}.
     */
    public static long marketId(final DirectBuffer buffer, final int offset)
    {
        return buffer.getLong(offset + MARKET_ID_OFFSET, LITTLE_ENDIAN);
    }

    /**
     * Reads the epoch in which an entry was created.
     *
     * @param buffer buffer that contains the entry.
     * @param offset offset of the entry in the buffer.
     * @return the epoch, see {@link Epoch}.
     */
    public static long epoch(final DirectBuffer buffer, final int offset)
    {
        return buffer.getLong(offset + EPOCH_OFFSET, LITTLE_ENDIAN);
    }

    /**
     * Reads an entry's position, which counts both frames and control entries in its market.
     *
     * @param buffer buffer that contains the entry.
     * @param offset offset of the entry in the buffer.
     * @return the position. For a Superseded entry, this is the first superseded position.
     */
    public static long position(final DirectBuffer buffer, final int offset)
    {
        return buffer.getLong(offset + POSITION_OFFSET, LITTLE_ENDIAN);
    }

    /**
     * Reads an entry's txid field.
     *
     * @param buffer buffer that contains the entry.
     * @param offset offset of the entry in the buffer.
     * @return for a frame, its txid; for an EpochStart, the first txid that the epoch may assign; for a Superseded entry, the
     *         first superseded txid; for any other control entry, the last txid assigned.
     */
    public static long txid(final DirectBuffer buffer, final int offset)
    {
        return buffer.getLong(offset + TXID_OFFSET, LITTLE_ENDIAN);
    }

    /**
     * Returns the last txid assigned before an entry.
     *
     * @param buffer buffer that contains the entry, which must {@link #takesPosition take a position}.
     * @param offset offset of the entry in the buffer.
     * @return the txid of the preceding frame, or 0 if there is none.
     */
    public static long txidBefore(final DirectBuffer buffer, final int offset)
    {
        final int templateId = templateId(buffer, offset);
        final long txid = txid(buffer, offset);

        return WAL_FRAME == templateId || EPOCH_START == templateId ? txid - 1 : txid;
    }

    /**
     * Returns the last txid assigned up to and including an entry.
     *
     * @param buffer buffer that contains the entry, which must {@link #takesPosition take a position}.
     * @param offset offset of the entry in the buffer.
     * @return for a frame, its own txid; otherwise the txid of the preceding frame, or 0 if there is none.
     */
    public static long lastTxid(final DirectBuffer buffer, final int offset)
    {
        return txid(buffer, offset) - (EPOCH_START == templateId(buffer, offset) ? 1 : 0);
    }

    /**
     * Reads the commit watermark that an entry carries.
     *
     * @param buffer buffer that contains the entry.
     * @param offset offset of the entry in the buffer.
     * @return a lower bound of the market's committed txid at the time the entry was created.
     */
    public static long committedTxid(final DirectBuffer buffer, final int offset)
    {
        return buffer.getLong(offset + COMMITTED_TXID_OFFSET, LITTLE_ENDIAN);
    }

    /**
     * Reads an entry's hybrid logical clock timestamp.
     *
     * @param buffer buffer that contains the entry.
     * @param offset offset of the entry in the buffer.
     * @return Unix time in milliseconds in the high 48 bits, and a logical counter in the low 16 bits.
     */
    public static long hlc(final DirectBuffer buffer, final int offset)
    {
        return buffer.getLong(offset + HLC_OFFSET, LITTLE_ENDIAN);
    }

    /**
     * Reads the first template-specific word, as listed in the description of this class.
     *
     * @param buffer buffer that contains the entry.
     * @param offset offset of the entry in the buffer.
     * @return the word; for a frame, the client id.
     */
    public static long firstWord(final DirectBuffer buffer, final int offset)
    {
        return buffer.getLong(offset + FIRST_WORD_OFFSET, LITTLE_ENDIAN);
    }

    /**
     * Reads the second template-specific word, as listed in the description of this class.
     *
     * @param buffer buffer that contains the entry.
     * @param offset offset of the entry in the buffer.
     * @return the word; for a frame, the client sequence.
     */
    public static long secondWord(final DirectBuffer buffer, final int offset)
    {
        return buffer.getLong(offset + SECOND_WORD_OFFSET, LITTLE_ENDIAN);
    }

    /**
     * Reads the declared length of a frame's payload.
     *
     * @param buffer buffer that contains the frame.
     * @param offset offset of the frame in the buffer.
     * @return the length in bytes; negative if a malformed frame declares 2 GiB or more.
     */
    public static int frameBytesLength(final DirectBuffer buffer, final int offset)
    {
        return buffer.getInt(offset + PREFIX_LENGTH, LITTLE_ENDIAN);
    }

    private static int unsignedShort(final DirectBuffer buffer, final int index)
    {
        return buffer.getShort(index, LITTLE_ENDIAN) & 0xFFFF;
    }
}
