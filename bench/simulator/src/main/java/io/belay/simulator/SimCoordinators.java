package io.belay.simulator;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import io.belay.coordination.CoordinationState;
import io.belay.coordination.CoordinatorArbiter;
import io.belay.coordination.ReplicatedLog;
import io.belay.sbe.group.MemberAppliedEncoder;
import io.belay.sbe.group.MessageHeaderEncoder;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The group in its log's place: it keeps the order of commands, and does everything else that Aeron Cluster may do. Commands get
 * lost, come late or twice, and so do answers; members lag; a change of leaders takes entries back that most members have not
 * carried out, though they were answered.
 */
final class SimCoordinators
{
    private static final int MEMBERS = 3;
    private static final int ENTRY_LENGTH = 128;
    /** Of a leader's clock. */
    private static final long SKEW_MAX_MS = 5_000;
    private static final long DELAY_MAX_NS = 20_000_000;
    private static final long LATE_MAX_NS = 3_000_000_000L;
    private static final long ELECTION_MAX_NS = 500_000_000L;
    private static final long PAUSE_MAX_NS = 3_000_000_000L;
    /** Looks between two troubles, where no schedule brings them. */
    private static final int TROUBLE_LOOKS = 60;

    private final SimWorld world;
    private final Dice dice;
    private final List<Entry> log = new ArrayList<>();
    private final List<Member> members = new ArrayList<>();
    private final Map<Integer, Boolean> cutOff = new HashMap<>();
    /** By the time at which they come; those of one time in their order. */
    private final TreeMap<Long, List<Runnable>> underWay = new TreeMap<>();
    private long term = 1;
    private int leader;
    private long electedNs;

    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record Entry(long term, long leaderMs, byte[] command, SimLink from)
    {
    }

    /** One that carries out the log. */
    private static final class Member
    {
        final int id;
        CoordinationState state = new CoordinationState(MEMBERS);
        int applied;
        long pauseEndNs;
        /** On its disk for sure, since it has carried out so much in this life or an earlier one. */
        int recorded;

        Member(final int id)
        {
            this.id = id;
        }
    }

    /** What one life of a node's process has of the group. */
    private final class SimLink implements ReplicatedLog
    {
        private final SimNode node;
        private final List<byte[]> answers = new ArrayList<>();

        SimLink(final SimNode node)
        {
            this.node = node;
        }

        @Override
        public boolean propose(final DirectBuffer buffer, final int offset, final int length)
        {
            final byte[] command = new byte[length];
            buffer.getBytes(offset, command);
            send(node.nodeId, () -> offer(command, this));

            return true;
        }

        @Override
        public int poll(final CoordinatorResponseHandler handler)
        {
            final List<byte[]> taken = List.copyOf(answers);
            answers.clear();
            taken.forEach((answer) -> handler.onResponse(new UnsafeBuffer(answer), 0, answer.length));

            return taken.size();
        }
    }

    SimCoordinators(final SimWorld world, final Dice dice)
    {
        this.world = world;
        this.dice = dice;
        for (int i = 0; i < MEMBERS; i++)
        {
            members.add(new Member(i));
        }
    }

    /** For a process of a node that begins. */
    CoordinatorArbiter arbiter(final SimNode node)
    {
        return new CoordinatorArbiter(node.nodeId, new SimLink(node), world::nowNs, world::marketName,
            (marketId) -> node.snapshots().list(marketId));
    }

    /** As a member knows it that has carried out all. */
    CoordinationState state()
    {
        return members.get(leader).state;
    }

    /** While there are no faults, all comes once and soon. */
    private void send(final int nodeId, final Runnable message)
    {
        final boolean isCalm = world.isCalm();
        if (!isCalm && (cutOff.getOrDefault(nodeId, false) || dice.oneIn(10)))
        {
            return;
        }

        deliver(isCalm ? 0 : dice.nextLong(DELAY_MAX_NS), message);
        if (!isCalm && dice.oneIn(10))
        {
            deliver(dice.nextLong(LATE_MAX_NS), message);
        }
    }

    private void deliver(final long delayNs, final Runnable message)
    {
        underWay.computeIfAbsent(world.nowNs() + delayNs, (time) -> new ArrayList<>()).add(message);
    }

    private void offer(final byte[] command, final SimLink from)
    {
        if (world.nowNs() >= electedNs)
        {
            log.add(new Entry(term, world.wallMs() + Dice.mix(term) % SKEW_MAX_MS, command, from));
        }
    }

    /** What is due comes, and each member goes on a little. */
    void step()
    {
        if (!world.mix().isArbitrated() && !world.isCalm() && dice.oneIn(TROUBLE_LOOKS))
        {
            makeTrouble();
        }

        while (!underWay.isEmpty() && underWay.firstKey() <= world.nowNs())
        {
            underWay.pollFirstEntry().getValue().forEach(Runnable::run);
        }

        for (final Member member : members)
        {
            if (world.isCalm() || world.nowNs() >= member.pauseEndNs)
            {
                carryOut(member);
            }
        }
    }

    private void makeTrouble()
    {
        switch (dice.nextInt(3))
        {
            case 0 -> pause();
            case 1 -> elect();
            default -> cutOrJoin(dice.any(world.nodes()));
        }
    }

    private void carryOut(final Member member)
    {
        final ExpandableArrayBuffer answer = new ExpandableArrayBuffer();
        while (member.applied < log.size())
        {
            final int length = apply(member, answer);
            final Entry entry = log.get(member.applied - 1);
            if (length > 0 && member.id == leader && null != entry.from)
            {
                final byte[] bytes = new byte[length];
                answer.getBytes(0, bytes);
                send(entry.from.node.nodeId, () -> entry.from.answers.add(bytes));
            }
        }

        if (member.state.isReportPending(member.id) && member.applied > 0)
        {
            final MemberAppliedEncoder encoder =
                new MemberAppliedEncoder().wrapAndApplyHeader(answer, 0, new MessageHeaderEncoder());
            encoder.term(log.get(member.applied - 1).term).position((long)member.applied * ENTRY_LENGTH).memberId(member.id);
            final byte[] command = new byte[MessageHeaderEncoder.ENCODED_LENGTH + encoder.encodedLength()];
            answer.getBytes(0, command);
            send(SimNode.NOBODY, () -> offer(command, null));
        }
    }

    private int apply(final Member member, final ExpandableArrayBuffer answer)
    {
        final Entry entry = log.get(member.applied);
        member.applied++;
        member.recorded = Math.max(member.recorded, member.applied);

        return member.state.apply(entry.term, (long)member.applied * ENTRY_LENGTH, entry.leaderMs,
            new UnsafeBuffer(entry.command), 0, entry.command.length, answer);
    }

    /** A member lags behind. */
    void pause()
    {
        final Member member = dice.any(members);
        member.pauseEndNs = world.nowNs() + dice.nextLong(PAUSE_MAX_NS);
        world.inject(Fault.GROUP_PAUSE, () -> "member " + member.id + " of the group lags behind");
    }

    /** Another member leads. What most of them have not carried out may be gone. */
    void elect()
    {
        final int safe = members.stream().mapToInt((member) -> member.recorded).sorted().toArray()[MEMBERS / 2];
        final int kept = safe + dice.nextInt(log.size() - safe + 1);
        world.inject(Fault.GROUP_ELECTION, () -> "the group elects a leader, and loses " + (log.size() - kept) + " entries");
        log.subList(kept, log.size()).clear();
        term++;
        leader = dice.nextInt(MEMBERS);
        electedNs = world.nowNs() + dice.nextLong(ELECTION_MAX_NS);
        for (final Member member : members)
        {
            member.recorded = Math.min(member.recorded, kept);
            if (member.applied > kept || dice.oneIn(3))
            {
                restart(member, kept);
            }
        }
    }

    /** From a snapshot that another one has written, or from the beginning. */
    private void restart(final Member member, final int kept)
    {
        member.state = new CoordinationState(MEMBERS);
        member.applied = 0;
        final Member other = dice.any(members);
        if (other != member && other.applied <= kept)
        {
            final ExpandableArrayBuffer snapshot = new ExpandableArrayBuffer();
            member.state.restore(snapshot, 0, other.state.snapshot(snapshot));
            member.applied = other.applied;
        }
    }

    /** A node does not reach the group, or does again. */
    void cutOrJoin(final SimNode node)
    {
        final boolean isCut = !cutOff.getOrDefault(node.nodeId, false);
        cutOff.put(node.nodeId, isCut);
        world.inject(Fault.GROUP_CUT_OFF, () -> node + (isCut ? " does not reach" : " reaches") + " the group");
    }
}
