package io.belay.kv.state;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.ResultCode;
import org.agrona.DirectBuffer;

/** The result of a command or maintenance frame, and the session to send it to. The object is reused for the next result. */
public final class CommandResult
{
    static final int SUMS_BYTES = StoreFormat.ADDS_MAX * Long.BYTES;

    long session;
    long ticket;
    long start;
    long timestamp;
    int count;
    int attempt;
    ResultCode code = ResultCode.DONE;
    boolean isCommand;
    boolean isTransaction;
    boolean isDuplicate;
    boolean isRangeConflict;
    Role role = Role.PLAIN;
    Lock lock;
    Lock wanted;
    Intent intent;
    private final ScratchBuffer keyBuffer = new ScratchBuffer(ScratchBuffer.KEY_BYTES);
    private final ScratchBuffer sumsBuffer = new ScratchBuffer(SUMS_BYTES);
    private DirectBuffer key = keyBuffer.first(0);
    private int sumCount;

    /** The part that a frame plays in a transaction. */
    public enum Role
    {
        /** The frame is a whole transaction, or none. */
        PLAIN,
        /** The frame is a KvPrepare. */
        PREPARE,
        /** The frame is a KvCommit. */
        COMMIT,
        /** The frame is a KvAbort. */
        ABORT,
        /** The frame is a KvResolve that has committed its transaction. */
        RESOLVE
    }

    void reset(final long newSession, final long newTicket, final long at)
    {
        session = newSession;
        ticket = newTicket;
        start = 0;
        timestamp = at;
        count = 0;
        attempt = 0;
        code = ResultCode.DONE;
        isCommand = false;
        isTransaction = false;
        isDuplicate = false;
        isRangeConflict = false;
        role = Role.PLAIN;
        lock = null;
        wanted = null;
        intent = null;
        key = keyBuffer.first(0);
        sumCount = 0;
    }

    void reset(final CommandOps command, final long at)
    {
        reset(command.session, command.ticket, at);
        start = command.start;
        attempt = command.attempt;
        isCommand = true;
        isTransaction = command.isTransaction;
    }

    /** Begins the result of a frame that concerns shards and is not a command. */
    void resetForSharding(final long newSession, final long newTicket, final long at)
    {
        reset(newSession, newTicket, at);
        isTransaction = true;
    }

    /** Rejects the command, and discards the sums so far. */
    void refuse(final ResultCode reason, final DirectBuffer failedKey)
    {
        code = reason;
        key = keyBuffer.copy(0, failedKey);
        sumCount = 0;
    }

    void addSum(final long sum)
    {
        sumsBuffer.buffer.putLong(Long.BYTES * sumCount++, sum, LITTLE_ENDIAN);
    }

    long sum(final int index)
    {
        return sumsBuffer.buffer.getLong(Long.BYTES * index, LITTLE_ENDIAN);
    }

    public long session()
    {
        return session;
    }

    public long ticket()
    {
        return ticket;
    }

    public long start()
    {
        return start;
    }

    public long timestamp()
    {
        return timestamp;
    }

    public int count()
    {
        return count;
    }

    public int attempt()
    {
        return attempt;
    }

    public ResultCode code()
    {
        return code;
    }

    /** Returns whether the frame was a KvCommand or a KvTransaction. */
    public boolean isCommand()
    {
        return isCommand;
    }

    /** Returns whether the response is a KvResult instead of a KvAnswer: for a KvTransaction, and for the frames of sharding. */
    public boolean isTransaction()
    {
        return isTransaction;
    }

    /** Returns whether an earlier attempt was decided, and this result is a copy of its result. */
    public boolean isDuplicate()
    {
        return isDuplicate;
    }

    /** Returns whether a conflict was found in a range that was read, rather than at a single key. */
    public boolean isRangeConflict()
    {
        return isRangeConflict;
    }

    public Role role()
    {
        return role;
    }

    /** Returns the lock that the command has just met, or null. It is not stored with the result. */
    public Lock lock()
    {
        return lock;
    }

    /** Returns the read or write that has met the {@link #lock}, if there is one. */
    public Lock wanted()
    {
        return wanted;
    }

    /** Returns the transaction that a KvPrepare has just prepared, or null. */
    public Intent intent()
    {
        return intent;
    }

    public DirectBuffer key()
    {
        return key;
    }

    /** Returns the sums of the command's adds, as little-endian int64. For a rejected add, it is the value before that add. */
    public DirectBuffer sums()
    {
        return sumsBuffer.first(Long.BYTES * sumCount);
    }
}
