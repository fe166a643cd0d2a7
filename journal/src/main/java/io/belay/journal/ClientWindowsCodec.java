package io.belay.journal;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.belay.sbe.journal.BooleanType;
import io.belay.sbe.journal.MarketClientsDecoder;
import io.belay.sbe.journal.MarketClientsEncoder;
import io.belay.sbe.journal.MessageHeaderDecoder;
import io.belay.sbe.journal.MessageHeaderEncoder;
import io.belay.support.api.Internal;
import io.belay.wire.Crc32c;
import io.belay.wire.Defect;
import io.belay.wire.MessageGuard;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Encodes and decodes a market's deduplication table. The manual's file-formats.md describes the layout. The encoding is
 * deterministic, and a frame whose sequence and txid follow those of the previous frame takes 6 bytes. Not thread-safe.
 * <p>
 * Releases up to 0.3.0 reject a table that exceeds the default limits, and any additional field. An enlarged table is therefore
 * stored within those limits, and what remains goes into an <i>extension</i>: leading epochs with the first txid 0, which cover
 * no frame, and which those releases ignore.
 */
@Internal
public final class ClientWindowsCodec
{
    /** The length in bytes of the fixed part of a MarketClients message. Its last field is the length of the packed table. */
    public static final int MARKET_LENGTH = MessageHeaderEncoder.ENCODED_LENGTH + MarketClientsEncoder.BLOCK_LENGTH +
        MarketClientsEncoder.clientsHeaderLength();

    private static final int MARKET_CRC_OFFSET =
        MessageHeaderEncoder.ENCODED_LENGTH + MarketClientsEncoder.crc32cEncodingOffset();
    private static final int PACKED_LENGTH_OFFSET = MARKET_LENGTH - MarketClientsEncoder.clientsHeaderLength();
    /** The longest packed table that a {@code .clients} file may contain. */
    public static final int PACKED_LENGTH_MAX = 16 << 20;

    /** The limit for a snapshot's table, which must fit into a HistoryBase entry together with the epoch chain. */
    private static final int SNAPSHOT_PACKED_LENGTH_MAX = 768 << 10;
    private static final int VARINT_BITS = 7;
    private static final int VARINT_MORE = 1 << VARINT_BITS;
    private static final int VARINT_LENGTH_MAX = 10;

    private final Crc32c crc = new Crc32c();
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final MarketClientsEncoder marketEncoder = new MarketClientsEncoder();
    private final ExpandableArrayBuffer extension = new ExpandableArrayBuffer();
    private long[] clientIds = new long[0];
    private MutableDirectBuffer target;
    private DirectBuffer source;
    private int cursor;
    private int end;

    /**
     * Encodes one market's table as a MarketClients message.
     *
     * @param buffer   the destination; must be expandable or large enough.
     * @param offset   the offset at which to write.
     * @param marketId the market.
     * @param windows  the table to encode.
     * @return the length of the message in bytes.
     */
    public int encodeMarket(
        final MutableDirectBuffer buffer, final int offset, final long marketId, final ClientWindows windows)
    {
        return encodeMarket(buffer, offset, marketId, windows, PACKED_LENGTH_MAX);
    }

    private int encodeMarket(
        final MutableDirectBuffer buffer, final int offset, final long marketId, final ClientWindows windows, final int packedMax)
    {
        marketEncoder.wrapAndApplyHeader(buffer, offset, headerEncoder)
            .marketId(marketId)
            .forgottenIncarnation(windows.forgottenIncarnation())
            .crc32c(0)
            .forgetful(windows.isForgetful() ? BooleanType.T : BooleanType.F);
        final int packed = windows.limits().isEnlarged() ?
            encodeEnlarged(windows, buffer, offset + MARKET_LENGTH, packedMax) : encode(windows, buffer, offset + MARKET_LENGTH);
        buffer.putInt(offset + PACKED_LENGTH_OFFSET, packed, LITTLE_ENDIAN);
        final int length = MARKET_LENGTH + packed;
        buffer.putInt(offset + MARKET_CRC_OFFSET, crc.compute(buffer, offset, length), LITTLE_ENDIAN);

        return length;
    }

    /** Encodes one market's table as a MarketClients message in a new array, for a snapshot's header. */
    static byte[] encode(final long marketId, final ClientWindows windows)
    {
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        final byte[] bytes =
            new byte[new ClientWindowsCodec().encodeMarket(buffer, 0, marketId, windows, SNAPSHOT_PACKED_LENGTH_MAX)];
        buffer.getBytes(0, bytes);

        return bytes;
    }

    /**
     * Returns the length of the packed table that follows the fixed part of a message.
     *
     * @param fixed the first {@link #MARKET_LENGTH} bytes of a MarketClients message.
     * @return the length in bytes, or -1 if {@code fixed} does not have exactly that many bytes.
     */
    public static int packedLength(final byte[] fixed)
    {
        return MARKET_LENGTH == fixed.length ? new UnsafeBuffer(fixed).getInt(PACKED_LENGTH_OFFSET, LITTLE_ENDIAN) : -1;
    }

    /**
     * Returns the market id of a valid MarketClients message.
     */
    public static long marketId(final byte[] message)
    {
        return decoder(new UnsafeBuffer(message)).marketId();
    }

    private static MarketClientsDecoder decoder(final DirectBuffer message)
    {
        return new MarketClientsDecoder().wrapAndApplyHeader(message, 0, new MessageHeaderDecoder());
    }

    /**
     * Validates and decodes a message written by {@link #encodeMarket}.
     *
     * @param message the bytes to decode, which may be corrupt.
     * @return the table, or null if the bytes are not exactly one valid MarketClients message.
     */
    public ClientWindows decodeMarket(final byte[] message)
    {
        final UnsafeBuffer buffer = new UnsafeBuffer(message);
        if (message.length < MARKET_LENGTH ||
            !isValidMessage(buffer, message.length, MarketClientsDecoder.TEMPLATE_ID, MARKET_CRC_OFFSET))
        {
            return null;
        }

        final MarketClientsDecoder market = decoder(buffer);
        final ClientWindows found = BooleanType.T == market.forgetful() ?
            ClientWindows.forgetful(market.forgottenIncarnation()) : new ClientWindows();

        return decode(found, buffer, MARKET_LENGTH, message.length - MARKET_LENGTH) ? found : null;
    }

    /** Decodes a market's table, or returns null if the message is invalid or belongs to another market. */
    static ClientWindows decode(final long marketId, final byte[] message)
    {
        final ClientWindows found = new ClientWindowsCodec().decodeMarket(message);

        return null != found && marketId == marketId(message) ? found : null;
    }

    /**
     * Checks that a buffer contains exactly one well-formed message of the given type, with a correct checksum.
     *
     * @param buffer     the buffer to check. Its checksum field is overwritten temporarily.
     * @param length     the expected length in bytes.
     * @param templateId the expected template id.
     * @param crcOffset  the offset of the checksum field.
     * @return whether the message is valid.
     */
    public boolean isValidMessage(final UnsafeBuffer buffer, final int length, final int templateId, final int crcOffset)
    {
        if (buffer.capacity() != length)
        {
            return false;
        }

        final int storedCrc = buffer.getInt(crcOffset, LITTLE_ENDIAN);
        buffer.putInt(crcOffset, 0);
        final int computed = crc.compute(buffer, 0, length);
        buffer.putInt(crcOffset, storedCrc, LITTLE_ENDIAN);
        final MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(buffer, 0);

        return computed == storedCrc && templateId == header.templateId() &&
            MarketClientsDecoder.SCHEMA_ID == header.schemaId() &&
            Defect.NONE == MessageGuard.check(buffer, 0, length);
    }

    /**
     * Packs a table, without its limits, a message header or a checksum.
     *
     * @param windows the table to pack.
     * @param buffer  the destination; must be expandable or large enough.
     * @param offset  the offset at which to write.
     * @return the number of bytes written.
     */
    int encode(final ClientWindows windows, final MutableDirectBuffer buffer, final int offset)
    {
        return encode(windows, buffer, offset, 0);
    }

    /** Packs a table with its extension, from which the oldest frames are left out if the result would be too long. */
    private int encodeEnlarged(
        final ClientWindows windows, final MutableDirectBuffer buffer, final int offset, final int lengthMax)
    {
        if (windows.fitsDefaultLimits())
        {
            return encode(windows, buffer, offset, encodeExtension(windows.limits(), null));
        }

        final ClientWindows reduced = windows.copyWithDefaultLimits();
        ClientWindows whole = windows;
        int length = encode(reduced, buffer, offset, encodeExtension(windows.limits(), whole));
        while (length > lengthMax && null != whole)
        {
            whole = whole.copy();
            whole.evictDownTo(whole.frameCount() * 3 / 4);
            whole = whole.frameCount() > reduced.frameCount() ? whole : null;
            length = encode(reduced, buffer, offset, encodeExtension(windows.limits(), whole));
        }

        return length;
    }

    /** Writes the limits and the table, unless that is null, to {@link #extension}. Returns the number of 8-byte words. */
    private int encodeExtension(final DeduplicationLimits limits, final ClientWindows whole)
    {
        target = extension;
        cursor = 0;
        putVarint(limits.sequenceSpan());
        putVarint(limits.framesMax());
        putVarint(null == whole ? 0 : 1);
        if (null != whole)
        {
            encode(whole, extension, cursor);
        }
        extension.putLong(cursor, 0);

        return (cursor + Long.BYTES - 1) / Long.BYTES;
    }

    private int encode(final ClientWindows windows, final MutableDirectBuffer buffer, final int offset, final int extensionWords)
    {
        target = buffer;
        cursor = offset;
        encode(windows.epochs(), windows.oldestTxid(), extensionWords);
        final int count = windows.clientCount();
        clientIds = clientIds.length < count ? new long[2 * count] : clientIds;
        windows.sortedIds(clientIds);
        putVarint(count);
        for (int i = 0; i < count; i++)
        {
            encode(windows.client(clientIds[i]));
        }

        return cursor - offset;
    }

    private void encode(final EpochRuns epochs, final long oldestTxid, final int extensionWords)
    {
        final int first = 0 == oldestTxid ? epochs.size() : Math.max(0, epochs.runOf(oldestTxid));
        putVarint((long)extensionWords + epochs.size() - first);
        for (int i = 0; i < extensionWords; i++)
        {
            putVarint(0);
            putLong(extension.getLong(i * Long.BYTES, LITTLE_ENDIAN));
        }
        long previous = 0;
        for (int i = first; i < epochs.size(); i++)
        {
            final long firstTxid = Math.max(1, epochs.firstTxid(i)); // An invalid txid 0 must not look like an extension.
            putVarint(firstTxid - previous);
            putLong(epochs.epoch(i));
            previous = firstTxid;
        }
    }

    private void encode(final ClientWindow client)
    {
        putLong(client.clientId());
        target.putByte(cursor++, (byte)(client.isComplete() ? 1 : 0));
        putLong(client.droppedSequence());
        putVarint(client.droppedTxid());
        encode(client.incarnations());
        putVarint(client.size());
        long previousSequence = client.droppedSequence();
        long previousTxid = client.droppedTxid();
        for (int i = 0; i < client.size(); i++)
        {
            final long sequence = client.sequence(i);
            final long txid = client.txid(i);
            final long step = sequence - previousSequence;
            putVarint((step << 1) ^ (step >> 63));
            putVarint(txid - previousTxid);
            target.putInt(cursor, client.crc(i), LITTLE_ENDIAN);
            cursor += Integer.BYTES;
            previousSequence = sequence;
            previousTxid = txid;
        }
    }

    private void encode(final Incarnations incarnations)
    {
        final int size = incarnations.size();
        putLong(incarnations.droppedNumber());
        putVarint(incarnations.droppedTxid());
        putVarint(size);
        for (int i = 0; i < size; i++)
        {
            putLong(incarnations.number(i));
            putVarint(incarnations.position(i));
            putVarint(incarnations.txid(i));
        }
    }

    private void putLong(final long value)
    {
        target.putLong(cursor, value, LITTLE_ENDIAN);
        cursor += Long.BYTES;
    }

    private void putVarint(final long value)
    {
        long remaining = value;
        while (0 != (remaining & -VARINT_MORE))
        {
            target.putByte(cursor++, (byte)(remaining | VARINT_MORE));
            remaining >>>= VARINT_BITS;
        }

        target.putByte(cursor++, (byte)remaining);
    }

    /**
     * Unpacks a table.
     *
     * @param windows an empty table to fill.
     * @param buffer  contains the packed bytes, whose checksum the caller has verified.
     * @param offset  the offset of the packed bytes.
     * @param length  the number of packed bytes.
     * @return false if the bytes are malformed, in which case the table must be discarded.
     */
    boolean decode(final ClientWindows windows, final DirectBuffer buffer, final int offset, final int length)
    {
        source = buffer;
        cursor = offset;
        end = offset + length;
        try
        {
            final int epochCount = count(end - cursor);
            int words = 0;
            for (; words < epochCount && cursor < end && 0 == source.getByte(cursor); words++)
            {
                cursor++;
                extension.putLong(words * Long.BYTES, nextLong(), LITTLE_ENDIAN);
            }

            final boolean isInExtension = words > 0 && new ClientWindowsCodec().decodeExtension(windows, extension, words);
            decodeTable(isInExtension ? new ClientWindows() : windows, epochCount - words, DeduplicationLimits.DEFAULT);

            return cursor == end;
        }
        catch (final IndexOutOfBoundsException ex)
        {
            return false;
        }
    }

    /** Decodes the limits, and returns whether the extension also had the table's contents. */
    private boolean decodeExtension(final ClientWindows windows, final DirectBuffer buffer, final int words)
    {
        source = buffer;
        cursor = 0;
        end = words * Long.BYTES;
        windows.enlarge(new DeduplicationLimits(count(DeduplicationLimits.SEQUENCE_SPAN_MAX),
            Math.max(ClientWindows.FRAMES_MAX, count(DeduplicationLimits.FRAMES_MAX))));
        final boolean hasTable = 1 == count(1);
        if (hasTable)
        {
            decodeTable(windows, count(end - cursor), windows.limits());
        }

        return hasTable;
    }

    private void decodeTable(final ClientWindows windows, final int epochCount, final DeduplicationLimits limits)
    {
        decodeEpochs(windows.epochs(), epochCount);
        final int clients = count(ClientWindows.CLIENTS_MAX);
        for (int i = 0; i < clients; i++)
        {
            windows.restore(decodeClient(Math.min(limits.clientFramesMax(), limits.framesMax() - windows.frameCount())));
        }
    }

    private void decodeEpochs(final EpochRuns epochs, final int count)
    {
        long txid = 0;
        for (int i = 0; i < count; i++)
        {
            txid += varint();
            epochs.add(txid, nextLong());
        }
    }

    private ClientWindow decodeClient(final int framesMax)
    {
        final long clientId = nextLong();
        final ClientWindow client = new ClientWindow(clientId, 0 != nextByte());
        long sequence = nextLong();
        long txid = varint();
        client.restoreDropped(sequence, txid);
        decodeIncarnations(client);
        final int frames = count(framesMax);
        for (int i = 0; i < frames; i++)
        {
            final long step = varint();
            sequence += (step >>> 1) ^ -(step & 1);
            txid += varint();
            requireBytes(Integer.BYTES);
            client.add(sequence, txid, source.getInt(cursor, LITTLE_ENDIAN));
            cursor += Integer.BYTES;
        }

        return client;
    }

    private void decodeIncarnations(final ClientWindow client)
    {
        final long droppedNumber = nextLong();
        final long droppedTxid = varint();
        final int count = count(Incarnations.CAPACITY);
        if (0 != count || 0 != droppedNumber)
        {
            client.incarnations().drop(droppedNumber, droppedTxid);
        }

        for (int i = 0; i < count; i++)
        {
            client.beginIncarnation(nextLong(), varint(), varint());
        }
    }

    private int count(final int max)
    {
        final long count = varint();
        if (count < 0 || count > max)
        {
            throw new IndexOutOfBoundsException("count out of range: " + count);
        }

        return (int)count;
    }

    private long nextLong()
    {
        requireBytes(Long.BYTES);
        cursor += Long.BYTES;

        return source.getLong(cursor - Long.BYTES, LITTLE_ENDIAN);
    }

    private byte nextByte()
    {
        requireBytes(1);

        return source.getByte(cursor++);
    }

    private long varint()
    {
        long value = 0;
        for (int i = 0; i < VARINT_LENGTH_MAX; i++)
        {
            final byte group = nextByte();
            value |= (group & (VARINT_MORE - 1L)) << (VARINT_BITS * i);
            if (group >= 0)
            {
                return value;
            }
        }

        throw new IndexOutOfBoundsException("unterminated varint");
    }

    private void requireBytes(final int length)
    {
        if (length > end - cursor)
        {
            throw new IndexOutOfBoundsException("unexpected end of data at offset " + end);
        }
    }
}
