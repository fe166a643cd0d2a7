package io.belay.node.status;

import java.io.PrintStream;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

import io.belay.replication.log.Notice;
import io.belay.replication.log.TroubleHandler;
import org.agrona.concurrent.AtomicBuffer;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.errors.DistinctErrorLog;

/**
 * Keeps the distinct errors of a node where other processes can read them, and says each on standard error: once, or
 * again after some hundred others.
 */
public final class NodeErrors implements TroubleHandler
{
    private static final int SAID_MAX = 256;

    private final DistinctErrorLog log;
    private final PrintStream out;
    private final Set<String> said = new HashSet<>();
    private final AtomicLong count = new AtomicLong();

    public NodeErrors(final AtomicBuffer buffer, final EpochClock clock, final PrintStream out)
    {
        log = new DistinctErrorLog(buffer, clock);
        this.out = out;
    }

    @Override
    public void onError(final Throwable error)
    {
        count.addAndGet(error instanceof Notice ? 0 : 1);
        log.record(error);
        final String text = null == error.getMessage() ? error.toString() : error.getMessage();
        synchronized (said)
        {
            if (SAID_MAX == said.size())
            {
                said.clear(); // Rather say something again than be silent about what is new.
            }

            if (said.add(text))
            {
                out.println("belay: " + text);
            }
        }
    }

    /** What was said is over: it is said again when it comes back. */
    @Override
    public void onEnd(final Throwable error, final String text)
    {
        synchronized (said)
        {
            said.remove(error.getMessage());
            out.println("belay: " + text);
        }
    }

    /** Logs a change of state that is not an error. */
    public void note(final String text)
    {
        out.println("belay: " + text);
    }

    public long count()
    {
        return count.get();
    }
}
