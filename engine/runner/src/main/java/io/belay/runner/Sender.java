package io.belay.runner;

import io.belay.sbe.runner.RunnerMessageEncoder;
import io.belay.sbe.runner.SessionCode;
import io.belay.wire.Entry;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/** One gateway in the {@link GatewayTable}, with its newest session. */
final class Sender
{
    /** The length of a RunnerMessage without its bytes. */
    static final int MESSAGE_HEADER_LENGTH =
        Entry.HEADER_LENGTH + RunnerMessageEncoder.BLOCK_LENGTH + RunnerMessageEncoder.bytesHeaderLength();

    /** Empty for an anonymous gateway. */
    final String name;
    /** RunnerReply messages, numbered by sequence. The last one is that of the last command that was applied. */
    final RecordQueue replies = new RecordQueue();
    /** The RunnerMessage messages that the gateway has not confirmed. Some earlier ones are kept for a restart. */
    final RecordQueue messages = RecordQueue.keepingRemoved();
    long instance;
    Session session;
    /** The last sequence of this session in the log. It is below the last reply while a restarted gateway retries. */
    long received;
    long answered;
    long usedTxid;

    SessionCode code = SessionCode.OPEN;
    /** Whether the session began with a RunnerSessionOpen. */
    boolean isAuthenticated;
    /** Whether any session of the gateway did, so that the name belongs to its principal. */
    boolean isNameReserved;
    /** Whether the state machine knows the session as open. A session of format 1 is announced at its next command. */
    boolean isAnnounced;
    boolean receivesMessages;
    int secretHash;
    int timeoutMs;

    /** Not replicated: for how long the primary has heard nothing from the gateway. */
    long silentNs;
    /** Not replicated: the last command that the gateway must append again. */
    long ignoredTxid;

    Sender(final String name)
    {
        this.name = name;
    }

    boolean isOpen()
    {
        return SessionCode.OPEN == code;
    }

    /** Returns whether a frame of the session may come from a secret. The nodes' own machines, with 0, are trusted. */
    boolean accepts(final int hash)
    {
        return isAuthenticated && (0 == hash || hash == secretHash);
    }

    void onUsed(final long txid)
    {
        usedTxid = txid;
        silentNs = 0;
    }

    /** Records that the next command of the session is in the log, and discards the replies that are no longer needed. */
    void onCommand(final long sequence, final long claimedAnswered, final long txid)
    {
        received = sequence;
        answered = Math.max(Math.max(answered, sequence - GatewayTable.WINDOW), Math.min(claimedAnswered, sequence - 1));
        onUsed(txid);
        while (replies.first() <= answered &&
            (name.isEmpty() || replies.size() >= GatewayTable.REPLIES_MAX || replies.bytes() > GatewayTable.REPLY_BYTES_MAX))
        {
            replies.removeUpTo(replies.first());
        }
    }

    void write(final DataOutput out, final boolean isUpgraded) throws IOException
    {
        out.writeUTF(name);
        out.writeLong(instance);
        out.writeLong(session.id());
        out.writeLong(usedTxid);
        replies.write(out);
        out.writeLong(received);
        out.writeLong(answered);
        if (isUpgraded)
        {
            out.writeUTF(session.principal());
            out.writeByte(code.value());
            out.writeBoolean(isAuthenticated);
            out.writeBoolean(isNameReserved);
            out.writeBoolean(isAnnounced);
            out.writeBoolean(receivesMessages);
            out.writeInt(secretHash);
            out.writeInt(timeoutMs);
            messages.writeWithKept(out);
        }
    }

    static Sender read(final DataInput in, final boolean isUpgraded) throws IOException
    {
        final Sender sender = new Sender(in.readUTF());
        sender.instance = in.readLong();
        final long id = in.readLong();
        sender.usedTxid = in.readLong();
        sender.replies.read(in, GatewayTable.REPLY_HEADER_LENGTH + Reply.LENGTH_MAX);
        sender.received = SnapshotFormat.inRange(in.readLong(), 0, sender.replies.last(), "last sequence of a session");
        sender.answered = SnapshotFormat.inRange(in.readLong(), 0, sender.received, "last answered sequence");
        sender.session = new Session(id, sender.name, isUpgraded ? in.readUTF() : "");
        if (isUpgraded)
        {
            sender.code = SessionCode.get(
                (short)SnapshotFormat.inRange(in.readByte(), 0, SessionCode.TERMINATED.value(), "state of a session"));
            sender.isAuthenticated = in.readBoolean();
            sender.isNameReserved = in.readBoolean();
            sender.isAnnounced = in.readBoolean();
            sender.receivesMessages = in.readBoolean();
            sender.secretHash = in.readInt();
            sender.timeoutMs = in.readInt();
            sender.messages.readWithKept(in, MESSAGE_HEADER_LENGTH + Message.LENGTH_MAX);
        }

        return sender;
    }
}
