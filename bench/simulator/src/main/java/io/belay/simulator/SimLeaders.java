package io.belay.simulator;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;

import io.belay.coordination.CoordinationState;
import io.belay.coordination.LinearizableReads;
import io.belay.sbe.group.MarkEncoder;
import io.belay.sbe.group.MemberAppliedEncoder;
import io.belay.sbe.group.MessageHeaderEncoder;
import io.belay.sbe.group.RightRequestEncoder;
import io.belay.sbe.group.Wish;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Simulates leader election among coordinators, and clients that read their state. Elections work as in Aeron Cluster, and each
 * coordinator has its own clock: it seeks a leader, and votes, only after its heartbeat timeout has expired. Invariant
 * (linearizability): a response that is reported as current reflects everything that any coordinator had applied when the request
 * was made.
 */
final class SimLeaders
{
    private static final int MEMBERS = 3;
    private static final int MAJORITY = 2;
    private static final int ENTRY_LENGTH = 128;
    private static final String MARKET = "BTC-USD";
    private static final long TIMEOUT_NS = 600_000_000;
    private static final long BEAT_NS = 100_000_000;
    private static final long TICK_MAX_NS = 10_000_000;
    private static final long DELAY_MAX_NS = 30_000_000;
    private static final int CLOCK_RATE = 1_000;

    private final SimWorld world;
    private final SimRandom random;
    private final List<Member> members = new ArrayList<>();
    private final boolean[][] cut = new boolean[MEMBERS][MEMBERS];
    /** Messages in flight, by delivery time, and in sending order within one time. */
    private final TreeMap<Long, List<Runnable>> inFlight = new TreeMap<>();
    /** The newest version of the market's degraded-mode permit that any coordinator has applied. */
    private long decided;
    private long answerCount;
    private boolean isCalm;

    @SuppressWarnings("ArrayRecordComponent") // Never compared by content.
    private record Entry(long term, byte[] command)
    {
    }

    /** A read request, with the newest version that had been decided when it was made. */
    private record ReadRequest(long askedNs, long decided)
    {
    }

    private enum Role
    {
        LEADS, FOLLOWS, SEEKS, STARTS
    }

    SimLeaders(final SimWorld world)
    {
        this.world = world;
        random = world.random();
        for (int i = 0; i < MEMBERS; i++)
        {
            members.add(new Member(i));
        }
    }

    /** One coordinator process and its disk. */
    private final class Member
    {
        private final int id;
        /** Rate of its clock, in thousandths of real time. */
        private final long clockRate = CLOCK_RATE - CLOCK_RATE / 10 + random.nextLong(CLOCK_RATE / 5);
        private final List<ReadRequest> requests = new ArrayList<>();
        private List<Entry> log = List.of();
        private long term;
        private CoordinationState state;
        private LinearizableReads reads;
        private int committed;
        private int applied;
        private Role role;
        private long heardNs;
        private long sentNs;
        private long toldNs;
        private int toldApplied;
        private final int[] lengths = new int[MEMBERS];
        private final long[] heardOfNs = new long[MEMBERS];
        private boolean isPaused;
        /** Total time for which its machine was suspended. */
        private long lostNs;

        Member(final int id)
        {
            this.id = id;
            start();
        }

        void start()
        {
            state = new CoordinationState(MEMBERS);
            reads = new LinearizableReads(id, TIMEOUT_NS);
            committed = 0;
            applied = 0;
            requests.clear();
            role = Role.STARTS;
            heardNs = clockNs();
        }

        long clockNs()
        {
            return (world.nowNs() - lostNs) / CLOCK_RATE * clockRate;
        }

        boolean isSeeking()
        {
            return Role.SEEKS == role && !isPaused;
        }

        void work()
        {
            final boolean isOver = clockNs() - heardNs >= TIMEOUT_NS;
            if (Role.LEADS == role)
            {
                lead();
            }
            else if (isOver && (Role.FOLLOWS == role || Role.STARTS == role))
            {
                role = Role.SEEKS;
            }

            List.copyOf(requests).forEach(this::answer);
        }

        private void lead()
        {
            final long nowNs = clockNs();
            heardOfNs[id] = nowNs;
            if (Arrays.stream(heardOfNs).filter((time) -> nowNs - time < TIMEOUT_NS).count() < MAJORITY)
            {
                stepDown();
            }
            else if (nowNs - sentNs >= BEAT_NS)
            {
                beat();
            }
        }

        /** Steps down and notifies the followers, which then seek a leader without waiting for a timeout. */
        void stepDown()
        {
            role = Role.SEEKS;
            final long endedTerm = term;
            others().forEach((other) -> send(this, other, () ->
                other.role = Role.FOLLOWS == other.role && endedTerm == other.term ? Role.SEEKS : other.role));
        }

        private List<Member> others()
        {
            return members.stream().filter((member) -> this != member).toList();
        }

        void beat()
        {
            sentNs = clockNs();
            final long sentTerm = term;
            final List<Entry> sentLog = log;
            final int sentCommitted = committed;
            others().forEach((other) -> send(this, other, () -> other.hear(this, sentTerm, sentLog, sentCommitted)));
        }

        private void hear(final Member leader, final long leaderTerm, final List<Entry> leaderLog, final int leaderCommitted)
        {
            if (leaderTerm < term || Role.STARTS == role)
            {
                return;
            }

            term = leaderTerm;
            role = Role.FOLLOWS;
            heardNs = clockNs();
            final int last = leaderLog.size() - 1;
            log = log.size() > last && log.get(last).term == leaderLog.get(last).term ? log : leaderLog;
            committed = Math.max(committed, leaderCommitted);
            applyEntries();
            send(this, leader, () -> leader.count(id, leaderTerm, last + 1));
        }

        private void count(final int memberId, final long memberTerm, final int length)
        {
            if (Role.LEADS == role && memberTerm == term)
            {
                heardOfNs[memberId] = clockNs();
                lengths[memberId] = Math.max(lengths[memberId], length);
                lengths[id] = log.size();
                final int most = Arrays.stream(lengths).sorted().toArray()[MEMBERS - MAJORITY];
                if (most > committed && log.get(most - 1).term == term)
                {
                    committed = most;
                    applyEntries();
                    beat();
                }
            }
        }

        private void applyEntries()
        {
            while (applied < committed)
            {
                final Entry entry = log.get(applied);
                applied++;
                state.apply(entry.term, (long)applied * ENTRY_LENGTH, world.wallMs(),
                    new UnsafeBuffer(entry.command), 0, entry.command.length, new ExpandableArrayBuffer());
            }

            decided = Math.max(decided, version());
            if (applied > 0 && state.isReportPending(id) && (toldApplied != applied || clockNs() - toldNs > BEAT_NS))
            {
                toldApplied = applied;
                toldNs = clockNs();
                final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
                new MemberAppliedEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                    .term(log.get(applied - 1).term).position((long)applied * ENTRY_LENGTH).memberId(id);
                propose(buffer, MemberAppliedEncoder.BLOCK_LENGTH);
            }
        }

        /** Sends a command to all coordinators; only one that is the leader on arrival appends it. */
        void propose(final ExpandableArrayBuffer buffer, final int blockLength)
        {
            final byte[] command = Arrays.copyOf(buffer.byteArray(), MessageHeaderEncoder.ENCODED_LENGTH + blockLength);
            members.forEach((member) -> send(this, member, () -> member.append(command)));
        }

        void append(final byte[] command)
        {
            if (Role.LEADS == role)
            {
                final List<Entry> longer = new ArrayList<>(log);
                longer.add(new Entry(term, command));
                log = longer;
                beat();
            }
        }

        long version()
        {
            return state.permits().containsKey(MARKET) ? state.permits().get(MARKET).version() : 0;
        }

        private boolean isCurrent(final ReadRequest request)
        {
            return reads.isCurrent(request.askedNs, clockNs(), world.wallMs(), Role.LEADS == role);
        }

        private void answer(final ReadRequest request)
        {
            reads.checkBarrier(state);
            final long version = version();
            if (isCurrent(request) && !isCalm && random.oneIn(8))
            {
                pauseFor(this, random.nextLong(2 * TIMEOUT_NS), random.nextBoolean());
            }

            if (isCurrent(request))
            {
                Property.CURRENT.check(version >= request.decided, () -> "coordinator " + id +
                    " responds with version " + version + ", but version " + request.decided +
                    " was applied before the request");
                requests.remove(request);
                answerCount++;
            }
            else if (Role.LEADS != role)
            {
                requests.remove(request); // Responds that it is not the leader.
            }
            else
            {
                final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
                new MarkEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                    .markId(reads.nextBarrierId(clockNs(), world.wallMs()));
                propose(buffer, MarkEncoder.BLOCK_LENGTH);
            }
        }
    }

    private void send(final Member from, final Member to, final Runnable message)
    {
        if (from == to || isCalm || (!cut[from.id][to.id] && !random.oneIn(20)))
        {
            arrive(world.nowNs() + (from == to ? 0 : random.nextLong(DELAY_MAX_NS)), to, message);
        }
    }

    /** Schedules a delivery. A paused coordinator receives the message after its pause. */
    private void arrive(final long timeNs, final Member to, final Runnable message)
    {
        inFlight.computeIfAbsent(timeNs, (time) -> new ArrayList<>()).add(() ->
        {
            if (to.isPaused)
            {
                arrive(world.nowNs() + 1, to, message);
            }
            else
            {
                message.run();
            }
        });
    }

    void pass(final long durationNs)
    {
        final long endNs = world.nowNs() + durationNs;
        while (world.nowNs() < endNs)
        {
            world.advance(1 + random.nextLong(TICK_MAX_NS));
            while (!inFlight.isEmpty() && inFlight.firstKey() <= world.nowNs())
            {
                inFlight.pollFirstEntry().getValue().forEach(Runnable::run);
            }

            members.stream().filter((member) -> !member.isPaused).forEach(Member::work);
            members.stream().filter(Member::isSeeking).forEach(this::elect);
        }
    }

    private void elect(final Member candidate)
    {
        final List<Member> voters = members.stream().filter((member) -> member.isSeeking() && isLinked(member, candidate) &&
            !isAhead(member.log, candidate.log)).toList();
        if (candidate.isSeeking() && voters.size() >= MAJORITY)
        {
            final long term = 1 + voters.stream().mapToLong((member) -> member.term).max().orElse(0);
            voters.forEach((member) ->
            {
                member.term = term;
                member.role = Role.FOLLOWS;
                member.heardNs = member.clockNs();
            });
            candidate.role = Role.LEADS;
            Arrays.fill(candidate.lengths, 0);
            Arrays.fill(candidate.heardOfNs, candidate.clockNs());
            world.trace(() -> "coordinator " + candidate.id + " leads in term " + term);
            candidate.append(new byte[0]);
        }
    }

    private boolean isLinked(final Member one, final Member other)
    {
        return one == other || isCalm || (!cut[one.id][other.id] && !cut[other.id][one.id]);
    }

    private static boolean isAhead(final List<Entry> log, final List<Entry> other)
    {
        final long term = log.isEmpty() ? 0 : log.get(log.size() - 1).term;
        final long otherTerm = other.isEmpty() ? 0 : other.get(other.size() - 1).term;

        return term > otherTerm || (term == otherTerm && log.size() > other.size());
    }

    void decide()
    {
        final Member member = random.any(members);
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        final RightRequestEncoder request = new RightRequestEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder());
        request.marketId(1).version(Math.max(1, member.version())).establishedEpoch(1 + member.version()).newestEpoch(1)
            .journalId(1).ownerJournalId(1).standbyJournalId(2).ownerNodeId(1).standbyNodeId(2).nodeId(1).wish(Wish.GIVE_BACK)
            .marketName(MARKET);
        member.propose(buffer, request.encodedLength());
    }

    /** Sends a read request to every coordinator, since a client does not know which one leads. */
    void ask()
    {
        members.forEach((member) -> member.requests.add(new ReadRequest(member.clockNs(), decided)));
    }

    void cutOrJoin()
    {
        final Member from = random.any(members);
        final Member other = random.any(from.others());
        final boolean isCut = !cut[from.id][other.id];
        final boolean isCutBothWays = isCut && random.nextBoolean();
        final List<Member> cutOff = random.nextBoolean() ? from.others() : List.of(other);
        cutOff.forEach((to) ->
        {
            cut[from.id][to.id] = isCut;
            cut[to.id][from.id] = isCutBothWays;
        });
        world.inject(Fault.PARTITION, () -> (cutOff.size() > 1 ? "the others do" : "coordinator " + other.id + " does") +
            (isCut ? " not receive from coordinator " : " receive from coordinator ") + from.id +
            (isCutBothWays ? ", nor vice versa" : ""));
    }

    void pause()
    {
        pauseFor(random.any(members), random.nextLong(2 * TIMEOUT_NS), random.nextBoolean());
    }

    private void pauseFor(final Member member, final long durationNs, final boolean isSuspended)
    {
        final long sinceNs = world.nowNs();
        member.isPaused = true;
        world.inject(isSuspended ? Fault.STOPPED_CLOCK : Fault.PROCESS_PAUSE, () -> "coordinator " + member.id +
            (isSuspended ? " and its clock are suspended for " : " is paused for ") + durationNs / 1_000_000 + " ms");
        while (world.nowNs() - sinceNs < durationNs)
        {
            pass(TICK_MAX_NS);
            decide(); // The other coordinators continue.
        }

        member.isPaused = false;
        member.lostNs += isSuspended ? world.nowNs() - sinceNs : 0;
    }

    void kill()
    {
        final Member member = random.any(members);
        world.inject(Fault.PROCESS_DEATH, () -> "coordinator " + member.id + " crashes and restarts");
        member.start();
    }

    void stepDown()
    {
        members.stream().filter((member) -> Role.LEADS == member.role).findFirst().ifPresent((member) ->
        {
            world.inject(Fault.GROUP_ELECTION, () -> "coordinator " + member.id + " steps down");
            member.stepDown();
        });
    }

    /** Heals all faults, and checks that a leader is elected and responds. */
    void heal()
    {
        isCalm = true;
        pass(10 * TIMEOUT_NS);
        final long before = answerCount;
        ask();
        pass(TIMEOUT_NS);
        world.mix(decided);
        world.mix(answerCount);
        Property.ALIVE.check(answerCount > before, () -> "no coordinator responds after all faults are healed");
    }
}
