package io.belay.runner;

import io.belay.sbe.runner.RunnerReplyEncoder;
import io.belay.wire.Entry;
import org.agrona.collections.Long2ObjectHashMap;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;

/** The replicated state of the gateways: their sessions, their last commands, and the replies that they may ask for again. */
final class GatewayTable
{
    /** The maximum number of commands of one sender that have no reply. */
    static final int WINDOW = 1024;
    static final int NAMED_MAX = 4096;
    static final int ANONYMOUS_MAX = 1024;
    /** A gateway with a name may restart, so replies that it has received are kept too, up to these limits. */
    static final int REPLIES_MAX = 2 * WINDOW;
    static final int REPLY_BYTES_MAX = 1 << 20;
    /** The length of a RunnerReply without its bytes. */
    static final int REPLY_HEADER_LENGTH =
        Entry.HEADER_LENGTH + RunnerReplyEncoder.BLOCK_LENGTH + RunnerReplyEncoder.bytesHeaderLength();

    private final Map<String, Sender> byKey = new LinkedHashMap<>();
    private final Long2ObjectHashMap<Sender> bySession = new Long2ObjectHashMap<>();
    /** The newest session of any gateway that was removed. An older RunnerOpen could be a delayed duplicate of its own. */
    private long removedSession;
    private long changeCount;

    /** One gateway. */
    static final class Sender
    {
        /** Empty for an anonymous gateway. */
        final String name;
        /** RunnerReply messages, numbered by sequence. The last one is that of the last command that was applied. */
        final RecordQueue replies = new RecordQueue();
        long instance;
        long session;
        /** The last sequence of this session in the log. It is below the last reply while a restarted gateway retries. */
        long received;
        long answered;
        long usedTxid;

        Sender(final String name)
        {
            this.name = name;
        }

        /** Records that the next command of the session is in the log, and discards the replies that are no longer needed. */
        void onCommand(final long sequence, final long claimedAnswered, final long txid)
        {
            received = sequence;
            answered = Math.max(Math.max(answered, sequence - WINDOW), Math.min(claimedAnswered, sequence - 1));
            usedTxid = txid;
            while (replies.first() <= answered &&
                (name.isEmpty() || replies.size() >= REPLIES_MAX || replies.bytes() > REPLY_BYTES_MAX))
            {
                replies.removeUpTo(replies.first());
            }
        }
    }

    /** Returns the key of a gateway. No name can equal that of an anonymous one. */
    static String key(final String name, final long instance)
    {
        return name.isEmpty() ? "~" + Long.toHexString(instance) : name;
    }

    Sender find(final String key)
    {
        return byKey.get(key);
    }

    Sender findSession(final long session)
    {
        return bySession.get(session);
    }

    int size()
    {
        return byKey.size();
    }

    /** Returns a number that changes whenever a session begins or ends. It is not replicated. */
    long changeCount()
    {
        return changeCount;
    }

    /** Begins a session and ends the gateway's previous one, unless the request is outdated or names an unknown sequence. */
    void open(final String name, final long instance, final long seenTxid, final long firstSequence, final long txid)
    {
        final Sender known = byKey.get(key(name, instance));
        final long last = null == known ? 0 : known.replies.last();
        if (seenTxid < (null == known ? removedSession : known.session) || firstSequence < 0 || firstSequence > last + 1 ||
            (null != known && known.instance == instance))
        {
            return;
        }

        if (null == known)
        {
            makeRoom(name.isEmpty());
        }
        else
        {
            bySession.remove(known.session);
        }

        final Sender sender = null == known ? new Sender(name) : known;
        sender.instance = instance;
        sender.session = txid;
        sender.received = 0 == firstSequence ? last : firstSequence - 1;
        sender.answered = sender.received;
        sender.usedTxid = txid;
        add(sender);
    }

    private void add(final Sender sender)
    {
        byKey.put(key(sender.name, sender.instance), sender);
        bySession.put(sender.session, sender);
        changeCount++;
    }

    /** Removes the least recently used gateway of one kind if there are too many of that kind. */
    private void makeRoom(final boolean isAnonymous)
    {
        int count = 0;
        Sender oldest = null;
        for (final Sender sender : byKey.values())
        {
            if (sender.name.isEmpty() == isAnonymous)
            {
                count++;
                oldest = null == oldest || sender.usedTxid < oldest.usedTxid ? sender : oldest;
            }
        }

        if (count >= (isAnonymous ? ANONYMOUS_MAX : NAMED_MAX))
        {
            remove(oldest);
        }
    }

    /** Removes an anonymous gateway. One with a name is kept, because it may come back. */
    void close(final long session)
    {
        final Sender sender = bySession.get(session);
        if (null != sender && sender.name.isEmpty())
        {
            remove(sender);
        }
    }

    private void remove(final Sender sender)
    {
        byKey.remove(key(sender.name, sender.instance));
        bySession.remove(sender.session);
        removedSession = Math.max(removedSession, sender.session);
        changeCount++;
    }

    void write(final DataOutput out) throws IOException
    {
        out.writeLong(removedSession);
        out.writeInt(size());
        for (final Sender sender : byKey.values())
        {
            out.writeUTF(sender.name);
            out.writeLong(sender.instance);
            out.writeLong(sender.session);
            out.writeLong(sender.usedTxid);
            sender.replies.write(out);
            out.writeLong(sender.received);
            out.writeLong(sender.answered);
        }
    }

    void read(final DataInput in) throws IOException
    {
        removedSession = in.readLong();
        for (long left = SnapshotFormat.inRange(in.readInt(), 0, NAMED_MAX + ANONYMOUS_MAX,
            "count of gateways"); left > 0; left--)
        {
            final Sender sender = new Sender(in.readUTF());
            sender.instance = in.readLong();
            sender.session = in.readLong();
            sender.usedTxid = in.readLong();
            sender.replies.read(in, REPLY_HEADER_LENGTH + Reply.LENGTH_MAX);
            sender.received = SnapshotFormat.inRange(in.readLong(), 0, sender.replies.last(), "last sequence of a session");
            sender.answered = SnapshotFormat.inRange(in.readLong(), 0, sender.received, "last answered sequence");
            add(sender);
        }
    }
}
