package io.belay.bench.kv;

import io.belay.bench.compare.AlternatingRunner;
import io.belay.bench.load.ChildSpec;
import io.belay.bench.load.CompletionListener;
import io.belay.bench.load.LoadException;
import io.belay.bench.load.LoadPlan;
import io.belay.bench.load.Target;
import io.belay.bench.process.LoadProcess;
import io.belay.bench.result.KvGoals.Call;
import io.belay.kv.Answer;
import io.belay.kv.Batch;
import io.belay.kv.BelayStore;

import java.util.List;

/** The store client of {@link BaselinePart}, in a process of its own. It uses only the methods that version 0.3 has. */
public final class StoreCaller implements Target
{
    private static final long NONE = -1;
    private static final List<Call> CALLS = List.of(Call.values());

    private final Batch batch = new Batch();
    private final CompletionListener listener;
    private final Workload workload;
    private final BelayStore store;
    private Call call;
    private long returnedId = NONE;
    private long firstTicket;

    private StoreCaller(final ChildSpec spec, final CompletionListener listener)
    {
        this.listener = listener;
        workload = new Workload(Integer.parseInt(spec.options().get(Workload.OPTION_KEYS)));
        store = BelayStore.connect(new BelayStore.Context(KvFixture.STORE).aeronDirectoryName(spec.aeron().toString())
            .connectTimeoutNs(KvFixture.TIMEOUT_NS).timeoutNs(KvFixture.TIMEOUT_NS).answerHandler(this::onAnswer));
        for (int from = 0; from < workload.count(); from += Workload.FILL_COUNT)
        {
            batch.clear();
            for (int number = from; number < Math.min(workload.count(), from + Workload.FILL_COUNT); number++)
            {
                batch.put(Workload.key(number), workload.value());
            }

            store.commit(batch);
        }
    }

    /** All values have one length, so the length in a plan is free to select the kind of call. */
    static LoadPlan plan(final Call call, final long warmupNs, final long windowNs)
    {
        final int inFlight = Call.SUBMIT == call ? AlternatingRunner.IN_FLIGHT : 1;

        return LoadPlan.closed(inFlight, CALLS.indexOf(call) + 1, warmupNs, windowNs);
    }

    /** Fills the store, and runs as a {@link LoadProcess}. */
    public static void main(final String[] args) throws InterruptedException
    {
        LoadProcess.run(args, StoreCaller::new);
    }

    @Override
    public void beginLoad(final LoadPlan plan)
    {
        call = CALLS.get(plan.bytes() - 1);
    }

    @Override
    public boolean send(final long id)
    {
        if (Call.SUBMIT == call)
        {
            final long ticket = store.submit(batch.clear().put(Workload.key(workload.draw()), workload.value()));
            firstTicket = BelayStore.TRY_LATER == ticket ? firstTicket : ticket - id;

            return BelayStore.TRY_LATER != ticket;
        }

        if (NONE != returnedId)
        {
            return false;
        }

        makeCall(workload.draw());
        returnedId = id;

        return true;
    }

    private void makeCall(final int number)
    {
        final byte[] key = Workload.key(number);
        switch (call)
        {
            case GET -> StoreClient.requireFound(store.get(key));
            case TRANSACTION -> store.transaction((transaction) ->
            {
                StoreClient.requireFound(transaction.get(key));
                transaction.put(key, workload.value());
                transaction.put(Workload.key(workload.drawOther(number)), workload.value());
            });
            case READING_TRANSACTION -> store.transaction((transaction) ->
            {
                StoreClient.requireFound(transaction.get(key));
                StoreClient.requireFound(transaction.get(Workload.key(workload.drawOther(number))));
            });
            default -> store.put(key, workload.value());
        }
    }

    private void onAnswer(final Answer answer)
    {
        if (!answer.isDone())
        {
            throw new LoadException("the store returned " + answer);
        }

        listener.onCompleted(answer.ticket() - firstTicket);
    }

    @Override
    public int poll()
    {
        if (NONE == returnedId)
        {
            return store.await(0);
        }

        listener.onCompleted(returnedId);
        returnedId = NONE;

        return 1;
    }

    @Override
    public void await(final long timeoutNs)
    {
        store.await(timeoutNs);
    }

    @Override
    public void close()
    {
        store.close();
    }
}
