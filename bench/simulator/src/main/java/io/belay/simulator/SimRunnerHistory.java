package io.belay.simulator;

import io.belay.runner.Reply;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Everything that was submitted to a replicated state machine, and everything that its replicas have applied. The first replica
 * that applies a step is checked against the submitted commands, and every other replica against the first.
 */
final class SimRunnerHistory
{
    private final SimWorld world;
    private final SimMarket outputMarket;
    private final List<Submission> submissions = new ArrayList<>();
    private final List<Applied> steps = new ArrayList<>();
    private final List<List<Long>> states = new ArrayList<>();
    private final List<String> outputs = new ArrayList<>();
    /** The commands of each sender that were applied, in order. */
    private final Map<String, List<Submission>> bySender = new HashMap<>();
    /** The messages to each gateway with a name. */
    private final Map<String, List<String>> messages = new HashMap<>();
    /** The real time before which each timer with a delay must not fire. */
    private final Map<Long, Long> earliestNs = new HashMap<>();
    private int outputMarketTxid;
    private int storedOutputCount;

    /** A command or a timer as a replica has applied it. The reply of a timer is empty. */
    record Applied(long txid, long timeMs, int version, String subject, String reply, List<String> outputs)
    {
    }

    /** A command. A gateway that restarts submits the same instance again. */
    static final class Submission
    {
        final long id;
        final String sender;
        final long sequence;
        /** The term in which a primary has submitted the command; 0 for the command of a gateway. */
        final long term;
        private Applied applied;
        private boolean isRefused;

        private Submission(final long id, final String sender, final long sequence, final long term)
        {
            this.id = id;
            this.sender = sender;
            this.sequence = sequence;
            this.term = term;
        }

        DirectBuffer bytes()
        {
            final UnsafeBuffer buffer = new UnsafeBuffer(new byte[Long.BYTES]);
            buffer.putLong(0, id);
            return buffer;
        }

        @Override
        public String toString()
        {
            return "command " + id + " (sequence " + sequence + " of " + sender + ")";
        }
    }

    SimRunnerHistory(final SimWorld world, final SimMarket outputMarket)
    {
        this.world = world;
        this.outputMarket = outputMarket;
    }

    Submission submit(final String sender, final long sequence, final long term)
    {
        final Submission submission = new Submission(submissions.size(), sender, sequence, term);
        submissions.add(submission);
        return submission;
    }

    List<String> messagesTo(final String gateway)
    {
        return messages.computeIfAbsent(gateway, (key) -> new ArrayList<>());
    }

    int stepCount()
    {
        return steps.size();
    }

    void onDelayScheduled(final long id, final long delayMs)
    {
        earliestNs.put(id, world.nowNs() + TimeUnit.MILLISECONDS.toNanos(delayMs));
    }

    void onDelayFired(final long id)
    {
        final long earlyNs = earliestNs.get(id) - world.nowNs();
        Property.TIMERS.check(earlyNs <= 0, () -> "timer " + id + " fires " + earlyNs + " ns before its delay has passed");
        world.tally().onRunnerEvent("delay passed");
    }

    long txid()
    {
        return states.size();
    }

    /** Returns the log's time at the last step, or 0. */
    long timeMs()
    {
        return steps.isEmpty() ? 0 : steps.get(steps.size() - 1).timeMs;
    }

    /** Checks a step by its index in the history, and returns whether the replica is the first to apply it. */
    boolean onStep(final SimRunnerReplica replica, final int index, final Applied step)
    {
        if (index < steps.size())
        {
            Property.SAME_STEPS.checkEqual(steps.get(index), step, () -> "step " + index + " of " + replica);
            return false;
        }

        Property.SAME_STEPS.check(
            step.txid > txid(), () -> replica + " applies " + step + ", which the other replicas have not applied");
        world.trace(() -> replica + " is the first to apply " + step);
        steps.add(step);
        outputs.addAll(step.outputs);
        return true;
    }

    /** Checks the command of a new step, which the replica applies during a term. */
    void onCommand(final long id, final long sequence, final long term, final Applied step)
    {
        final Submission command = submissions.get((int)id);
        Property.DEPOSED.check(!command.isRefused, () -> command + " is applied after it got NOT_PRIMARY");
        Property.DEPOSED.check(0 == command.term || term == command.term, () -> command + " is applied in term " + term);

        final List<Submission> earlier = appliedOf(command.sender);
        Property.APPLIED_ONCE.check(sequence == command.sequence && sequence == earlier.size() + 1,
            () -> command + " is applied with sequence " + sequence + ", after " + earlier.size() + " commands of its sender");
        earlier.add(command);
        command.applied = step;
    }

    List<Submission> appliedOf(final String sender)
    {
        return bySender.computeIfAbsent(sender, (key) -> new ArrayList<>());
    }

    /** Checks the state of a replica after a frame. */
    void onFrame(final SimRunnerReplica replica, final long txid, final List<Long> state)
    {
        if (txid == txid() + 1)
        {
            states.add(state);
        }

        Property.SAME_STEPS.checkEqual(states.get((int)txid - 1), state, () -> "the state of " + replica + " at txid " + txid);
    }

    /** Checks a reply to the oldest command of a sender that has none. The caller decides whether UNKNOWN is justified. */
    void onReply(final Submission command, final Reply reply)
    {
        world.trace(() -> command + " gets " + reply.code());
        world.tally().onRunnerEvent((0 == command.term ? "reply to a gateway " : "reply to a primary ") + reply.code());
        Property.APPLIED_ONCE.checkEqual(command.sequence, reply.sequence(), () -> "the sequence of the reply to " + command);

        final boolean isTrue = switch (reply.code())
        {
            case OK -> null != command.applied && command.applied.txid == reply.txid() &&
                command.applied.reply.equals(reply.text());
            case OTHER_CONTENT -> null == command.applied && appliedOf(command.sender).size() >= command.sequence;
            case NOT_PRIMARY -> null == command.applied && 0 != command.term;
            case UNKNOWN -> true;
            default -> false;
        };
        command.isRefused |= Reply.Code.NOT_PRIMARY == reply.code();
        (command.isRefused ? Property.DEPOSED : Property.APPLIED_ONCE).check(isTrue, () -> command + " gets " + reply.code() +
            " '" + reply.text() + "' with txid " + reply.txid() + ", but its step is " + command.applied);
    }

    /** Checks that the committed frames of the output market, apart from those of other clients, are a prefix of the outputs. */
    void checkOutputs()
    {
        final List<SimEntry> committed = outputMarket.committed(world);
        while (outputMarketTxid < committed.size())
        {
            final SimEntry frame = committed.get(outputMarketTxid++);
            if (world.ledger().isOutput(frame))
            {
                Property.OUTPUTS.checkEqual(storedOutputCount < outputs.size() ? outputs.get(storedOutputCount) : null,
                    frame.text(), () -> "the output in " + frame);
                storedOutputCount++;
                world.tally().onRunnerEvent("output stored");
            }
        }
    }

    boolean hasStoredAllOutputs()
    {
        return storedOutputCount == outputs.size();
    }
}
