package io.belay.node;

import java.io.IOException;
import java.io.PrintStream;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

import io.aeron.CommonContext;
import io.aeron.exceptions.AeronException;
import io.belay.coordination.server.Coordinator;
import io.belay.coordination.server.CoordinatorLog;
import io.belay.coordination.server.CoordinatorRefusedException;
import io.belay.driver.DriverLaunch;
import io.belay.driver.Link;
import io.belay.driver.LinkConfig;
import io.belay.node.status.NodeErrors;
import io.belay.support.thread.Daemons;
import io.belay.support.thread.Interrupts;
import org.agrona.CloseHelper;

/**
 * The coordinator inside a node, on threads and a media driver of its own. It goes on while the node waits for another driver, if
 * it is handed to the next {@link Node}, and is started again when it ends by itself.
 */
public final class NodeCoordinator implements AutoCloseable
{
    /** A start costs a second of a processor that markets need, and the group goes on without one member. */
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(5);

    private final CoordinatorConfig config;
    private final LinkConfig linkConfig;
    private final PrintStream err;
    private Link link;
    private NodeErrors errors;
    private Thread thread;
    private volatile boolean hasEnded;
    private volatile boolean isClosing;
    private volatile Coordinator present;

    /**
     * @param config of the node. Where that names no coordinator, this does nothing.
     * @param err    where what goes wrong is said while no node runs.
     */
    public NodeCoordinator(final NodeConfig config, final PrintStream err)
    {
        this.config = config.coordinator();
        linkConfig = config.link();
        this.err = err;
    }

    /**
     * For a process that says errors in words. Aeron keeps each text in a small log beside that, and writes those that find no
     * room there to standard error, with their stacks: some hundred megabytes a day of texts that differ by a number.
     */
    public static void keepStacksOffStandardError()
    {
        System.setProperty(CommonContext.FALLBACK_LOGGER_PROP_NAME, "no_op");
    }

    /** Refuses what can be refused, starts the rest beside the node, and does nothing when it runs already. */
    public void start(final NodeErrors ofTheNode)
    {
        reportTo(ofTheNode);
        if (null == config || null != thread)
        {
            return;
        }

        openLink();
        final Coordinator member;
        try
        {
            member = prepare();
        }
        catch (final CoordinatorRefusedException ex)
        {
            throw new NodeRefusedException(NodeFailure.Kind.NOT_USABLE, ex.getMessage() + "; this node runs that coordinator, " +
                "as " + CoordinatorConfig.MEMBER + "=" + config.name() + " says: leave that out where another process does", ex);
        }

        thread = Daemons.create("belay-coordinator", () -> run(member));
        thread.start();
    }

    /** For all lives of the coordinator: a file that has become bad meanwhile keeps none from starting. */
    private void openLink()
    {
        link = null == link ? Link.open(linkConfig) : link;
        if (null != link)
        {
            final Consumer<String> notes = (text) -> err.println("belay: coordinator " + config.name() + ": " + text);
            link.reportTo(notes, notes);
        }
    }

    /** From now on to this node, or to nobody but a person when it is null. */
    synchronized void reportTo(final NodeErrors ofTheNode)
    {
        errors = ofTheNode;
    }

    private Coordinator prepare()
    {
        hasEnded = false;

        return Coordinator.prepare(config.members(), config.name(), config.directory(),
            (context) -> DriverLaunch.of(context, link), this::onOwnError, this::onEnd);
    }

    private void run(final Coordinator first)
    {
        Coordinator next = first;
        IllegalStateException loss = null;
        do
        {
            try (Coordinator member = null == next ? prepare() : next)
            {
                next = null;
                present = member;
                if (isClosing)
                {
                    return;
                }

                member.start(CoordinatorLog.Listener.NONE);
                if (null != loss)
                {
                    onBack(loss);
                }

                while (!hasEnded && !isClosing)
                {
                    LockSupport.park(this);
                }

                loss = loss("has ended by itself", null);
            }
            catch (final Throwable ex) // A full memory file system gives an error, and Agrona throws what it does not declare.
            {
                loss = loss("cannot start: " + ex.getMessage(), ex);
            }

            if (!isClosing)
            {
                onError(loss);
            }

            final long endNs = System.nanoTime();
            while (!isClosing && System.nanoTime() - endNs < RETRY_NS)
            {
                LockSupport.parkNanos(this, RETRY_NS);
            }
        }
        while (!isClosing);
    }

    private IllegalStateException loss(final String what, final Throwable cause)
    {
        return new IllegalStateException("coordinator " + config.name() + " " + what + "; the node goes on without it, and " +
            "starts it again every " + TimeUnit.NANOSECONDS.toSeconds(RETRY_NS) + " s", cause);
    }

    private void onEnd()
    {
        hasEnded = true;
        LockSupport.unpark(thread);
    }

    /**
     * Aeron Cluster warns of what belongs to elections, and to members that come and go.
     *
     * @param error that a coordinator has reported.
     * @return whether nobody need do anything about it.
     */
    public static boolean isRoutine(final Throwable error)
    {
        // The second comes when a command asks again while the stream to the one before still ends; it is answered all the same.
        return error instanceof final AeronException event && (AeronException.Category.WARN == event.category() ||
            String.valueOf(event.getMessage()).contains("clashing sessionId"));
    }

    /**
     * @param name  of a coordinator.
     * @param error that it has reported, and that is not routine.
     * @return what it means and what to do, for people; Aeron's own words only stand behind that.
     */
    public static String inWords(final String name, final Throwable error)
    {
        final String text = null == error.getMessage() ? error.toString() : error.getMessage();
        if (!error.getClass().getName().startsWith("io.aeron.") && !(error instanceof IOException))
        {
            return "coordinator " + name + ": " + text;
        }

        final String meaning = text.matches("(?is).*(storage|no space).*") ? "has no room on its disk or in /dev/shm: make some" :
            text.matches("(?is).*(unknown ?host|unresolved).*") ? "knows no address of a host: check the name service" :
            text.matches("(?is).*(timeout|heartbeat).*") ? "has waited too long: see whether its machine or disk is overloaded" :
            "has met a fault: start it again if 'belay cluster status' shows it away or behind";

        return "coordinator " + name + " " + meaning + " (" + text.replaceFirst("^(ERROR|FATAL) - ", "") + ")";
    }

    /** Of Aeron, which does not say whose it is. */
    private void onOwnError(final Throwable error)
    {
        if (!isRoutine(error))
        {
            onError(new IllegalStateException(inWords(config.name(), error), error));
        }
    }

    private synchronized void onError(final Throwable error)
    {
        if (null == errors)
        {
            err.println("belay: " + error.getMessage());
        }
        else
        {
            errors.onError(error);
        }
    }

    private synchronized void onBack(final IllegalStateException loss)
    {
        final String text = "coordinator " + config.name() + " runs again";
        if (null == errors)
        {
            err.println("belay: " + text);
        }
        else
        {
            errors.onEnd(loss, text);
        }
    }

    @Override
    public void close()
    {
        isClosing = true;
        CloseHelper.close(link);
        if (null != thread)
        {
            if (null != present)
            {
                present.giveUp(); // It may be taking a snapshot from the others.
            }

            LockSupport.unpark(thread);
            Interrupts.runUntilInterrupted(thread::join);
        }
    }
}
