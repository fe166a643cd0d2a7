package io.belay.kv;

import java.util.Arrays;
import java.util.function.Consumer;

import io.belay.client.Market;
import io.belay.kv.wire.CommandBundle;
import io.belay.kv.wire.ShardLog;
import io.belay.sbe.kv.KvAnswerDecoder;
import io.belay.sbe.kv.KvCode;
import io.belay.sbe.kv.KvCommandDecoder;
import io.belay.sbe.kv.KvCommandEncoder;
import io.belay.sbe.kv.KvUpkeepEncoder;
import io.belay.sbe.kv.MessageHeaderDecoder;
import io.belay.sbe.kv.MessageHeaderEncoder;
import io.belay.sbe.kv.UpkeepKind;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.MessageGuard;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.collections.Long2LongHashMap;

/**
 * The commands of a client that are waiting for a response. A command is appended again if its append failed or has an unknown
 * outcome, or if the replica applied it without responding, for example because the client had no session there. Retries are safe
 * because the store deduplicates commands. This class reads no clock and does not use Aeron.
 */
final class PendingCommands implements ShardLog.Listener
{
    static final int WINDOW = 1024;

    private static final int RETAINED_BUFFER_BYTES_MAX = 16 << 10;

    private final Slot[] slots = new Slot[WINDOW];
    /** Maps the sequence of each append that has no outcome yet to the ticket of its first command. */
    private final Long2LongHashMap ticketsBySequence = new Long2LongHashMap(0);
    private final CommandBundle commandBundle = new CommandBundle();
    private final ExpandableArrayBuffer frame = new ExpandableArrayBuffer();
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final KvCommandEncoder encoder = new KvCommandEncoder();
    private final Answer answer = new Answer();
    private final ShardLog log;
    private final long session;
    private final long timeoutNs;
    private final Consumer<Answer> handler;
    private long oldest = 1;
    private long next = 1;
    /** The first ticket whose timeout has not started. A timeout starts in the next {@link #doWork}, when the caller waits. */
    private long firstUntimed = 1;
    private int pendingCount;
    private int dueCount;
    private int lengthMax;

    private static final class Slot
    {
        private ExpandableArrayBuffer bytes = new ExpandableArrayBuffer(0);
        private int length;
        private long ticket;
        private long start;
        private long sinceNs;
        private long sequence;
        private long txid;
        /** The number of appends with the current start timestamp that may be in the log. */
        private int attempts;
        private boolean isPending;
        private boolean isDue;
        private boolean isStartIndependent;
        private boolean isBatchable;
        private boolean wasRefused;
    }

    PendingCommands(final ShardLog log, final long session, final long timeoutNs, final Consumer<Answer> handler)
    {
        this.log = log;
        this.session = session;
        this.timeoutNs = timeoutNs;
        this.handler = handler;
        Arrays.setAll(slots, (i) -> new Slot());
    }

    private Slot slot(final long ticket)
    {
        return slots[(int)ticket & (WINDOW - 1)];
    }

    boolean isFull()
    {
        return next - oldest >= WINDOW;
    }

    int count()
    {
        return pendingCount;
    }

    /** Returns how long the oldest command has been waiting, or 0 if there is none. */
    long waitedNs(final long nowNs)
    {
        return oldest >= firstUntimed ? 0 : nowNs - slot(oldest).sinceNs;
    }

    /**
     * Queues a command and returns its ticket, as do the next two methods. The window must not be full, and the log must be open.
     */
    long add(final Batch batch, final long start)
    {
        batch.encode(encoder.wrapAndApplyHeader(slot(next).bytes, 0, header).session(session).ticket(next).client(session)
            .sequence(next).start(start));

        return enqueue(encoder.limit(), start, batch, 0);
    }

    long addResend(final byte[] command)
    {
        final MutableDirectBuffer bytes = slot(next).bytes;
        bytes.putBytes(0, command);
        if (Defect.NONE != MessageGuard.check(bytes, 0, command.length) ||
            KvCommandDecoder.TEMPLATE_ID != Entry.templateId(bytes, 0))
        {
            throw new IllegalArgumentException("these " + command.length + " bytes are not a valid store command");
        }

        encoder.wrapAndApplyHeader(bytes, 0, header).session(session).ticket(next);
        final long start = new KvCommandDecoder().wrapAndApplyHeader(bytes, 0, new MessageHeaderDecoder()).start();

        return enqueue(command.length, start, null, 1);
    }

    long addCompaction(final long limit)
    {
        final KvUpkeepEncoder upkeep = new KvUpkeepEncoder().wrapAndApplyHeader(slot(next).bytes, 0, header).session(session)
            .ticket(next).number(limit).kind(UpkeepKind.COMPACT);

        return enqueue(upkeep.limit(), 0, null, 0);
    }

    /**
     * Takes the next slot, into which the command has been encoded.
     *
     * @param batch the source of the command, or null if only its bytes are available.
     */
    private long enqueue(final int length, final long start, final Batch batch, final int attempts)
    {
        assert !isFull() : "ticket " + next + " overwrites " + oldest + " in a window of " + WINDOW;

        final Slot slot = slot(next);
        lengthMax = log.lengthMax();
        if (length > lengthMax)
        {
            slot.bytes = new ExpandableArrayBuffer(0);
            throw new IllegalArgumentException("a command of " + length + " bytes is too long: the limit is " + lengthMax +
                ", set by belay.frame.length.max (at most 1m). Split the command, or store a smaller value");
        }

        slot.length = length;
        slot.ticket = next;
        slot.start = start;
        slot.attempts = attempts;
        slot.isStartIndependent = null != batch && batch.isStartIndependent();
        slot.isBatchable = null != batch && batch.isBatchable();
        slot.wasRefused = false;
        slot.isPending = true;
        pendingCount++;
        markDue(slot);
        next++;
        // Otherwise the command is buffered until the next doWork, so that others can share its frame.
        if (0 == dueCount % CommandBundle.COUNT_MAX)
        {
            send();
        }

        return slot.ticket;
    }

    private void markDue(final Slot slot)
    {
        slot.sequence = 0;
        slot.txid = 0;
        dueCount += slot.isDue ? 0 : 1;
        slot.isDue = true;
    }

    /** Appends the commands that are due, in order. Consecutive batchable commands share a frame. */
    void send()
    {
        for (long ticket = oldest; dueCount > 0 && ticket < next; ticket++)
        {
            if (slot(ticket).isDue && !append(ticket))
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
            slot(ticket).sequence = sequence;
            slot(ticket).attempts++;
            slot(ticket).isDue = false;
            dueCount--;
        }

        return true;
    }

    /** Fills the bundle, and returns the number of commands that share a frame with the first one, including itself. */
    private int fillBundle(final long first)
    {
        commandBundle.clear();
        for (long ticket = first; dueCount > 1 && ticket < next; ticket++)
        {
            final Slot slot = slot(ticket);
            if (!slot.isDue || !slot.isBatchable || !commandBundle.add(slot.bytes, slot.length, lengthMax))
            {
                break;
            }
        }

        return Math.max(1, commandBundle.count());
    }

    void doWork(final long nowNs)
    {
        for (; firstUntimed < next; firstUntimed++)
        {
            slot(firstUntimed).sinceNs = nowNs;
        }

        log.poll(this);
        while (waitedNs(nowNs) - timeoutNs >= graceNs(slot(oldest)))
        {
            fail(slot(oldest), Result.NO_OWNER);
        }

        send();
    }

    /** Extends the timeout briefly if one more rejection would prove that the command had no effect, which avoids UNKNOWN. */
    private long graceNs(final Slot slot)
    {
        return slot.wasRefused && 1 == slot.attempts ? timeoutNs / 10 : 0;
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

    private void fail(final Slot slot, final Result unsentResult)
    {
        answer.reset(slot.ticket, 0 == slot.attempts ? unsentResult : Result.UNKNOWN, 0, 0);
        complete(slot);
    }

    @Override
    public void onOutcome(final long sequence, final long txid)
    {
        final long first = ticketsBySequence.remove(sequence);
        for (long ticket = Math.max(first, oldest); 0 != first &&
            ticket < Math.min(next, first + CommandBundle.COUNT_MAX); ticket++)
        {
            if (slot(ticket).sequence == sequence)
            {
                onOutcome(slot(ticket), txid);
            }
        }
    }

    private void onOutcome(final Slot slot, final long txid)
    {
        assert slot.attempts > 0 : "ticket " + slot.ticket + " has an outcome, but was not sent";

        slot.sequence = 0;
        slot.txid = txid;
        if (ShardLog.REFUSED == txid)
        {
            slot.wasRefused = true;
            slot.attempts--;
        }

        if (txid <= 0)
        {
            markDue(slot);
        }
    }

    void onApplied(final long txid)
    {
        for (long ticket = oldest; ticket < next; ticket++)
        {
            final Slot slot = slot(ticket);
            if (slot.isPending && 0 != slot.txid && slot.txid <= txid)
            {
                markDue(slot);
            }
        }
    }

    void onAnswer(final KvAnswerDecoder response)
    {
        final Slot slot = slot(response.ticket());
        if (!slot.isPending || slot.ticket != response.ticket() || slot.start != response.start())
        {
            return;
        }

        final boolean isCompacted = KvCode.COMPACTED == response.code();
        if (isCompacted && 1 == slot.attempts && slot.isStartIndependent)
        {
            slot.start = response.timestamp();
            slot.attempts = 0;
            encoder.wrapAndApplyHeader(slot.bytes, 0, header).start(slot.start);
            markDue(slot);
            return;
        }

        // An earlier attempt may have been applied, and compaction may have removed its result.
        final Result result = isCompacted && slot.attempts > 1 ? Result.UNKNOWN : Result.of(response.code());
        answer.reset(slot.ticket, result, response.timestamp(), response.count());
        if (response.keyLength() > 0)
        {
            final byte[] key = new byte[response.keyLength()];
            response.getKey(key, 0, key.length);
            answer.key(key);
        }

        complete(slot);
    }

    private void complete(final Slot slot)
    {
        assert slot.isPending && slot.ticket >= oldest && slot.ticket < next :
            "ticket " + slot.ticket + " completes twice, or is outside the window " + oldest + " to " + (next - 1);

        if (Result.UNKNOWN == answer.result() && 0 != slot.start)
        {
            answer.command(Arrays.copyOf(slot.bytes.byteArray(), slot.length));
        }

        slot.sequence = 0;
        dueCount -= slot.isDue ? 1 : 0;
        slot.isDue = false;
        slot.isPending = false;
        slot.bytes = slot.length > RETAINED_BUFFER_BYTES_MAX ? new ExpandableArrayBuffer(0) : slot.bytes;
        pendingCount--;
        while (oldest < next && !slot(oldest).isPending)
        {
            oldest++;
        }

        handler.accept(answer);
    }
}
