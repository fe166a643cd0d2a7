package io.belay.bench.load;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import org.agrona.concurrent.YieldingIdleStrategy;

/** Sends requests to a target, and checks that each completes exactly once and in order. */
public final class InOrder implements CompletionListener
{
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(100);

    private final List<String> problems = new ArrayList<>();
    private long sent;
    private long completed;

    /** Returns the problems found, or an empty list. */
    public List<String> run(final Target target, final long count, final int inFlight)
    {
        final long until = sent + count;
        final long deadlineNs = System.nanoTime() + TIMEOUT_NS;
        while (completed < until && problems.isEmpty())
        {
            while (sent < until && sent - completed < inFlight && target.send(sent))
            {
                sent++;
            }
            if (0 == target.poll())
            {
                YieldingIdleStrategy.INSTANCE.idle();
            }
            if (System.nanoTime() - deadlineNs > 0)
            {
                problems.add("timed out: only " + completed + " of " + sent + " requests completed");
            }
        }

        return problems;
    }

    @Override
    public boolean onCompleted(final long id)
    {
        if (id != completed || id >= sent)
        {
            problems.add("request " + id + " completed when " + completed + " was expected, of " + sent + " sent");
        }

        completed++;

        return true;
    }

    @Override
    public void onFailed(final long id, final String reason)
    {
        problems.add(id + " failed: " + reason);
    }

    @Override
    public long dueNs(final long id)
    {
        return 0;
    }
}
