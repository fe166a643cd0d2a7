package io.belay.kv;

import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

import io.belay.sbe.kv.ReadMode;

/** Runs the body of an optimistic transaction, and retries it with randomised backoff until it commits or times out. */
final class TransactionRunner
{
    private static final long BACKOFF_NS_MIN = 200_000;
    private static final int DOUBLINGS_MAX = 6;

    private final Connection connection;
    private final long timeoutNs;

    TransactionRunner(final Connection connection, final long timeoutNs)
    {
        this.connection = connection;
        this.timeoutNs = timeoutNs;
    }

    /** Runs the transaction and returns the response to its commit. */
    Answer run(final Consumer<Transaction> body)
    {
        final long startNs = System.nanoTime();
        for (int attempt = 0; ; attempt++)
        {
            // A failed attempt has gone through the log, so it acts as a read barrier: a retry's reads are linearizable.
            final Answer answer = attempt(body, attempt > 0);
            if (answer.isDone())
            {
                return answer;
            }

            if ((Result.CONFLICT != answer.result() && Result.COMPACTED != answer.result()) ||
                System.nanoTime() - startNs >= timeoutNs)
            {
                throw connection.toException(answer);
            }

            if (attempt > 0)
            {
                LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(BACKOFF_NS_MIN << Math.min(attempt, DOUBLINGS_MAX)));
            }
        }
    }

    private Answer attempt(final Consumer<Transaction> body, final boolean isLinearizable)
    {
        final View view = new View(connection, ReadMode.APPLIED, 0);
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

            new View(connection, ReadMode.CURRENT, 0).timestamp();
            return new Answer().reset(0, Result.COMPACTED, 0, 0);
        }
        catch (final Throwable ex)
        {
            final Batch conditions = transaction.end(false);
            final Answer check = isLinearizable || conditions.isEmpty() ? null : validate(conditions, view.timestamp(), ex);
            if (null == check || check.isDone())
            {
                throw ex;
            }

            return check;
        }

        final Batch batch = transaction.end(true);

        return isLinearizable && !transaction.hasWritten() ? new Answer().reset(0, Result.DONE, view.timestamp(), 0) :
            connection.call(batch, batch.isStartIndependent() ? 0 : view.timestamp());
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
            final Answer check = connection.call(conditions, readTimestamp);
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
