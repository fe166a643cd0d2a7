package io.belay.replication.log;

/**
 * The configuration of the owner agent.
 *
 * @param nodeId              the id of this node, 1 to 65534.
 * @param nodeName            the name of this node.
 * @param frameLengthMax      the maximum payload length of a frame, in bytes.
 * @param clientWindowMax     the maximum number of appends in flight per client session and market.
 * @param marketWindowMax     the number of uncommitted frames in a market at which further appends are refused.
 * @param heartbeatIntervalNs the interval between heartbeats on a WAL stream.
 * @param replicaTimeoutNs    the time without a message after which a standby is considered unresponsive.
 * @param diskTimeoutNs       the time without progress after which the local journal is considered stalled.
 * @param retryIntervalNs     the maximum back-off before a rejected request is retried.
 */
public record OwnerConfig(
    int nodeId,
    String nodeName,
    int frameLengthMax,
    int clientWindowMax,
    int marketWindowMax,
    long heartbeatIntervalNs,
    long replicaTimeoutNs,
    long diskTimeoutNs,
    long retryIntervalNs)
{
}
