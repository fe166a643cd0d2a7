package io.belay.runner;

import io.belay.client.Market;
import io.belay.client.log.LogAppender;
import io.belay.sbe.runner.MessageHeaderEncoder;
import io.belay.sbe.runner.RunnerCommandEncoder;
import io.belay.sbe.runner.RunnerSessionCommandEncoder;
import io.belay.wire.Crc32c;
import io.belay.wire.Entry;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.concurrent.TimeUnit;

/**
 * The commands of one sender that have no reply yet. It appends them in order, and after any doubt appends them again from the
 * first one that is not known to be durable. Replicas apply only the next sequence of a session, so they ignore both duplicates
 * and commands that follow a lost one. Not thread-safe.
 */
final class CommandWindow
{
    /** The length of a RunnerCommand or a RunnerSessionCommand without its bytes. */
    static final int HEADER_LENGTH =
        Entry.HEADER_LENGTH + RunnerCommandEncoder.BLOCK_LENGTH + RunnerCommandEncoder.bytesHeaderLength();
    static final int BYTES_MAX = 4 << 20;

    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private final LogAppender log;
    private final LogAppender.Listener onOutcome = (appendSequence, txid, w) -> onOutcome(appendSequence, txid);
    /** RunnerCommand messages, numbered by sequence. */
    private final RecordQueue commands = new RecordQueue();
    /** The sequence of the last append of each command that was sent and is not yet durable. */
    private final long[] appendSequences = new long[GatewayTable.WINDOW];
    /** The txid of each command that is durable. */
    private final long[] txids = new long[GatewayTable.WINDOW];
    private final UnsafeBuffer frame = new UnsafeBuffer(new byte[0]);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final RunnerCommandEncoder encoder = new RunnerCommandEncoder();
    private final Crc32c crc = new Crc32c();
    private final RunnerSessionCommandEncoder sessionEncoder = new RunnerSessionCommandEncoder();
    private long session;
    private boolean isAuthenticated;
    /** The commands up to here are in the log in order. */
    private long durable;
    private long durableTxid;
    private long sent;
    private long repliesSinceOffer;
    private boolean isPaused;
    private long resumeNs;
    private long nowNs;

    CommandWindow(final LogAppender log)
    {
        this.log = log;
    }

    /** Begins a session. No command may be waiting. */
    void start(final long ofSession, final long firstSequence, final boolean isAuthenticatedSession)
    {
        assert isEmpty() : size() + " commands of session " + session + " have no reply";
        session = ofSession;
        isAuthenticated = isAuthenticatedSession;
        commands.restartAt(firstSequence);
        isPaused = false;
        resendAfter(firstSequence - 1);
    }

    int size()
    {
        return commands.size();
    }

    boolean isEmpty()
    {
        return 0 == commands.size();
    }

    /** Returns the last sequence that has its reply. */
    long answered()
    {
        return commands.first() - 1;
    }

    long nextSequence()
    {
        return commands.last() + 1;
    }

    int lengthMax()
    {
        return log.lengthMax() - HEADER_LENGTH;
    }

    /** Adds a command and tries to append it. Returns its sequence, or {@link Market#TRY_LATER} if the window is full. */
    long offer(final DirectBuffer buffer, final int offset, final int length)
    {
        requireLength(length, lengthMax());
        buffer.boundsCheck(offset, length);
        if (commands.size() == GatewayTable.WINDOW || commands.bytes() + length > BYTES_MAX)
        {
            return Market.TRY_LATER;
        }

        final int target = commands.reserve(HEADER_LENGTH + length);
        if (isAuthenticated)
        {
            sessionEncoder.wrapAndApplyHeader(commands.writableBuffer(), target, header)
                .sender(0).unanswered(size()).session(session).sequence(commands.last()).putBytes(buffer, offset, length);
        }
        else
        {
            encoder.wrapAndApplyHeader(commands.writableBuffer(), target, header)
                .session(session).sequence(commands.last()).answered(answered()).putBytes(buffer, offset, length);
        }

        // A pipelining sender is about to offer more. Sent alone, this command would make those wait for a second fsync.
        if (commands.size() > 1 || repliesSinceOffer > 1)
        {
            log.beginBatch();
        }

        repliesSinceOffer = 0;
        send();

        return commands.last();
    }

    static void requireLength(final int length, final int lengthMax)
    {
        if (length < 0 || length > lengthMax)
        {
            throw new IllegalArgumentException("a command of " + length + " bytes is outside the valid range of 0 to " +
                lengthMax + " bytes, which is belay.frame.length.max minus " + HEADER_LENGTH);
        }
    }

    /** Processes the outcomes of appends, and appends what is due. */
    void poll(final long timeNs)
    {
        nowNs = timeNs;
        log.poll(onOutcome);
        isPaused &= nowNs - resumeNs < 0;
        send();
    }

    private void send()
    {
        while (sent < commands.last() && !isPaused)
        {
            frame.wrap(commands.buffer(), commands.offset(sent + 1), commands.length(sent + 1));
            final long appendSequence = log.append(frame, frame.capacity());
            if (Market.TRY_LATER == appendSequence)
            {
                return;
            }

            appendSequences[slot(++sent)] = appendSequence;
        }
    }

    /** Returns whether a command is waiting to be appended. */
    boolean hasUnsent()
    {
        return sent < commands.last();
    }

    private void onOutcome(final long appendSequence, final long txid)
    {
        if (durable == sent || appendSequence < appendSequences[slot(durable + 1)])
        {
            return; // The command already has its reply, or has been appended again.
        }

        if (appendSequence == appendSequences[slot(durable + 1)] && txid > durableTxid)
        {
            durable++;
            durableTxid = txid;
            txids[slot(durable)] = txid;
        }
        else if (isAwaited(appendSequence))
        {
            resendAfter(durable);
            isPaused = true;
            resumeNs = nowNs + RETRY_NS;
        }
    }

    /** Returns false for the other frames that share the log. */
    private boolean isAwaited(final long appendSequence)
    {
        for (long sequence = durable + 1; sequence <= sent; sequence++)
        {
            if (appendSequence == appendSequences[slot(sequence)])
            {
                return true;
            }
        }

        return false;
    }

    /** Appends the commands after a sequence again, unless they already have their replies. */
    void resendAfter(final long sequence)
    {
        durable = Math.min(commands.last(), Math.max(sequence, answered()));
        sent = durable;
        durableTxid = 0;
    }

    /** Appends the commands after a sequence again, if a replica has passed the first of them without accepting it. */
    void resendIfIgnored(final long received, final long appliedTxid)
    {
        if (durable > received && received >= answered() && txids[slot(received + 1)] <= appliedTxid)
        {
            resendAfter(received);
        }
    }

    /** Returns whether a command after a sequence is believed to be in the log. */
    boolean isDurableAfter(final long sequence)
    {
        return durable > sequence;
    }

    /** Returns the CRC32C of the oldest command's bytes. */
    int oldestCrc()
    {
        final long oldest = commands.first();

        return crc.compute(commands.buffer(), commands.offset(oldest) + HEADER_LENGTH, commands.length(oldest) - HEADER_LENGTH);
    }

    /** Removes the oldest command, which has its reply now, and returns its sequence. */
    long removeOldest()
    {
        final long sequence = commands.first();
        commands.removeUpTo(sequence);
        repliesSinceOffer++;
        durable = Math.max(durable, sequence);
        sent = Math.max(sent, sequence);

        return sequence;
    }

    private static int slot(final long sequence)
    {
        return (int)sequence & (GatewayTable.WINDOW - 1);
    }
}
