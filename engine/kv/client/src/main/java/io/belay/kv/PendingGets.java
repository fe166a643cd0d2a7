package io.belay.kv;

import io.belay.sbe.kv.KvCode;
import io.belay.sbe.kv.ReadKind;
import io.belay.sbe.kv.ReadMode;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.function.Consumer;

/**
 * The linearizable gets that a client has submitted without waiting. A get is sent once the commands that were submitted before
 * it are complete, so that it sees their writes. This class reads no clock.
 */
final class PendingGets
{
    static final int WINDOW = 1024;

    /** Keeps the tickets apart from those of commands. */
    private static final long FIRST_TICKET = 1L << 62;
    private static final byte[] NONE = {};

    private final ShardRouter router;
    private final CommandRouter commands;
    private final long timeoutNs;
    private final Consumer<Answer> handler;
    /** Created on demand, because most clients never submit a get. */
    private final Get[] slots = new Get[WINDOW];
    private final Answer answer = new Answer();
    private long oldest = FIRST_TICKET;
    private long firstUnsent = FIRST_TICKET;
    private long firstUntimed = FIRST_TICKET;
    private long next = FIRST_TICKET;
    private int count;

    private final class Get
    {
        private final RoutedRead read = new RoutedRead(router, this::onPage);
        private final PageReader reader = read.page;
        private long ticket;
        private byte[] key;
        private long lastCommand;
        private long sinceNs;
        private boolean isPending;
        /** A value that spans pages, and how much of it has arrived. */
        private Item item;
        private int receivedLength;

        void request(final ReadMode mode, final long timestamp)
        {
            read.begin(ReadKind.GET, 1, false, receivedLength).start(mode, timestamp, key, NONE);
        }

        private void onPage()
        {
            if (RoutedRead.State.PAGE != read.state() || KvCode.DONE != reader.page().code())
            {
                complete(this, RoutedRead.State.PAGE == read.state() ? Result.of(reader.page().code()) : Result.UNROUTABLE, 0);
                return;
            }

            final long timestamp = reader.open(0);
            final boolean isFound = reader.next();
            if (null != item && (!isFound || item.value().length != reader.valueLength()))
            {
                complete(this, Result.COMPACTED, 0);
                return;
            }

            if (null != item)
            {
                receivedLength += reader.copyPart(new UnsafeBuffer(item.value()), receivedLength);
            }
            else if (isFound)
            {
                item = reader.item();
                receivedLength = reader.partLength();
            }

            if (null != item && receivedLength < item.value().length)
            {
                request(ReadMode.AT, timestamp);
            }
            else
            {
                router.observe(null == item ? timestamp : item.timestamp());
                complete(this, Result.DONE, timestamp);
            }
        }
    }

    PendingGets(final ShardRouter router, final CommandRouter commands, final long timeoutNs, final Consumer<Answer> handler)
    {
        this.router = router;
        this.commands = commands;
        this.timeoutNs = timeoutNs;
        this.handler = handler;
    }

    private Get slot(final long ticket)
    {
        final int index = (int)ticket & (WINDOW - 1);
        if (null == slots[index])
        {
            slots[index] = new Get();
        }

        return slots[index];
    }

    boolean isFull()
    {
        return next - oldest >= WINDOW;
    }

    int count()
    {
        return count;
    }

    /**
     * Queues a get, takes ownership of the key, and returns the ticket. The window must not be full.
     *
     * @param isAfterCommands false if the get need not wait for the commands that are in flight.
     */
    long add(final byte[] key, final boolean isAfterCommands)
    {
        final Get get = slot(next);
        get.ticket = next++;
        get.key = key;
        get.lastCommand = isAfterCommands ? commands.lastTicket() : 0;
        get.isPending = true;
        get.receivedLength = 0;
        get.read.lock = null;
        count++;

        return get.ticket;
    }

    /** Returns how long the oldest get has been waiting, or 0 if there is none. */
    private long waitedNs(final long nowNs)
    {
        return oldest >= firstUntimed ? 0 : nowNs - slot(oldest).sinceNs;
    }

    void doWork(final long nowNs)
    {
        for (; firstUntimed < next; firstUntimed++)
        {
            slot(firstUntimed).sinceNs = nowNs;
        }

        while (waitedNs(nowNs) >= timeoutNs)
        {
            complete(slot(oldest), null != slot(oldest).read.lock ? Result.LOCKED : slot(oldest).read.shard.unavailability(), 0);
        }

        if (waitedNs(nowNs) >= ReplicaSelector.PROBE_NS)
        {
            slot(oldest).read.shard.replicas.probeIfDue(nowNs);
            slot(oldest).read.checkRoutes();
        }

        // A replica of release 4599dc31 keeps only the last request of each client.
        final StoreReplicaConnection replica = router.first.replicas.selected();
        final int sentMax = router.isSharded() || (null != replica && replica.hasInfo()) ? WINDOW : 1;
        for (; firstUnsent < next && firstUnsent - oldest < sentMax && commands.isCompleteUpTo(slot(firstUnsent).lastCommand);
            firstUnsent++)
        {
            slot(firstUnsent).request(ReadMode.CURRENT, 0);
        }
    }

    void failAll(final Result result)
    {
        while (count > 0)
        {
            complete(slot(oldest), result, 0);
        }
    }

    private void complete(final Get get, final Result result, final long timestamp)
    {
        answer.reset(get.ticket, result, timestamp, 0).item(Result.DONE == result ? get.item : null)
            .lock(Result.LOCKED == result ? get.read.lock : null);
        answer.shard = get.read.shard.name;
        get.read.cancel();
        get.reader.releasePage();
        get.item = null;
        get.isPending = false;
        count--;
        while (oldest < next && !slot(oldest).isPending)
        {
            oldest++;
        }

        firstUnsent = Math.max(firstUnsent, oldest);
        handler.accept(answer);
    }
}
