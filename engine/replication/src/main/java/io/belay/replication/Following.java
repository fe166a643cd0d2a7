package io.belay.replication;

import io.belay.journal.Journal;
import io.belay.replication.internal.follower.FollowerClient;
import io.belay.replication.internal.follower.FollowerReport;
import io.belay.replication.internal.follower.FollowerStreams;
import io.belay.replication.internal.follower.FollowerTiming;
import io.belay.replication.internal.followerfeed.FollowerFeedAgent;
import io.belay.replication.internal.tasks.AgentTasks;
import io.belay.replication.log.OwnerConfig;
import io.belay.replication.log.SharedMarketStates;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.NanoClock;

import java.util.ArrayList;
import java.util.List;

/** Sets up both sides of following for the markets that have followers. Only the control thread calls its methods. */
final class Following
{
    private final int nodeId;
    private final Parts parts;
    private final FollowerStreams streams;
    private final FollowerTiming timing;
    private final FollowerClient client;
    private final FollowerFeedAgent feed;
    private long firstSubscription;

    /** The parts of a node that following uses. */
    record Parts(
        Journal journal, JournalAgent journalAgent, SharedMarketStates sharedStates, AgentTasks tasks, PeerStreams peers,
        NanoClock clock, ErrorHandler errorHandler)
    {
    }

    Following(final OwnerConfig config, final long instance, final Parts parts, final FollowerStreams streams)
    {
        this.parts = parts;
        this.streams = streams;
        nodeId = config.nodeId();
        firstSubscription = instance;
        final long intervalNs = config.heartbeatIntervalNs();
        timing = new FollowerTiming(intervalNs,
            () -> 2 * config.replicaTimeoutNs() + ReplicaView.rotationNs(parts.sharedStates.count(), intervalNs),
            config.retryIntervalNs());
        client = new FollowerClient(nodeId, timing, streams.entriesFromOthers(), parts.clock, parts.errorHandler);
        parts.tasks.journal().execute(() -> parts.journalAgent.enableFollowing(client));
        feed = new FollowerFeedAgent(nodeId, parts.journal, timing, streams.statusFromOthers(), parts.clock, parts.errorHandler);
    }

    FollowerFeedAgent feed()
    {
        return feed;
    }

    /** Sets the members of a market that has been added. With none, it ends following. */
    void setMembers(final long marketId, final List<Integer> memberNodeIds)
    {
        final SharedMarketStates.SharedState state = parts.sharedStates.get(marketId);
        final List<FollowerReport> reports = new ArrayList<>();
        for (final int memberId : memberNodeIds)
        {
            if (memberId != nodeId)
            {
                final FollowerReport known = state.followerReport(memberId);
                reports.add(null == known ? new FollowerReport(memberId, timing, parts.clock.nanoTime()) : known);
            }
        }

        if (state.followerReports().length > 0)
        {
            firstSubscription += 1L << Integer.SIZE; // A node that follows again must not repeat its subscriptions.
        }
        state.followerReports(reports.toArray(FollowerReport[]::new));
        parts.tasks.feed().execute(() -> feed.setFollowers(marketId, state, reports));
        final long subscription = firstSubscription;
        parts.tasks.journal().execute(memberNodeIds.contains(nodeId) ?
            () -> parts.journalAgent.follow(marketId, timing, parts.journal::hasRoom, subscription) :
            () -> parts.journalAgent.stopFollowing(marketId));
    }

    void connect(final int memberId)
    {
        parts.peers.open(memberId, "status", streams::statusTo, parts.tasks.journal(), client::addPeer);
        parts.peers.open(memberId, "entries", streams::entriesTo, parts.tasks.feed(), (stream) -> feed.addPeer(memberId, stream));
    }
}
