package io.belay.coordination.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.toSet;

import java.io.IOException;
import java.util.ArrayList;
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

/** Looks at the group and each of its members, for a command. Waits for what it asks. */
public final class CoordinatorInquiry implements AutoCloseable
{
    private static final long LOOK_NS = TimeUnit.MILLISECONDS.toNanos(1);
    /** A member that has not answered when the leader has, and for so long after that, is away. */
    private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(1);

    private final GroupMembers members;
    private final CoordinatorLog log;
    private final AeronStreams streams;
    private final List<StateQuestion> questions = new ArrayList<>();
    private NodeRemovedDecoder removed;

    /**
     * What was seen.
     *
     * @param reached names of the members that were there.
     * @param leader  of the group, null when nobody decides now.
     * @param state   all that the group has decided; without a leader what the one knows that has heard most, or null.
     * @param source  who said that, or null.
     * @param missing name of a member that leads and is not among those that are known here, or null.
     */
    public record Findings(
        Set<String> reached,
        GroupMembers.Member leader,
        CoordinationState state,
        GroupMembers.Member source,
        String missing)
    {
        /**
         * @param member of the group.
         * @return whether it was there and follows the others, as far as a leader has told.
         */
        public boolean takesPart(final GroupMembers.Member member)
        {
            return reached.contains(member.name()) && (null == leader || !state.isWaitedFor(member.id()));
        }
    }

    /**
     * @param members        of the group.
     * @param aeronDirectory of a media driver that runs.
     */
    public CoordinatorInquiry(final GroupMembers members, final String aeronDirectory)
    {
        this.members = members;
        log = new CoordinatorLog(members, aeronDirectory, StatusRequest.ANSWER_PORT, CoordinatorLog.Listener.NONE);
        streams = AeronStreams.connect(aeronDirectory, "belay-group-look", Connector.TIMEOUT_NS, (error) -> {});
    }

    /**
     * Asks each member what it knows.
     *
     * @param timeoutNs to wait for a leader.
     * @return what was seen.
     */
    public Findings look(final long timeoutNs)
    {
        return look(timeoutNs, PATIENCE_NS);
    }

    /**
     * The same for who would rather wait than be told that a slow member is away.
     *
     * @param timeoutNs  to wait for a leader.
     * @param patienceNs to wait for the others once that has answered.
     * @return what was seen.
     */
    public Findings look(final long timeoutNs, final long patienceNs)
    {
        questions.forEach(StateQuestion::begin);
        members.all().stream().filter((member) -> questions.stream().noneMatch((known) -> known.member().equals(member)))
            .toList().forEach(this::open);
        StateQuestion leader = null;
        long endNs = System.nanoTime() + timeoutNs;
        while (System.nanoTime() - endNs < 0 && !(null != leader && doAllFollow(leader.state())))
        {
            LockSupport.parkNanos(LOOK_NS);
            questions.forEach(StateQuestion::work);
            final boolean wasFound = null != leader;
            leader = questions.stream().filter(StateQuestion::isCurrent).findFirst().orElse(null);
            endNs = wasFound || null == leader ? endNs : Math.min(endNs, System.nanoTime() + patienceNs);
        }

        final StateQuestion source = null != leader ? leader : questions.stream().filter(StateQuestion::isAnswered)
            .reduce((one, other) -> one.state().isAsNewAs(other.state()) ? one : other).orElse(null);

        return new Findings(
            questions.stream().filter(StateQuestion::isReached).map((question) -> question.member().name()).collect(toSet()),
            null == leader ? null : leader.member(),
            null == source ? null : source.state(),
            null == source ? null : source.member(),
            questions.stream().map(StateQuestion::leaderName).filter(this::isMissing).findFirst().orElse(null));
    }

    /**
     * Returns the secrets that the members have told since the last look began, by the members' names. A look ends with the
     * leader's answer, so this waits up to a second for the other members that it has reached.
     */
    public Map<String, AcceptedSecrets> secrets()
    {
        final long startNs = System.nanoTime();
        while (System.nanoTime() - startNs < PATIENCE_NS &&
            questions.stream().anyMatch((question) -> question.isReached() && !question.isAnswered()))
        {
            LockSupport.parkNanos(LOOK_NS);
            questions.forEach(StateQuestion::work);
        }

        return questions.stream().filter((question) -> null != question.secrets())
            .collect(Collectors.toMap((question) -> question.member().name(), StateQuestion::secrets));
    }

    private void open(final GroupMembers.Member member)
    {
        try
        {
            questions.add(new StateQuestion(
                member, member.archiveEndpoint(), members.all().size(), streams, StatusRequest.ANSWER_PORT));
        }
        catch (final IOException | AeronException ignore)
        {
            // There is no way to it.
        }
    }

    private boolean doAllFollow(final CoordinationState state)
    {
        return questions.size() == members.all().size() && questions.stream().allMatch(StateQuestion::isReached) &&
            members.all().stream().noneMatch((member) -> state.isWaitedFor(member.id()));
    }

    private boolean isMissing(final String name)
    {
        return !name.isEmpty() && members.all().stream().noneMatch((member) -> member.name().equals(name));
    }

    private void onAnswer(final DirectBuffer buffer, final int offset, final int length)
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
     * What came of a removal.
     *
     * @param markets names of those that the node keeps, for then nothing is done.
     * @param isKnown whether the group had ever heard of the node's files.
     */
    public record Removal(List<String> markets, boolean isKnown)
    {
    }

    /**
     * Tells the group that a node is gone for good, so that it forgets what that has told of its files.
     *
     * @param nodeId    of the node.
     * @param timeoutNs to wait for the leader.
     * @return what came of it; null when no leader answers.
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

            log.poll(this::onAnswer);
            if (retry.isDue(nowNs) &&
                log.propose(buffer, 0, MessageHeaderEncoder.ENCODED_LENGTH + NodeRemovalEncoder.BLOCK_LENGTH))
            {
                retry.onSent(nowNs);
            }

            LockSupport.parkNanos(LOOK_NS);
        }

        final byte[] names = new byte[removed.namesLength()];
        removed.getNames(names, 0, names.length);

        return new Removal(
            0 == names.length ? List.of() : List.of(new String(names, UTF_8).split("\n", -1)), BooleanType.T == removed.known());
    }

    /**
     * Has all members write down what was decided, so that they start from there and not from the beginning of the log.
     *
     * @param timeoutNs to wait for the leader.
     * @return whether it has begun.
     */
    public boolean snapshot(final long timeoutNs)
    {
        final long startNs = System.nanoTime();
        while (System.nanoTime() - startNs < timeoutNs && !log.hasBegunSnapshot())
        {
            log.poll(this::onAnswer);
            log.requestSnapshot();
            LockSupport.parkNanos(LOOK_NS);
        }

        return log.hasBegunSnapshot();
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(log, streams);
    }
}
