package io.belay.kv.state;

import io.belay.sbe.kv.KvCode;
import org.agrona.DirectBuffer;

/** The result of a command or maintenance frame, and the session to send it to. The object is reused for the next result. */
public final class CommandResult
{
    long session;
    long ticket;
    long start;
    long timestamp;
    int count;
    KvCode code = KvCode.DONE;
    private final ScratchBuffer keyBuffer = new ScratchBuffer(ScratchBuffer.KEY_BYTES);
    private DirectBuffer key = keyBuffer.first(0);

    void reset(final long newSession, final long newTicket, final long newStart, final long at)
    {
        session = newSession;
        ticket = newTicket;
        start = newStart;
        timestamp = at;
        count = 0;
        code = KvCode.DONE;
        key = keyBuffer.first(0);
    }

    void refuse(final KvCode reason, final DirectBuffer failedKey)
    {
        code = reason;
        key = keyBuffer.copy(0, failedKey);
    }

    public long session()
    {
        return session;
    }

    public long ticket()
    {
        return ticket;
    }

    public long start()
    {
        return start;
    }

    public long timestamp()
    {
        return timestamp;
    }

    public int count()
    {
        return count;
    }

    public KvCode code()
    {
        return code;
    }

    public DirectBuffer key()
    {
        return key;
    }
}
