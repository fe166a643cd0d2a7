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

/**
 * A node that has snapshots and one that wants them, on one thread with a clock of their own.
 */
public final class TwoNodes
{
    public static final int SOURCE = 1;
    public static final int ASKER = 2;
    public static final long MILLISECOND_NS = 1_000_000;
    public static final SenderConfig SENDER_CONFIG = new SenderConfig(4096, 64 << 10, 4, 3, 30_000 * MILLISECOND_NS);
    public static final ReceiverConfig RECEIVER_CONFIG = new ReceiverConfig(
        4000, 16_000, 10_000, 20 * MILLISECOND_NS, 200 * MILLISECOND_NS, 5_000 * MILLISECOND_NS, 3);

    public final FakeMarkets markets = new FakeMarkets();
    public final List<Throwable> errors = new ArrayList<>();
    public final Wire toSource = new Wire(20);
    public final Wire toAsker = new Wire(20);
    /** What the asker finds to be of another history than its own. */
    public Predicate<SnapshotHead> isForeign = (head) -> false;
    public SnapshotStore sourceStore;
    public SnapshotStore askerStore;
    public SnapshotSender sender;
    public SnapshotReceiver receiver;
    public SnapshotAdapter sourceAdapter;
    public SnapshotAdapter askerAdapter;
    public long nowNs = 77;
    private final Path directory;
    private long nextSession = 1_000;

    public TwoNodes(final Path directory)
    {
        this.directory = directory;
        sourceStore = openStore("source");
        askerStore = openStore("asker");
        startSource();
        startAsker();
    }

    private SnapshotStore openStore(final String name)
    {
        return FileSnapshotStore.open(new SnapshotConfig(directory.resolve(name), 2, 0), errors::add);
    }

    /** A life of the source, after whatever happened to the last one. */
    public void startSource()
    {
        final SnapshotPublisher publisher = new SnapshotPublisher();
        publisher.add(ASKER, toAsker);
        sender = new SnapshotSender(SOURCE, sourceStore, markets, publisher, SENDER_CONFIG, errors::add);
        sourceAdapter = new SnapshotAdapter(sender, null);
    }

    public void startAsker()
    {
        final SnapshotPublisher publisher = new SnapshotPublisher();
        publisher.add(SOURCE, toSource);
        nextSession += 1_000_000;
        receiver = new SnapshotReceiver(ASKER, 72, nextSession, askerStore, isForeign, publisher, RECEIVER_CONFIG);
        askerAdapter = new SnapshotAdapter(null, receiver);
    }

    /** The process is gone without a word; what it had in its files is there. */
    public void crashAsker()
    {
        toSource.messages.clear();
        toAsker.messages.clear();
        askerStore = openStore("asker");
        startAsker();
    }

    public void fetch(final long fromTxid)
    {
        receiver.fetch(SOURCE, TestSnapshots.MARKET_ID, TestSnapshots.EPOCH, fromTxid, nowNs);
    }

    /** Everybody works once and the clock moves on. */
    public void step()
    {
        deliver();
        work();
    }

    public void deliver()
    {
        toSource.deliver(sourceAdapter, nowNs);
        toAsker.deliver(askerAdapter, nowNs);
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
