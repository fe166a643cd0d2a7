package io.belay.coordination;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import io.belay.sbe.group.BooleanType;
import io.belay.sbe.group.FileAnswerEncoder;
import io.belay.sbe.group.FileReportDecoder;
import io.belay.sbe.group.GroupStateDecoder;
import io.belay.sbe.group.GroupStateEncoder;
import io.belay.sbe.group.MarkDecoder;
import io.belay.sbe.group.MarketRemovalDecoder;
import io.belay.sbe.group.MarketRemovedEncoder;
import io.belay.sbe.group.MemberAppliedDecoder;
import io.belay.sbe.group.MessageHeaderDecoder;
import io.belay.sbe.group.MessageHeaderEncoder;
import io.belay.sbe.group.NodeRemovalDecoder;
import io.belay.sbe.group.NodeRemovedEncoder;
import io.belay.sbe.group.RightAnswerEncoder;
import io.belay.sbe.group.RightRequestDecoder;
import io.belay.sbe.group.Wish;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.MessageGuard;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The replicated state machine of the coordinators. It records the holder of each market's degraded-mode permit, and the files
 * that each node has reported.
 * <p>
 * The state machine is deterministic: it reads no clock and uses no randomness, so coordinators that apply the same commands in
 * the same order reach the same state. Commands may be duplicated or lost. Not thread-safe.
 */
public final class CoordinationState
{
    /** A snapshot holds no more. A further market is never recorded, so it gets no permit. */
    private static final int MARKETS_MAX = GroupStateEncoder.RightsEncoder.countMaxValue();

    private final int memberCount;
    private final Map<Long, DegradedPermit> permits = new TreeMap<>();
    private final FileManifest files = new FileManifest();
    private final Map<Integer, RaftPosition> appliedByMember = new TreeMap<>();
    /** The log position of the last change to a permit or to the file manifest. */
    private RaftPosition lastChange = RaftPosition.BEGINNING;
    /** The highest leader timestamp in the log so far. Never decreases, even if a new leader's clock is behind. */
    private long timeMs;
    private long barrierId;
    private RaftPosition barrierPosition = RaftPosition.BEGINNING;
    private final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();

    /**
     * Creates an empty state.
     *
     * @param memberCount the number of coordinators, which must be the same on all of them.
     */
    public CoordinationState(final int memberCount)
    {
        this.memberCount = memberCount;
    }

    /**
     * Applies a command from the log.
     *
     * @param term     the Raft term in which the command was appended.
     * @param position the log position of the command.
     * @param leaderMs the leader's time when it appended the command, in milliseconds since 1970.
     * @param command  the buffer that contains the command.
     * @param offset   the offset of the command's message header.
     * @param length   the length of the command in bytes.
     * @param response   an expandable buffer that receives the response at offset 0.
     * @return the length of the response, or 0 if the command has no response or is malformed.
     */
    public int apply(
        final long term,
        final long position,
        final long leaderMs,
        final DirectBuffer command,
        final int offset,
        final int length,
        final MutableDirectBuffer response)
    {
        if (Defect.NONE != MessageGuard.check(command, offset, length))
        {
            return 0;
        }

        timeMs = MarketRemovalDecoder.TEMPLATE_ID == Entry.templateId(command, offset) ? timeMs : Math.max(timeMs, leaderMs);
        switch (Entry.templateId(command, offset))
        {
            case RightRequestDecoder.TEMPLATE_ID ->
            {
                return onRequest(new RaftPosition(term, position),
                    new RightRequestDecoder().wrapAndApplyHeader(command, offset, headerDecoder), response);
            }
            case FileReportDecoder.TEMPLATE_ID ->
            {
                return onReport(new RaftPosition(term, position),
                    new FileReportDecoder().wrapAndApplyHeader(command, offset, headerDecoder), response);
            }
            case NodeRemovalDecoder.TEMPLATE_ID ->
            {
                return onRemoval(new RaftPosition(term, position),
                    new NodeRemovalDecoder().wrapAndApplyHeader(command, offset, headerDecoder).nodeId(), response);
            }
            case MarketRemovalDecoder.TEMPLATE_ID ->
            {
                return onMarketRemoval(new MarketRemovalDecoder().wrapAndApplyHeader(command, offset, headerDecoder), response);
            }

            case MarkDecoder.TEMPLATE_ID ->
                onReadBarrier(new MarkDecoder().wrapAndApplyHeader(command, offset, headerDecoder).markId(),
                new RaftPosition(term, position));
            case MemberAppliedDecoder.TEMPLATE_ID ->
                onApplied(new MemberAppliedDecoder().wrapAndApplyHeader(command, offset, headerDecoder));
            default ->
            {
                // Not a coordinator command: ignore it.
            }
        }

        return 0;
    }

    /**
     * Records a read barrier. The leader repeats a barrier until a majority has applied it, so a repeat keeps the first position.
     */
    private void onReadBarrier(final long id, final RaftPosition raftPosition)
    {
        barrierPosition = id == barrierId ? barrierPosition : raftPosition;
        barrierId = id;
    }

    private int onRequest(final RaftPosition commandPosition, final RightRequestDecoder request,
        final MutableDirectBuffer response)
    {
        final long marketId = request.marketId();
        final long journalId = request.journalId();
        final ReportedReplicaSet replicaSet = new ReportedReplicaSet(request.establishedEpoch(),
            ReportedReplicaSet.replica(request.ownerJournalId(), request.ownerNodeId(), journalId),
            ReportedReplicaSet.replica(request.standbyJournalId(), request.standbyNodeId(), journalId));
        DegradedPermit permit = permits.getOrDefault(marketId, DegradedPermit.unknown(request.marketName()));
        final boolean isAccepted = request.version() == permit.version();
        if (isAccepted)
        {
            final DegradedPermit next = Wish.TAKE == request.wish() ?
                permit.acquire(replicaSet, journalId, request.nodeId(), request.newestEpoch(), commandPosition, timeMs) :
                permit.release(replicaSet, journalId, commandPosition, timeMs);
            final boolean hasSpace = permits.size() < MARKETS_MAX || permits.containsKey(marketId);
            if (hasSpace && next.version() != permit.version())
            {
                permit = next;
                permits.put(marketId, next);
                lastChange = commandPosition;
            }
        }

        new RightAnswerEncoder().wrapAndApplyHeader(response, 0, headerEncoder)
            .marketId(marketId)
            .version(permit.version())
            .newestEpoch(permit.newestEpoch())
            .journalId(permit.journalId())
            .nodeId(permit.nodeId())
            .kept(flag(isAppliedByMajority(permit.changedAt())))
            .known(flag(permit.replicaSet().includes(replicaSet)))
            .correlationId(request.correlationId())
            .taken(flag(isAccepted));

        return MessageHeaderEncoder.ENCODED_LENGTH + RightAnswerEncoder.BLOCK_LENGTH;
    }

    /**
     * Returns whether a majority has reported applying the log up to the position, which guarantees that every later leader has
     * the entry. A response alone does not guarantee this: Aeron Cluster can respond to a command and then lose it if two leaders
     * fail in succession.
     */
    private boolean isAppliedByMajority(final RaftPosition raftPosition)
    {
        return 2 * appliedByMember.values().stream().filter((member) -> member.covers(raftPosition)).count() > memberCount;
    }

    private int onReport(final RaftPosition commandPosition, final FileReportDecoder report, final MutableDirectBuffer response)
    {
        final List<KnownFile> presentFiles = FileManifest.presentFiles(report);
        final NodeFiles known = files.apply(report, presentFiles, commandPosition);
        lastChange = lastChange.later(known.changedAt());
        new FileAnswerEncoder().wrapAndApplyHeader(response, 0, headerEncoder)
            .correlationId(report.correlationId())
            .marketId(report.marketId())
            .version(known.version())
            .held(flag(known.matchesReport(presentFiles)))
            .kept(flag(isAppliedByMajority(known.changedAt())))
            .taken(flag(commandPosition.equals(known.changedAt())));

        return MessageHeaderEncoder.ENCODED_LENGTH + FileAnswerEncoder.BLOCK_LENGTH;
    }

    /** Removes a node's file reports, unless the node is still in the replica set of a market. */
    private int onRemoval(final RaftPosition commandPosition, final int nodeId, final MutableDirectBuffer response)
    {
        final byte[] markets = permits.values().stream()
            .filter((permit) -> permit.replicaSet().containsNode(nodeId)).map(DegradedPermit::marketName).collect(joining("\n"))
            .getBytes(UTF_8);
        final RaftPosition removalPosition = 0 == markets.length ? files.removeNode(nodeId, commandPosition) :
            RaftPosition.BEGINNING;
        lastChange = lastChange.later(removalPosition);
        final NodeRemovedEncoder encoder = new NodeRemovedEncoder().wrapAndApplyHeader(response, 0, headerEncoder);
        encoder.nodeId(nodeId).kept(flag(RaftPosition.BEGINNING.equals(removalPosition) || isAppliedByMajority(removalPosition)))
            .known(flag(files.isKnown(nodeId)))
            .putNames(markets, 0, markets.length);

        return MessageHeaderEncoder.ENCODED_LENGTH + encoder.encodedLength();
    }

    /**
     * Forgets deleted markets. Coordinators of 0.3.0 ignore this command, so they keep the permits, and may refuse a later
     * NodeRemoval that upgraded members accept.
     * <p>
     * A stale replica may report a market again, but gets no permit without the other replica's report.
     */
    private int onMarketRemoval(final MarketRemovalDecoder removal, final MutableDirectBuffer response)
    {
        final long correlationId = removal.correlationId();
        final long journalId = removal.journalId();
        for (final MarketRemovalDecoder.MarketsDecoder market : removal.markets())
        {
            final DegradedPermit permit = permits.get(market.marketId());
            if (null == permit || mayRemove(permit, journalId))
            {
                permits.remove(market.marketId());
                files.removeMarket(market.marketId());
            }
        }

        return new MarketRemovedEncoder().wrapAndApplyHeader(response, 0, headerEncoder).correlationId(correlationId).limit();
    }

    /**
     * A record on which a permit depends is removed only by a replica, because any other journal may be from another cluster with
     * a market of the same name. Any node removes what a late report has left, because its sender's disk may have been replaced.
     */
    private static boolean mayRemove(final DegradedPermit permit, final long journalId)
    {
        return permit.replicaSet().containsJournal(journalId) ||
            (!permit.replicaSet().isReportedByBoth() && 0 == permit.journalId());
    }

    private void onApplied(final MemberAppliedDecoder applied)
    {
        final RaftPosition raftPosition = new RaftPosition(applied.term(), applied.position());
        final RaftPosition known = appliedByMember.getOrDefault(applied.memberId(), RaftPosition.BEGINNING);
        if (raftPosition.term() > known.term() ||
            (raftPosition.term() == known.term() && raftPosition.position() > known.position()))
        {
            appliedByMember.put(applied.memberId(), raftPosition);
        }
    }

    /**
     * Returns whether a coordinator has yet to report that it has applied the last change and the last read barrier.
     *
     * @param memberId the id of the coordinator.
     * @return true until a {@code MemberApplied} command that covers both has been applied here.
     */
    public boolean isReportPending(final int memberId)
    {
        return !hasReported(memberId, barrierPosition) || !hasReported(memberId, lastChange);
    }

    /** Returns the position of the last change or the last read barrier, whichever is later. */
    public RaftPosition positionToReport()
    {
        return barrierPosition.later(lastChange);
    }

    /** Returns whether a coordinator has reported that it has applied the log up to a position. */
    public boolean hasReported(final int memberId, final RaftPosition raftPosition)
    {
        return appliedByMember.getOrDefault(memberId, RaftPosition.BEGINNING).covers(raftPosition);
    }

    /** Returns whether this is the latest read barrier and a majority has applied it, and thus all earlier entries. */
    boolean isAppliedByMajority(final long id)
    {
        return id == barrierId && isAppliedByMajority(barrierPosition);
    }

    /**
     * Serialises the whole state.
     *
     * @param buffer an expandable buffer that receives the state at offset 0.
     * @return the length of the state in bytes.
     */
    public int snapshot(final MutableDirectBuffer buffer)
    {
        final ExpandableArrayBuffer pages = new ExpandableArrayBuffer();
        final int pagesLength = files.writeAll(pages);
        final GroupStateEncoder encoder = new GroupStateEncoder().wrapAndApplyHeader(buffer, 0, headerEncoder);
        encoder.markId(barrierId).markTerm(barrierPosition.term()).markPosition(barrierPosition.position()).timeMs(timeMs);
        final GroupStateEncoder.MembersEncoder memberRows = encoder.membersCount(appliedByMember.size());
        appliedByMember.forEach((memberId, raftPosition) ->
            memberRows.next().term(raftPosition.term()).position(raftPosition.position()).memberId(memberId));
        final GroupStateEncoder.RightsEncoder rows = encoder.rightsCount(permits.size());
        permits.forEach((marketId, permit) -> rows.next()
            .marketId(marketId).newestEpoch(permit.newestEpoch()).journalId(permit.journalId())
            .term(permit.changedAt().term()).position(permit.changedAt().position()).sinceMs(permit.sinceMs())
            .nodeId(permit.nodeId())
            .keptEpoch(permit.replicaSet().epoch())
            .ownerJournalId(permit.replicaSet().owner().journalId()).standbyJournalId(permit.replicaSet().standby().journalId())
            .ownerNodeId(permit.replicaSet().owner().nodeId()).standbyNodeId(permit.replicaSet().standby().nodeId())
            .hasOwnerTold(flag(permit.replicaSet().owner().hasReported()))
            .hasStandbyTold(flag(permit.replicaSet().standby().hasReported())));
        final byte[] names =
            permits.values().stream().map(DegradedPermit::marketName).collect(joining("\n")).getBytes(UTF_8);
        encoder.putNames(names, 0, names.length).putFiles(pages, 0, pagesLength);

        return MessageHeaderEncoder.ENCODED_LENGTH + encoder.encodedLength();
    }

    private static BooleanType flag(final boolean value)
    {
        return value ? BooleanType.T : BooleanType.F;
    }

    /**
     * Replaces the whole state with one that {@link #snapshot} has written, from a Raft snapshot or a status response.
     *
     * @param buffer the buffer that contains the state.
     * @param offset the offset of the message header.
     * @param length the length of the state in bytes.
     * @throws IllegalArgumentException if the buffer does not contain a valid state. This state is then unchanged.
     */
    public void restore(final DirectBuffer buffer, final int offset, final int length)
    {
        final Defect defect = MessageGuard.check(buffer, offset, length);
        if (Defect.NONE != defect || GroupStateDecoder.TEMPLATE_ID != Entry.templateId(buffer, offset))
        {
            throw new IllegalArgumentException("invalid coordinator state: " +
                (Defect.NONE == defect ? "unexpected message type" : defect.name()));
        }

        final GroupStateDecoder state = new GroupStateDecoder().wrapAndApplyHeader(buffer, offset, headerDecoder);
        timeMs = state.timeMs();
        barrierId = state.markId();
        barrierPosition = new RaftPosition(state.markTerm(), state.markPosition());
        appliedByMember.clear();
        state.members()
            .forEach((member) -> appliedByMember.put(member.memberId(), new RaftPosition(member.term(), member.position())));
        final Map<Long, DegradedPermit> unnamed = new TreeMap<>();
        state.rights().forEach((permit) -> unnamed.put(permit.marketId(), new DegradedPermit("", permit.newestEpoch(),
            permit.journalId(), permit.nodeId(), new ReportedReplicaSet(permit.keptEpoch(),
                new ReportedReplicaSet.ReportedReplica(permit.ownerJournalId(), permit.ownerNodeId(),
                BooleanType.T == permit.hasOwnerTold()),
                new ReportedReplicaSet.ReportedReplica(permit.standbyJournalId(), permit.standbyNodeId(),
                BooleanType.T == permit.hasStandbyTold())),
            new RaftPosition(permit.term(), permit.position()), permit.sinceMs())));
        final byte[] bytes = new byte[state.namesLength()];
        state.getNames(bytes, 0, bytes.length);
        final List<String> names = List.of(new String(bytes, UTF_8).split("\n", -1));
        final byte[] pages = new byte[state.filesLength()];
        state.getFiles(pages, 0, pages.length);
        files.readAll(new UnsafeBuffer(pages), pages.length);
        permits.clear();
        int i = 0;
        for (final Map.Entry<Long, DegradedPermit> entry : unnamed.entrySet())
        {
            permits.put(entry.getKey(), entry.getValue().named(i < names.size() ? names.get(i) : ""));
            i++;
        }

        lastChange = permits.values().stream().map(DegradedPermit::changedAt).reduce(files.lastChange(), RaftPosition::later);
    }

    /**
     * Returns whether this state includes the last change of another coordinator's state.
     *
     * @param other the state of another coordinator of the same cluster.
     */
    public boolean isAsRecentAs(final CoordinationState other)
    {
        return lastChange.covers(other.lastChange);
    }

    /**
     * Returns the files that each node has reported.
     */
    public FileManifest files()
    {
        return files;
    }

    /**
     * Returns the permit of each known market, sorted by market name.
     */
    public Map<String, DegradedPermit> permits()
    {
        final Map<String, DegradedPermit> named = new TreeMap<>();
        permits.values().forEach((permit) -> named.put(permit.marketName(), permit));

        return named;
    }

    /**
     * Returns whether both replicas of a market have reported it to the coordinators. Until they have, neither is granted the
     * permit.
     */
    public boolean isReportedByBoth(final String marketName)
    {
        return permits.values().stream().anyMatch((permit) ->
            permit.marketName().equals(marketName) && permit.replicaSet().isReportedByBoth());
    }

    /**
     * Returns the applied log position that each coordinator has reported, by coordinator id.
     */
    public Map<Integer, Long> appliedPositions()
    {
        final Map<Integer, Long> positions = new TreeMap<>();
        appliedByMember.forEach((memberId, raftPosition) -> positions.put(memberId, raftPosition.position()));

        return positions;
    }
}
