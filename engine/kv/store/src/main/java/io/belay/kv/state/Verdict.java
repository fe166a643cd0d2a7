package io.belay.kv.state;

import io.belay.sbe.kv.KvCode;
import org.agrona.DirectBuffer;

/** The result of a command or maintenance frame, and the session to send it to. The object is reused for the next result. */
public final class Verdict
{
    long session;
    long ticket;
    long start;
    long timestamp;
    int count;
    KvCode code = KvCode.DONE;
    private final Scratch keyRoom = new Scratch(Scratch.KEY_BYTES);
    private DirectBuffer key = keyRoom.first(0);

    void begin(final long ofSession, final long ofTicket, final long ofStart, final long at)
    {
        session = ofSession;
        ticket = ofTicket;
        start = ofStart;
        timestamp = at;
        count = 0;
        code = KvCode.DONE;
        key = keyRoom.first(0);
    }

    void refuse(final KvCode why, final DirectBuffer where)
    {
        code = why;
        key = keyRoom.copy(0, where);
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
