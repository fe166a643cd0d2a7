package io.belay.runner;

import io.belay.fanout.ReadPosition;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/** The runner's own part of the replicated state. It depends only on the log, and is stored in snapshots. */
final class ReplicatedState
{
    /** The newest format of the frames and of the snapshots. */
    static final int FORMAT = 2;
    /** The format of version 0.3, which has no session events, messages or {@link LogClock}. */
    static final int FIRST_FORMAT = 1;

    static final int HLC_COUNTER_BITS = 16;
    private static final long DIGEST_MULTIPLIER = 0x9E37_79B9_7F4A_7C15L;
    /** As {@code Hlc.AFTER_JUMP}. The runner does not depend on that library; {@code RunnerTimestampsTest} compares them. */
    static final long AFTER_JUMP = 0x8000;

    final GatewayTable gateways = new GatewayTable();
    final TimerQueue timers = new TimerQueue();
    final DelayTimers delays = new DelayTimers();
    final LogClock clock = new LogClock();
    /** The outputs that are not yet known to be in the output market, numbered from 1. See also {@link StoredOutputs}. */
    final RecordQueue outputs = RecordQueue.keepingRemoved();

    int format = FIRST_FORMAT;
    /** The id of the primary's output market; 0 if it has none, or if the log does not say. */
    long outputMarketId;
    int outputLengthMax = Step.OUTPUT_LENGTH_MAX;
    /** The last frame that was applied. */
    long epoch;
    long position;
    long txid;
    long hlc;
    /** Identifies the numbering of the outputs: the timestamp of the first term, or of the tick that has restarted it. */
    long outputsId;
    /** The version of the application that applies from here on; 0 before the first term. */
    int version;
    /** The txid at which the last term began, or 0. */
    long term;
    long termEpoch;
    long termInstance;
    /** The last command that the primary has submitted itself in that term. */
    long termSequence;
    boolean isTermOpen;
    boolean hasResigned;
    long commandCount;
    long foreignFrameCount;
    /** A hash of all replies, outputs and timers. */
    long digest;
    /** The newest snapshot that is known to be stored. Without one, the txid is 0 and the time is that of the first term. */
    long snapshotTxid;
    long snapshotTimeMs;
    long snapshotCommandCount;

    boolean isUpgraded()
    {
        return format > FIRST_FORMAT;
    }

    int timerCount()
    {
        return timers.size() + delays.size();
    }

    long timeMs()
    {
        return isUpgraded() ? clock.timeMs() : timestampMs();
    }

    /** Returns whether the owner has marked the last frame as following a jump of its timestamps. */
    boolean isAfterJump()
    {
        return 0 != (hlc & AFTER_JUMP);
    }

    long timestampMs()
    {
        return hlc >>> HLC_COUNTER_BITS;
    }

    ReadPosition readPosition()
    {
        return new ReadPosition(epoch, position, txid, hlc);
    }

    void addToDigest(final long value)
    {
        digest = Long.rotateLeft((digest ^ value) * DIGEST_MULTIPLIER + 1, Integer.SIZE);
    }

    /** Records a stored snapshot, unless a newer one is known. */
    void onSnapshot(final long ofTxid, final long ofTimeMs, final long ofCommandCount)
    {
        if (ofTxid > snapshotTxid && ofTxid <= txid)
        {
            snapshotTxid = ofTxid;
            snapshotTimeMs = ofTimeMs;
            snapshotCommandCount = ofCommandCount;
        }
    }

    /** @param withStoredOutputs false to write only what is the same at every replica, which {@link #read} does not accept. */
    void write(final DataOutput out, final boolean withStoredOutputs) throws IOException
    {
        out.writeInt(version);
        for (final long value : new long[]{ epoch, position, txid, hlc, outputsId, term, termEpoch, termInstance, termSequence,
            commandCount, foreignFrameCount, digest })
        {
            out.writeLong(value);
        }

        out.writeBoolean(isTermOpen);
        out.writeBoolean(hasResigned);
        gateways.write(out, isUpgraded());
        timers.write(out);
        if (isUpgraded())
        {
            delays.write(out);
            clock.write(out);
            out.writeLong(outputMarketId);
            out.writeInt(outputLengthMax);
        }

        if (isUpgraded() && withStoredOutputs)
        {
            outputs.writeWithKept(out);
        }
        else
        {
            outputs.write(out);
        }
    }

    void read(final DataInput in) throws IOException
    {
        version = (int)SnapshotFormat.inRange(in.readInt(), 0, Integer.MAX_VALUE, "version");
        epoch = SnapshotFormat.inRange(in.readLong(), 0, Long.MAX_VALUE, "epoch");
        position = SnapshotFormat.inRange(in.readLong(), 0, Long.MAX_VALUE, "position");
        txid = SnapshotFormat.inRange(in.readLong(), 0, position, "txid");
        hlc = SnapshotFormat.inRange(in.readLong(), 0, Long.MAX_VALUE, "timestamp");
        outputsId = in.readLong();
        term = in.readLong();
        termEpoch = in.readLong();
        termInstance = in.readLong();
        termSequence = in.readLong();
        commandCount = in.readLong();
        foreignFrameCount = in.readLong();
        digest = in.readLong();
        isTermOpen = in.readBoolean();
        hasResigned = in.readBoolean();
        gateways.read(in, isUpgraded());
        timers.read(in);
        if (isUpgraded())
        {
            delays.read(in);
            clock.read(in);
            outputMarketId = in.readLong();
            outputLengthMax = (int)SnapshotFormat.inRange(in.readInt(), 0, Step.OUTPUT_LENGTH_MAX, "maximum length of outputs");
            outputs.readWithKept(in, Step.OUTPUT_LENGTH_MAX);
        }
        else
        {
            outputs.read(in, Step.OUTPUT_LENGTH_MAX);
        }

        onSnapshot(txid, timeMs(), commandCount);
    }
}
