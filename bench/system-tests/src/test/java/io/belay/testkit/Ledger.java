package io.belay.testkit;

import io.belay.runner.Answer;
import io.belay.runner.CloseReason;
import io.belay.runner.Command;
import io.belay.runner.Payload;
import io.belay.runner.Role;
import io.belay.runner.Session;
import io.belay.runner.StateMachine;
import io.belay.runner.Step;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A state machine for tests: a total, which commands and timers add to, and which is published after every change. */
@SuppressWarnings("NonAtomicVolatileUpdate") // Only the thread of the replica writes.
class Ledger implements StateMachine
{
    final List<Role> roles = new CopyOnWriteArrayList<>();
    final List<String> closedSessions = new CopyOnWriteArrayList<>();
    volatile long total;
    volatile int commandCount;
    volatile int snapshotCount;
    volatile int snapshotVersion = -1;
    private final boolean publishes;

    Ledger()
    {
        this(false);
    }

    Ledger(final boolean publishes)
    {
        this.publishes = publishes;
    }

    @Override
    public void onStart(final DataInputStream snapshot, final int version) throws IOException
    {
        snapshotVersion = version;
        total = null == snapshot ? 0 : snapshot.readLong();
    }

    @Override
    public void onCommand(final Command command, final Step step)
    {
        commandCount++;
        final String[] words = command.text().split(" ", -1);
        switch (words[0])
        {
            case "add" -> step.reply(add(Long.parseLong(words[1]), step));
            case "later" -> step.schedule(Long.parseLong(words[1]), step.timeMs() + Long.parseLong(words[2]));
            case "bytes" -> step.reply(new byte[Integer.parseInt(words[1])]);
            case "tell" -> step.reply(Boolean.toString(step.send(words[1], words[2])));
            case "time" -> step.reply(Long.toString(step.timeMs()));
            case "who" -> step.reply(command.session().principal());
            case "quit" -> step.reply(Boolean.toString(step.close(command.session())));
            case "event" -> step.publish(new byte[Integer.parseInt(words[1])]);
            default -> throw new IllegalArgumentException("unknown command " + words[0]);
        }
    }

    @Override
    public void onTimer(final long id, final Step step)
    {
        add(id, step);
    }

    @Override
    public void onSessionClose(final Session session, final CloseReason reason, final Step step)
    {
        closedSessions.add(session.gateway() + " " + reason);
    }

    @Override
    public void onQuery(final Payload query, final Answer answer)
    {
        answer.reply(Long.toString(total / Long.parseLong(query.text())));
    }

    String add(final long amount, final Step step)
    {
        total += amount;
        if (publishes)
        {
            step.publish(Long.toString(total));
        }

        return Long.toString(total);
    }

    @Override
    public void onSnapshot(final DataOutputStream snapshot) throws IOException
    {
        snapshotCount++;
        snapshot.writeLong(total);
    }

    @Override
    public void onRole(final Role role)
    {
        roles.add(role);
    }

    @Override
    public long stateHash()
    {
        return total;
    }
}
