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
 * A model of the coordinator cluster that replaces Aeron Cluster's log. It keeps commands in order, but injects every other fault
 * that Aeron Cluster permits. Commands and responses are lost, delayed or duplicated, and coordinators lag. A leader change may
 * truncate entries that a majority has not applied, even if responses were sent for them.
 */
final class SimCoordinators
{
    private static final int MEMBERS = 3;
    private static final int ENTRY_LENGTH = 128;
    /** Maximum skew of a leader's clock. */
    private static final long SKEW_MAX_MS = 5_000;
    private static final long DELAY_MAX_NS = 20_000_000;
    private static final long LATE_MAX_NS = 3_000_000_000L;
    private static final long ELECTION_MAX_NS = 500_000_000L;
    private static final long PAUSE_MAX_NS = 3_000_000_000L;
    /** Average number of steps between faults, in mixes whose schedules have no coordinator faults. */
    private static final int STEPS_PER_FAULT = 60;

    private final SimWorld world;
    private final SimRandom random;
    private final List<Entry> log = new ArrayList<>();
    private final List<Member> members = new ArrayList<>();
    private final Map<Integer, Boolean> cutOff = new HashMap<>();
    /** Messages in flight, by delivery time, and in sending order within one time. */
    private final TreeMap<Long, List<Runnable>> inFlight = new TreeMap<>();
    private long term = 1;
    private int leader;
    private long electedNs;

    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record Entry(long term, long leaderMs, byte[] command, SimLink from)
    {
    }

    /** One coordinator, which applies the log. */
    private static final class Member
    {
        final int id;
        CoordinationState state = new CoordinationState(MEMBERS);
        int applied;
        long pauseEndNs;
        /** Number of entries known to be on its disk, because it has applied them since or before its last restart. */
        int recorded;

        Member(final int id)
        {
            this.id = id;
        }
    }

    /** The connection of one incarnation of a node to the coordinators. */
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

    SimCoordinators(final SimWorld world, final SimRandom random)
    {
        this.world = world;
        this.random = random;
        for (int i = 0; i < MEMBERS; i++)
        {
            members.add(new Member(i));
        }
    }

    /** Creates the arbiter of a starting node. */
    CoordinatorArbiter arbiter(final SimNode node)
    {
        return new CoordinatorArbiter(node.nodeId, new SimLink(node), world::nowNs, world::marketName,
            (marketId) -> node.snapshots().list(marketId));
    }

    /** Returns the leader's state. */
    CoordinationState state()
    {
        return members.get(leader).state;
    }

    /** Sends a message. Once faults have ended, every message arrives exactly once and without delay. */
    private void send(final int nodeId, final Runnable message)
    {
        final boolean isCalm = world.isCalm();
        if (!isCalm && (cutOff.getOrDefault(nodeId, false) || random.oneIn(10)))
        {
            return;
        }

        deliver(isCalm ? 0 : random.nextLong(DELAY_MAX_NS), message);
        if (!isCalm && random.oneIn(10))
        {
            deliver(random.nextLong(LATE_MAX_NS), message);
        }
    }

    private void deliver(final long delayNs, final Runnable message)
    {
        inFlight.computeIfAbsent(world.nowNs() + delayNs, (time) -> new ArrayList<>()).add(message);
    }

    private void offer(final byte[] command, final SimLink from)
    {
        if (world.nowNs() >= electedNs)
        {
            log.add(new Entry(term, world.wallMs() + SimRandom.mix(term) % SKEW_MAX_MS, command, from));
        }
    }

    /** Delivers the messages that are due, and lets each coordinator that is not paused apply the log. */
    void step()
    {
        if (!world.mix().isArbitrated() && !world.isCalm() && random.oneIn(STEPS_PER_FAULT))
        {
            injectRandomFault();
        }

        while (!inFlight.isEmpty() && inFlight.firstKey() <= world.nowNs())
        {
            inFlight.pollFirstEntry().getValue().forEach(Runnable::run);
        }

        for (final Member member : members)
        {
            if (world.isCalm() || world.nowNs() >= member.pauseEndNs)
            {
                applyEntries(member);
            }
        }
    }

    private void injectRandomFault()
    {
        switch (random.nextInt(3))
        {
            case 0 -> pause();
            case 1 -> elect();
            default -> cutOrJoin(random.any(world.nodes()));
        }
    }

    private void applyEntries(final Member member)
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
            send(SimNode.NO_NODE, () -> offer(command, null));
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

    /** Makes a coordinator lag behind. */
    void pause()
    {
        final Member member = random.any(members);
        member.pauseEndNs = world.nowNs() + random.nextLong(PAUSE_MAX_NS);
        world.inject(Fault.GROUP_PAUSE, () -> "coordinator " + member.id + " lags behind");
    }

    /** Elects a leader. Entries that a majority has not applied may be lost. */
    void elect()
    {
        final int safe = members.stream().mapToInt((member) -> member.recorded).sorted().toArray()[MEMBERS / 2];
        final int kept = safe + random.nextInt(log.size() - safe + 1);
        world.inject(Fault.GROUP_ELECTION, () -> "the coordinators elect a leader and lose " + (log.size() - kept) + " entries");
        log.subList(kept, log.size()).clear();
        term++;
        leader = random.nextInt(MEMBERS);
        electedNs = world.nowNs() + random.nextLong(ELECTION_MAX_NS);
        for (final Member member : members)
        {
            member.recorded = Math.min(member.recorded, kept);
            if (member.applied > kept || random.oneIn(3))
            {
                restart(member, kept);
            }
        }
    }

    /** Restarts a coordinator, either from another's snapshot or from the start of the log. */
    private void restart(final Member member, final int kept)
    {
        member.state = new CoordinationState(MEMBERS);
        member.applied = 0;
        final Member other = random.any(members);
        if (other != member && other.applied <= kept)
        {
            final ExpandableArrayBuffer snapshot = new ExpandableArrayBuffer();
            member.state.restore(snapshot, 0, other.state.snapshot(snapshot));
            member.applied = other.applied;
        }
    }

    /** Disconnects a node from the coordinators, or reconnects it. */
    void cutOrJoin(final SimNode node)
    {
        final boolean isCut = !cutOff.getOrDefault(node.nodeId, false);
        cutOff.put(node.nodeId, isCut);
        world.inject(Fault.GROUP_CUT_OFF, () -> node + (isCut ? " is disconnected from" : " is reconnected to") +
            " the coordinators");
    }
}
