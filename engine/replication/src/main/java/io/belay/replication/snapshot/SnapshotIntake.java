package io.belay.replication.snapshot;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

import io.belay.journal.SnapshotException;
import io.belay.journal.SnapshotHead;
import io.belay.journal.SnapshotStore;
import io.belay.sbe.client.SnapshotCode;
import org.agrona.DirectBuffer;

/**
 * Receives snapshots from the node's clients in parts, stores them, records them in the market's log, and responds.
 * <p>
 * This class is deterministic: its inputs are parts and the time, and it acts on the snapshot store, the markets and the response
 * queue. It buffers no parts; one that cannot be written is requested again. Not thread-safe. It blocks on the disk, so it must
 * not run on a thread of the append path.
 */
public final class SnapshotIntake
{
    private static final int REMEMBERED_MAX = 1_024;

    private final SnapshotStore store;
    private final SnapshotMarkets markets;
    private final Predicate<PutAnswer> answers;
    private final IntakeConfig config;
    private final List<IncomingPut> puts = new ArrayList<>();

    public SnapshotIntake(
        final SnapshotStore store, final SnapshotMarkets markets, final Predicate<PutAnswer> answers, final IntakeConfig config)
    {
        this.store = store;
        this.markets = markets;
        this.answers = answers;
        this.config = config;
    }

    public void onPut(
        final SnapshotPut part, final DirectBuffer buffer, final int offset, final int length, final long nowNs)
    {
        final IncomingPut known = find(part);
        if (null != known && part.correlationId() < known.first.correlationId())
        {
            return; // The part belongs to an attempt that the client has abandoned.
        }

        final boolean isNew = null == known || part.correlationId() > known.first.correlationId() ||
            (PutState.LOST == known.state && 0 == part.offset());
        final IncomingPut put = isNew ? begin(known, part, length) : known;
        if (null == put)
        {
            return;
        }

        put.heardNs = nowNs;
        if (PutState.ENDED == put.state || PutState.LOST == put.state)
        {
            put.oweAgain();
        }
        else if (!put.fits(part) || !part.makesSense(length))
        {
            put.end(SnapshotCode.BAD_REQUEST, "a part at offset " + part.offset() + " with " + length +
                " bytes does not fit a snapshot of " + put.first.totalLength() + " bytes");
        }
        else
        {
            take(put, part, buffer, offset, length);
        }
    }

    private IncomingPut find(final SnapshotPut part)
    {
        return puts.stream().filter((put) -> put.isOf(part)).findFirst().orElse(null);
    }

    private IncomingPut begin(final IncomingPut former, final SnapshotPut part, final int length)
    {
        if (null != former)
        {
            former.close();
            puts.remove(former);
        }
        if (puts.size() == REMEMBERED_MAX)
        {
            return null; // The client retries.
        }

        final IncomingPut put = new IncomingPut(part);
        if (part.makesSense(length) && part.offset() > 0)
        {
            put.state = PutState.LOST;
            put.owe(SnapshotCode.AGAIN);
        }
        else
        {
            admit(put);
        }

        puts.add(put);

        return put;
    }

    private void admit(final IncomingPut put)
    {
        final long openCount = puts.stream().filter((other) -> other.state.isOpen()).count();
        final SnapshotPut part = put.first;
        final SnapshotCode code = markets.check(part.marketId(), part.txid());
        if (SnapshotCode.RECEIVED != code)
        {
            put.end(code, why(code, part.txid()));
        }
        else if (null != store.newest(part.marketId(), part.txid() + 1))
        {
            put.end(SnapshotCode.OLDER, "a snapshot as of txid " +
                store.newest(part.marketId(), part.txid()).txid() + " is stored already");
        }
        else if (openCount >= config.putsMax())
        {
            put.end(SnapshotCode.BUSY, config.putsMax() + " snapshots are being stored; try again later");
        }
        else
        {
            locate(put);
        }
    }

    private static String why(final SnapshotCode code, final long txid)
    {
        return switch (code)
        {
            case NOT_COMMITTED -> "txid " + txid + " is not committed: wait for the DURABLE outcome of its append; 'belay " +
                "status' shows the last committed txid";
            case NOT_OWNER -> "another node owns the market: store the snapshot at the owner; 'belay status' on each node " +
                "shows whether that node is the owner";
            case UNKNOWN_MARKET ->
                "the market is not configured on this node; check belay.markets in the node's configuration";
            case BAD_REQUEST -> "no frame has txid " + txid + ": the first frame of a market has txid 1";
            default -> "";
        };
    }

    /** Returns whether an upload may use the owner agent. The uploads of a market do so one at a time, in order of arrival. */
    private boolean isItsTurn(final IncomingPut put)
    {
        return puts.stream().takeWhile((other) -> other != put).noneMatch(
            (other) -> other.first.marketId() == put.first.marketId() && other.state.concernsMarket());
    }

    private void locate(final IncomingPut put)
    {
        if (!isItsTurn(put))
        {
            return;
        }

        guarded(put, () ->
        {
            final SnapshotHead head = markets.head(put.first.marketId(), put.first.txid());
            if (null != head)
            {
                put.writer = store.begin(head, put.first.totalLength());
                put.state = PutState.TAKING;
            }
        });
    }

    private void take(
        final IncomingPut put, final SnapshotPut part, final DirectBuffer buffer, final int offset, final int length)
    {
        if (PutState.LOCATING == put.state)
        {
            return; // The part is requested again once the frame has been located.
        }

        if (PutState.TAKING == put.state && part.offset() == put.nextOffset)
        {
            guarded(put, () ->
            {
                put.writer.write(buffer, offset, length);
                put.nextOffset += length;
                put.isGapTold = false;
                put.owe(SnapshotCode.RECEIVED);
                if (part.isLast(length))
                {
                    put.sha256 = part.sha256();
                    put.state = PutState.COMPLETE;
                }
            });
        }
        else if (part.offset() > put.nextOffset)
        {
            if (!put.isGapTold)
            {
                put.isGapTold = true;
                put.owe(SnapshotCode.AGAIN);
            }
        }
        else
        {
            put.owe(SnapshotCode.RECEIVED); // A duplicate: the response may have been lost.
        }
    }

    /** Advances each upload by one step, sends pending responses, and abandons uploads that have timed out. */
    public int doWork(final long nowNs)
    {
        int work = 0;
        for (int i = puts.size() - 1; i >= 0; i--)
        {
            final IncomingPut put = puts.get(i);
            final boolean isWaitedFor = PutState.COMPLETE == put.state || PutState.TELLING == put.state;
            if (!isWaitedFor && nowNs - put.heardNs > config.silenceNs())
            {
                put.close();
                puts.remove(i);
                work++;
            }
            else
            {
                work += advance(put, nowNs);
            }
        }

        return work;
    }

    private int advance(final IncomingPut put, final long nowNs)
    {
        final PutState before = put.state;
        switch (put.state)
        {
            case LOCATING ->
            {
                locate(put);
                if (PutState.TAKING == put.state)
                {
                    put.owe(SnapshotCode.AGAIN);
                }
            }
            case COMPLETE -> guarded(put, () ->
            {
                put.stored = put.writer.commit(put.sha256);
                put.close();
                put.state = PutState.TELLING;
                markets.onStored(put.stored);
            });
            case TELLING -> guarded(put, () ->
            {
                if (isItsTurn(put) && markets.announce(put.stored))
                {
                    put.end(SnapshotCode.STORED, "");
                }
            });
            default ->
            {
                // Waiting for the client.
            }
        }

        put.heardNs = before == put.state ? put.heardNs : nowNs; // The client's timeout restarts with each new state.
        final boolean isAnswered = put.isAnswerOwed() && put.answer(answers);

        return isAnswered || before != put.state ? 1 : 0;
    }

    /** Runs a step. If it fails, ends only this upload, with an error for its client. */
    private static void guarded(final IncomingPut put, final Runnable step)
    {
        try
        {
            step.run();
        }
        catch (final SnapshotException ex)
        {
            put.end(
                switch (ex.reason())
                {
                    case FULL -> SnapshotCode.DISK_FULL;
                    case DAMAGED -> SnapshotCode.WRONG_SHA256;
                    case GONE -> SnapshotCode.RETIRED;
                    case FAILED, OUT_OF_ORDER -> SnapshotCode.FAILED;
                },
                ex.getMessage());
        }
    }

    /** Deletes the incomplete uploads of a client whose session has closed. */
    public void onSessionClosed(final long clientSession)
    {
        for (int i = puts.size() - 1; i >= 0; i--)
        {
            final IncomingPut put = puts.get(i);
            final boolean isWaitedFor = PutState.COMPLETE == put.state || PutState.TELLING == put.state;
            if (put.first.clientSession() == clientSession && !isWaitedFor)
            {
                put.close();
                puts.remove(i);
            }
        }
    }

    /** Returns the number of uploads in progress. */
    public int openCount()
    {
        return (int)puts.stream().filter((put) -> put.state.isOpen()).count();
    }

    /** Deletes all incomplete uploads. Idempotent. */
    public void close()
    {
        puts.forEach(IncomingPut::close);
        puts.clear();
    }
}
