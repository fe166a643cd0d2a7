package io.belay.replication.replica;

import io.belay.journal.EpochChain;
import io.belay.sbe.wal.Claim;

/**
 * An owner's request to open a replication session for a market.
 *
 * @param source          identifies the stream on which the request arrived.
 * @param session         the id of the new session.
 * @param marketId        the id of the market.
 * @param epoch           the epoch that the owner has proposed or established.
 * @param ownerInstance   the random number that identifies the owner's incarnation.
 * @param ownerNodeId     the id of the owner's node.
 * @param claim           the basis on which the node claims ownership.
 * @param entryLengthMax  the maximum length of an entry that the owner may send, in bytes.
 * @param originJournalId the journal in which the owner's history of the market began, or 0 if unknown.
 * @param chain           the owner's epoch chain.
 */
public record MarketOpenRequest(
    long source,
    long session,
    long marketId,
    long epoch,
    long ownerInstance,
    int ownerNodeId,
    Claim claim,
    long entryLengthMax,
    long originJournalId,
    EpochChain chain)
{
}
