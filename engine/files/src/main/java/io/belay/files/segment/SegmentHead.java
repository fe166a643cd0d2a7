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
 * The header of a segment. The header depends only on the entries, so a writer that resumes in the middle of a segment produces
 * the same object.
 *
 * @param marketId      the id of the market.
 * @param previousEpoch the epoch of the entry before the first one. Two logs with the same epoch at a position share their
 *                      history up to it.
 * @param firstPosition the position of the first entry.
 * @param lastPosition  the position of the last entry.
 * @param lastEpoch     the epoch of the last entry.
 * @param txidBefore    the txid of the last frame before the first entry.
 * @param lastTxid      the txid of the last frame at or before the last entry.
 * @param firstHlc      the timestamp of the first entry.
 * @param lastHlc       the timestamp of the last entry.
 * @param entriesLength the uncompressed length in bytes of the entries, including their length prefixes.
 * @param sha256        the digest of those uncompressed bytes, so it does not depend on the compressor.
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
    /** The encoded length of the header in bytes. */
    public static final int LENGTH = MessageHeaderEncoder.ENCODED_LENGTH + SegmentHeadEncoder.BLOCK_LENGTH;

    /** Reads and validates the header of an object, without downloading the rest. */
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
            throw new IOException(name + " in " + store + " was written by a newer version of Belay: use that version to read " +
                "it");
        }

        if (Defect.NONE != defect || SegmentHeadDecoder.TEMPLATE_ID != Entry.templateId(buffer, 0) ||
            !new Crc32c().matches(buffer, 0, LENGTH))
        {
            throw new CorruptObjectException(store, name, "has an invalid segment header");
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
            throw new CorruptObjectException(store, name, "does not match its name: its header is that of " +
                head.name(name.kind()));
        }

        return head;
    }

    /** Returns the name under which the segment is stored. */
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
