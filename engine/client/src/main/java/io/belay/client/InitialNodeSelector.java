package io.belay.client;

import org.agrona.concurrent.NanoClock;

/**
 * Selects the first node for a client that may connect to other machines. The configured node is preferred, then a local node,
 * then any other. A local node that has just died appears alive for seconds, so the wait for a preferred node is limited.
 */
final class InitialNodeSelector
{
    private static final long PREFERRED_WAIT_NS = 1_000_000_000L;
    private static final long POLL_INTERVAL_NS = 1_000_000;

    private final ClientCore clientCore;
    private final BelayClient.Context context;
    private final NanoClock clock;

    InitialNodeSelector(final ClientCore clientCore, final BelayClient.Context context, final NanoClock clock)
    {
        this.clientCore = clientCore;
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
            final boolean isAnyWanted = waitedNs >= PREFERRED_WAIT_NS || !clientCore.sessions().hasLocalNode();
            clientCore.sessions().connect(
                (node) -> isAnyWanted || !node.isRemote() || node.nodeName().equals(context.node));
            clientCore.poll();
            clientCore.end().requireOpen();
            final Session best = best();
            if (null != best && (waitedNs >= PREFERRED_WAIT_NS || 0 == rank(best) || !isBetterExpected(best)))
            {
                return best;
            }

            if (waitedNs >= timeoutNs)
            {
                throw notFound();
            }

            clientCore.requireNotCancelled("the client is not connected");
            context.park.accept(POLL_INTERVAL_NS);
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
        for (final Session session : clientCore.sessions().all())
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
        return clientCore.sessions().all().stream().anyMatch((session) ->
            rank(session) < rank(found) && (null == session.openingCode() || RefusalCode.NONE == session.openingCode()));
    }

    private BelayException notFound()
    {
        final StringBuilder reasons = new StringBuilder();
        boolean isRefused = false;
        for (final Session session : clientCore.sessions().all())
        {
            isRefused |= null != session.openingCode();
            reasons.append(reasons.isEmpty() ? "" : "; ").append(session.whyNotGranted());
        }

        final String lastLoss = clientCore.sessions().lastLoss();

        return new BelayException(
            isRefused ? BelayException.Code.REFUSED : BelayException.Code.NO_NODE,
            !reasons.isEmpty() ? reasons.toString() : !lastLoss.isEmpty() ? lastLoss :
                "no node uses the media driver of this machine, and no remote node is configured; specify a remote node's " +
                "name, host and port");
    }
}
