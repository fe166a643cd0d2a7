package io.belay.kv;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.belay.client.Market;
import io.belay.client.log.LogAppender;
import io.belay.kv.wire.CommandBundle;
import io.belay.kv.wire.Keys;
import io.belay.sbe.kv.KvAnswerDecoder;
import io.belay.sbe.kv.KvResultDecoder;
import io.belay.sbe.kv.ResultCode;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The frames that a client has for one shard and that are waiting for a response. A command is appended again if its append
 * failed or has an unknown outcome, or if the replica applied it without responding, for example because the client had no
 * session there. Retries are safe because the store deduplicates commands. This class reads no clock and does not use Aeron.
 * <p>
 * From format 4 each attempt names the preceding command that has no response yet. The store applies the attempt only if it has
 * decided that command, so commands take effect in the order of submission whichever appends are lost. A command that meets a
 * lock is not decided, and is sent again. If one must go to another shard, the store redirects all that follow it too.
 */
final class PendingCommands implements LogAppender.Listener
{
    static final int WINDOW = 1024;
    /** How long a command that is applied waits for the outcome of its append, which states W and normally arrives first. */
    static final long OUTCOME_WAIT_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final long LOCK_BACKOFF_NS_MIN = TimeUnit.MICROSECONDS.toNanos(250);
    private static final int LOCK_DOUBLINGS_MAX = 6;

    /** Created on demand, because a client has a window for each shard and may use it rarely. */
    private final PendingCommand[] slots = new PendingCommand[WINDOW];
    /** Maps the sequence of each append that has no outcome yet to the ticket of its first command. */
    private final Long2LongHashMap ticketsBySequence = new Long2LongHashMap(0);
    private final CommandBundle commandBundle = new CommandBundle();
    private final ExpandableArrayBuffer frame = new ExpandableArrayBuffer();
    private final UnsafeBuffer field = new UnsafeBuffer(0, 0);
    private final FrameEncoder encoder;
    private final LogAppender log;
    private final long timeoutNs;
    private final Consumer<Answer> handler;
    private long oldest = 1;
    private long next = 1;
    /** The first ticket whose timeout has not started. A timeout starts in the next {@link #doWork}, when the caller waits. */
    private long firstUntimed = 1;
    private int pendingCount;
    private int backgroundCount;
    private int dueCount;
    private int decidedCount;
    private int redirectedCount;
    private int lengthMax;
    private long lastWorkNs;
    private long appendCount;
    private long presentTimestamp;
    private boolean isUpgraded;
    private boolean isStartNeeded;

    PendingCommands(final LogAppender log, final long session, final long timeoutNs, final Consumer<Answer> handler)
    {
        this.log = log;
        this.timeoutNs = timeoutNs;
        this.handler = handler;
        encoder = new FrameEncoder(session);
    }

    private PendingCommand slot(final long ticket)
    {
        final int index = (int)ticket & (WINDOW - 1);
        if (null == slots[index])
        {
            slots[index] = new PendingCommand();
        }

        return slots[index];
    }

    /**
     * Takes note of what the replicas have reported.
     *
     * @param timestamp a recent timestamp of the store.
     */
    void update(final boolean isUpgradedNow, final long timestamp)
    {
        isUpgraded = isUpgradedNow;
        presentTimestamp = timestamp;
    }

    boolean isFull()
    {
        return next - oldest >= WINDOW;
    }

    /** Returns the number of responses that the handler has yet to receive. */
    int count()
    {
        return pendingCount - backgroundCount;
    }

    long lastTicket()
    {
        return next - 1;
    }

    boolean isEmpty()
    {
        return 0 == pendingCount;
    }

    /** Returns whether commands that must go to another shard are waiting for the responses to later ones. */
    boolean hasRedirected()
    {
        return redirectedCount > 0;
    }

    /** Makes the response to a frame that was just queued go to another handler, with another ticket. */
    void setReceiver(final long ticket, final Consumer<Answer> receiver, final long tag)
    {
        slot(ticket).receiver = receiver;
        slot(ticket).tag = tag;
    }

    /** Returns how long the oldest command has been waiting, or 0 if there is none. */
    long waitedNs(final long nowNs)
    {
        return oldest >= firstUntimed ? 0 : nowNs - slot(oldest).sinceNs;
    }

    /**
     * Queues a command and returns its ticket, as do the next methods. The window must not be full, and the log must have been
     * open at some time.
     *
     * @param start the start timestamp, or 0 to hold the command back until {@link #provideStart} is called.
     */
    long add(final Batch batch, final long start)
    {
        final PendingCommand slot = nextSlot();
        encoder.encodeBatch(slot, batch, isUpgraded, lengthMax);
        encoder.setStart(slot, start);
        slot.needsStart = 0 == start;
        isStartNeeded |= slot.needsStart;

        return enqueue(slot);
    }

    /**
     * Queues one shard's part of a transaction. It is not ordered, and a lock ends it.
     *
     * @param head     a KvPrepare or KvCommit whose command is empty.
     * @param sequence with the start timestamp, identifies the command among all of this client.
     */
    long addPart(final byte[] head, final Batch batch, final long start, final long sequence)
    {
        final PendingCommand slot = nextSlot();
        encoder.encodePart(slot, head, batch, sequence);
        encoder.setStart(slot, start);

        return enqueue(slot);
    }

    long addFrame(final ControlFrames.Frame controlFrame)
    {
        final PendingCommand slot = nextSlot();
        encoder.encodeFrame(slot, controlFrame);

        return enqueue(slot);
    }

    long addResend(final byte[] command)
    {
        final PendingCommand slot = nextSlot();
        encoder.encodeResend(slot, command);
        slot.attemptsInDoubt = 1;
        if (slot.isTransaction && !isUpgraded)
        {
            throw new IllegalArgumentException("the command has format 4, so it was not sent to this store, which has format 3");
        }

        return enqueue(slot);
    }

    long addCompaction(final long limit)
    {
        final PendingCommand slot = nextSlot();
        encoder.encodeCompaction(slot, limit);

        return enqueue(slot);
    }

    /**
     * Drops the pin's earlier background frames, because a retry of one would set the pin again after its release.
     *
     * @param durationMs 0 to release the pin.
     */
    long addPin(final long pinId, final long timestamp, final long durationMs, final boolean isBackground)
    {
        for (long ticket = oldest; backgroundCount > 0 && ticket < next; ticket++)
        {
            if (slot(ticket).isPending && slot(ticket).isBackground && pinId == slot(ticket).pinId)
            {
                cancel(ticket, Result.NO_OWNER);
            }
        }

        final PendingCommand slot = nextSlot();
        encoder.encodePin(slot, pinId, timestamp, durationMs, presentTimestamp);
        slot.isBackground = isBackground;
        slot.pinId = pinId;

        return enqueue(slot);
    }

    private PendingCommand nextSlot()
    {
        assert !isFull() : "ticket " + next + " overwrites " + oldest + " in a window of " + WINDOW;

        lengthMax = log.lengthMax();

        return slot(next).reset(next);
    }

    private long enqueue(final PendingCommand slot)
    {
        if (slot.length > lengthMax)
        {
            slot.releaseLargeBuffer();
            throw FrameEncoder.tooLong(slot.length, lengthMax);
        }

        slot.isPending = true;
        pendingCount++;
        backgroundCount += slot.isBackground ? 1 : 0;
        markDue(slot);
        next++;
        // Otherwise the command is buffered until the next doWork, so that others can share its frame.
        if (0 == dueCount % CommandBundle.COUNT_MAX)
        {
            send();
        }

        return slot.ticket;
    }

    /** Returns whether commands are held back for lack of a start timestamp. */
    boolean isStartNeeded()
    {
        return isStartNeeded;
    }

    void provideStart(final long start)
    {
        isStartNeeded = false;
        for (long ticket = oldest; ticket < next; ticket++)
        {
            if (slot(ticket).isPending && slot(ticket).needsStart)
            {
                encoder.setStart(slot(ticket), start);
            }
        }
    }

    private void markDue(final PendingCommand slot)
    {
        slot.sequence = 0;
        slot.txid = 0;
        dueCount += slot.isDue ? 0 : 1;
        slot.isDue = true;
    }

    /** Appends the commands that are due, in order. Consecutive batchable commands share a frame. */
    void send()
    {
        boolean isOrderBlocked = false;
        for (long ticket = oldest; dueCount > 0 && ticket < next; ticket++)
        {
            final PendingCommand slot = slot(ticket);
            if (!slot.isDue || (slot.isOrdered && isOrderBlocked))
            {
                continue;
            }

            // Frames that are not ordered pass a command that waits, because they may release the lock that it waits for.
            if (slot.needsStart || (slot.mustBeOldest && ticket != oldest) ||
                (slot.lockedCount > 0 && lastWorkNs - slot.retryNs < 0))
            {
                isOrderBlocked |= slot.isOrdered;
            }
            else if (!append(ticket))
            {
                return;
            }
        }
    }

    private boolean append(final long first)
    {
        final int count = fillBundle(first);
        final long sequence =
            1 == count ? log.append(slot(first).bytes, slot(first).length) : log.append(frame, commandBundle.encode(frame));
        if (Market.TRY_LATER == sequence)
        {
            return false;
        }

        ticketsBySequence.put(sequence, first);
        for (long ticket = first; ticket < first + count; ticket++)
        {
            final PendingCommand slot = slot(ticket);
            slot.sequence = sequence;
            slot.appendNumber = ++appendCount;
            slot.attempt++;
            slot.attemptsInDoubt++;
            slot.isDue = false;
            dueCount--;
        }

        return true;
    }

    /** Fills the bundle, and returns the number of commands that share a frame with the first one, including itself. */
    private int fillBundle(final long first)
    {
        commandBundle.clear();
        for (long ticket = first; ticket < next && slot(ticket).isDue && !slot(ticket).needsStart; ticket++)
        {
            final PendingCommand slot = slot(ticket);
            final PendingCommand predecessor = slot.isOrdered ? predecessorOf(slot) : null;
            slot.predecessorTicket = null == predecessor ? 0 : predecessor.ticket;
            encoder.setAttempt(slot, predecessor, presentTimestamp);
            if (1 == dueCount || !slot.isBatchable || !commandBundle.add(slot.bytes, slot.length, lengthMax))
            {
                break;
            }
        }

        return Math.max(1, commandBundle.count());
    }

    /** Returns the last command before this one that has no response yet or was redirected, or null. */
    private PendingCommand predecessorOf(final PendingCommand slot)
    {
        for (long ticket = slot.ticket - 1; ticket >= oldest; ticket--)
        {
            final PendingCommand earlier = slot(ticket);
            if (earlier.isPending && earlier.isOrdered && (!earlier.isDecided || earlier.answer.isRedirected))
            {
                return earlier;
            }
        }

        return null;
    }

    /** Receives the outcomes of appends. It should precede the poll for responses, which then need not wait for them. */
    void pollOutcomes()
    {
        log.poll(this);
    }

    void doWork(final long nowNs)
    {
        for (; firstUntimed < next; firstUntimed++)
        {
            slot(firstUntimed).sinceNs = nowNs;
        }

        lastWorkNs = nowNs;
        completeDecided(nowNs);
        while (waitedNs(nowNs) - timeoutNs >= graceNs(slot(oldest)))
        {
            final PendingCommand slot = slot(oldest);
            if (slot.lockedCount > 0 && oldest + 1 < next && 0 == slot(oldest + 1).lockedCount)
            {
                slot(oldest + 1).lockedCount = 1; // It has waited for the same lock.
                slot(oldest + 1).lock = slot.lock;
                slot(oldest + 1).retryNs = nowNs;
            }

            fail(slot, slot.needsStart ? Result.NO_STORE : slot.lockedCount > 0 ? Result.LOCKED : Result.NO_OWNER);
        }

        send();
    }

    /** Delivers the responses that were held back, in order, up to the first one that is still waiting for its W. */
    private void completeDecided(final long nowNs)
    {
        for (long ticket = oldest; decidedCount > 0 && ticket < next; ticket++)
        {
            final PendingCommand slot = slot(ticket);
            if (slot.isPending && slot.isDecided)
            {
                if (slot.answer.isRedirected ? hasUndecided() : slot.lacksW() && nowNs - slot.decidedNs < OUTCOME_WAIT_NS)
                {
                    return;
                }

                complete(slot);
            }
        }
    }

    /** A redirected command stays in the window meanwhile, so that each attempt of a later one still names it. */
    private boolean hasUndecided()
    {
        for (long ticket = next - 1; ticket >= oldest; ticket--)
        {
            if (slot(ticket).isPending && slot(ticket).isOrdered && !slot(ticket).isDecided)
            {
                return true;
            }
        }

        return false;
    }

    /** Extends the timeout briefly if one more rejection would prove that the command had no effect, which avoids UNKNOWN. */
    private long graceNs(final PendingCommand slot)
    {
        return slot.wasRefused && 1 == slot.attemptsInDoubt ? timeoutNs / 10 : 0;
    }

    /**
     * Fails all pending commands. Those that may be in the log complete with UNKNOWN.
     *
     * @param unsentResult the result for commands that cannot be in the log.
     */
    void failAll(final Result unsentResult)
    {
        while (pendingCount > 0)
        {
            fail(slot(oldest), unsentResult);
        }
    }

    /** Fails one pending command immediately, as its timeout would. */
    void cancel(final long ticket, final Result unsentResult)
    {
        fail(slot(ticket), unsentResult);
    }

    private void fail(final PendingCommand slot, final Result unsentResult)
    {
        if (!slot.isDecided)
        {
            slot.answer.reset(slot.ticket, 0 == slot.attemptsInDoubt ? unsentResult : Result.UNKNOWN, 0, 0);
        }

        complete(slot);
    }

    @Override
    public void onOutcome(final long sequence, final long txid, final int w)
    {
        final long first = ticketsBySequence.remove(sequence);
        for (long ticket = Math.max(first, oldest); 0 != first &&
            ticket < Math.min(next, first + CommandBundle.COUNT_MAX); ticket++)
        {
            if (slot(ticket).sequence == sequence)
            {
                onOutcome(slot(ticket), txid, w);
            }
        }
    }

    private void onOutcome(final PendingCommand slot, final long txid, final int w)
    {
        assert slot.attemptsInDoubt > 0 : "ticket " + slot.ticket + " has an outcome, but was not sent";

        slot.sequence = 0;
        slot.txid = txid;
        slot.w = w;
        if (txid <= 0 && !slot.isDecided)
        {
            slot.wasRefused |= LogAppender.REFUSED == txid;
            slot.attemptsInDoubt -= LogAppender.REFUSED == txid ? 1 : 0;
            markDue(slot);
        }
    }

    void onApplied(final long txid)
    {
        for (long ticket = oldest; ticket < next; ticket++)
        {
            final PendingCommand slot = slot(ticket);
            if (slot.isPending && !slot.isDecided && 0 != slot.txid && slot.txid <= txid)
            {
                markDue(slot);
            }
        }
    }

    void onAnswer(final KvAnswerDecoder response, final long nowNs)
    {
        final PendingCommand slot = slotAwaiting(response.ticket(), response.start());
        if (null != slot && decide(slot, Result.of(response.code()), response.timestamp(), response.count()))
        {
            response.wrapKey(field);
            setKey(slot);
            onDecided(slot, nowNs);
        }
    }

    void onResult(final KvResultDecoder response, final long nowNs)
    {
        final PendingCommand slot = slotAwaiting(response.ticket(), response.start());
        if (null != slot && ResultCode.OUT_OF_ORDER == response.code())
        {
            onOutOfOrder(slot, response.attempt(), nowNs);
        }
        else if (null != slot && ResultCode.LOCKED == response.code() && 0 != slot.start && 0 == slot.commandOffset)
        {
            onLocked(slot, response.attempt(), nowNs);
        }
        else if (null != slot && decide(slot, Result.of(response.code()), response.timestamp(), response.count()))
        {
            slot.answer.isRedirected = ResultCode.WRONG_SHARD == response.code();
            response.wrapKey(field);
            setKey(slot);
            response.wrapSums(field);
            for (int offset = 0; offset + Long.BYTES <= field.capacity(); offset += Long.BYTES)
            {
                slot.answer.addSum(field.getLong(offset, LITTLE_ENDIAN));
            }

            onDecided(slot, nowNs);
        }
    }

    /** Takes note of the lock that the next response to a command is about. */
    void onLock(final long ticket, final StoreLock lock)
    {
        if (slot(ticket).isPending && slot(ticket).ticket == ticket)
        {
            slot(ticket).lock = lock;
        }
    }

    /** Sends the command again, at first immediately, because a lock normally lasts no longer than an append. */
    private void onLocked(final PendingCommand slot, final int attempt, final long nowNs)
    {
        if (attempt == slot.attempt && !slot.isDue)
        {
            slot.retryNs =
                nowNs + (slot.lockedCount < 2 ? 0 : LOCK_BACKOFF_NS_MIN << Math.min(slot.lockedCount, LOCK_DOUBLINGS_MAX));
            slot.lockedCount++;
            slot.attemptsInDoubt--;
            slot.wasRefused = true;
            markDue(slot);
        }
    }

    private PendingCommand slotAwaiting(final long ticket, final long start)
    {
        final PendingCommand slot = slot(ticket);

        return slot.isPending && !slot.isDecided && slot.ticket == ticket && slot.start == start ? slot : null;
    }

    /** Sends the command again, preceded by the earlier ones whose appends it has overtaken. The attempt had no effect. */
    private void onOutOfOrder(final PendingCommand slot, final int attempt, final long nowNs)
    {
        if (attempt != slot.attempt || slot.isDue)
        {
            return;
        }

        slot.attemptsInDoubt--;
        markDue(slot);
        final PendingCommand predecessor = predecessorOf(slot);
        if (0 == slot.attemptsInDoubt && null != predecessor && predecessor.isDecided &&
            predecessor.ticket == slot.predecessorTicket)
        {
            // The predecessor was redirected, and compaction may have removed that result, so that no retry would be decided.
            slot.answer.reset(slot.ticket, Result.of(ResultCode.WRONG_SHARD), 0, 0);
            slot.answer.isRedirected = true;
            onDecided(slot, nowNs);
            return;
        }

        for (PendingCommand earlier = predecessor; null != earlier && !earlier.isDue && !earlier.isDecided &&
            earlier.appendNumber < slot.appendNumber; earlier = predecessorOf(earlier))
        {
            markDue(earlier);
        }
    }

    /** Records a response and returns true, or gives the command a new start timestamp and returns false. */
    private boolean decide(final PendingCommand slot, final Result result, final long timestamp, final long count)
    {
        final boolean isStartRejected = 0 != slot.start && (Result.COMPACTED == result || Result.FUTURE == result);
        if (isStartRejected && Result.COMPACTED == result && 1 == slot.attemptsInDoubt && slot.isStartIndependent)
        {
            encoder.setStart(slot, timestamp);
            slot.attemptsInDoubt = 0;
            markDue(slot);

            return false;
        }

        // An earlier attempt may have been applied, and compaction may have removed its result.
        slot.answer.reset(slot.ticket, isStartRejected && slot.attemptsInDoubt > 1 ? Result.UNKNOWN : result, timestamp, count);

        return true;
    }

    private void setKey(final PendingCommand slot)
    {
        if (field.capacity() > 0)
        {
            slot.answer.key(Keys.copy(field));
        }
    }

    /** A response waits for its W, and behind others that do, so that this wait does not reorder responses. */
    private void onDecided(final PendingCommand slot, final long nowNs)
    {
        dueCount -= slot.isDue ? 1 : 0;
        slot.isDue = false;
        if (slot.lacksW() || decidedCount > 0 || slot.answer.isRedirected)
        {
            redirectedCount += slot.answer.isRedirected ? 1 : 0;
            slot.isDecided = true;
            slot.decidedNs = nowNs;
            decidedCount++;
        }
        else
        {
            complete(slot);
        }
    }

    private void complete(final PendingCommand slot)
    {
        assert slot.isPending && slot.ticket >= oldest && slot.ticket < next :
            "ticket " + slot.ticket + " completes twice, or is outside the window " + oldest + " to " + (next - 1);

        if (slot.answer.isDone())
        {
            slot.answer.w(slot.txid > 0 ? slot.w : 1).txid(Math.max(0, slot.txid));
        }
        else if ((Result.UNKNOWN == slot.answer.result() && 0 != slot.start) || (slot.answer.isRedirected && slot.isOrdered))
        {
            slot.answer.command(Arrays.copyOf(slot.bytes.byteArray(), slot.length));
        }
        else if (Result.LOCKED == slot.answer.result())
        {
            slot.answer.lock(slot.lock);
        }

        redirectedCount -= slot.answer.isRedirected ? 1 : 0;

        slot.sequence = 0;
        dueCount -= slot.isDue ? 1 : 0;
        decidedCount -= slot.isDecided ? 1 : 0;
        backgroundCount -= slot.isBackground ? 1 : 0;
        slot.isDue = false;
        slot.isPending = false;
        slot.releaseLargeBuffer();
        pendingCount--;
        while (oldest < next && !slot(oldest).isPending)
        {
            oldest++;
        }

        if (!slot.isBackground)
        {
            (null == slot.receiver ? handler : slot.receiver).accept(slot.answer.ticket(slot.tag));
        }
    }
}
