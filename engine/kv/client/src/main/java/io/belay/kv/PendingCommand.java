package io.belay.kv;

import org.agrona.ExpandableArrayBuffer;

import java.util.function.Consumer;

/** One slot in the window of {@link PendingCommands}: an encoded frame, and what is known about its appends. */
final class PendingCommand
{
    private static final int RETAINED_BUFFER_BYTES_MAX = 32 << 10;

    final Answer answer = new Answer();
    ExpandableArrayBuffer bytes = new ExpandableArrayBuffer(0);
    int length;
    /** The offset of the command within a KvPrepare or KvCommit; 0 for any other frame. */
    int commandOffset;
    long ticket;
    /** Receives the response under the ticket {@link #tag}; null for the window's own handler. */
    Consumer<Answer> receiver;
    long tag;
    /** How often the command has met a lock, the last such lock if it is known, and when to try again. */
    int lockedCount;
    StoreLock lock;
    long retryNs;
    /** The start timestamp. It is 0 for a frame that is not a command, and while {@link #needsStart} is true. */
    long start;
    /** When the timeout began. */
    long sinceNs;
    long decidedNs;
    /** The sequence of the last append while it has no outcome, otherwise 0. */
    long sequence;
    /** The txid and W of the last append, once it is durable. */
    long txid;
    int w;
    /** Orders the last appends of all commands of a client. */
    long appendNumber;
    /** The number of the last attempt, which a KvResult repeats. */
    int attempt;
    /** The ticket that the last attempt names as its predecessor, or 0. */
    long predecessorTicket;
    /** The number of appends with the current start timestamp that may have been decided, or may yet be. */
    int attemptsInDoubt;
    boolean isPending;
    boolean isDue;
    /** Whether {@link #answer} is known, but is held back for the W of this command or of an earlier one. */
    boolean isDecided;
    boolean needsStart;
    boolean wasRefused;
    boolean isTransaction;
    /** Whether this client has created the command, and later commands must be applied after it. */
    boolean isOrdered;
    /** Whether the command cannot name its predecessor, and is therefore sent only when all earlier ones are complete. */
    boolean mustBeOldest;
    boolean isStartIndependent;
    boolean isBatchable;
    /** Whether the client has sent the frame of its own accord, so that the application gets no response. */
    boolean isBackground;
    /** The pin of a background frame. */
    long pinId;

    /** Prepares the slot for a new frame. */
    PendingCommand reset(final long newTicket)
    {
        ticket = newTicket;
        tag = newTicket;
        receiver = null;
        commandOffset = 0;
        lockedCount = 0;
        lock = null;
        start = 0;
        attempt = 0;
        attemptsInDoubt = 0;
        appendNumber = 0;
        isDecided = false;
        needsStart = false;
        wasRefused = false;
        isTransaction = false;
        isOrdered = false;
        mustBeOldest = false;
        isStartIndependent = false;
        isBatchable = false;
        isBackground = false;

        return this;
    }

    /** Returns whether the command is applied, but its last append has no outcome yet. Requires a response. */
    boolean lacksW()
    {
        return answer.isDone() && 0 != sequence;
    }

    void releaseLargeBuffer()
    {
        bytes = bytes.capacity() > RETAINED_BUFFER_BYTES_MAX ? new ExpandableArrayBuffer(0) : bytes;
    }
}
