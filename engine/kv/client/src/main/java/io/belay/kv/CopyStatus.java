package io.belay.kv;

import io.belay.sbe.kv.BooleanType;
import io.belay.sbe.kv.KvStateDecoder;
import io.belay.sbe.kv.KvStatusDecoder;
import io.belay.sbe.kv.MessageHeaderDecoder;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.MessageGuard;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * One copy of a store, as its process tells it. Two copies with the same txid have the same digest.
 *
 * @param node         beside which it runs.
 * @param market       of the store.
 * @param isOwner      whether that node owns the market.
 * @param isReady      whether it serves: it has caught up with its node.
 * @param trouble      what it waits for; empty when all is well.
 * @param epoch        of the last frame that it has applied.
 * @param txid         of that frame.
 * @param timestamp    of that frame.
 * @param compacted    the limit of compaction: the oldest timestamp that can be read.
 * @param keys         that have a value; one that has expired counts until it is compacted.
 * @param oldVersions  that are kept for reads of the past.
 * @param usedBytes    by keys, values, old versions and answers.
 * @param capacity     in bytes, beyond which puts are refused.
 * @param digest       over all that is stored.
 * @param foreignCount of frames that were no commands, and were passed over.
 * @param foreignTxid  of the last of them.
 * @param conflicts    that it has found since its process began.
 * @param snapshotTxid of the newest snapshot at its node; 0 for none.
 */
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
    /** Leaves the decoder before its nodes. Null when the state in it cannot be read. */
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
