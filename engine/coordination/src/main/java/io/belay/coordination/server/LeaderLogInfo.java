package io.belay.coordination.server;

/**
 * The leader's description of its log, which a {@link Canvass} obtains.
 *
 * @param leaderId       the member id of the leader.
 * @param recordingId    the id of the log's recording in the leader's archive.
 * @param logEnd         the position at which the requester's last term ends in the leader's log, or {@link Long#MAX_VALUE} if
 *                       that term is current. The requester's entries beyond this position have diverged.
 * @param commitPosition the leader's commit position.
 */
record LeaderLogInfo(int leaderId, long recordingId, long logEnd, long commitPosition)
{
}
