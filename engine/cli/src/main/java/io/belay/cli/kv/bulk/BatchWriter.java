package io.belay.cli.kv.bulk;

import io.belay.kv.Answer;
import io.belay.kv.Batch;
import io.belay.kv.BelayStore;
import io.belay.kv.Result;
import io.belay.kv.ShardMap;
import io.belay.kv.StoreException;
import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.KvCommandEncoder;
import io.belay.sbe.kv.KvTransactionEncoder;
import io.belay.sbe.kv.MessageHeaderEncoder;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Writes rows to a store as pipelined batches. Each batch has the rows of one shard, because one that spans shards needs a
 * two-phase commit and runs alone. The rows of a key keep their order, but those of different shards overtake each other.
 * <p>
 * A batch that fails does not stop those that are already in flight. After a failure the writer therefore resolves all unknown
 * outcomes, and then writes the failed batch and all later ones again, one at a time. Puts are idempotent, so the last row of
 * each key still wins.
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
    /** After this many full batches, the others are sent too, so that a shard with few rows does not hold back the progress. */
    private static final int BATCHES_PER_ROUND = 64;
    private static final int RESEND_ATTEMPTS = 3;
    private static final long AWAIT_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final BelayStore store;
    private final Queue<Answer> answers;
    private final Listener listener;
    private final int commandLengthMax;
    private final boolean isUpgraded;
    private final Batch batch = new Batch();
    private final Deque<Submission> submissions = new ArrayDeque<>();
    /** The rows that are not submitted yet, by shard. The map orders them by their first rows. */
    private final Map<String, Group> groups = new LinkedHashMap<>();
    /** The last rows of the durable batches that the listener has not been told about, because earlier rows are not durable. */
    private final Queue<Commit> unreported = new PriorityQueue<>(Comparator.comparingLong((commit) -> commit.row.line));
    private ShardMap map;
    private long fullBatchCount;
    private long writtenCount;
    private long expiredCount;
    private boolean isInDoubt;
    private boolean wasDegraded;

    /** Receives the progress of a writer. */
    public interface Listener
    {
        /** Called when this row and all rows on earlier lines are durable. */
        void onDurable(Row row, long timestamp);

        /** Called before the writer tries to resolve an unknown outcome. */
        void onUnknownOutcome();
    }

    private record Commit(Row row, long timestamp)
    {
    }

    private static final class Group
    {
        private final List<Row> rows = new ArrayList<>();
        private int length = BATCH_OVERHEAD;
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
        map = store.shards().map();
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
            reportProgress();
            return;
        }

        final Group full = groups.get(map.shardOf(row.key));
        if (null != full && (BATCH_ROWS_MAX == full.rows.size() ||
            full.length + ROW_OVERHEAD + row.length() > Math.min(BATCH_BYTES_MAX, commandLengthMax)))
        {
            submit(map.shardOf(row.key));
            if (0 == ++fullBatchCount % BATCHES_PER_ROUND)
            {
                submitAll();
                refreshMap();
            }
        }

        final Group group = groups.computeIfAbsent(map.shardOf(row.key), (shard) -> new Group());
        group.rows.add(row);
        group.length += ROW_OVERHEAD + row.length();
    }

    /** No group may exist, because a later row of one of its keys could join another group and overtake it. */
    private void refreshMap()
    {
        try
        {
            map = isUpgraded ? store.shards().map() : map;
        }
        catch (final StoreException ignore)
        {
            // An outdated map only makes batches span shards. If the store is unavailable, the batches report that.
        }
    }

    /** Blocks until all rows are durable. */
    public void flush()
    {
        submitAll();
        awaitAtMost(0);
    }

    private void submitAll()
    {
        List.copyOf(groups.keySet()).forEach(this::submit);
    }

    private void submit(final String shard)
    {
        awaitAtMost(isUpgraded ? WINDOW - 1 : 0); // In format 3, a command that is sent again may be overtaken.
        final List<Row> rows = groups.remove(shard).rows;
        final long ticket = store.submit(batchOf(rows));
        assert BelayStore.TRY_LATER != ticket : "the client's window is smaller than " + WINDOW;

        submissions.add(new Submission(rows, ticket));
        receive(0);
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
                reportProgress();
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
            reportProgress();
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
                isInDoubt = Result.FULL != ex.result() && Result.TOO_LARGE != ex.result() && Result.UNROUTABLE != ex.result();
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
        unreported.add(new Commit(batchRows.get(batchRows.size() - 1), answer.timestamp()));
    }

    /** Every row that was added must be durable, in a submission, or in a group. */
    private void reportProgress()
    {
        final long firstPendingLine = Stream.concat(submissions.stream().map((submission) -> submission.rows),
            groups.values().stream().limit(1).map((group) -> group.rows))
            .mapToLong((rows) -> rows.get(0).line).min().orElse(Long.MAX_VALUE);
        while (!unreported.isEmpty() && unreported.peek().row.line <= firstPendingLine)
        {
            final Commit commit = unreported.remove();
            listener.onDurable(commit.row, commit.timestamp);
        }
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
