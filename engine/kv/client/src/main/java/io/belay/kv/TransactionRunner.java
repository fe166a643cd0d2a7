package io.belay.kv;

import io.belay.sbe.kv.Operation;
import io.belay.sbe.kv.ReadMode;

import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;

/** Runs the body of an optimistic transaction, and retries it with randomised backoff until it commits or times out. */
final class TransactionRunner
{
    private static final long BACKOFF_NS_MIN = 200_000;
    private static final int DOUBLINGS_MAX = 6;
    /** The results that depend on what a transaction has written. */
    private static final Set<Result> REJECTIONS =
        Set.of(Result.OUT_OF_BOUNDS, Result.NOT_A_NUMBER, Result.OVERFLOW, Result.UNROUTABLE, Result.FULL, Result.TOO_LARGE);

    private final Connection connection;
    private final long timeoutNs;
    private final Random random;

    TransactionRunner(final Connection connection, final long timeoutNs)
    {
        this.connection = connection;
        this.timeoutNs = timeoutNs;
        random = new Random(connection.session());
    }

    /** Runs the transaction and returns the response to its commit. */
    Answer run(final Consumer<Transaction> body)
    {
        final long startNs = connection.nanoTime();
        for (int attempt = 0; ; attempt++)
        {
            final Answer answer = attempt(body, attempt > 0);
            if (answer.isDone())
            {
                return answer;
            }

            if ((Result.CONFLICT != answer.result() && Result.COMPACTED != answer.result()) ||
                connection.nanoTime() - startNs >= timeoutNs)
            {
                throw connection.toException(answer);
            }

            if (attempt > 0)
            {
                connection.sleep(random.nextLong(BACKOFF_NS_MIN << Math.min(attempt, DOUBLINGS_MAX)));
            }
        }
    }

    private Answer attempt(final Consumer<Transaction> body, final boolean isRetry)
    {
        // A retry must see the change that it has conflicted with, whichever shard it reads first.
        final long lowestTimestamp = isRetry ? connection.withLock(connection.router::highestTimestamp) : 0;
        final View view = new View(connection, ReadMode.APPLIED, lowestTimestamp, View.Purpose.TRANSACTION);
        final Transaction transaction = new Transaction(view);
        try
        {
            body.accept(transaction);
        }
        catch (final StoreException ex)
        {
            transaction.end(false);
            if (Result.COMPACTED != ex.result())
            {
                throw ex;
            }

            new View(connection, ReadMode.CURRENT, 0, View.Purpose.GENERAL).timestamp();
            return new Answer().reset(0, Result.COMPACTED, 0, 0);
        }
        catch (final Throwable ex)
        {
            final Batch conditions = transaction.end(false);
            final Answer check =
                (isRetry && !isSharded()) || conditions.isEmpty() ? null : validate(conditions, view.timestamp(), ex);
            if (null == check || check.isDone())
            {
                throw ex;
            }

            return check;
        }

        return isSharded() ? commitSharded(transaction, view) : commit(transaction, view, isRetry);
    }

    private boolean isSharded()
    {
        return connection.withLock(connection.router::isSharded);
    }

    private Answer commit(final Transaction transaction, final View view, final boolean isRetry)
    {
        final Batch batch = transaction.end(true);

        // In a single log, the failed attempt has acted as a read barrier, so a retry's reads are linearizable.
        return isRetry && !transaction.hasWritten() ? new Answer().reset(0, Result.DONE, view.timestamp(), 0) :
            connection.call(batch, batch.isStartIndependent() ? 0 : view.timestamp());
    }

    private Answer commitSharded(final Transaction transaction, final View view)
    {
        final Batch conditions = transaction.end(false);
        if (!transaction.hasWritten() && !conditions.isEmpty())
        {
            final Answer check = checkReads(conditions, view.timestamp());

            return check.isDone() ? check.reset(0, Result.DONE, view.timestamp(), 0) : withoutDoubt(check);
        }

        final Answer answer = commit(transaction, view, false);
        if (conditions.isEmpty() || !REJECTIONS.contains(answer.result()))
        {
            return answer;
        }

        // One shard may have rejected a write that was computed from stale data in another.
        final Answer check = checkReads(conditions, view.timestamp());

        return check.isDone() ? answer : withoutDoubt(check);
    }

    /** A check writes nothing, so there is no command to resend. */
    private Answer withoutDoubt(final Answer check)
    {
        return Result.UNKNOWN != check.result() ? check :
            check.reset(0, 0 != check.timestamp() ? Result.COMPACTED : Result.NO_OWNER, 0, 0);
    }

    /**
     * Validates reads in each of their shards, without locks. Every key is then unchanged from its read until its validation, so
     * all reads were valid together just after the last of them. Returns the first failure, or else any response.
     */
    private Answer checkReads(final Batch conditions, final long readTimestamp)
    {
        if (!isSharded())
        {
            return connection.call(conditions, readTimestamp);
        }

        // Only a range shows that a key without a value has had one in between.
        final Batch strict = new Batch();
        conditions.forEach((kind, key, value, number) -> strict.add(0 == number ? Operation.READ_RANGE : kind, key,
            Operation.EXPECT == kind && 0 == number ? Range.successor(key) : value, number));
        final List<Answer> answers = connection.callAll(new BatchParts(strict, connection.withLock(connection.router::routes))
            .parts.values().stream().map(BatchParts.Part::batch).toList(), readTimestamp);

        return answers.stream().filter((answer) -> !answer.isDone()).findFirst().orElse(answers.get(0));
    }

    /**
     * Checks whether the body has thrown because of data that is still current. Returns a response that says so, or one that asks
     * for another attempt.
     *
     * @throws StoreException if that cannot be established. What the body has thrown is then no result, and is only suppressed.
     */
    private Answer validate(final Batch conditions, final long readTimestamp, final Throwable thrown)
    {
        try
        {
            final Answer check = checkReads(conditions, readTimestamp);
            if (check.isDone() || Result.CONFLICT == check.result() || Result.COMPACTED == check.result())
            {
                return check;
            }

            throw connection.withLock(() -> connection.failures.unvalidated(check));
        }
        catch (final StoreException ex)
        {
            ex.addSuppressed(thrown);
            throw ex;
        }
    }
}
