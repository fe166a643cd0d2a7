package io.belay.kv;

import io.belay.kv.wire.StoreFormat;
import io.belay.kv.wire.UnroutableRanges;
import io.belay.sbe.kv.BooleanType;
import io.belay.sbe.kv.KvAbortEncoder;
import io.belay.sbe.kv.KvCommitEncoder;
import io.belay.sbe.kv.KvForgetEncoder;
import io.belay.sbe.kv.KvFormatEncoder;
import io.belay.sbe.kv.KvMapEncoder;
import io.belay.sbe.kv.KvPrepareEncoder;
import io.belay.sbe.kv.KvRangeStepEncoder;
import io.belay.sbe.kv.KvResolveEncoder;
import io.belay.sbe.kv.MessageHeaderEncoder;
import io.belay.sbe.kv.RangeStep;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/** Encodes the frames with which clients, lock resolvers and range movers coordinate shards. All are safe to apply twice. */
final class ControlFrames
{
    private static final byte[] NONE = {};

    /** Encodes a frame at the start of a buffer, and returns its length. */
    @FunctionalInterface
    interface Frame
    {
        int encode(MutableDirectBuffer buffer, long session, long ticket);
    }

    private ControlFrames()
    {
    }

    static byte[] transactionId(final long start, final long client, final long sequence)
    {
        return ByteBuffer.allocate(StoreFormat.ID_LENGTH).putLong(start).putLong(client).putLong(sequence).array();
    }

    /** Returns a KvPrepare whose command is still empty. */
    static byte[] prepareHead(final String primary, final long primaryStart, final long primarySequence)
    {
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        final int length = new KvPrepareEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
            .primaryStart(primaryStart).primarySequence(primarySequence).primary(primary).putCommand(NONE, 0, 0).limit();

        return Arrays.copyOf(buffer.byteArray(), length);
    }

    /** Returns a KvCommit whose command is still empty. */
    static byte[] commitHead(final long floor, final List<String> secondaries)
    {
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        final int length = new KvCommitEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder()).floor(floor)
            .secondaries(String.join("\n", secondaries) + "\n").putCommand(NONE, 0, 0).limit();

        return Arrays.copyOf(buffer.byteArray(), length);
    }

    static Frame abort(final byte[] id)
    {
        final ByteBuffer fields = ByteBuffer.wrap(id);

        return (buffer, session, ticket) -> new KvAbortEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
            .session(session).ticket(ticket).start(fields.getLong(0)).client(fields.getLong(Long.BYTES))
            .sequence(fields.getLong(2 * Long.BYTES)).limit();
    }

    /** @param commitTimestamp 0 if the transaction is aborted. */
    static Frame resolve(final byte[] id, final long commitTimestamp)
    {
        final ByteBuffer fields = ByteBuffer.wrap(id);

        return (buffer, session, ticket) -> new KvResolveEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
            .session(session).ticket(ticket).start(fields.getLong(0)).client(fields.getLong(Long.BYTES))
            .sequence(fields.getLong(2 * Long.BYTES)).timestamp(commitTimestamp).limit();
    }

    static Frame forget(final List<byte[]> ids)
    {
        final ByteBuffer all = ByteBuffer.allocate(ids.size() * StoreFormat.ID_LENGTH);
        ids.forEach(all::put);

        return (buffer, session, ticket) -> new KvForgetEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
            .session(session).ticket(ticket).putIds(all.array(), 0, all.capacity()).limit();
    }

    /** Returns the first frame of a new shard. The owner's replica sets the capacity afterwards. */
    static Frame create()
    {
        return setFormat(StoreFormat.DEFAULT, BooleanType.T);
    }

    /** Returns a frame that raises the format of a shard. It changes nothing in a shard that has that format or a later one. */
    static Frame upgrade(final int format)
    {
        return setFormat(format, BooleanType.F);
    }

    private static Frame setFormat(final int format, final BooleanType creates)
    {
        return (buffer, session, ticket) -> new KvFormatEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
            .session(session).ticket(ticket).capacity(0).format((short)format).creates(creates).limit();
    }

    static Frame replaceMap(final ShardMap map)
    {
        final byte[] bytes = map.encode();

        return (buffer, session, ticket) -> new KvMapEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
            .session(session).ticket(ticket).putShardMap(bytes, 0, bytes.length).limit();
    }

    /**
     * The schema describes which steps use the last three arguments.
     *
     * @param unroutable may be null.
     */
    static Frame step(
        final RangeStep step,
        final long transfer,
        final Range range,
        final long timestamp,
        final String peer,
        final UnroutableRanges unroutable)
    {
        final byte[] closed = null == unroutable ? NONE : unroutable.encode();

        return (buffer, session, ticket) -> new KvRangeStepEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
            .session(session).ticket(ticket).transfer(transfer).timestamp(timestamp).step(step)
            .putFrom(range.from, 0, range.from.length).putTo(range.to, 0, range.to.length).peer(peer)
            .putUnroutable(closed, 0, closed.length).limit();
    }
}
