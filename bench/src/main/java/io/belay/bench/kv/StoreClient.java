package io.belay.bench.kv;

import io.belay.bench.compare.AlternatingRunner;
import io.belay.bench.compare.BlockingCallTarget;
import io.belay.bench.load.CompletionListener;
import io.belay.bench.load.LoadException;
import io.belay.bench.load.LoadPlan;
import io.belay.bench.load.Target;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import io.belay.kv.Answer;
import io.belay.kv.Batch;
import io.belay.kv.BelayStore;
import io.belay.kv.CopyStatus;
import io.belay.kv.Item;
import io.belay.kv.Range;
import io.belay.kv.ReplicaStatistics;
import io.belay.kv.Statistic;
import io.belay.sbe.kv.KvTransactionEncoder;
import io.belay.sbe.kv.MessageHeaderEncoder;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Issues the measured requests through an ordinary store client in this process. An exception fails the current part. */
public final class StoreClient implements AutoCloseable
{
    /** Length of the frame of one put. */
    static final int PUT_BYTES = MessageHeaderEncoder.ENCODED_LENGTH + KvTransactionEncoder.BLOCK_LENGTH +
        KvTransactionEncoder.OpsEncoder.sbeHeaderSize() + KvTransactionEncoder.OpsEncoder.sbeBlockLength() +
        KvTransactionEncoder.bytesHeaderLength() + Workload.KEY_BYTES + Workload.VALUE_BYTES;

    private final KvFixture site;
    private final int firstKey;
    private final Workload workload;
    private final BelayStore store;
    private final Batch batch = new Batch();
    /** The version timestamp of each key, as last written by {@link #warmAndFill}, {@link #put} or a transaction. */
    private final long[] timestamps;
    private Consumer<Answer> answerHandler = (answer) -> { };
    private long completedCount;

    public StoreClient(final KvFixture site, final int keys)
    {
        this(site, KvFixture.STORE, keys);
    }

    StoreClient(final KvFixture site, final String storeName, final int keys)
    {
        this(site, storeName, 0, keys);
    }

    /** Creates a client whose keys begin with the one that has the given number. */
    StoreClient(final KvFixture site, final String storeName, final int firstKey, final int keys)
    {
        this.site = site;
        this.firstKey = firstKey;
        workload = new Workload(keys);
        timestamps = new long[keys];
        store = site.connect(storeName, (answer) -> answerHandler.accept(answer));
    }

    private byte[] key(final int number)
    {
        return Workload.key(firstKey + number);
    }

    /** Warms up with puts, and then writes each key once. */
    public void warmAndFill(final AlternatingRunner turns) throws RunException
    {
        turns.warm(puts());
        fill();
    }

    /** Writes each key once. */
    void fill()
    {
        for (int from = 0; from < workload.count(); from += Workload.FILL_COUNT)
        {
            final int to = Math.min(workload.count(), from + Workload.FILL_COUNT);
            batch.clear();
            IntStream.range(from, to).forEach((number) -> batch.put(key(number), workload.value()));
            Arrays.fill(timestamps, from, to, BlockingCallTarget.guarded(() -> store.commit(batch)).timestamp());
        }
    }

    /** Returns the number of pipelined puts that have succeeded. */
    long completedCount()
    {
        return completedCount;
    }

    /** Returns whether all known replicas are serving and have applied the same txid. */
    boolean areReplicasCaughtUp()
    {
        final Collection<CopyStatus> replicas = BlockingCallTarget.guarded(store::status).values();

        return replicas.stream().allMatch((replica) -> null != replica && replica.isReady()) &&
            1 == replicas.stream().mapToLong(CopyStatus::txid).distinct().count();
    }

    /** Returns the sum of both replicas' counts. */
    LeaseCounts leaseCounts() throws RunException, InterruptedException
    {
        return statistics().stream().map(LeaseCounts::of).reduce(LeaseCounts.NONE, LeaseCounts::plus);
    }

    /** Returns the shorter of the two replicas' effective histories. */
    long effectiveHistoryMs() throws RunException, InterruptedException
    {
        return statistics().stream().mapToLong((replica) -> replica.get(Statistic.EFFECTIVE_HISTORY_MS).orElseThrow()).min()
            .orElseThrow();
    }

    /** Waits until both replicas have reported their statistics. */
    private List<ReplicaStatistics> statistics() throws RunException, InterruptedException
    {
        final List<ReplicaStatistics> replicas = new ArrayList<>();
        site.cluster().await("the store's replicas have not reported their statistics", 20, KvFixture.TIMEOUT_NS, () ->
        {
            replicas.clear();
            BlockingCallTarget.guarded(store::statistics).values().stream().filter((each) -> null != LeaseCounts.of(each))
                .forEach(replicas::add);

            return LocalCluster.NODES.size() == replicas.size();
        });

        return replicas;
    }

    /** Returns the number of keys from the one with the given number on. */
    long countFrom(final int number)
    {
        return BlockingCallTarget.guarded(() -> store.count(Range.of(Workload.key(number), Workload.key(Integer.MAX_VALUE))));
    }

    public void put()
    {
        final int number = workload.draw();
        timestamps[number] = BlockingCallTarget.guarded(() -> store.put(key(number), workload.value()));
    }

    /** Writes a key, and checks that a linearizable get returns that write. */
    void putAndGet()
    {
        final byte[] key = key(workload.draw());
        final long timestamp = BlockingCallTarget.guarded(() -> store.put(key, workload.value()));
        final Item item = BlockingCallTarget.guarded(() -> store.get(key));
        if (null == item || timestamp != item.timestamp())
        {
            throw new LoadException("a linearizable get did not return the put that preceded it");
        }
    }

    void getCurrent()
    {
        requireFound(store.get(key(workload.draw())));
    }

    void getApplied()
    {
        requireFound(store.applied().get(key(workload.draw())));
    }

    void transaction()
    {
        final int first = workload.draw();
        final int second = workload.drawOther(first);
        timestamps[first] = store.transaction((transaction) ->
        {
            requireFound(transaction.get(key(first)));
            transaction.put(key(first), workload.value());
            transaction.put(key(second), workload.value());
        });
        timestamps[second] = timestamps[first];
    }

    void expectAndPut()
    {
        final int first = workload.draw();
        final int second = workload.drawOther(first);
        final Answer answer = store.commit(batch.clear().expect(key(first), timestamps[first])
            .put(key(first), workload.value()).put(key(second), workload.value()));
        requireDone(answer);
        timestamps[first] = answer.timestamp();
        timestamps[second] = answer.timestamp();
    }

    /** Reads and then writes one key of the lower half and one of the upper half, as a transfer between two accounts does. */
    void transferBetweenHalves()
    {
        final byte[] lower = key(workload.drawBelowMiddle());
        final byte[] upper = key(workload.drawFromMiddle());
        store.transaction((transaction) ->
        {
            requireFound(transaction.get(lower));
            requireFound(transaction.get(upper));
            transaction.put(lower, workload.value());
            transaction.put(upper, workload.value());
        });
    }

    /** Writes one key of each half without reading. */
    void putInBothHalves()
    {
        requireDone(store.commit(batch.clear().put(key(workload.drawBelowMiddle()), workload.value())
            .put(key(workload.drawFromMiddle()), workload.value())));
    }

    static void requireFound(final Object item)
    {
        if (null == item)
        {
            throw new LoadException("a key that was written earlier is missing from the store");
        }
    }

    private static void requireDone(final Answer answer)
    {
        if (!answer.isDone())
        {
            throw new LoadException("the store returned " + answer);
        }
    }

    /** Returns a load of pipelined puts. */
    AlternatingRunner.Loaded puts()
    {
        return BlockingCallTarget.of(site.processes(), this::putTarget);
    }

    Target putTarget(final CompletionListener listener)
    {
        return new Submits(listener);
    }

    @Override
    public void close()
    {
        answerHandler = (answer) -> { };
        store.close();
    }

    private final class Submits implements Target
    {
        private final CompletionListener listener;
        private long firstRequestId;

        Submits(final CompletionListener listener)
        {
            this.listener = listener;
        }

        @Override
        public void beginLoad(final LoadPlan plan)
        {
            answerHandler = this::onResponse;
        }

        @Override
        public boolean send(final long id)
        {
            final long ticket = store.submit(batch.clear().put(key(workload.draw()), workload.value()));
            firstRequestId = BelayStore.TRY_LATER == ticket ? firstRequestId : ticket - id;

            return BelayStore.TRY_LATER != ticket;
        }

        private void onResponse(final Answer answer)
        {
            if (answer.isDone())
            {
                completedCount++;
                listener.onCompleted(answer.ticket() - firstRequestId);
            }
            else
            {
                listener.onFailed(answer.ticket() - firstRequestId, "the store returned " + answer);
            }
        }

        @Override
        public int poll()
        {
            return store.await(0);
        }

        @Override
        public void await(final long timeoutNs)
        {
            store.await(timeoutNs);
        }
    }
}
