package io.belay.journal;

import io.belay.sbe.journal.BooleanType;
import io.belay.sbe.journal.MessageHeaderDecoder;
import io.belay.sbe.journal.MessageHeaderEncoder;
import io.belay.sbe.journal.SnapshotHeadDecoder;
import io.belay.sbe.journal.SnapshotHeadEncoder;
import io.belay.sbe.wal.Alone;
import io.belay.support.api.Internal;
import io.belay.wire.Crc32c;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.MessageGuard;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Encodes and decodes a snapshot's header as one SBE message. Its checksum is computed with the checksum field set to 0.
 */
@Internal
public final class SnapshotHeadCodec
{
    /** The maximum length of a header in bytes. The limit exists because a header is processed entirely in memory. */
    public static final int LENGTH_MAX = 64 << 20;

    /** The length of the header's fixed prefix in bytes, which ends with the number of epochs in the chain. */
    public static final int FIXED_LENGTH = MessageHeaderDecoder.ENCODED_LENGTH + SnapshotHeadDecoder.BLOCK_LENGTH +
        SnapshotHeadDecoder.ChainDecoder.HEADER_SIZE;

    static final int CHAIN_COUNT_MAX = 65_534;

    private static final int FORMAT_VERSION = 1;
    private static final int CRC_OFFSET =
        MessageHeaderEncoder.ENCODED_LENGTH + SnapshotHeadEncoder.crc32cEncodingOffset();

    private SnapshotHeadCodec()
    {
    }

    /** Returns the encoded length, which does not depend on the application data and so is known before that is written. */
    static int length(final SnapshotHead head)
    {
        final long length = (long)clientsOffset(head.chain().size()) + head.clients().length;
        if (length > LENGTH_MAX || head.chain().size() > CHAIN_COUNT_MAX)
        {
            throw new SnapshotException(SnapshotException.Reason.FAILED, "a snapshot header of " + length +
                " bytes with " + head.chain().size() + " epochs exceeds the limit of " + LENGTH_MAX + " bytes or " +
                CHAIN_COUNT_MAX + " epochs");
        }

        return (int)length;
    }

    public static ByteBuffer littleEndian(final int capacity)
    {
        return ByteBuffer.allocate(capacity).order(ByteOrder.LITTLE_ENDIAN);
    }

    /**
     * Returns the offset of the deduplication table, which is the header's last field, given the first {@link #FIXED_LENGTH}
     * bytes.
     */
    public static int clientsOffset(final ByteBuffer fixed)
    {
        return clientsOffset(fixed.getShort(FIXED_LENGTH - Short.BYTES) & 0xFFFF);
    }

    /** Returns the timestamp of the snapshot's last entry, given the first {@link #FIXED_LENGTH} bytes. */
    public static long lastHlc(final ByteBuffer fixed)
    {
        return fixed.getLong(MessageHeaderDecoder.ENCODED_LENGTH + SnapshotHeadDecoder.lastHlcEncodingOffset());
    }

    /** Returns how many epochs fit into a header of a given length that has no deduplication table. */
    static int chainCapacity(final int length)
    {
        return (length - clientsOffset(0)) / SnapshotHeadDecoder.ChainDecoder.sbeBlockLength();
    }

    private static int clientsOffset(final int chainSize)
    {
        return FIXED_LENGTH + chainSize * SnapshotHeadDecoder.ChainDecoder.sbeBlockLength() +
            SnapshotHeadDecoder.clientsHeaderLength();
    }

    public static ByteBuffer encode(final SnapshotHead head)
    {
        final ByteBuffer bytes = ByteBuffer.allocate(length(head));
        final UnsafeBuffer buffer = new UnsafeBuffer(bytes);
        final SnapshotHead.Numbers numbers = head.numbers();
        final SnapshotHeadEncoder encoder = new SnapshotHeadEncoder()
            .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
            .marketId(numbers.marketId())
            .txid(numbers.txid())
            .position(numbers.position())
            .epoch(numbers.epoch())
            .highestEpoch(numbers.highestEpoch())
            .committedTxid(numbers.committedTxid())
            .lastHlc(numbers.lastHlc())
            .ceiling(numbers.ceilingMs())
            .journalId(numbers.journalId())
            .storedMs(numbers.storedMs())
            .bytesLength(head.bytesLength())
            .formatVersion(FORMAT_VERSION)
            .crc32c(0)
            .putSha256(head.sha256().bytes(), 0, Sha256.LENGTH);
        encodeChain(encoder, head.chain());
        encoder.putClients(head.clients(), 0, head.clients().length);
        buffer.putInt(CRC_OFFSET, new Crc32c().compute(buffer, 0, bytes.capacity()), ByteOrder.LITTLE_ENDIAN);

        return bytes;
    }

    private static void encodeChain(final SnapshotHeadEncoder encoder, final EpochChain chain)
    {
        final SnapshotHeadEncoder.ChainEncoder group = encoder.chainCount(chain.size());
        for (int i = 0; i < chain.size(); i++)
        {
            group.next()
                .epoch(chain.epoch(i))
                .position(chain.position(i))
                .firstTxid(chain.firstTxid(i))
                .established(chain.isEstablished(i) ? BooleanType.T : BooleanType.F)
                .ownerJournalId(chain.ownerJournalId(i))
                .standbyJournalId(chain.standbyJournalId(i))
                .ownerNodeId(chain.ownerNodeId(i))
                .standbyNodeId(chain.standbyNodeId(i))
                .w((short)chain.w(i))
                .alone(io.belay.sbe.journal.Alone.get(chain.alone(i).value()));
        }
    }

    /** Decodes a header, or returns null if the bytes are corrupt, incomplete or of a newer format. */
    public static SnapshotHead decode(final byte[] bytes)
    {
        if (bytes.length < FIXED_LENGTH)
        {
            return null;
        }

        final UnsafeBuffer buffer = new UnsafeBuffer(bytes);
        final int crc = buffer.getInt(CRC_OFFSET, ByteOrder.LITTLE_ENDIAN);
        buffer.putInt(CRC_OFFSET, 0);
        final int computed = new Crc32c().compute(buffer, 0, bytes.length);
        buffer.putInt(CRC_OFFSET, crc, ByteOrder.LITTLE_ENDIAN);
        final MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(buffer, 0);
        if (computed != crc ||
            SnapshotHeadDecoder.TEMPLATE_ID != header.templateId() ||
            SnapshotHeadDecoder.SCHEMA_ID != header.schemaId() ||
            Defect.NONE != MessageGuard.check(buffer, 0, bytes.length))
        {
            return null;
        }

        final SnapshotHeadDecoder decoder = new SnapshotHeadDecoder().wrapAndApplyHeader(buffer, 0, header);

        return decoder.formatVersion() > FORMAT_VERSION || decoder.bytesLength() < 0 ? null : decode(decoder);
    }

    /** Returns the header in a HistoryBase entry, or null if it is malformed. */
    public static SnapshotHead decodeBase(final DirectBuffer buffer, final int offset)
    {
        final byte[] bytes = new byte[Math.max(0, MarketHistory.dataLength(buffer, offset))];
        if (bytes.length > 0)
        {
            buffer.getBytes(offset + Entry.HEADER_LENGTH + Entry.blockLength(buffer, offset) + Integer.BYTES, bytes);
        }

        return decode(bytes);
    }

    private static SnapshotHead decode(final SnapshotHeadDecoder decoder)
    {
        final SnapshotHead.Numbers numbers = new SnapshotHead.Numbers(
            decoder.marketId(), decoder.txid(), decoder.position(), decoder.epoch(), decoder.highestEpoch(),
            decoder.committedTxid(), decoder.lastHlc(), decoder.ceiling(), decoder.journalId(), decoder.storedMs());
        final long bytesLength = decoder.bytesLength();
        final byte[] sha256 = new byte[Sha256.LENGTH];
        decoder.getSha256(sha256, 0, Sha256.LENGTH);
        final EpochChain chain = decodeChain(decoder);
        final byte[] clients = new byte[decoder.clientsLength()];
        decoder.getClients(clients, 0, clients.length);

        return new SnapshotHead(numbers, chain, chain.size(), clients, bytesLength, Sha256.of(sha256));
    }

    private static EpochChain decodeChain(final SnapshotHeadDecoder decoder)
    {
        final EpochChain chain = new EpochChain();
        for (final SnapshotHeadDecoder.ChainDecoder epoch : decoder.chain())
        {
            chain.add(
                epoch.epoch(), epoch.position(), epoch.firstTxid(), epoch.ownerJournalId(), epoch.standbyJournalId());
            chain.keptBy(epoch.ownerNodeId(), epoch.standbyNodeId(), epoch.w(), Alone.get(epoch.alone().value()));
            if (BooleanType.T == epoch.established())
            {
                chain.establish(epoch.epoch());
            }
        }

        return chain;
    }
}
