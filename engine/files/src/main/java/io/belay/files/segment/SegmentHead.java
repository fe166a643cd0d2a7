package io.belay.files.segment;

import java.io.IOException;
import java.io.InputStream;

import io.belay.files.store.SegmentStore;
import io.belay.journal.Sha256;
import io.belay.sbe.files.MessageHeaderDecoder;
import io.belay.sbe.files.MessageHeaderEncoder;
import io.belay.sbe.files.SegmentHeadDecoder;
import io.belay.sbe.files.SegmentHeadEncoder;
import io.belay.wire.Crc32c;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.MessageGuard;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * What a segment says of itself. It is a function of its entries alone, so one that was made from the middle on is the same file.
 *
 * @param marketId      of the entries.
 * @param previousEpoch of the entry before the first one: the same epoch at a position is the same history.
 * @param firstPosition of the entries.
 * @param lastPosition  of the entries.
 * @param lastEpoch     of the last entry.
 * @param txidBefore    of the last frame before the first entry.
 * @param lastTxid      of the last frame up to the last entry.
 * @param firstHlc      of the first entry.
 * @param lastHlc       of the last entry.
 * @param entriesLength in bytes, each entry behind its length.
 * @param sha256        of these bytes, which does not depend on the compressor.
 */
public record SegmentHead(
    long marketId,
    long previousEpoch,
    long firstPosition,
    long lastPosition,
    long lastEpoch,
    long txidBefore,
    long lastTxid,
    long firstHlc,
    long lastHlc,
    long entriesLength,
    Sha256 sha256)
{
    /** In bytes. */
    public static final int LENGTH = MessageHeaderEncoder.ENCODED_LENGTH + SegmentHeadEncoder.BLOCK_LENGTH;

    /** Reads no more of an object than this. */
    public static SegmentHead of(final SegmentStore store, final ObjectName name) throws IOException
    {
        try (InputStream in = store.open(name.toString(), 0, LENGTH))
        {
            return read(in, store, name);
        }
    }

    static SegmentHead read(final InputStream in, final SegmentStore store, final ObjectName name) throws IOException
    {
        final UnsafeBuffer buffer = new UnsafeBuffer(in.readNBytes(LENGTH));
        final Defect defect = MessageGuard.check(buffer, 0, buffer.capacity());
        if (Defect.NEWER_VERSION == defect)
        {
            throw new IOException(name + " in " + store + " was written by a newer version: read it with that");
        }

        if (Defect.NONE != defect || SegmentHeadDecoder.TEMPLATE_ID != Entry.templateId(buffer, 0) ||
            !new Crc32c().matches(buffer, 0, LENGTH))
        {
            throw new DamagedObjectException(store, name, "does not begin as a segment does");
        }

        final SegmentHeadDecoder decoder = new SegmentHeadDecoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderDecoder());
        final byte[] sha256 = new byte[Sha256.LENGTH];
        decoder.getSha256(sha256, 0, Sha256.LENGTH);
        final SegmentHead head = new SegmentHead(
            decoder.marketId(), decoder.previousEpoch(), decoder.firstPosition(), decoder.lastPosition(), decoder.lastEpoch(),
            decoder.txidBefore(), decoder.lastTxid(), decoder.firstHlc(), decoder.lastHlc(), decoder.entriesLength(),
            Sha256.of(sha256));
        if (!name.equals(head.name(name.kind())))
        {
            throw new DamagedObjectException(store, name, "holds what belongs into " + head.name(name.kind()));
        }

        return head;
    }

    /** Under which it is stored. */
    public ObjectName name(final ObjectName.Kind kind)
    {
        return new ObjectName(kind, marketId, firstPosition, lastPosition, lastEpoch);
    }

    byte[] encode()
    {
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[LENGTH]);
        new SegmentHeadEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
            .marketId(marketId).previousEpoch(previousEpoch).firstPosition(firstPosition).lastPosition(lastPosition)
            .lastEpoch(lastEpoch).txidBefore(txidBefore).lastTxid(lastTxid).firstHlc(firstHlc).lastHlc(lastHlc)
            .entriesLength(entriesLength).putSha256(sha256.bytes(), 0, Sha256.LENGTH);
        new Crc32c().seal(buffer, 0, LENGTH);

        return buffer.byteArray();
    }
}
