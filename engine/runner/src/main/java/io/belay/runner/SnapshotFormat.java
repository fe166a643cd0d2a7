package io.belay.runner;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/** Writes and reads the content of a snapshot: a header, the {@link ReplicatedState}, and then the application's bytes. */
final class SnapshotFormat
{
    /** The ASCII text {@code BELAYRSM}. */
    private static final long MAGIC = 0x4245_4C41_5952_534DL;
    private static final int BUFFER_BYTES = 64 << 10;
    private static final String REMEDY =
        ". Correct onStart, or replay the log from its beginning with Replica.Context.ignoreSnapshots";

    private SnapshotFormat()
    {
    }

    /** Writes a snapshot, and flushes the stream without closing it. */
    static void write(final String market, final ReplicatedState state, final StateMachine machine, final OutputStream target)
        throws IOException
    {
        final DataOutputStream out = new DataOutputStream(new BufferedOutputStream(target, BUFFER_BYTES))
        {
            @Override
            public void close() throws IOException
            {
                flush(); // The application may close a stream that it has wrapped around this one.
            }
        };
        out.writeLong(MAGIC);
        out.writeInt(state.format);
        out.writeUTF(market);
        state.write(out, true);
        machine.onSnapshot(out);
        out.flush();
    }

    /**
     * Starts the application, and returns the runner's state. Does not close the stream.
     *
     * @param source  a snapshot, or null to start with an empty state.
     * @param version the version of the running application.
     */
    static ReplicatedState start(final String market, final InputStream source, final StateMachine machine, final int version)
    {
        final ReplicatedState state = new ReplicatedState();
        if (null == source)
        {
            try
            {
                machine.onStart(null, 0);
                return state;
            }
            catch (final Exception | Error ex)
            {
                throw new StateMachineException(StateMachineException.Code.APPLICATION, "onStart has thrown " + ex, ex);
            }
        }

        final DataInputStream in = new DataInputStream(new BufferedInputStream(source, BUFFER_BYTES))
        {
            @Override
            public void close()
            {
                // The rest of the snapshot is checked after the application has read it.
            }
        };
        readState(market, in, state);
        final String subject = "the snapshot of market '" + market + "' as of txid " + state.txid;
        if (state.version > version)
        {
            throw new StateMachineException(StateMachineException.Code.VERSION, subject + " was written by version " +
                state.version + " of the application, but this is version " + version + ": upgrade the application");
        }

        final long unread;
        try
        {
            machine.onStart(in, state.version);
            unread = in.transferTo(OutputStream.nullOutputStream());
        }
        catch (final Exception | Error ex)
        {
            throw new StateMachineException(StateMachineException.Code.SNAPSHOT, "the application cannot read " + subject +
                ", which its version " + state.version + " has written: " + ex + REMEDY, ex);
        }

        if (unread > 0)
        {
            throw new StateMachineException(StateMachineException.Code.SNAPSHOT, "the application has not read the last " +
                unread + " bytes of " + subject + ", which its version " + state.version + " has written" + REMEDY);
        }

        return state;
    }

    private static void readState(final String market, final DataInputStream in, final ReplicatedState state)
    {
        try
        {
            if (MAGIC != in.readLong())
            {
                throw new IOException("no state machine has written it");
            }

            final int format = in.readInt();
            if (format > ReplicatedState.FORMAT)
            {
                throw new StateMachineException(StateMachineException.Code.VERSION, "the snapshot of market '" + market +
                    "' has format " + format + ", which this version of Belay does not know: upgrade belay-runner");
            }

            final String writtenFor = in.readUTF();
            if (!market.equals(writtenFor))
            {
                throw new IOException("it belongs to market '" + writtenFor + "'");
            }

            state.format = (int)inRange(format, ReplicatedState.FIRST_FORMAT, ReplicatedState.FORMAT, "format");
            state.read(in);
        }
        catch (final IOException ex)
        {
            throw new StateMachineException(StateMachineException.Code.SNAPSHOT, "the snapshot of market '" + market +
                "' cannot be used: " + (ex instanceof EOFException ? "it is too short" : ex.getMessage()) + ". A state machine " +
                "needs a market of its own. To replay the log from its beginning instead, set " +
                "Replica.Context.ignoreSnapshots", ex);
        }
    }

    /** Returns a number that was read from a snapshot, or throws if it is out of range. */
    static long inRange(final long value, final long min, final long max, final String what) throws IOException
    {
        if (value < min || value > max)
        {
            throw new IOException("the " + what + " is " + value + ", which is not between " + min + " and " + max);
        }

        return value;
    }
}
