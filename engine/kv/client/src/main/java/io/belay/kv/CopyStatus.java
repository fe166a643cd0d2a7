package io.belay.kv;

import io.belay.sbe.kv.BooleanType;
import io.belay.sbe.kv.KvStateDecoder;
import io.belay.sbe.kv.KvStatusDecoder;
import io.belay.sbe.kv.MessageHeaderDecoder;
import io.belay.support.api.PublicApi;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.MessageGuard;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The status of one replica of a store, as returned by {@link BelayStore#status}. Two replicas at the same txid have the same
 * digest unless one is corrupt. Immutable.
 *
 * @param node         the name of the node on whose machine the replica runs.
 * @param market       the market that holds the store's log.
 * @param isOwner      whether that node owns the market.
 * @param isReady      whether the replica has caught up with its node and serves clients.
 * @param trouble      a description of an error or of what the replica is waiting for; empty if it is healthy.
 * @param epoch        the epoch of the last applied frame.
 * @param txid         the txid of the last applied frame.
 * @param timestamp    the store's clock: the timestamp of the last applied command or maintenance frame.
 * @param compacted    the compaction limit, which is the oldest timestamp that can be read.
 * @param keys         the number of keys that have a value. An expired key counts until it is compacted.
 * @param oldVersions  the number of old versions retained for reads of the past.
 * @param usedBytes    the bytes accounted for keys, values, old versions and the deduplication table.
 * @param capacity     the limit of {@code usedBytes} beyond which puts are rejected.
 * @param digest       a hash of all stored entries.
 * @param foreignCount the number of frames that were skipped because they are not store commands.
 * @param foreignTxid  the txid of the last skipped frame.
 * @param conflicts    the number of conflicts that the replica has detected since it was started or last reconnected.
 * @param snapshotTxid the txid of the newest snapshot at the replica's node, or 0 if there is none.
 */
@PublicApi
public record CopyStatus(
    String node,
    String market,
    boolean isOwner,
    boolean isReady,
    String trouble,
    long epoch,
    long txid,
    long timestamp,
    long compacted,
    long keys,
    long oldVersions,
    long usedBytes,
    long capacity,
    long digest,
    long foreignCount,
    long foreignTxid,
    long conflicts,
    long snapshotTxid)
{
    /** Decodes a status, and leaves the decoder positioned at the node list. Returns null if the embedded state is malformed. */
    static CopyStatus of(final KvStatusDecoder status)
    {
        final UnsafeBuffer bytes = new UnsafeBuffer(0, 0);
        status.wrapState(bytes);
        if (Defect.NONE != MessageGuard.check(bytes, 0, bytes.capacity()) ||
            KvStateDecoder.TEMPLATE_ID != Entry.templateId(bytes, 0))
        {
            return null;
        }

        final KvStateDecoder state = new KvStateDecoder().wrapAndApplyHeader(bytes, 0, new MessageHeaderDecoder());

        return new CopyStatus(
            status.node(), status.market(), BooleanType.T == status.owner(), BooleanType.T == status.ready(), status.trouble(),
            state.epoch(), state.txid(), state.clock(), state.compacted(), state.keys(), state.oldVersions(), state.used(),
            state.capacity(), state.digest(), state.foreignCount(), state.foreignTxid(), status.conflicts(),
            status.snapshotTxid());
    }
}
