package io.belay.bench.audit;

import io.belay.wire.Epoch;

/**
 * One append, as recorded by the trading process that sent it.
 *
 * @param clientId       the client id of the trading process.
 * @param clientSequence the client's sequence number for the append.
 * @param marketId       the market that the append was sent to.
 * @param number         the event number, which is unique within the run.
 * @param crc            the CRC32C of the payload.
 * @param fate           the outcome, as far as the trading process knows it.
 * @param txid           the assigned txid, if the append is durable.
 * @param epoch          the epoch in which the txid was assigned, if the append is durable.
 * @param hlc            the frame's timestamp if the append is durable; 0 if the outcome did not include one.
 * @param sentNs         the {@link System#nanoTime()} of the first attempt. All processes on a machine share that clock.
 * @param endedNs        the time at which the outcome arrived, on the same clock.
 * @param w              the number of replicas that had fsynced the frame, if the append is durable.
 * @param isRepeated     whether the owner deduplicated a retry and returned the outcome of an earlier attempt.
 * @param tries          the number of attempts.
 */
public record Append(
    long clientId,
    long clientSequence,
    long marketId,
    long number,
    int crc,
    AppendState fate,
    long txid,
    long epoch,
    long hlc,
    long sentNs,
    long endedNs,
    int w,
    boolean isRepeated,
    int tries)
{
    public boolean isDurable()
    {
        return AppendState.DURABLE == fate;
    }

    /**
     * Returns the index of the only machine that stores the frame, or {@link Span#NO_NODE} if both store it or the machine is
     * unknown. The machine is unknown for a deduplicated retry, because the node that acknowledges a retry may not be the node
     * that assigned the txid.
     */
    public int soleHolder()
    {
        return 1 == w && !isRepeated ? Epoch.nodeId(epoch) - 1 : Span.NO_NODE;
    }
}
