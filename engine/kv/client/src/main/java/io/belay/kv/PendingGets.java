package io.belay.kv;

import io.belay.sbe.kv.KvCode;
import io.belay.sbe.kv.ReadKind;
import io.belay.sbe.kv.ReadMode;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The linearizable gets that a client has submitted without waiting. A get is sent once the commands that were submitted before
 * it are complete, so that it sees their writes. It does not wait for commands on other keys that wait for a stalled shard.
 * This class reads no clock.
 */
final class PendingGets
{
    static final int WINDOW = TicketWindow.SIZE;

    /** Keeps the tickets apart from those of commands. */
    private static final long FIRST_TICKET = 1L << 62;
    private static final byte[] NONE = {};

    private final ShardRouter router;
    private final CommandRouter commands;
    private final long timeoutNs;
    private final Consumer<Answer> handler;
    private final TicketWindow<Get> window = new TicketWindow<>(FIRST_TICKET, Get::new);
    /** The gets that later ones have passed, because their keys wait for a stalled shard. */
    private final List<Long> deferredTickets = new ArrayList<>();
    private final Answer answer = new Answer();
    private long firstUnsent = FIRST_TICKET;
    /** The last command that any get has had to wait for. */
    private long lastCommand;
    private long reviewedNs;
    private boolean hasStall;

    private final class Get extends TicketWindow.Request
    {
        private final RoutedRead read = new RoutedRead(router, this::onPage);
        private final PageReader reader = read.page;
        private byte[] key;
        private long lastCommand;
        /** The shard in whose window the get counts. */
        private ShardConnection shard;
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

    /** Returns whether a get must be refused. During a stall, each shard has a window of its own. */
    boolean isFull(final byte[] key)
    {
        return window.isRingFull() && (!router.isSharded() ||
            (window.count() >= WINDOW && (!hasStall || router.shardOf(key).getCount >= WINDOW)));
    }

    int count()
    {
        return window.count();
    }

    /**
     * Queues a get, takes ownership of the key, and returns the ticket. The window must not be full.
     *
     * @param isAfterCommands false if the get need not wait for the commands that are in flight.
     */
    long add(final byte[] key, final boolean isAfterCommands)
    {
        final Get get = window.add();
        lastCommand = isAfterCommands ? commands.lastTicket() : lastCommand;
        get.key = key;
        get.lastCommand = lastCommand;
        get.receivedLength = 0;
        get.shard = router.isSharded() ? router.shardOf(key) : router.first;
        get.shard.getCount++;
        get.read.shard = get.shard;
        get.read.lock = null;

        return get.ticket;
    }

    void doWork(final long nowNs)
    {
        window.startTimeouts(nowNs);
        while (window.waitedNs(nowNs) >= timeoutNs)
        {
            final Get get = window.oldest();
            complete(get, null != get.read.lock ? Result.LOCKED : get.read.shard.unavailability(), 0);
        }

        final long waitedNs = window.waitedNs(nowNs);
        hasStall = waitedNs >= ShardConnection.STALL_NS;
        if (waitedNs >= ReplicaSelector.PROBE_NS)
        {
            window.oldest().read.shard.replicas.probeIfDue(nowNs);
            window.oldest().read.checkRoutes();
        }

        if (!deferredTickets.isEmpty() && nowNs - reviewedNs >= ReplicaSelector.PROBE_NS)
        {
            reviewedNs = nowNs;
            final long activeCommand = commands.oldestActiveTicket();
            deferredTickets.removeIf((ticket) -> trySend(window.find(ticket), activeCommand));
        }

        if (firstUnsent < window.nextTicket())
        {
            sendNew();
        }
    }

    private void sendNew()
    {
        // A replica of release 4599dc31 keeps only the last request of each client.
        final StoreReplicaConnection replica = router.first.replicas.selected();
        final boolean isOneAtATime = !router.isSharded() && (null == replica || !replica.hasInfo());
        final long activeCommand = commands.oldestActiveTicket();
        for (; firstUnsent < window.nextTicket() && (!isOneAtATime || firstUnsent == window.oldestTicket()); firstUnsent++)
        {
            final Get get = window.find(firstUnsent);
            if (!trySend(get, activeCommand))
            {
                if (get.lastCommand >= activeCommand)
                {
                    return;
                }

                deferredTickets.add(get.ticket);
            }
        }
    }

    /** Returns whether the get is now sent, or has timed out and is null. */
    private boolean trySend(final Get get, final long activeCommand)
    {
        if (null != get &&
            (commands.isCompleteUpTo(get.lastCommand) || (get.lastCommand < activeCommand && !commands.isStalled(get.key))))
        {
            get.request(ReadMode.CURRENT, 0);
            return true;
        }

        return null == get;
    }

    void failAll(final Result result)
    {
        while (window.count() > 0)
        {
            complete(window.oldest(), result, 0);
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
        get.shard.getCount--;
        window.remove(get);
        firstUnsent = Math.max(firstUnsent, window.oldestTicket());
        handler.accept(answer);
    }
}
