package io.belay.runner;

import io.belay.sbe.runner.RunnerReplyEncoder;
import io.belay.sbe.runner.SessionCode;
import io.belay.wire.Entry;
import org.agrona.collections.Long2ObjectHashMap;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The replicated state of the gateways: their sessions, and the replies and messages that they may ask for again. */
final class GatewayTable
{
    /** The maximum number of commands of one sender that have no reply. */
    static final int WINDOW = 1024;
    static final int NAMED_MAX = 4096;
    static final int ANONYMOUS_MAX = 1024;
    /** A gateway with a name may restart, so replies and messages that it has received are kept too, up to these limits. */
    static final int REPLIES_MAX = 2 * WINDOW;
    static final int REPLY_BYTES_MAX = 1 << 20;
    /** The length of a RunnerReply without its bytes. */
    static final int REPLY_HEADER_LENGTH =
        Entry.HEADER_LENGTH + RunnerReplyEncoder.BLOCK_LENGTH + RunnerReplyEncoder.bytesHeaderLength();
    /** The limits for unconfirmed messages: of one gateway, of all together, and of one gateway once that total is reached. */
    static final int BACKLOG_BYTES_MAX = 8 << 20;
    static final int TOTAL_BACKLOG_BYTES_MAX = 64 << 20;
    static final int BACKLOG_BYTES_MIN = 128 << 10;
    /** The replies that an anonymous gateway keeps in any case. One with a name keeps {@link #REPLY_BYTES_MAX}. */
    static final int ANONYMOUS_REPLY_BYTES = 64 << 10;
    /** The limit for the replies of all gateways beyond those that each keeps in any case. */
    static final int EXCESS_REPLY_BYTES_MAX = 128 << 20;

    private final List<Sender> all = new ArrayList<>();
    private final Map<String, Sender> byKey = new HashMap<>();
    private final Long2ObjectHashMap<Sender> bySession = new Long2ObjectHashMap<>();
    /** Not replicated: why the latest requests for a session were refused, by the gateways' instances. */
    private final Long2ObjectHashMap<SessionCode> refusals = new Long2ObjectHashMap<>();
    /** The newest session of any gateway that was removed. An older RunnerOpen could be a delayed duplicate of its own. */
    private long removedSession;
    private long backlogBytes;
    private long changeCount;

    /** Returns the key of a gateway. No name can equal that of an anonymous one. */
    static String key(final String name, final long instance)
    {
        return name.isEmpty() ? "~" + Long.toHexString(instance) : name;
    }

    Sender find(final String key)
    {
        return byKey.get(key);
    }

    /** Returns the gateway whose newest session has this id, even if that is closed, or null. */
    Sender findSession(final long session)
    {
        return bySession.get(session);
    }

    int size()
    {
        return all.size();
    }

    Sender get(final int index)
    {
        return all.get(index);
    }

    /** Returns a number that changes whenever a session begins or a gateway is removed. It is not replicated. */
    long changeCount()
    {
        return changeCount;
    }

    /** Returns whether a request for a session is a duplicate, or was sent before a later session began. */
    boolean isOutdated(final Sender known, final long instance, final long seenTxid)
    {
        return seenTxid < (null == known ? removedSession : known.session.id()) || (null != known && known.instance == instance);
    }

    void refuse(final long instance, final SessionCode code)
    {
        if (refusals.size() >= ANONYMOUS_MAX)
        {
            refusals.clear(); // A gateway repeats its request until it has a result.
        }

        refusals.put(instance, code);
    }

    SessionCode refusalOf(final long instance)
    {
        return refusals.getOrDefault(instance, SessionCode.OPEN);
    }

    /** Gives a new or known gateway its next session. */
    void open(final Sender sender, final long instance, final Session session)
    {
        if (null == sender.session)
        {
            all.add(sender);
        }
        else
        {
            bySession.remove(sender.session.id());
        }

        sender.instance = instance;
        sender.session = session;
        sender.code = SessionCode.OPEN;
        sender.onUsed(session.id());
        refusals.remove(instance);
        index(sender);
    }

    private void index(final Sender sender)
    {
        byKey.put(key(sender.name, sender.instance), sender);
        bySession.put(sender.session.id(), sender);
        changeCount++;
    }

    boolean isFull(final boolean isAnonymous)
    {
        return size() >= ANONYMOUS_MAX && ofKind(isAnonymous).count() >= (isAnonymous ? ANONYMOUS_MAX : NAMED_MAX);
    }

    /**
     * Returns the gateway to remove for a new one, or null. An open session with a timeout is known to be alive. A name stays
     * with its secret, which could otherwise lose it to one that fills the table.
     */
    Sender findEvictable(final boolean isAnonymous, final int secretHash)
    {
        return ofKind(isAnonymous).filter((sender) -> !sender.isOpen() || 0 == sender.timeoutMs)
            .filter((sender) -> isAnonymous || !sender.isNameReserved || sender.secretHash == secretHash)
            .min(Comparator.comparing(Sender::isOpen).thenComparing((sender) -> sender.messages.size() > 0)
                .thenComparingLong((sender) -> sender.usedTxid))
            .orElse(null);
    }

    private Stream<Sender> ofKind(final boolean isAnonymous)
    {
        return all.stream().filter((sender) -> sender.name.isEmpty() == isAnonymous);
    }

    void remove(final Sender sender)
    {
        all.remove(sender);
        byKey.remove(key(sender.name, sender.instance));
        bySession.remove(sender.session.id());
        removedSession = Math.max(removedSession, sender.session.id());
        backlogBytes -= sender.messages.bytes();
        changeCount++;
    }

    /** Once the backlogs are large, removes the anonymous gateways that have left one behind. They cannot come back. */
    void removeAbandonedBacklogs()
    {
        if (backlogBytes > BACKLOG_BYTES_MAX)
        {
            ofKind(true).filter((sender) -> !sender.isOpen() && !sender.isAnnounced && sender.messages.size() > 0).toList()
                .forEach(this::remove);
        }
    }

    /**
     * Discards the oldest replies of the least recently used gateways while there are too many. Only a gateway's next command
     * confirms its replies, so each one that has crashed or was leaked leaves up to a window of them behind.
     */
    void expireAbandonedReplies()
    {
        long total = all.stream().mapToLong(GatewayTable::excessReplyBytes).sum();
        while (total > EXCESS_REPLY_BYTES_MAX)
        {
            final Sender oldest = all.stream().filter((sender) -> excessReplyBytes(sender) > 0)
                .min(Comparator.comparingLong((sender) -> sender.usedTxid)).orElseThrow();
            total -= excessReplyBytes(oldest);
            while (excessReplyBytes(oldest) > 0)
            {
                oldest.replies.removeUpTo(oldest.replies.first());
            }
        }
    }

    private static long excessReplyBytes(final Sender sender)
    {
        return Math.max(0, sender.replies.bytes() - (sender.name.isEmpty() ? ANONYMOUS_REPLY_BYTES : REPLY_BYTES_MAX));
    }

    /** Frees the memory of replies that are no longer kept. This does not change the replicated state. */
    void trimReplies()
    {
        all.forEach((sender) -> sender.replies.trim());
    }

    /** Adds a record to a gateway's messages and returns its offset, or returns -1 if the backlog is full. */
    int reserveMessage(final Sender sender, final int length)
    {
        final long bytes = sender.messages.bytes() + length;
        if (bytes > BACKLOG_BYTES_MAX || (bytes > BACKLOG_BYTES_MIN && isTotalReached(sender)))
        {
            return -1;
        }

        backlogBytes += length;

        return sender.messages.reserve(length);
    }

    /** The backlogs of gateways that are gone do not count against an open session. */
    private boolean isTotalReached(final Sender receiver)
    {
        long bytes = backlogBytes;
        for (int i = 0; i < size() && bytes >= TOTAL_BACKLOG_BYTES_MAX && receiver.isOpen(); i++)
        {
            bytes -= get(i).isOpen() ? 0 : get(i).messages.bytes();
        }

        return bytes >= TOTAL_BACKLOG_BYTES_MAX;
    }

    /** Sets the first message that a gateway needs. It must still be kept, or be the next one. */
    void continueMessagesAt(final Sender sender, final long number)
    {
        final RecordQueue messages = sender.messages;
        backlogBytes -= messages.bytes();
        messages.moveFirstTo(number);
        backlogBytes += messages.bytes();
        messages.discardUpTo(number - 1 - (sender.name.isEmpty() ? 0 : REPLIES_MAX));
        messages.limitKept(REPLY_BYTES_MAX);
        messages.shrinkAbove(2L * REPLY_BYTES_MAX);
    }

    void write(final DataOutput out, final boolean isUpgraded) throws IOException
    {
        out.writeLong(removedSession);
        out.writeInt(size());
        for (final Sender sender : all)
        {
            sender.write(out, isUpgraded);
        }
    }

    void read(final DataInput in, final boolean isUpgraded) throws IOException
    {
        removedSession = in.readLong();
        final long count = SnapshotFormat.inRange(in.readInt(), 0, NAMED_MAX + ANONYMOUS_MAX, "count of gateways");
        while (size() < count)
        {
            final Sender sender = Sender.read(in, isUpgraded);
            backlogBytes += sender.messages.bytes();
            all.add(sender);
            index(sender);
        }
    }
}
