package io.belay.crash.kv;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.belay.kv.Answer;
import io.belay.kv.Batch;
import io.belay.kv.BelayStore;
import io.belay.kv.Item;
import io.belay.kv.Reads;
import io.belay.kv.Result;
import io.belay.kv.StoreException;
import io.belay.kv.Transaction;
import io.belay.kv.View;

/** A client that makes random calls, and records them in a history. One thread calls it, and any may read its counters. */
final class RecordingClient implements AutoCloseable
{
    private static final List<String> KEYS = List.of("a", "b", "c");
    private static final String COUNTER = "n";
    private static final List<String> ALL_KEYS_DESCENDING =
        List.of(ClientProcess.MARKER, COUNTER, "c", ClientProcess.FIXED_MARKER, "b", "a");
    private static final int PIPELINE_LENGTH = 3;
    /** The failures that promise that nothing was written. Apart from UNKNOWN, any other failure ends the test. */
    private static final Set<Result> WITHOUT_EFFECT = Set.of(Result.NO_OWNER, Result.NO_STORE, Result.CONFLICT, Result.LOCKED);
    /** The further such failures across shards. COMPACTED is the result of a read in a range that has left and returned. */
    private static final Set<Result> WITHOUT_EFFECT_ACROSS_SHARDS = Set.of(Result.ABORTED, Result.COMPACTED);

    /** The number of successful calls that only read. */
    final AtomicLong readCount = new AtomicLong();
    final AtomicLong writeCount = new AtomicLong();
    /** The number of calls that have failed without effect. */
    final AtomicLong failureCount = new AtomicLong();
    final AtomicLong unknownCount = new AtomicLong();
    /** The number of unknown outcomes across shards that a resend has resolved as ABORTED, LOCKED or CONFLICT. */
    final AtomicLong unappliedCount = new AtomicLong();
    /** The number of transactions that have ended with the exception of their body. */
    final AtomicLong abortCount = new AtomicLong();

    private final String name;
    private final Random random;
    private final BelayStore store;
    private final BelayStore resender;
    private final BiConsumer<History, String> writeListener;
    private final Map<Long, Response> responses = new HashMap<>();
    private long valueCount;
    private volatile String lastFailure = "none";
    private volatile Thread caller;

    /** A write, or a get if the batch is null, and the steps that an answer to it implies. */
    private record Request(String key, Batch batch, Function<Answer, List<Step>> steps)
    {
    }

    private record Submission(Request request, long startNs, long ticket)
    {
    }

    private record Response(Answer answer, long endNs)
    {
    }

    private static final class Abort extends RuntimeException
    {
        private static final long serialVersionUID = 1L;
    }

    /**
     * Connects to the store.
     *
     * @param resender      a client with a long timeout, which resolves the outcomes that this one cannot.
     * @param writeListener receives the history and the key of each acknowledged write.
     */
    RecordingClient(
        final String name,
        final long seed,
        final BelayStore.Context context,
        final BelayStore resender,
        final BiConsumer<History, String> writeListener)
    {
        this.name = name;
        this.resender = resender;
        this.writeListener = writeListener;
        random = new Random(seed);
        store = BelayStore.connect(
            context.answerHandler((answer) -> responses.put(answer.ticket(), new Response(answer.copy(), System.nanoTime()))));
    }

    void callAtRandom(final History history)
    {
        caller = Thread.currentThread();
        switch (random.nextInt(history.isDistributed() ? 16 : 12))
        {
            case 0, 1 -> read(history, anyKey());
            case 2, 3 -> commit(history, put(history));
            case 4 -> commit(history, delete(history));
            case 5 -> commit(history, add(history));
            case 6 -> compareAndSet(history);
            case 7, 8 -> pipeline(history);
            case 12, 13 -> commit(history, batch(history));
            case 14, 15 -> read(history, () -> readView(history));
            default -> transaction(history);
        }
    }

    /** Makes a read that includes the key, and every write that was acknowledged before. */
    void read(final History history, final String key)
    {
        read(history, () -> 0 != random.nextInt(3) ? get(store, history, key) :
            history.isDistributed() ? Step.snapshot(history.select(store.scan(history.range()))) : scan(store, history));
    }

    private void read(final History history, final Supplier<Step> read)
    {
        caller = Thread.currentThread();
        final long startNs = System.nanoTime();
        try
        {
            record(history, startNs, 0, List.of(read.get()));
        }
        catch (final StoreException ex)
        {
            onFailure(history, ex.result(), ex);
        }
    }

    /** Reads all keys through one view, with a reverse scan or with a get for each. */
    private Step readView(final History history)
    {
        final View view = store.current();
        final List<Item> items = new ArrayList<>(random.nextBoolean() ? view.reverseScan(history.range()) :
            ALL_KEYS_DESCENDING.stream().map((key) -> view.get(history.key(key))).filter(Objects::nonNull).toList());
        Collections.reverse(items);

        return Step.snapshot(history.select(items));
    }

    static Step scan(final Reads reads, final History history)
    {
        return Step.scan(history.select(reads.scan(history.range())));
    }

    private static Step get(final Reads reads, final History history, final String key)
    {
        return Step.get(key, valueOf(reads.get(bytes(history, key))));
    }

    private Request put(final History history)
    {
        final Step put = Step.put(anyKey(), nextValue());

        return new Request(put.key(), new Batch().put(history.key(put.key()), put.argument()), (answer) -> List.of(put));
    }

    private Request delete(final History history)
    {
        final String key = anyKey();

        return new Request(
            key, new Batch().delete(bytes(history, key)), (answer) -> List.of(Step.delete(key, answer.count() > 0)));
    }

    private Request add(final History history)
    {
        final long addend = anyAddend();

        return new Request(COUNTER, new Batch().add(bytes(history, COUNTER), addend, 0, Step.SUM_MAX),
            (answer) -> List.of(Step.add(COUNTER, addend, answer.isDone(), answer.sum())));
    }

    /** Returns a batch that adds to the counter, and unless that is refused, writes the three other keys. */
    private Request batch(final History history)
    {
        final long addend = anyAddend();
        final List<String> keys = new ArrayList<>(KEYS);
        Collections.shuffle(keys, random);
        final String value = nextValue();
        final Batch batch = new Batch().add(bytes(history, COUNTER), addend, 0, Step.SUM_MAX)
            .put(history.key(keys.get(0)), value).put(history.key(keys.get(1)), value).delete(bytes(history, keys.get(2)));

        return new Request(COUNTER, batch, (answer) -> !answer.isDone() ?
            List.of(Step.add(COUNTER, addend, false, answer.sum())) :
            List.of(Step.add(COUNTER, addend, true, answer.sum()), Step.put(keys.get(0), value), Step.put(keys.get(1), value),
                Step.delete(keys.get(2), 4 == answer.count())));
    }

    private void compareAndSet(final History history)
    {
        final String key = anyKey();
        final long startNs = System.nanoTime();
        final Item item;
        try
        {
            item = store.get(bytes(history, key));
        }
        catch (final StoreException ex)
        {
            onFailure(history, ex.result(), ex);
            return;
        }
        record(history, startNs, 0, List.of(Step.get(key, valueOf(item))));

        final String value = nextValue();
        final String target = history.isDistributed() ? anyKey() : key;
        final Batch batch = new Batch().expect(bytes(history, key), null == item ? 0 : item.timestamp())
            .put(history.key(target), value);
        commit(history, new Request(key, batch, (answer) -> answer.isDone() ?
            List.of(Step.expect(key, valueOf(item), true), Step.put(target, value)) :
            List.of(Step.expect(key, valueOf(item), false))));
    }

    private void commit(final History history, final Request request)
    {
        final long startNs = System.nanoTime();
        Answer answer;
        try
        {
            answer = store.commit(request.batch());
        }
        catch (final StoreException ex)
        {
            answer = resolve(history, ex);
        }

        if (null != answer)
        {
            record(history, startNs, answer.timestamp(), request.steps().apply(answer));
        }
    }

    private void pipeline(final History history)
    {
        final List<Submission> submissions = submitSeveral(history);
        while (store.inFlight() > 0)
        {
            store.await(TimeUnit.SECONDS.toNanos(1));
        }

        // Commands for different shards may overtake each other, so only those for one key of a distributed history are ordered.
        final Map<String, Long> lastWrites = new HashMap<>();
        for (final Submission submission : submissions)
        {
            final Request request = submission.request();
            final Response response = responses.remove(submission.ticket());
            final Answer answer = response.answer();
            if (Result.UNKNOWN == answer.result())
            {
                final Answer resolved = resolve(history, answer.command());
                if (null != resolved)
                {
                    record(history, submission.startNs(), resolved.timestamp(), request.steps().apply(resolved));
                }
            }
            else if (answer.isDone() || Result.OUT_OF_BOUNDS == answer.result())
            {
                // The intervals of a pipeline overlap, so the model cannot check its order.
                final String scope = history.isDistributed() ? request.key() : "";
                final long lastWrite = lastWrites.getOrDefault(scope, 0L);
                assertTrue(answer.timestamp() >= lastWrite, () -> name + " has submitted " + request.steps().apply(answer) +
                    " in " + history + ", which has overtaken an earlier write");
                lastWrites.put(scope, null == request.batch() ? lastWrite : answer.timestamp());
                record(history, new Operation(
                    name, submission.startNs(), response.endNs(), answer.timestamp(), request.steps().apply(answer)));
            }
            else
            {
                onFailure(history, answer.result(), null);
            }
        }
    }

    private List<Submission> submitSeveral(final History history)
    {
        final List<Submission> submissions = new ArrayList<>();
        try
        {
            while (submissions.size() < PIPELINE_LENGTH)
            {
                final String key = random.nextBoolean() ? COUNTER : anyKey();
                final Request request = switch (random.nextInt(3))
                {
                    case 0 -> put(history);
                    case 1 -> add(history);
                    default -> new Request(key, null, (answer) -> List.of(Step.get(key, valueOf(answer.item()))));
                };
                final long startNs = System.nanoTime();
                submissions.add(new Submission(request, startNs,
                    null == request.batch() ? store.submitGet(bytes(history, request.key())) : store.submit(request.batch())));
            }
        }
        catch (final StoreException ex)
        {
            onFailure(history, ex.result(), ex);
        }

        return submissions;
    }

    /** Records the steps of the last attempt. For a body that has thrown, these are its reads, and none of its writes. */
    private void transaction(final History history)
    {
        final long choices = random.nextLong();
        final List<Step> steps = new ArrayList<>();
        final long startNs = System.nanoTime();
        try
        {
            final long timestamp = store.transaction((transaction) -> runBody(transaction, history, new Random(choices), steps));
            record(history, startNs, timestamp, steps);
        }
        catch (final Abort ex)
        {
            record(history, startNs, 0, steps);
            abortCount.incrementAndGet();
        }
        catch (final StoreException ex)
        {
            final Answer answer = resolve(history, ex);
            if (null != answer && answer.isDone())
            {
                record(history, startNs, answer.timestamp(), steps);
            }
        }
    }

    private void runBody(final Transaction transaction, final History history, final Random choices, final List<Step> steps)
    {
        final List<String> keys = new ArrayList<>(KEYS);
        Collections.shuffle(keys, choices);
        final Step first = get(transaction, history, keys.get(0));
        final boolean hasValue = !Step.ABSENT.equals(first.result());
        steps.clear();
        steps.add(first);
        steps.add(choices.nextBoolean() ? scan(transaction, history) : get(transaction, history, keys.get(1)));
        if (0 == choices.nextInt(4))
        {
            return;
        }

        final Step put = Step.put(keys.get(1 + choices.nextInt(2)), nextValue());
        transaction.put(history.key(put.key()), put.argument());
        if (choices.nextBoolean() && 0 == first.result().hashCode() % 2)
        {
            throw new Abort();
        }

        steps.add(put);
        if (choices.nextBoolean())
        {
            transaction.delete(bytes(history, first.key()));
            steps.add(Step.delete(first.key(), hasValue));
        }
    }

    /** Returns the outcome of a command that has thrown, or null if it had no effect. */
    private Answer resolve(final History history, final StoreException failure)
    {
        if (Result.UNKNOWN == failure.result())
        {
            return resolve(history, failure.command());
        }

        onFailure(history, failure.result(), failure);

        return null;
    }

    /** Across shards, a CONFLICT may mean that the keys have moved, and so says nothing about their values. */
    private Answer resolve(final History history, final byte[] command)
    {
        final Answer answer = resend(history, command);
        if (answer.isDone() || Result.OUT_OF_BOUNDS == answer.result() ||
            (Result.CONFLICT == answer.result() && !history.isDistributed()))
        {
            return answer;
        }

        assertTrue(history.isDistributed(), () -> "a resend of " + name + " has ended with " + answer);
        unappliedCount.incrementAndGet();

        return null;
    }

    private Answer resend(final History history, final byte[] command)
    {
        unknownCount.incrementAndGet();
        try
        {
            return store.resend(command);
        }
        catch (final StoreException ex)
        {
            if (Result.UNKNOWN != ex.result())
            {
                onFailure(history, ex.result(), ex);
            }

            return resender.resend(command);
        }
    }

    private void onFailure(final History history, final Result result, final StoreException cause)
    {
        if (!WITHOUT_EFFECT.contains(result) && !(history.isDistributed() && WITHOUT_EFFECT_ACROSS_SHARDS.contains(result)))
        {
            throw new AssertionError("a call of " + name + " has failed with " + result, cause);
        }

        lastFailure = null == cause ? result.name() : result + ", " + cause.getMessage();
        failureCount.incrementAndGet();
    }

    private void record(final History history, final long startNs, final long timestamp, final List<Step> steps)
    {
        record(history, new Operation(name, startNs, System.nanoTime(), timestamp, steps));
    }

    private void record(final History history, final Operation operation)
    {
        history.add(operation);
        if (operation.steps().stream().allMatch(Step::isRead))
        {
            readCount.incrementAndGet();
        }
        if (operation.isWrite())
        {
            writeCount.incrementAndGet();
            writeListener.accept(history, operation.steps().get(operation.steps().size() - 1).key());
        }
    }

    private String anyKey()
    {
        return KEYS.get(random.nextInt(KEYS.size()));
    }

    private long anyAddend()
    {
        return (1 + random.nextInt(3)) * (random.nextBoolean() ? 1L : -1L);
    }

    private String nextValue()
    {
        return name + "." + valueCount++;
    }

    private static String valueOf(final Item item)
    {
        return null == item ? Step.ABSENT : item.text();
    }

    private static byte[] bytes(final History history, final String key)
    {
        return history.key(key).getBytes(UTF_8);
    }

    private String describeCall()
    {
        return Stream.of(null == caller ? new StackTraceElement[0] : caller.getStackTrace())
            .filter((frame) -> frame.getClassName().matches("io.belay.(kv|client).*") && !frame.getMethodName().contains("$"))
            .map((frame) -> frame.getFileName() + ":" + frame.getLineNumber()).collect(Collectors.joining(" "));
    }

    @Override
    public String toString()
    {
        return name + ": " + readCount + " reads, " + writeCount + " writes, " + unknownCount + " unknown outcomes, " +
            failureCount + " failures; the last failure: " + lastFailure + "; now in " + describeCall();
    }

    @Override
    public void close()
    {
        store.close();
    }
}
