package io.belay.replication.snapshot;

import java.util.function.Predicate;

import io.belay.journal.Sha256;
import io.belay.journal.SnapshotWriter;
import io.belay.journal.StoredSnapshot;
import io.belay.sbe.client.SnapshotCode;
import org.agrona.CloseHelper;

/**
 * The state of one snapshot upload from a client.
 */
final class IncomingPut
{
    final SnapshotPut first;
    PutState state = PutState.LOCATING;
    SnapshotWriter writer;
    Sha256 sha256;
    StoredSnapshot stored;
    long nextOffset;
    long heardNs;
    boolean isGapTold;
    private SnapshotCode code = SnapshotCode.RECEIVED;
    private String text = "";
    private boolean isAnswerOwed;

    IncomingPut(final SnapshotPut first)
    {
        this.first = first;
    }

    boolean isOf(final SnapshotPut other)
    {
        return first.clientSession() == other.clientSession() && first.marketId() == other.marketId();
    }

    /** Returns whether a part has the same txid and total length as the first part. */
    boolean fits(final SnapshotPut other)
    {
        return first.txid() == other.txid() && first.totalLength() == other.totalLength();
    }

    void owe(final SnapshotCode answer)
    {
        code = answer;
        isAnswerOwed = true;
    }

    void oweAgain()
    {
        isAnswerOwed = true;
    }

    void end(final SnapshotCode answer, final String why)
    {
        close();
        state = PutState.ENDED;
        text = why;
        owe(answer);
    }

    boolean isAnswerOwed()
    {
        return isAnswerOwed;
    }

    boolean answer(final Predicate<PutAnswer> answers)
    {
        isAnswerOwed = !answers.test(new PutAnswer(
            code, first.clientSession(), first.correlationId(), first.marketId(), first.txid(), nextOffset, text));

        return !isAnswerOwed;
    }

    /** Deletes the partial file, unless the snapshot has been committed. */
    void close()
    {
        CloseHelper.quietClose(writer);
        writer = null;
    }
}
