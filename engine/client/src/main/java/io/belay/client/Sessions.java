package io.belay.client;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

import io.belay.transport.NodeCounter;
import io.belay.transport.Nodes;
import io.belay.transport.TransportException;
import org.agrona.CloseHelper;
import org.agrona.concurrent.NanoClock;

/**
 * A client's sessions with nodes. Usually there is only one, with the <em>home</em> node, to which the client first connected.
 */
final class Sessions implements AutoCloseable
{
    private final BelayClient.Context context;
    private final NanoClock clock;
    private final Nodes nodes;
    private final Session.Listener listener;
    private final List<Session> sessions = new ArrayList<>();
    private final Set<String> lostNodeNames = new HashSet<>();
    private Session home;
    private long invalidCount;
    private String lastLoss = "";

    Sessions(
        final BelayClient.Context context, final NanoClock clock, final Nodes nodes, final Session.Listener listener)
    {
        this.context = context;
        this.clock = clock;
        this.nodes = nodes;
        this.listener = listener;
    }

    void begin(final Session first)
    {
        home = first;
        sessions.add(first);
    }

    /** Returns the session with the home node, which receives operator commands. */
    Session home()
    {
        return home;
    }

    /** Sets the home node of a client that may connect to other machines. */
    void home(final Session first)
    {
        home = first;
    }

    /** Returns an open session, preferably the home session. Returns the home session if none is open. */
    Session anyOpen()
    {
        for (int i = sessions.size() - 1; i >= 0 && !home.isOpen(); i--)
        {
            if (sessions.get(i).isOpen())
            {
                return sessions.get(i);
            }
        }

        return home;
    }

    List<Session> all()
    {
        return sessions;
    }

    /** Returns the longest message that can be claimed at every node that may become an owner. */
    int claimLengthMax()
    {
        return nodes.claimLengthMax();
    }

    /** Returns whether the client may connect to other machines. */
    boolean isRemote()
    {
        return context.isRemote;
    }

    boolean isDriverAlive()
    {
        return nodes.isDriverAlive();
    }

    boolean wasPaused()
    {
        return nodes.wasPaused();
    }

    boolean hasOtherThanHome()
    {
        return sessions.size() > 1;
    }

    void forEachOpen(final Consumer<Session> action)
    {
        for (int i = sessions.size() - 1; i >= 0; i--)
        {
            if (sessions.get(i).isOpen())
            {
                action.accept(sessions.get(i));
            }
        }
    }

    boolean isAnyOpen()
    {
        for (int i = sessions.size() - 1; i >= 0; i--)
        {
            if (sessions.get(i).isOpen())
            {
                return true;
            }
        }

        return false;
    }

    /** Sends the batched appends of every session; returns false if some remain. */
    boolean flush()
    {
        boolean isFlushed = true;
        for (int i = sessions.size() - 1; i >= 0; i--)
        {
            isFlushed &= sessions.get(i).flush();
        }

        return isFlushed;
    }

    void receive(final int inFlightCount)
    {
        for (int i = sessions.size() - 1; i >= 0; i--)
        {
            sessions.get(i).receive(inFlightCount);
        }
    }

    /** Returns a session that has ended, or null. The caller must {@link #drop} it after handling its appends. */
    Session ended()
    {
        for (int i = sessions.size() - 1; i >= 0; i--)
        {
            if (!sessions.get(i).end().isOpen())
            {
                return sessions.get(i);
            }
        }

        return null;
    }

    void drop(final Session session)
    {
        sessions.remove(session);
        lostNodeNames.add(session.nodeName());
        lastLoss = session.end().reason();
        close(session);
    }

    /**
     * Records that a node is considered dead although its streams appear connected. A local node's restart shows in its counter.
     * A remote node's restart shows only in a new session, so the session with a remote node is ended.
     */
    void onUnresponsive(final Session session)
    {
        lostNodeNames.add(session.nodeName());
        lastLoss = "node '" + session.nodeName() + "' is unresponsive";
        if (session.isRemote())
        {
            session.end().terminate(BelayException.Code.NODE_LOST, lastLoss);
        }
    }

    /** Returns why a node has not granted a session; empty if it has, or if none was requested. */
    String whyNotGranted(final String nodeName)
    {
        for (final Session session : sessions)
        {
            if (session.nodeName().equals(nodeName) && !session.isGranted())
            {
                return session.whyNotGranted();
            }
        }

        return "";
    }

    /** Returns why the most recently lost session ended; empty if none was lost. */
    String lastLoss()
    {
        return lastLoss;
    }

    /** Returns whether the client has lost a node of that name, which may therefore come back. */
    boolean wasReachable(final String nodeName)
    {
        return lostNodeNames.contains(nodeName);
    }

    /** Returns whether a node of that name is currently reachable. */
    boolean isReachable(final String nodeName)
    {
        return nodes.available().stream().anyMatch((node) -> nodeName.equals(node.nodeName()));
    }

    /** Returns whether the names of all reachable nodes meet a condition. A node that was replaced does not count. */
    boolean allReachableMatch(final Predicate<String> condition)
    {
        return nodes.available().stream().map(NodeCounter::nodeName).allMatch(condition.or(this::isReplaced));
    }

    private boolean isReplaced(final String nodeName)
    {
        return sessions.stream().anyMatch((session) -> session.nodeName().equals(nodeName) && session.isAtAnotherNode());
    }

    /** Returns why no remote node has granted a session, as a suffix for an error message. */
    String whyNoRemoteNode()
    {
        final StringBuilder reasons = new StringBuilder();
        for (final Session session : sessions)
        {
            reasons.append(session.isRemote() && !session.isGranted() ? ": " + session.whyNotGranted() : "");
        }

        return reasons.toString();
    }

    /** Starts opening sessions with all reachable nodes, including those that have restarted. */
    void connectAll()
    {
        connect((node) -> true);
    }

    /** Returns whether any local node is registered with the media driver. */
    boolean hasLocalNode()
    {
        return nodes.available().stream().anyMatch((node) -> !node.isRemote());
    }

    /** Starts opening sessions with the selected nodes, and ends the sessions whose opening can no longer succeed. */
    void connect(final Predicate<NodeCounter> isWanted)
    {
        final List<NodeCounter> present = nodes.available();
        present.stream().filter(isWanted).forEach(this::connect);
        for (final Session session : sessions)
        {
            if (session.isUnreachable())
            {
                nodes.onUnreachable(session.connection().node());
            }

            // A node that died before responding has no response stream whose end could be detected.
            if (!session.isGranted() && !present.contains(session.connection().node()))
            {
                session.end().terminate(BelayException.Code.NODE_LOST, "node '" + session.nodeName() + "' is gone");
            }
            else if (session.hasOpenTimedOut())
            {
                session.end().terminate(BelayException.Code.NODE_LOST, session.whyNotGranted());
            }
        }
    }

    private void connect(final NodeCounter node)
    {
        for (final Session session : sessions)
        {
            if (session.nodeName().equals(node.nodeName()))
            {
                if (node.equals(session.connection().node()))
                {
                    session.open(context);
                }
                else
                {
                    session.end().terminate(
                        BelayException.Code.NODE_LOST, "node '" + node.nodeName() + "' has restarted");
                }

                return;
            }
        }

        try
        {
            final ResponseStreamMonitor source = new ResponseStreamMonitor();
            final Session session = new Session(
                nodes.open(node, source), source, listener, clock, context.idleStrategy);
            sessions.add(session);
            home = null != home && node.nodeName().equals(home.nodeName()) ? session : home;
        }
        catch (final TransportException ex)
        {
            lastLoss = ex.getMessage(); // The next round tries again. The loss of the driver is detected elsewhere.
        }
    }

    /** Closes the sessions that are no longer needed, except the home session. */
    void closeUnused(final Predicate<Session> isNeeded)
    {
        for (int i = sessions.size() - 1; i >= 0; i--)
        {
            final Session session = sessions.get(i);
            if (session != home && !isNeeded.test(session))
            {
                session.sendClose();
                close(session);
                sessions.remove(i);
            }
        }
    }

    long invalidMessages()
    {
        long count = invalidCount;
        for (final Session session : sessions)
        {
            count += session.invalidMessages();
        }

        return count;
    }

    private void close(final Session session)
    {
        invalidCount += session.invalidMessages();
        CloseHelper.close(context.errorHandler, session.connection());
    }

    /** Tells every node that its session is closed. */
    void sendCloseToAll()
    {
        sessions.forEach(Session::sendClose);
    }

    @Override
    public void close()
    {
        sessions.forEach((session) -> CloseHelper.close(context.errorHandler, session.connection()));
        CloseHelper.close(context.errorHandler, nodes);
    }
}
