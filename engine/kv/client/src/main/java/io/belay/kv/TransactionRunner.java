package io.belay.kv;

import io.belay.sbe.kv.Operation;
import io.belay.sbe.kv.ReadMode;

import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs the body of an optimistic transaction until it commits or times out. After two conflicts, each attempt gets a
 * {@link Reservation}.
 * <p>
 * A transaction needs one exchange with the log. One that writes reads local data first, and is validated by its commit. One that
 * only reads has that exchange before its first read instead, so that no writer can make it retry. Which kind a body is shows
 * only when it has run, so the runner remembers that for the body's class.
 */
final class TransactionRunner
{
    private static final long BACKOFF_NS_MIN = 200_000;
    private static final int DOUBLINGS_MAX = 6;
    private static final int CONFLICTS_BEFORE_RESERVATION = 2;
    /** The results that depend on what a transaction has written. */
    private static final Set<Result> REJECTIONS =
        Set.of(Result.OUT_OF_BOUNDS, Result.NOT_A_NUMBER, Result.OVERFLOW, Result.UNROUTABLE, Result.FULL, Result.TOO_LARGE);

    private final Connection connection;
    private final long timeoutNs;
    private final Random random;
    private final Reservation reservation;
    private final ReadPointFinder readPoints;
    /** The classes of the bodies that have written, or have read other keys than those that were made current. */
    private final Set<Class<?>> lateClasses = Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    TransactionRunner(final Connection connection, final long timeoutNs)
    {
        this.connection = connection;
        this.timeoutNs = timeoutNs;
        random = new Random(connection.session());
        reservation = new Reservation(connection, random);
        readPoints = new ReadPointFinder(connection, timeoutNs);
    }

    /**
     * Runs the transaction and returns the response to its commit.
     *
     * @param bodyClass the class of the application's code, which the body may wrap.
     */
    Answer run(final Consumer<Transaction> body, final Class<?> bodyClass)
    {
        return new Call(body, bodyClass).run();
    }

    private boolean isSharded()
    {
        return connection.withLock(connection.router::isSharded);
    }

    /** A check writes nothing, so there is no command to resend. */
    private static Answer withoutDoubt(final Answer check)
    {
        return Result.UNKNOWN != check.result() ? check :
            check.reset(0, 0 != check.timestamp() ? Result.COMPACTED : Result.NO_OWNER, 0, 0);
    }

    private static Answer done(final long timestamp)
    {
        return new Answer().reset(0, Result.DONE, timestamp, 0);
    }

    /** The attempts of one transaction. */
    private final class Call implements Transaction.ViewFactory
    {
        private final Consumer<Transaction> body;
        private final Class<?> bodyClass;
        private final boolean isValidatedLate;
        private int attempt;
        private int conflictCount;
        /** The keys of the attempts that have conflicted; null before the first. */
        private KeySet contendedKeys;
        private boolean isReserved;
        private boolean isTooSlowToReserve;
        /** Whether the attempt reads data that was current during this call, if the store has only one shard. */
        private boolean isCurrent;
        /** In a sharded store, the point at which the attempt reads, and the one for the next attempt; each may be null. */
        private ReadPoint point;
        private ReadPoint nextPoint;

        Call(final Consumer<Transaction> body, final Class<?> bodyClass)
        {
            this.body = body;
            this.bodyClass = bodyClass;
            isValidatedLate = lateClasses.contains(bodyClass);
        }

        Answer run()
        {
            final long deadlineNs = connection.nanoTime() + timeoutNs;
            Answer answer = attempt();
            while (!answer.isDone())
            {
                if ((Result.CONFLICT != answer.result() && Result.COMPACTED != answer.result()) || hasPassed(deadlineNs))
                {
                    throw connection.toException(answer);
                }

                answer = retry(answer, deadlineNs);
            }

            return answer;
        }

        private boolean hasPassed(final long deadlineNs)
        {
            return connection.nanoTime() - deadlineNs >= 0;
        }

        private Answer retry(final Answer failure, final long deadlineNs)
        {
            isReserved = conflictCount >= CONFLICTS_BEFORE_RESERVATION && !isTooSlowToReserve &&
                reservation.begin(contendedKeys, deadlineNs);
            try
            {
                if (hasPassed(deadlineNs) && !isReserved)
                {
                    return failure;
                }

                if (attempt > 0 && !isReserved)
                {
                    connection.sleep(random.nextLong(BACKOFF_NS_MIN << Math.min(attempt, DOUBLINGS_MAX)));
                }

                attempt++;

                return attempt();
            }
            finally
            {
                if (isReserved)
                {
                    reservation.end();
                }
            }
        }

        private Answer attempt()
        {
            // In a single log, the failed attempt has acted as a read barrier, so a retry's reads are linearizable.
            isCurrent = attempt > 0;
            point = isReserved ? null : nextPoint;
            nextPoint = null;
            final Transaction transaction = new Transaction(this);
            final Answer answer = runAndCommit(transaction);
            if (Result.CONFLICT == answer.result())
            {
                conflictCount++;
                contendedKeys = (null == contendedKeys ? new KeySet() : contendedKeys).add(transaction.end(true));
            }

            return answer;
        }

        @Override
        public View open(final byte[] key, final Range range)
        {
            final long timestamp = 0 == attempt && !isValidatedLate && (null != key || null != range) ?
                connection.withLock(() -> makeCurrent(key, range)) : null == point ? 0 : point.timestamp();
            if (0 != timestamp)
            {
                return new View(connection, ReadMode.AT, timestamp, View.Purpose.TRANSACTION);
            }

            // A retry must see the change that it has conflicted with, whichever shard it reads first.
            final long lowestTimestamp = attempt > 0 ? connection.withLock(connection.router::highestTimestamp) : 0;

            return new View(connection, ReadMode.APPLIED, lowestTimestamp, View.Purpose.TRANSACTION);
        }

        /** Returns a timestamp at which the first read is current, or 0. */
        private long makeCurrent(final byte[] key, final Range range)
        {
            if (connection.inFlight() > 0)
            {
                return 0; // Only a validation is ordered after the commands that the client has submitted.
            }

            if (!connection.router.isSharded())
            {
                final long timestamp = readPoints.currentTimestamp();
                isCurrent = 0 != timestamp;
                if (!connection.router.isSharded())
                {
                    return timestamp;
                }
            }

            point = null != key ? readPoints.forKey(key) : range.limit >= Integer.MAX_VALUE ? readPoints.forRange(range) : null;

            return null == point ? 0 : point.timestamp();
        }

        private Answer runAndCommit(final Transaction transaction)
        {
            try
            {
                runBody(transaction);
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
                final Answer check = (attempt > 0 && !isSharded()) || conditions.isEmpty() ? null :
                    validate(conditions, transaction.timestamp(), ex);
                if (null == check || check.isDone())
                {
                    throw ex;
                }

                return check;
            }

            if (isSharded())
            {
                return commitSharded(transaction);
            }

            transaction.end(false);

            return isCurrent && !transaction.hasWritten() ? done(transaction.timestamp()) : commit(transaction);
        }

        private void runBody(final Transaction transaction)
        {
            final long startNs = 0 == attempt ? 0 : connection.nanoTime();
            try
            {
                body.accept(transaction);
            }
            finally
            {
                isTooSlowToReserve |= attempt > 0 && connection.nanoTime() - startNs >= Reservation.DURATION_NS_MAX;
                if (!isValidatedLate && (transaction.hasWritten() || hasMissedFirstPoint(transaction)))
                {
                    lateClasses.add(bodyClass);
                }
            }
        }

        /** Returns whether the keys that were made current before the first read are more or fewer than the body has read. */
        private boolean hasMissedFirstPoint(final Transaction transaction)
        {
            if (attempt > 0 || null == point)
            {
                return false;
            }

            final KeySet read = new KeySet().add(transaction.end(false));

            return !point.keys().covers(read) || !read.covers(point.keys());
        }

        private Answer commit(final Transaction transaction)
        {
            final Batch batch = transaction.end(true);
            final long start = batch.isStartIndependent() ? 0 : transaction.timestamp();
            if (!isReserved)
            {
                return connection.call(batch, start);
            }

            // A two-phase commit releases each shard's reservation itself, when it sends its frame there.
            return connection.withLock(() -> null == batch.soleShard(connection.router.routes()) ?
                connection.call(batch, start) : afterRelease(() -> connection.call(batch, start)));
        }

        /** Sends the release of the reservation together with the frames of a call, so that no writer gets between them. */
        private <T> T afterRelease(final Supplier<T> call)
        {
            return connection.withLock(() ->
            {
                if (isReserved)
                {
                    reservation.release();
                }

                return call.get();
            });
        }

        private Answer commitSharded(final Transaction transaction)
        {
            final Batch conditions = transaction.end(false);
            if (!transaction.hasWritten() && !conditions.isEmpty())
            {
                if (null != point && point.covers(conditions))
                {
                    return done(point.timestamp());
                }

                final Answer check = checkReads(conditions, transaction.timestamp());

                return check.isDone() ? check.reset(0, Result.DONE, transaction.timestamp(), 0) : withoutDoubt(check);
            }

            final Answer answer = commit(transaction);
            if (conditions.isEmpty() || !REJECTIONS.contains(answer.result()))
            {
                return answer;
            }

            // One shard may have rejected a write that was computed from stale data in another.
            final Answer check = checkReads(conditions, transaction.timestamp());

            return check.isDone() ? answer : withoutDoubt(check);
        }

        /**
         * Validates reads in each of their shards, without locks. Every key is then unchanged from its read until its validation,
         * so all reads were valid together just after the last of them. Returns the first failure, or else any response.
         */
        private Answer checkReads(final Batch conditions, final long readTimestamp)
        {
            return afterRelease(() ->
                isSharded() ? checkInEachShard(conditions, readTimestamp) : connection.call(conditions, readTimestamp));
        }

        private Answer checkInEachShard(final Batch conditions, final long readTimestamp)
        {
            // Only a range shows that a key without a value has had one in between.
            final Batch strict = new Batch();
            conditions.forEach((kind, key, value, number) -> strict.add(0 == number ? Operation.READ_RANGE : kind, key,
                Operation.EXPECT == kind && 0 == number ? Range.successor(key) : value, number));
            final long routesVersion = connection.router.routesVersion();
            final List<Batch> parts =
                new BatchParts(strict, connection.router.routes()).parts.values().stream().map(BatchParts.Part::batch).toList();
            final List<Answer> answers = connection.callAll(parts, readTimestamp);
            final Answer check = answers.stream().filter((answer) -> !answer.isDone()).findFirst().orElse(answers.get(0));
            if (!check.isDone() && 1 == parts.size() && routesVersion == connection.router.routesVersion())
            {
                nextPoint = ReadPoint.of(parts.get(0), check);
            }

            return check;
        }

        /**
         * Checks whether the body has thrown because of data that is still current. Returns a response that says so, or one that
         * asks for another attempt.
         *
         * @throws StoreException if that cannot be established. What the body has thrown is then no result, and is only
         *         suppressed.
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
}
