package io.belay.bench.engine;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.SplittableRandom;

import io.belay.runner.Answer;
import io.belay.runner.Command;
import io.belay.runner.Payload;
import io.belay.runner.StateMachine;
import io.belay.runner.Step;
import org.agrona.concurrent.UnsafeBuffer;

/** Counts its commands, and replies to each with the command's first eight bytes and the count. */
final class CounterMachine implements StateMachine
{
    /** The gateway that also gets the reply as a message, if the byte after the first eight is not 0. */
    static final String PASSIVE_GATEWAY = "passive";

    private final UnsafeBuffer reply = new UnsafeBuffer(new byte[2 * Long.BYTES]);
    private long count;
    /** Stands for the state of a large application. It is only written to snapshots. */
    private volatile byte[] padding = new byte[0];

    long count()
    {
        return count;
    }

    /** Enlarges this replica's snapshots by the given number of random bytes. Thread-safe. */
    void pad(final int length)
    {
        final byte[] bytes = new byte[length];
        new SplittableRandom(1).nextBytes(bytes);
        padding = bytes;
    }

    @Override
    public void onStart(final DataInputStream snapshot, final int version) throws IOException
    {
        if (null != snapshot)
        {
            count = snapshot.readLong();
            padding = snapshot.readAllBytes();
        }
    }

    @Override
    public void onCommand(final Command command, final Step step)
    {
        reply.putLong(0, command.buffer().getLong(0));
        reply.putLong(Long.BYTES, ++count);
        step.reply(reply, 0, reply.capacity());
        if (0 != command.buffer().getByte(Long.BYTES))
        {
            step.send(PASSIVE_GATEWAY, reply, 0, reply.capacity());
        }
    }

    @Override
    public void onQuery(final Payload query, final Answer answer)
    {
        reply.putLong(0, count - 1);
        reply.putLong(Long.BYTES, count);
        answer.reply(reply, 0, reply.capacity());
    }

    @Override
    public void onSnapshot(final DataOutputStream snapshot) throws IOException
    {
        snapshot.writeLong(count);
        snapshot.write(padding);
    }

    @Override
    public long stateHash()
    {
        return count;
    }
}
