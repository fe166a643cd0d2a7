package io.belay.simulator;

import io.belay.runner.Answer;
import io.belay.runner.CloseReason;
import io.belay.runner.Command;
import io.belay.runner.Payload;
import io.belay.runner.Session;
import io.belay.runner.StateMachine;
import io.belay.runner.Step;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The application that the simulated replicas run. Its replies, outputs and timers depend on all earlier steps. It keeps its own
 * copy of its timers, against which it checks the runner's.
 */
final class SimStateMachine implements StateMachine
{
    private static final int TIMER_IDS = 6;
    private static final int DELAY_MS_MAX = 1_500;
    /** Stands for the deadline of a timer with a delay, which is checked against the real time. */
    private static final long DELAYED = Long.MAX_VALUE;

    private final SimRunnerReplica replica;
    private final SimRunnerHistory history;
    private final int version;
    private final Map<Long, Long> deadlines = new TreeMap<>();
    private final Map<Long, String> sessions = new TreeMap<>();
    private int stepCount;
    private long hash;
    private Defect defect;
    private long divergedTxid;

    /** The ways in which one replica can be made to differ from the others. */
    enum Defect
    {
        WRONG_REPLY,
        WRONG_STATE
    }

    SimStateMachine(final SimRunnerReplica replica, final SimRunnerHistory history, final int version)
    {
        this.replica = replica;
        this.history = history;
        this.version = version;
    }

    /** Makes the replica diverge at its next command. */
    void inject(final Defect next)
    {
        defect = next;
    }

    /** Returns the txid at which an injected defect took effect, or 0. */
    long divergedTxid()
    {
        return divergedTxid;
    }

    long hash()
    {
        return hash;
    }

    boolean hasTimers()
    {
        return !deadlines.isEmpty();
    }

    @Override
    public void onStart(final DataInputStream snapshot, final int snapshotVersion) throws IOException
    {
        if (null != snapshot)
        {
            Property.SAME_STEPS.checkEqual(snapshot.readInt(), snapshotVersion, () -> "the version of a snapshot");
            stepCount = snapshot.readInt();
            hash = snapshot.readLong();
            for (int left = snapshot.readInt(); left > 0; left--)
            {
                deadlines.put(snapshot.readLong(), snapshot.readLong());
            }

            for (int left = snapshot.readInt(); left > 0; left--)
            {
                sessions.put(snapshot.readLong(), snapshot.readUTF());
            }
        }
    }

    @Override
    public void onSnapshot(final DataOutputStream snapshot) throws IOException
    {
        snapshot.writeInt(version);
        snapshot.writeInt(stepCount);
        snapshot.writeLong(hash);
        snapshot.writeInt(deadlines.size());
        for (final Map.Entry<Long, Long> timer : deadlines.entrySet())
        {
            snapshot.writeLong(timer.getKey());
            snapshot.writeLong(timer.getValue());
        }

        snapshot.writeInt(sessions.size());
        for (final Map.Entry<Long, String> session : sessions.entrySet())
        {
            snapshot.writeLong(session.getKey());
            snapshot.writeUTF(session.getValue());
        }
    }

    int sessionCount()
    {
        return sessions.size();
    }

    @Override
    public void onSessionOpen(final Session session, final Step step)
    {
        Property.SESSION.check(session.gateway().isEmpty() || !sessions.containsValue(session.gateway()),
            () -> replica + " opens " + session + " before it has closed the previous one");
        Property.SESSION.check(null == sessions.put(session.id(), session.gateway()), () -> session + " is opened twice");
        applyEvent(session.id(), "open " + session, step);
    }

    @Override
    public void onSessionClose(final Session session, final CloseReason reason, final Step step)
    {
        Property.SESSION.check(null != sessions.remove(session.id()), () -> session + " is closed, but was not open");
        applyEvent(session.id(), reason + " " + session, step);
    }

    private void applyEvent(final long input, final String subject, final Step step)
    {
        history.onStep(replica, stepCount, apply(input, subject, false, step));
        stepCount++;
    }

    @Override
    public void onQuery(final Payload query, final Answer answer)
    {
        answer.reply(Integer.toString(stepCount));
    }

    /** Returns whether no other replica has applied the current step yet. */
    private boolean isFirst()
    {
        return stepCount == history.stepCount();
    }

    @Override
    public void onCommand(final Command command, final Step step)
    {
        Property.TIMERS.check(deadlines.values().stream().allMatch((deadlineMs) -> deadlineMs > step.timeMs()),
            () -> replica + " applies a command at " + step.timeMs() + " before a timer of " + deadlines + " that is due");

        final long session = command.session().id();
        Property.SESSION.check(!replica.isUpgraded() || 0 == session || sessions.containsKey(session),
            () -> replica + " applies a command of " + command.session() + ", which is not open");
        final long id = command.buffer().getLong(0);
        final SimRunnerHistory.Applied applied = apply(id, "command " + id + " of '" + command.gateway() + "'", true, step);
        if (history.onStep(replica, stepCount++, applied))
        {
            history.onCommand(id, command.sequence(), replica.term(), applied);
        }

        divergedTxid = null != defect && 0 == divergedTxid ? step.txid() : divergedTxid;
        step.reply(Defect.WRONG_REPLY == defect && divergedTxid == step.txid() ? "wrong" : applied.reply());
    }

    @Override
    public void onTimer(final long id, final Step step)
    {
        final Long deadlineMs = deadlines.remove(id);
        Property.TIMERS.check(null != deadlineMs && (DELAYED == deadlineMs || deadlineMs <= step.timeMs()),
            () -> replica + " fires timer " + id + " at " + step.timeMs() + ", but its deadline is " + deadlineMs);
        if (DELAYED == deadlineMs && isFirst())
        {
            history.onDelayFired(id);
        }

        applyEvent(~id, "timer " + id, step);
    }

    private SimRunnerHistory.Applied apply(final long input, final String subject, final boolean isCommand, final Step step)
    {
        Property.SAME_STEPS.check(step.version() <= version, () -> replica + " applies a step of version " + step.version());
        final SimRandom random = new SimRandom(hash + input + step.version());
        hash = random.nextLong();

        final List<String> outputs = new ArrayList<>();
        for (int left = random.oneIn(20) ? 12 : random.nextInt(4) - 1; left > 0; left--)
        {
            outputs.add("output " + stepCount + "." + outputs.size());
        }

        outputs.forEach(step::publish);
        while (random.oneIn(3))
        {
            final String gateway = random.any(SimRunner.NAMES);
            final String message = Long.toHexString(random.nextLong());
            if (step.send(gateway, message) && isFirst())
            {
                history.messagesTo(gateway).add(message);
            }
        }

        final long timer = random.nextInt(TIMER_IDS);
        if (random.oneIn(4))
        {
            final long deadlineMs = step.timeMs() + 1 + random.nextInt(DELAY_MS_MAX);
            deadlines.put(timer, deadlineMs);
            step.schedule(timer, deadlineMs);
        }
        else if (random.oneIn(6) && replica.isUpgraded())
        {
            final long delayMs = random.nextInt(random.nextBoolean() ? 20 : DELAY_MS_MAX);
            deadlines.put(timer, DELAYED);
            step.scheduleAfter(timer, delayMs);
            if (isFirst())
            {
                history.onDelayScheduled(timer, delayMs);
            }
        }

        else if (random.oneIn(8))
        {
            Property.TIMERS.checkEqual(null != deadlines.remove(timer), step.cancel(timer), () -> "cancelling timer " + timer);
        }

        return new SimRunnerHistory.Applied(
            step.txid(), step.timeMs(), step.version(), subject, isCommand ? Long.toHexString(hash) : "", outputs);
    }

    /** Each version hashes the same state differently. */
    @Override
    public long stateHash()
    {
        return hash + version + (Defect.WRONG_STATE == defect ? divergedTxid : 0);
    }
}
