package io.belay.replication.internal.followerfeed;

import io.belay.journal.Journal;
import io.belay.replication.internal.follower.FollowerTiming;
import org.agrona.ErrorHandler;

/** What the feeds of one node share. */
record FeedContext(int nodeId, Journal journal, FollowerTiming timing, ErrorHandler errorHandler)
{
}
