package io.belay.client;

import org.agrona.concurrent.NanoClock;

/**
 * Selects the first node for a client that may connect to other machines. The configured node is preferred, then a local node,
 * then any other. A local node that has just died appears alive for seconds, so the wait for a preferred node is limited.
 */
final class FirstNode
{
    private static final long PATIENCE_NS = 1_000_000_000L;
    private static final long LOOK_INTERVAL_NS = 1_000_000;

    private final Appends appends;
    private final BelayClient.Context context;
    private final NanoClock clock;

    FirstNode(final Appends appends, final BelayClient.Context context, final NanoClock clock)
    {
        this.appends = appends;
        this.context = context;
        this.clock = clock;
    }

    /** Waits until a node grants a session, and returns the most preferred one. */
    Session await(final long timeoutNs)
    {
        final long startNs = clock.nanoTime();
        while (true)
        {
            final long waitedNs = clock.nanoTime() - startNs;
            final boolean isAnyWanted = waitedNs >= PATIENCE_NS || !appends.sessions().isAnyOfThisMachine();
            appends.sessions().reach(
                (node) -> isAnyWanted || !node.isRemote() || node.nodeName().equals(context.node));
            appends.poll();
            appends.end().requireOpen();
            final Session best = best();
            if (null != best && (waitedNs >= PATIENCE_NS || 0 == rank(best) || !isBetterExpected(best)))
            {
                return best;
            }

            if (waitedNs >= timeoutNs)
            {
                throw notFound();
            }

            appends.requireNotCancelled("the client is not connected");
            context.park.accept(LOOK_INTERVAL_NS);
        }
    }

    /** Returns the preference for a node; lower is better. */
    private int rank(final Session session)
    {
        return session.nodeName().equals(context.node) ? 0 : session.isRemote() ? 2 : 1;
    }

    private Session best()
    {
        Session best = null;
        for (final Session session : appends.sessions().all())
        {
            if (session.isOpen() && (null == best || rank(session) < rank(best)))
            {
                best = session;
            }
        }

        return best;
    }

    private boolean isBetterExpected(final Session found)
    {
        return appends.sessions().all().stream().anyMatch((session) ->
            rank(session) < rank(found) && (null == session.openingCode() || RefusalCode.NONE == session.openingCode()));
    }

    private BelayException notFound()
    {
        final StringBuilder words = new StringBuilder();
        boolean isRefused = false;
        for (final Session session : appends.sessions().all())
        {
            isRefused |= null != session.openingCode();
            words.append(words.isEmpty() ? "" : "; ").append(session.whyNotGranted());
        }

        final String lastLoss = appends.sessions().lastLoss();

        return new BelayException(
            isRefused ? BelayException.Code.REFUSED : BelayException.Code.NO_NODE,
            !words.isEmpty() ? words.toString() : !lastLoss.isEmpty() ? lastLoss :
                "no node uses the media driver of this machine, and no remote node is configured; specify a remote node's " +
                "name, host and port");
    }
}
