package io.belay.bench.audit;

/**
 * One frame, as read from a journal.
 *
 * @param marketId       the frame's market.
 * @param position       the frame's position in the market's log.
 * @param txid           the frame's txid.
 * @param epoch          the epoch in which the txid was assigned.
 * @param hlc            the frame's timestamp.
 * @param clientId       the client that appended the frame.
 * @param clientSequence the client's sequence number for the append.
 * @param number         the event number in the payload, or -1 if the payload is too short for an order event.
 * @param crc            the CRC32C of the payload.
 * @param entryCrc       the CRC32C of the whole entry.
 */
public record Frame(
    long marketId,
    long position,
    long txid,
    long epoch,
    long hlc,
    long clientId,
    long clientSequence,
    long number,
    int crc,
    int entryCrc)
{
}
