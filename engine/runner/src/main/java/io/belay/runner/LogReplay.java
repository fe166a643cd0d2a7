package io.belay.runner;

import io.belay.fanout.CommittedFrame;
import io.belay.support.api.PublicApi;
import io.belay.support.internal.JdkAccess;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.function.Consumer;

/**
 * Replays the log of a state machine and describes each step, as {@code belay engine log} does. The log has only sessions and
 * commands. Replies, messages, outputs and timers are computed again by the application. Allocates freely. Not thread-safe.
 */
@PublicApi
public final class LogReplay implements AutoCloseable
{
    private final RecordedReplay replay;

    /**
     * Starts a replay.
     *
     * @param context  the settings of a replica, which give the market, the application's version and the commands to skip.
     * @param machine  a new instance of the application, or null to describe only the sessions and commands. These then include
     *                 commands that were refused, or that came after the application had closed their session.
     * @param snapshot the content of the snapshot to start from, or null to start at txid 1.
     * @throws StateMachineException if the snapshot cannot be loaded.
     */
    public LogReplay(final Replica.Context context, final StateMachine machine, final InputStream snapshot)
    {
        JdkAccess.requireBuffers();
        replay = new RecordedReplay(context.copy(), null == machine ? new NoApplication() : machine, snapshot);
        replay.describeOnly(null != machine);
    }

    /**
     * Applies the next frame.
     *
     * @param frame the frame with the next txid.
     * @param lines receives a line for each step, even one that fails, and an indented line for each of its effects.
     * @throws StateMachineException if a frame is missing, or the application throws.
     */
    public void apply(final CommittedFrame frame, final Consumer<String> lines)
    {
        try
        {
            replay.apply(frame);
        }
        finally
        {
            replay.lines().forEach(lines);
        }
    }

    /**
     * Returns the log's time at the last frame.
     *
     * @return the value of {@link Step#timeMs}.
     */
    public long timeMs()
    {
        return replay.state().timeMs();
    }

    /** Gives the application the role {@link Role#STOPPED}. */
    @Override
    public void close()
    {
        replay.close();
    }

    private static final class NoApplication implements StateMachine
    {
        @Override
        public void onStart(final DataInputStream snapshot, final int version) throws IOException
        {
            if (null != snapshot)
            {
                snapshot.transferTo(OutputStream.nullOutputStream());
            }
        }

        @Override
        public void onCommand(final Command command, final Step step)
        {
            // The replay describes the command.
        }

        @Override
        public void onSnapshot(final DataOutputStream snapshot)
        {
            // There is no state.
        }
    }
}
