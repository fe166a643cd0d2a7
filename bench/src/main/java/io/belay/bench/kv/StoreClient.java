package io.belay.bench.kv;

import java.util.Arrays;
import java.util.Collection;
import java.util.function.Consumer;
import java.util.stream.IntStream;

import io.belay.bench.load.AnswerListener;
import io.belay.bench.load.LoadException;
import io.belay.bench.load.LoadPlan;
import io.belay.bench.load.Target;
import io.belay.bench.process.RunException;
import io.belay.kv.Answer;
import io.belay.kv.Batch;
import io.belay.kv.BelayStore;
import io.belay.kv.CopyStatus;
import io.belay.sbe.kv.KvCommandEncoder;
import io.belay.sbe.kv.MessageHeaderEncoder;

/** Issues the measured requests through an ordinary store client in this process. An exception fails the current part. */
final class StoreClient implements AutoCloseable
{
    /** Length of the frame of one put. */
    static final int PUT_BYTES = MessageHeaderEncoder.ENCODED_LENGTH + KvCommandEncoder.BLOCK_LENGTH +
        KvCommandEncoder.OpsEncoder.sbeHeaderSize() + KvCommandEncoder.OpsEncoder.sbeBlockLength() +
        KvCommandEncoder.bytesHeaderLength() + Workload.KEY_BYTES + Workload.VALUE_BYTES;

    private final StoreSite site;
    private final Workload workload;
    private final BelayStore store;
    private final Batch batch = new Batch();
    /** The version timestamp of each key, as last written by {@link #warmAndFill} or a transaction. */
    private final long[] timestamps;
    private Consumer<Answer> answerHandler = (answer) -> { };

    StoreClient(final StoreSite site, final int keys)
    {
        this.site = site;
        workload = new Workload(keys);
        timestamps = new long[keys];
        store = Calls.guarded(() -> BelayStore.connect(new BelayStore.Context(StoreSite.STORE)
            .aeronDirectoryName(site.driverDirectory()).connectTimeoutNs(StoreSite.TIMEOUT_NS)
            .answerHandler((answer) -> answerHandler.accept(answer))));
    }

    /** Warms up with puts, and then writes each key once. */
    void warmAndFill(final Turns turns) throws RunException
    {
        turns.warm(puts());
        for (int from = 0; from < workload.count(); from += Workload.FILL_COUNT)
        {
            final int to = Math.min(workload.count(), from + Workload.FILL_COUNT);
            batch.clear();
            IntStream.range(from, to).forEach((number) -> batch.put(Workload.key(number), workload.value()));
            Arrays.fill(timestamps, from, to, Calls.guarded(() -> store.commit(batch)).timestamp());
        }
    }

    /** Returns whether all known replicas are serving and have applied the same txid. */
    boolean areCopiesLevel()
    {
        final Collection<CopyStatus> copies = Calls.guarded(store::status).values();

        return copies.stream().allMatch((copy) -> null != copy && copy.isReady()) &&
            1 == copies.stream().mapToLong(CopyStatus::txid).distinct().count();
    }

    void put()
    {
        store.put(Workload.key(workload.draw()), workload.value());
    }

    void getCurrent()
    {
        requireFound(store.get(Workload.key(workload.draw())));
    }

    void getApplied()
    {
        requireFound(store.applied().get(Workload.key(workload.draw())));
    }

    void transaction()
    {
        final int first = workload.draw();
        final int second = workload.drawOther(first);
        timestamps[first] = store.transaction((transaction) ->
        {
            requireFound(transaction.get(Workload.key(first)));
            transaction.put(Workload.key(first), workload.value());
            transaction.put(Workload.key(second), workload.value());
        });
        timestamps[second] = timestamps[first];
    }

    void expectAndPut()
    {
        final int first = workload.draw();
        final int second = workload.drawOther(first);
        final Answer answer = store.commit(batch.clear().expect(Workload.key(first), timestamps[first])
            .put(Workload.key(first), workload.value()).put(Workload.key(second), workload.value()));
        requireDone(answer);
        timestamps[first] = answer.timestamp();
        timestamps[second] = answer.timestamp();
    }

    private static void requireFound(final Object item)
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
    Turns.Loaded puts()
    {
        return Calls.of(site, Submits::new);
    }

    @Override
    public void close()
    {
        answerHandler = (answer) -> { };
        store.close();
    }

    private final class Submits implements Target
    {
        private final AnswerListener listener;
        private long ticketOfIdZero;

        Submits(final AnswerListener listener)
        {
            this.listener = listener;
        }

        @Override
        public void beginLoad(final LoadPlan plan)
        {
            answerHandler = this::onAnswer;
        }

        @Override
        public boolean send(final long id)
        {
            final long ticket = store.submit(batch.clear().put(Workload.key(workload.draw()), workload.value()));
            ticketOfIdZero = BelayStore.TRY_LATER == ticket ? ticketOfIdZero : ticket - id;

            return BelayStore.TRY_LATER != ticket;
        }

        private void onAnswer(final Answer answer)
        {
            if (answer.isDone())
            {
                listener.onAnswered(answer.ticket() - ticketOfIdZero);
            }
            else
            {
                listener.onFailed(answer.ticket() - ticketOfIdZero, "the store returned " + answer);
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
