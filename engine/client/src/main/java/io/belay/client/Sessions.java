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
 * The conversations of one client with nodes: mostly one, with the node that it was told to connect to.
 */
final class Sessions implements AutoCloseable
{
    private final BelayClient.Context context;
    private final NanoClock clock;
    private final Nodes nodes;
    private final Session.Listener listener;
    private final List<Session> sessions = new ArrayList<>();
    private final Set<String> gone = new HashSet<>();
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

    /** With the node that the client was told to connect to: operators' commands are for this one. */
    Session home()
    {
        return home;
    }

    /** The node that a client came to that may go to any machine. */
    void home(final Session first)
    {
        home = first;
    }

    /** One that can be asked, the home if possible. */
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

    /** Longest message that can be claimed at any node that may come to own a market. */
    int claimLengthMax()
    {
        return nodes.claimLengthMax();
    }

    /** Whether the client may go to other machines. */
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

    boolean isAnyBesideHome()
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

    /** One that has ended, or null; whoever has dealt with it must {@link #drop} it. */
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
        gone.add(session.nodeName());
        lastLoss = session.end().reason();
        close(session);
    }

    /**
     * One is taken for dead, though its streams still seem to live. On this machine its counter tells when it is started again;
     * from another one only a new conversation does.
     */
    void silent(final Session session)
    {
        gone.add(session.nodeName());
        lastLoss = "node '" + session.nodeName() + "' is silent";
        if (session.isRemote())
        {
            session.end().by(BelayException.Code.NODE_LOST, lastLoss);
        }
    }

    /** Why a node grants no session; empty when it does, or is not asked. */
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

    /** Why the last one was lost; empty when none was. */
    String lastLoss()
    {
        return lastLoss;
    }

    /** Whether a node of that name was here, and may come back. */
    boolean wasHere(final String nodeName)
    {
        return gone.contains(nodeName);
    }

    /** Whether a node of that name can be reached. */
    boolean isHere(final String nodeName)
    {
        return nodes.present().stream().anyMatch((node) -> nodeName.equals(node.nodeName()));
    }

    /** Why none of the nodes of other machines can be used, as the end of a sentence. */
    String whyNoOther()
    {
        final StringBuilder words = new StringBuilder();
        for (final Session session : sessions)
        {
            words.append(session.isRemote() && !session.isGranted() ? ": " + session.whyNotGranted() : "");
        }

        return words.toString();
    }

    /** Begins to talk to all nodes that can be reached, also to those that were started again. */
    void reachAll()
    {
        reach((node) -> true);
    }

    /** Whether a node of this machine shows itself. */
    boolean isAnyOfThisMachine()
    {
        return nodes.present().stream().anyMatch((node) -> !node.isRemote());
    }

    /** The same with some of them. */
    void reach(final Predicate<NodeCounter> isWanted)
    {
        final List<NodeCounter> present = nodes.present();
        present.stream().filter(isWanted).forEach(this::reach);
        for (final Session session : sessions)
        {
            // One that died before it answered has no stream whose end could be heard.
            if (!session.isGranted() && !present.contains(session.connection().node()))
            {
                session.end().by(BelayException.Code.NODE_LOST, "node '" + session.nodeName() + "' is gone");
            }
            else if (session.isUnanswered())
            {
                session.end().by(BelayException.Code.NODE_LOST, session.whyNotGranted());
            }
        }
    }

    private void reach(final NodeCounter node)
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
                    session.end().by(
                        BelayException.Code.NODE_LOST, "node '" + node.nodeName() + "' was started again");
                }

                return;
            }
        }

        try
        {
            final ResponseSource source = new ResponseSource();
            final Session session = new Session(
                nodes.open(node, source), source, listener, clock, context.idleStrategy);
            sessions.add(session);
            home = null != home && node.nodeName().equals(home.nodeName()) ? session : home;
        }
        catch (final TransportException ex)
        {
            lastLoss = ex.getMessage(); // It is tried again, unless the driver is lost, which is noticed elsewhere.
        }
    }

    /** Takes leave of nodes that need not know the client, but never of the one that it was told to connect to. */
    void leave(final Predicate<Session> isOfUse)
    {
        for (int i = sessions.size() - 1; i >= 0; i--)
        {
            final Session session = sessions.get(i);
            if (session != home && !isOfUse.test(session))
            {
                session.leave();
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

    /** Takes leave of all. */
    void leaveAll()
    {
        sessions.forEach(Session::leave);
    }

    @Override
    public void close()
    {
        sessions.forEach((session) -> CloseHelper.close(context.errorHandler, session.connection()));
        CloseHelper.close(context.errorHandler, nodes);
    }
}
