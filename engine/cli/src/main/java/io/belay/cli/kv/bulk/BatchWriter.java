package io.belay.cli.kv.bulk;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

import io.belay.kv.Answer;
import io.belay.kv.Batch;
import io.belay.kv.BelayStore;
import io.belay.kv.Result;
import io.belay.kv.StoreException;
import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.KvCommandEncoder;
import io.belay.sbe.kv.KvTransactionEncoder;
import io.belay.sbe.kv.MessageHeaderEncoder;

/**
 * Writes rows to a store in order, as pipelined batches. A batch that fails does not stop those that are already in flight. After
 * a failure the writer therefore resolves all unknown outcomes, and then writes the failed batch and all later ones again, one at
 * a time. Puts are idempotent, so the last row of each key still wins.
 */
public final class BatchWriter
{
    /** The bytes that a frame with one put needs besides its key and value. */
    static final int SINGLE_PUT_OVERHEAD = MessageHeaderEncoder.ENCODED_LENGTH + KvCommandEncoder.BLOCK_LENGTH +
        KvCommandEncoder.OpsEncoder.sbeHeaderSize() + KvCommandEncoder.OpsEncoder.sbeBlockLength() +
        KvCommandEncoder.bytesHeaderLength();

    private static final int BATCH_OVERHEAD = MessageHeaderEncoder.ENCODED_LENGTH + KvTransactionEncoder.BLOCK_LENGTH +
        KvTransactionEncoder.OpsEncoder.sbeHeaderSize() + KvTransactionEncoder.bytesHeaderLength();
    private static final int ROW_OVERHEAD = KvTransactionEncoder.OpsEncoder.sbeBlockLength();
    /** Batches are small, because the commands of other clients wait behind those in flight. */
    private static final int BATCH_ROWS_MAX = 500;
    private static final int BATCH_BYTES_MAX = 64 << 10;
    private static final int WINDOW = 8;
    private static final int RESEND_ATTEMPTS = 3;
    private static final long AWAIT_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final BelayStore store;
    private final Queue<Answer> answers;
    private final Listener listener;
    private final int commandLengthMax;
    private final boolean isUpgraded;
    private final Batch batch = new Batch();
    private final Deque<Submission> submissions = new ArrayDeque<>();
    private List<Row> rows = new ArrayList<>();
    private int length = BATCH_OVERHEAD;
    private long writtenCount;
    private long expiredCount;
    private boolean isInDoubt;
    private boolean wasDegraded;

    /** Receives the progress of a writer. */
    public interface Listener
    {
        /** Called when this row and all before it are durable. */
        void onDurable(Row row, long timestamp);

        /** Called before the writer tries to resolve an unknown outcome. */
        void onUnknownOutcome();
    }

    private static final class Submission
    {
        private final List<Row> rows;
        private final long ticket;
        private Answer answer;

        Submission(final List<Row> rows, final long ticket)
        {
            this.rows = rows;
            this.ticket = ticket;
        }
    }

    /** @param answers the queue to which the store's answer handler adds a copy of each response. */
    public BatchWriter(final BelayStore store, final Queue<Answer> answers, final Listener listener)
    {
        this.store = store;
        this.answers = answers;
        this.listener = listener;
        commandLengthMax = store.commandLengthMax();
        isUpgraded = store.format() > StoreFormat.OLDEST;
    }

    /** Adds a row, unless it has expired. Blocks while too many batches are in flight. */
    public void add(final Row row)
    {
        if (row.hasExpired(System.currentTimeMillis()))
        {
            expiredCount++;
            return;
        }

        if (isUpgraded && 0 != row.expiry && BATCH_OVERHEAD + ROW_OVERHEAD + row.length() > commandLengthMax)
        {
            flush();
            commitWithSeparateExpiry(row);
            return;
        }

        if (BATCH_ROWS_MAX == rows.size() || length + ROW_OVERHEAD + row.length() > Math.min(BATCH_BYTES_MAX, commandLengthMax))
        {
            submit();
        }

        rows.add(row);
        length += ROW_OVERHEAD + row.length();
    }

    /** Blocks until all rows are durable. */
    public void flush()
    {
        submit();
        awaitAtMost(0);
    }

    private void submit()
    {
        if (!rows.isEmpty())
        {
            awaitAtMost(isUpgraded ? WINDOW - 1 : 0); // In format 3, a command that is sent again may be overtaken.
            final long ticket = store.submit(batchOf(rows));
            assert BelayStore.TRY_LATER != ticket : "the client's window is smaller than " + WINDOW;

            submissions.add(new Submission(rows, ticket));
            rows = new ArrayList<>();
            length = BATCH_OVERHEAD;
            receive(0);
        }
    }

    private Batch batchOf(final List<Row> batchRows)
    {
        final long nowMs = System.currentTimeMillis();
        batch.clear();
        for (final Row row : batchRows)
        {
            if (row.isPermanent())
            {
                batch.put(row.key, row.value);
            }
            else if (isUpgraded && 0 != row.expiry)
            {
                batch.putUntil(row.key, row.value, row.expiry);
            }
            else
            {
                batch.put(row.key, row.value,
                    0 == row.expiry ? Duration.ofMillis(row.ttlMs) : Lifetimes.ttlUntil(row.expiry, nowMs));
            }
        }

        return batch;
    }

    private void awaitAtMost(final int count)
    {
        while (submissions.size() > count)
        {
            final Submission oldest = submissions.getFirst();
            if (null == oldest.answer)
            {
                receive(AWAIT_NS);
            }
            else if (oldest.answer.isDone())
            {
                onDurable(submissions.removeFirst().rows, oldest.answer);
            }
            else
            {
                recover();
            }
        }
    }

    private void receive(final long waitNs)
    {
        store.await(waitNs);
        for (Answer answer = answers.poll(); null != answer; answer = answers.poll())
        {
            for (final Submission submission : submissions)
            {
                submission.answer = submission.ticket == answer.ticket() ? answer : submission.answer;
            }
        }
    }

    private void recover()
    {
        while (submissions.stream().anyMatch((submission) -> null == submission.answer))
        {
            receive(AWAIT_NS);
        }

        for (final Submission submission : submissions)
        {
            if (Result.UNKNOWN == submission.answer.result())
            {
                resolve(submission.answer.command());
            }
        }

        while (!submissions.isEmpty())
        {
            commitRows(submissions.removeFirst().rows);
        }
    }

    /** Makes sure that a command has been applied or rejected, so that it cannot take effect after later rows. */
    private void resolve(final byte[] command)
    {
        isInDoubt = true;
        listener.onUnknownOutcome();
        for (int attempt = 1; isInDoubt; attempt++)
        {
            try
            {
                store.resend(command);
                isInDoubt = false;
            }
            catch (final StoreException ex)
            {
                isInDoubt = Result.FULL != ex.result() && Result.TOO_LARGE != ex.result();
                if (isInDoubt && RESEND_ATTEMPTS == attempt)
                {
                    throw ex;
                }
            }
        }
    }

    /** Splits a batch that replaces more bytes than one command may. */
    private void commitRows(final List<Row> batchRows)
    {
        try
        {
            onDurable(batchRows, commit(batchOf(batchRows)));
        }
        catch (final StoreException ex)
        {
            if (Result.TOO_LARGE != ex.result() || 1 == batchRows.size())
            {
                throw ex;
            }

            commitRows(batchRows.subList(0, batchRows.size() / 2));
            commitRows(batchRows.subList(batchRows.size() / 2, batchRows.size()));
        }
    }

    /** A put with an expiry needs a longer frame than one with a TTL, so the very longest values need two commands. */
    private void commitWithSeparateExpiry(final Row row)
    {
        commit(batch.clear().put(row.key, row.value, Lifetimes.ttlUntil(row.expiry, System.currentTimeMillis())));
        onDurable(List.of(row), commit(batch.clear().expireAt(row.key, row.expiry)));
    }

    private Answer commit(final Batch command)
    {
        try
        {
            return store.commit(command);
        }
        catch (final StoreException ex)
        {
            if (Result.UNKNOWN != ex.result())
            {
                throw ex;
            }

            resolve(ex.command());

            return store.commit(command);
        }
    }

    private void onDurable(final List<Row> batchRows, final Answer answer)
    {
        writtenCount += batchRows.size();
        wasDegraded |= 1 == answer.w();
        listener.onDurable(batchRows.get(batchRows.size() - 1), answer.timestamp());
    }

    /** Returns the number of rows that are durable. */
    public long writtenCount()
    {
        return writtenCount;
    }

    /** Returns the number of rows that were skipped because they had expired. */
    public long expiredCount()
    {
        return expiredCount;
    }

    /** Returns whether a batch was acknowledged with W=1. */
    public boolean wasDegraded()
    {
        return wasDegraded;
    }

    /** Returns whether the writer has failed to resolve an unknown outcome. */
    public boolean isInDoubt()
    {
        return isInDoubt;
    }
}
