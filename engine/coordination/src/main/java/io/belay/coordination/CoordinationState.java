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
    private final int memberCount;
    private final Map<Long, Right> rights = new TreeMap<>();
    private final FileManifest files = new FileManifest();
    private final Map<Integer, Place> members = new TreeMap<>();
    /** The log position of the last change to a permit or to the file manifest. */
    private Place changed = Place.BEGINNING;
    /** The highest leader timestamp in the log so far. Never decreases, even if a new leader's clock is behind. */
    private long timeMs;
    private long markId;
    private Place mark = Place.BEGINNING;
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
     * @param answer   an expandable buffer that receives the response at offset 0.
     * @return the length of the response, or 0 if the command has no response or is malformed.
     */
    public int apply(
        final long term,
        final long position,
        final long leaderMs,
        final DirectBuffer command,
        final int offset,
        final int length,
        final MutableDirectBuffer answer)
    {
        if (Defect.NONE != MessageGuard.check(command, offset, length))
        {
            return 0;
        }

        timeMs = Math.max(timeMs, leaderMs);
        switch (Entry.templateId(command, offset))
        {
            case RightRequestDecoder.TEMPLATE_ID ->
            {
                return onRequest(new Place(term, position),
                    new RightRequestDecoder().wrapAndApplyHeader(command, offset, headerDecoder), answer);
            }
            case FileReportDecoder.TEMPLATE_ID ->
            {
                return onReport(new Place(term, position),
                    new FileReportDecoder().wrapAndApplyHeader(command, offset, headerDecoder), answer);
            }
            case NodeRemovalDecoder.TEMPLATE_ID ->
            {
                return onRemoval(new Place(term, position),
                    new NodeRemovalDecoder().wrapAndApplyHeader(command, offset, headerDecoder).nodeId(), answer);
            }
            case MarkDecoder.TEMPLATE_ID ->
                onMark(new MarkDecoder().wrapAndApplyHeader(command, offset, headerDecoder).markId(), new Place(term, position));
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
    private void onMark(final long id, final Place place)
    {
        mark = id == markId ? mark : place;
        markId = id;
    }

    private int onRequest(final Place now, final RightRequestDecoder request, final MutableDirectBuffer answer)
    {
        final long marketId = request.marketId();
        final long journalId = request.journalId();
        final HeldBy heldBy = new HeldBy(request.establishedEpoch(),
            HeldBy.disk(request.ownerJournalId(), request.ownerNodeId(), journalId),
            HeldBy.disk(request.standbyJournalId(), request.standbyNodeId(), journalId));
        Right right = rights.getOrDefault(marketId, Right.unknown(request.marketName()));
        final boolean isTaken = request.version() == right.version();
        if (isTaken)
        {
            final Right next = Wish.TAKE == request.wish() ?
                right.take(heldBy, journalId, request.nodeId(), request.newestEpoch(), now, timeMs) :
                right.giveBack(heldBy, journalId, now, timeMs);
            if (next.version() != right.version())
            {
                right = next;
                rights.put(marketId, next);
                changed = now;
            }
        }

        new RightAnswerEncoder().wrapAndApplyHeader(answer, 0, headerEncoder)
            .marketId(marketId)
            .version(right.version())
            .newestEpoch(right.newestEpoch())
            .journalId(right.journalId())
            .nodeId(right.nodeId())
            .kept(flag(isKept(right.place())))
            .known(flag(right.heldBy().includes(heldBy)))
            .correlationId(request.correlationId())
            .taken(flag(isTaken));

        return MessageHeaderEncoder.ENCODED_LENGTH + RightAnswerEncoder.BLOCK_LENGTH;
    }

    /**
     * Returns whether a majority has reported applying the log up to the position, which guarantees that every later leader has
     * the entry. A response alone does not guarantee this: Aeron Cluster can respond to a command and then lose it if two leaders
     * fail in succession.
     */
    private boolean isKept(final Place place)
    {
        return 2 * members.values().stream().filter((member) -> member.holds(place)).count() > memberCount;
    }

    private int onReport(final Place now, final FileReportDecoder report, final MutableDirectBuffer answer)
    {
        final List<KnownFile> held = FileManifest.held(report);
        final NodeFiles known = files.take(report, held, now);
        changed = changed.later(known.place());
        new FileAnswerEncoder().wrapAndApplyHeader(answer, 0, headerEncoder)
            .correlationId(report.correlationId())
            .marketId(report.marketId())
            .version(known.version())
            .held(flag(known.isHeld(held)))
            .kept(flag(isKept(known.place())))
            .taken(flag(now.equals(known.place())));

        return MessageHeaderEncoder.ENCODED_LENGTH + FileAnswerEncoder.BLOCK_LENGTH;
    }

    /** Removes a node's file reports, unless the node is still in the replica set of a market. */
    private int onRemoval(final Place now, final int nodeId, final MutableDirectBuffer answer)
    {
        final byte[] markets = rights.values().stream()
            .filter((right) -> right.heldBy().names(nodeId)).map(Right::marketName).collect(joining("\n")).getBytes(UTF_8);
        final Place done = 0 == markets.length ? files.forget(nodeId, now) : Place.BEGINNING;
        changed = changed.later(done);
        final NodeRemovedEncoder encoder = new NodeRemovedEncoder().wrapAndApplyHeader(answer, 0, headerEncoder);
        encoder.nodeId(nodeId).kept(flag(Place.BEGINNING.equals(done) || isKept(done))).known(flag(files.isKnown(nodeId)))
            .putNames(markets, 0, markets.length);

        return MessageHeaderEncoder.ENCODED_LENGTH + encoder.encodedLength();
    }

    private void onApplied(final MemberAppliedDecoder applied)
    {
        final Place place = new Place(applied.term(), applied.position());
        final Place known = members.getOrDefault(applied.memberId(), Place.BEGINNING);
        if (place.term() > known.term() || (place.term() == known.term() && place.position() > known.position()))
        {
            members.put(applied.memberId(), place);
        }
    }

    /**
     * Returns whether a coordinator has yet to report that it has applied the last change and the last read barrier.
     *
     * @param memberId the id of the coordinator.
     * @return true until a {@code MemberApplied} command that covers both has been applied here.
     */
    public boolean isWaitedFor(final int memberId)
    {
        final Place place = members.getOrDefault(memberId, Place.BEGINNING);

        return !place.holds(mark) || !place.holds(changed);
    }

    /** Returns whether this is the latest read barrier and a majority has applied it, and thus all earlier entries. */
    boolean isKept(final long id)
    {
        return id == markId && isKept(mark);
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
        encoder.markId(markId).markTerm(mark.term()).markPosition(mark.position()).timeMs(timeMs);
        final GroupStateEncoder.MembersEncoder places = encoder.membersCount(members.size());
        members.forEach((memberId, place) ->
            places.next().term(place.term()).position(place.position()).memberId(memberId));
        final GroupStateEncoder.RightsEncoder rows = encoder.rightsCount(rights.size());
        rights.forEach((marketId, right) -> rows.next()
            .marketId(marketId).newestEpoch(right.newestEpoch()).journalId(right.journalId())
            .term(right.place().term()).position(right.place().position()).sinceMs(right.sinceMs()).nodeId(right.nodeId())
            .keptEpoch(right.heldBy().epoch())
            .ownerJournalId(right.heldBy().owner().journalId()).standbyJournalId(right.heldBy().standby().journalId())
            .ownerNodeId(right.heldBy().owner().nodeId()).standbyNodeId(right.heldBy().standby().nodeId())
            .hasOwnerTold(flag(right.heldBy().owner().hasTold()))
            .hasStandbyTold(flag(right.heldBy().standby().hasTold())));
        final byte[] names =
            rights.values().stream().map(Right::marketName).collect(joining("\n")).getBytes(UTF_8);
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
        markId = state.markId();
        mark = new Place(state.markTerm(), state.markPosition());
        members.clear();
        state.members().forEach((member) -> members.put(member.memberId(), new Place(member.term(), member.position())));
        final Map<Long, Right> unnamed = new TreeMap<>();
        state.rights().forEach((right) -> unnamed.put(right.marketId(), new Right("", right.newestEpoch(),
            right.journalId(), right.nodeId(), new HeldBy(right.keptEpoch(),
                new HeldBy.Disk(right.ownerJournalId(), right.ownerNodeId(), BooleanType.T == right.hasOwnerTold()),
                new HeldBy.Disk(right.standbyJournalId(), right.standbyNodeId(), BooleanType.T == right.hasStandbyTold())),
            new Place(right.term(), right.position()), right.sinceMs())));
        final byte[] bytes = new byte[state.namesLength()];
        state.getNames(bytes, 0, bytes.length);
        final List<String> names = List.of(new String(bytes, UTF_8).split("\n", -1));
        final byte[] pages = new byte[state.filesLength()];
        state.getFiles(pages, 0, pages.length);
        files.readAll(new UnsafeBuffer(pages), pages.length);
        rights.clear();
        int i = 0;
        for (final Map.Entry<Long, Right> entry : unnamed.entrySet())
        {
            rights.put(entry.getKey(), entry.getValue().named(i < names.size() ? names.get(i) : ""));
            i++;
        }

        changed = rights.values().stream().map(Right::place).reduce(files.changed(), Place::later);
    }

    /**
     * Returns whether this state includes the last change of another coordinator's state.
     *
     * @param other the state of another coordinator of the same cluster.
     */
    public boolean isAsNewAs(final CoordinationState other)
    {
        return changed.holds(other.changed);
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
    public Map<String, Right> rights()
    {
        final Map<String, Right> named = new TreeMap<>();
        rights.values().forEach((right) -> named.put(right.marketName(), right));

        return named;
    }

    /**
     * Returns whether both replicas of a market have reported it to the coordinators. Until they have, neither is granted the
     * permit.
     */
    public boolean isKnownToBoth(final String marketName)
    {
        return rights.values().stream().anyMatch((right) ->
            right.marketName().equals(marketName) && right.heldBy().isKnownToBoth());
    }

    /**
     * Returns the applied log position that each coordinator has reported, by coordinator id.
     */
    public Map<Integer, Long> appliedPositions()
    {
        final Map<Integer, Long> positions = new TreeMap<>();
        members.forEach((memberId, place) -> positions.put(memberId, place.position()));

        return positions;
    }
}
