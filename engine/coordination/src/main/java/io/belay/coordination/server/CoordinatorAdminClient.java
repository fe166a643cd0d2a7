package io.belay.coordination.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.toSet;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

import io.aeron.exceptions.AeronException;
import io.belay.coordination.CoordinationState;
import io.belay.coordination.cluster.GroupMembers;
import io.belay.sbe.group.BooleanType;
import io.belay.sbe.group.MessageHeaderDecoder;
import io.belay.sbe.group.MessageHeaderEncoder;
import io.belay.sbe.group.NodeRemovalEncoder;
import io.belay.sbe.group.NodeRemovedDecoder;
import io.belay.support.internal.log.Loggers;
import io.belay.transport.AcceptedSecrets;
import io.belay.transport.AeronStreams;
import io.belay.transport.Connector;
import io.belay.transport.RetryTimer;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.MessageGuard;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** The client with which command-line tools query and administer the coordinators. Its methods block. Not thread-safe. */
public final class CoordinatorAdminClient implements AutoCloseable
{
    private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(1);
    /** A coordinator that has not responded within this time after the leader counts as unreachable. */
    private static final long FOLLOWER_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(1);

    private final GroupMembers members;
    private final CoordinatorLog log;
    private final AeronStreams streams;
    private final List<CoordinatorStatusPoller> pollers = new ArrayList<>();
    private NodeRemovedDecoder removed;

    /**
     * The result of querying all coordinators.
     *
     * @param reached the names of the coordinators that were reachable.
     * @param behind  the names of the coordinators that lag behind the leader, or null if they were not determined.
     * @param leader  the leader, or null if no leader returned a current state.
     * @param state   the leader's state; without a leader, the most recent state received, or null if there was none.
     * @param source  the coordinator that sent the state, or null.
     * @param missing the name of a reported leader that is not in the configured list of coordinators, or null.
     */
    public record CoordinatorQueryResult(
        Set<String> reached,
        Set<String> behind,
        GroupMembers.Member leader,
        CoordinationState state,
        GroupMembers.Member source,
        String missing)
    {
        /**
         * Creates a result without the list of coordinators that lag, so that only the leader's state decides which ones do.
         */
        public CoordinatorQueryResult(
            final Set<String> reached,
            final GroupMembers.Member leader,
            final CoordinationState state,
            final GroupMembers.Member source,
            final String missing)
        {
            this(reached, null, leader, state, source, missing);
        }

        /**
         * Returns whether a coordinator was reachable and, if there is a leader, has caught up with the leader's log.
         */
        public boolean isParticipating(final GroupMembers.Member member)
        {
            return reached.contains(member.name()) && (null == leader ||
                !(null == behind ? state.isReportPending(member.id()) : behind.contains(member.name())));
        }

        /**
         * Returns whether the coordinators would let these markets continue after the loss of any one machine: all coordinators
         * take part, both replicas have reported each market, and neither holds its permit.
         */
        public boolean allowsFailover(final GroupMembers members, final Collection<String> markets)
        {
            return null != leader && members.all().stream().allMatch(this::isParticipating) &&
                members.all().stream().noneMatch((member) -> state.isReportPending(member.id())) &&
                markets.stream().map(state.permits()::get)
                    .allMatch((permit) -> null != permit && permit.replicaSet().isReportedByBoth() && !permit.isHeld());
        }
    }

    /**
     * Connects to a media driver.
     *
     * @param members        all coordinators.
     * @param aeronDirectory the directory of a running media driver.
     */
    public CoordinatorAdminClient(final GroupMembers members, final String aeronDirectory)
    {
        this.members = members;
        log = new CoordinatorLog(members, aeronDirectory, StatusRequest.RESPONSE_PORT, CoordinatorLog.Listener.NONE);
        streams = AeronStreams.connect(aeronDirectory, "belay-group-look", Connector.TIMEOUT_NS,
            Loggers.debugHandler(CoordinatorAdminClient.class));
    }

    /**
     * Queries the state of every coordinator.
     *
     * @param timeoutNs the maximum time to wait for a leader.
     */
    public CoordinatorQueryResult query(final long timeoutNs)
    {
        return query(timeoutNs, FOLLOWER_TIMEOUT_NS);
    }

    /**
     * Queries the state of every coordinator, with a custom grace period so that slow ones are not reported as unreachable.
     *
     * @param timeoutNs  the maximum time to wait for a leader.
     * @param followerTimeoutNs the maximum time to wait for the other coordinators after the leader has responded.
     */
    public CoordinatorQueryResult query(final long timeoutNs, final long followerTimeoutNs)
    {
        pollers.forEach(CoordinatorStatusPoller::reset);
        members.all().stream().filter((member) -> pollers.stream().noneMatch((known) -> known.member().equals(member)))
            .toList().forEach(this::open);
        CoordinatorStatusPoller leader = null;
        long deadlineNs = System.nanoTime() + timeoutNs;
        while (System.nanoTime() - deadlineNs < 0 && !(null != leader && areAllCaughtUp(leader.state())))
        {
            LockSupport.parkNanos(POLL_INTERVAL_NS);
            pollers.forEach(CoordinatorStatusPoller::doWork);
            final boolean wasFound = null != leader;
            leader = pollers.stream().filter(CoordinatorStatusPoller::isCurrent).findFirst().orElse(null);
            deadlineNs = wasFound || null == leader ? deadlineNs : Math.min(deadlineNs, System.nanoTime() + followerTimeoutNs);
        }

        final CoordinatorStatusPoller source = null != leader ? leader : pollers.stream()
            .filter(CoordinatorStatusPoller::hasResponse)
            .reduce((one, other) -> one.state().isAsRecentAs(other.state()) ? one : other).orElse(null);

        return new CoordinatorQueryResult(
            pollers.stream().filter(CoordinatorStatusPoller::isReachable).map((poller) -> poller.member().name())
            .collect(toSet()),
            null == leader ? Set.of() :
                members.all().stream().filter(leader::isBehind).map(GroupMembers.Member::name).collect(toSet()),
            null == leader ? null : leader.member(),
            null == source ? null : source.state(),
            null == source ? null : source.member(),
            pollers.stream().map(CoordinatorStatusPoller::leaderName).filter(this::isMissing).findFirst().orElse(null));
    }

    /**
     * Returns the accepted secrets that the coordinators have reported since the last query began, by coordinator name. A query
     * can end with the leader's response, so this method waits up to a second for the other reachable coordinators.
     */
    public Map<String, AcceptedSecrets> secrets()
    {
        final long startNs = System.nanoTime();
        while (System.nanoTime() - startNs < FOLLOWER_TIMEOUT_NS &&
            pollers.stream().anyMatch((poller) -> poller.isReachable() && !poller.hasResponse()))
        {
            LockSupport.parkNanos(POLL_INTERVAL_NS);
            pollers.forEach(CoordinatorStatusPoller::doWork);
        }

        return pollers.stream().filter((poller) -> null != poller.secrets())
            .collect(Collectors.toMap((poller) -> poller.member().name(), CoordinatorStatusPoller::secrets));
    }

    private void open(final GroupMembers.Member member)
    {
        try
        {
            pollers.add(new CoordinatorStatusPoller(
                member, member.archiveEndpoint(), members.all().size(), streams, StatusRequest.RESPONSE_PORT));
        }
        catch (final IOException | AeronException ignore)
        {
            // There is no route to this coordinator.
        }
    }

    private boolean areAllCaughtUp(final CoordinationState state)
    {
        return pollers.size() == members.all().size() && pollers.stream().allMatch(CoordinatorStatusPoller::isReachable) &&
            members.all().stream().noneMatch((member) -> state.isReportPending(member.id()));
    }

    private boolean isMissing(final String name)
    {
        return !name.isEmpty() && members.all().stream().noneMatch((member) -> member.name().equals(name));
    }

    private void onResponse(final DirectBuffer buffer, final int offset, final int length)
    {
        if (Defect.NONE == MessageGuard.check(buffer, offset, length) &&
            NodeRemovedDecoder.TEMPLATE_ID == Entry.templateId(buffer, offset))
        {
            final byte[] copy = new byte[length];
            buffer.getBytes(offset, copy);
            removed = new NodeRemovedDecoder().wrapAndApplyHeader(new UnsafeBuffer(copy), 0, new MessageHeaderDecoder());
        }
    }

    /**
     * The result of removing a node.
     *
     * @param markets the markets whose replica set still contains the node. If there are any, the node was not removed.
     * @param isKnown whether the node had ever reported its files.
     */
    public record Removal(List<String> markets, boolean isKnown)
    {
    }

    /**
     * Removes a node permanently, which deletes its file reports from the coordinators' state.
     *
     * @param nodeId    the id of the node.
     * @param timeoutNs the maximum time to wait until a majority has applied the removal.
     * @return the result, or null on timeout.
     */
    public Removal remove(final int nodeId, final long timeoutNs)
    {
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        new NodeRemovalEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder()).nodeId(nodeId);
        final long startNs = System.nanoTime();
        final RetryTimer retry = new RetryTimer();
        while (null == removed || removed.nodeId() != nodeId || BooleanType.T != removed.kept())
        {
            final long nowNs = System.nanoTime();
            if (nowNs - startNs > timeoutNs)
            {
                return null;
            }

            log.poll(this::onResponse);
            if (retry.isDue(nowNs) &&
                log.propose(buffer, 0, MessageHeaderEncoder.ENCODED_LENGTH + NodeRemovalEncoder.BLOCK_LENGTH))
            {
                retry.onSent(nowNs);
            }

            LockSupport.parkNanos(POLL_INTERVAL_NS);
        }

        final byte[] names = new byte[removed.namesLength()];
        removed.getNames(names, 0, names.length);

        return new Removal(
            0 == names.length ? List.of() : List.of(new String(names, UTF_8).split("\n", -1)), BooleanType.T == removed.known());
    }

    /**
     * Requests a Raft snapshot on all coordinators, so that a restart need not replay the log before it.
     *
     * @param timeoutNs the maximum time to wait for the leader.
     * @return whether the leader has started the snapshot.
     */
    public boolean snapshot(final long timeoutNs)
    {
        final long startNs = System.nanoTime();
        while (System.nanoTime() - startNs < timeoutNs && !log.hasBegunSnapshot())
        {
            log.poll(this::onResponse);
            log.requestSnapshot();
            LockSupport.parkNanos(POLL_INTERVAL_NS);
        }

        return log.hasBegunSnapshot();
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(log, streams);
    }
}
