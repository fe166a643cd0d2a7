package io.belay.replication.snapshot;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

import io.belay.journal.FileSnapshotStore;
import io.belay.journal.SnapshotConfig;
import io.belay.journal.SnapshotHead;
import io.belay.journal.SnapshotStore;
import io.belay.transfer.FetchState;
import io.belay.transfer.ReceiverConfig;
import io.belay.transfer.SenderConfig;

/** A node that has snapshots and a node that requests them, on one thread with a simulated clock. */
public final class TwoNodes
{
    public static final int SOURCE = 1;
    public static final int REQUESTER = 2;
    public static final long MILLISECOND_NS = 1_000_000;
    public static final SenderConfig SENDER_CONFIG = new SenderConfig(4096, 64 << 10, 4, 3, 30_000 * MILLISECOND_NS);
    public static final ReceiverConfig RECEIVER_CONFIG = new ReceiverConfig(
        4000, 16_000, 10_000, 20 * MILLISECOND_NS, 200 * MILLISECOND_NS, 5_000 * MILLISECOND_NS, 3);

    public final FakeMarkets markets = new FakeMarkets();
    public final List<Throwable> errors = new ArrayList<>();
    public final Wire toSource = new Wire(20);
    public final Wire toRequester = new Wire(20);
    /** Decides whether the requester treats a snapshot as belonging to a diverged log. */
    public Predicate<SnapshotHead> isForeign = (head) -> false;
    public SnapshotStore sourceStore;
    public SnapshotStore requesterStore;
    public SnapshotSender sender;
    public SnapshotReceiver receiver;
    public SnapshotAdapter sourceAdapter;
    public SnapshotAdapter requesterAdapter;
    public long nowNs = 77;
    private final Path directory;
    private long nextSession = 1_000;

    public TwoNodes(final Path directory)
    {
        this.directory = directory;
        sourceStore = openStore("source");
        requesterStore = openStore("asker");
        startSource();
        startRequester();
    }

    private SnapshotStore openStore(final String name)
    {
        return FileSnapshotStore.open(new SnapshotConfig(directory.resolve(name), 2, 0), errors::add);
    }

    /** Starts or restarts the source. */
    public void startSource()
    {
        final SnapshotPublisher publisher = new SnapshotPublisher();
        publisher.add(REQUESTER, toRequester);
        sender = new SnapshotSender(SOURCE, sourceStore, markets, publisher, SENDER_CONFIG, errors::add);
        sourceAdapter = new SnapshotAdapter(sender, null);
    }

    public void startRequester()
    {
        final SnapshotPublisher publisher = new SnapshotPublisher();
        publisher.add(SOURCE, toSource);
        nextSession += 1_000_000;
        receiver = new SnapshotReceiver(REQUESTER, 72, nextSession, requesterStore, isForeign, publisher, RECEIVER_CONFIG);
        requesterAdapter = new SnapshotAdapter(null, receiver);
    }

    /** Kills and restarts the requester. Messages in flight are lost, and its files are kept. */
    public void crashRequester()
    {
        toSource.messages.clear();
        toRequester.messages.clear();
        requesterStore = openStore("asker");
        startRequester();
    }

    public void fetch(final long fromTxid)
    {
        receiver.fetch(SOURCE, TestSnapshots.MARKET_ID, TestSnapshots.EPOCH, fromTxid, nowNs);
    }

    /** Delivers one message in each direction, runs both nodes once, and advances the clock. */
    public void step()
    {
        deliver();
        work();
    }

    public void deliver()
    {
        toSource.deliver(sourceAdapter, nowNs);
        toRequester.deliver(requesterAdapter, nowNs);
    }

    public void work()
    {
        sender.doWork(nowNs);
        receiver.doWork(nowNs);
        nowNs += MILLISECOND_NS;
    }

    public FetchState run(final int stepsMax)
    {
        for (int i = 0; i < stepsMax && !receiver.state().isTerminal(); i++)
        {
            step();
        }

        return receiver.state();
    }
}
