package io.belay.node;

import java.io.IOException;
import java.io.PrintStream;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import io.aeron.CommonContext;
import io.aeron.exceptions.AeronException;
import io.belay.coordination.server.Coordinator;
import io.belay.coordination.server.CoordinatorLog;
import io.belay.coordination.server.CoordinatorRefusedException;
import io.belay.driver.DriverLaunch;
import io.belay.driver.Link;
import io.belay.driver.LinkConfig;
import io.belay.node.status.NodeErrors;
import io.belay.support.api.PublicApi;
import io.belay.support.internal.JdkAccess;
import io.belay.support.internal.log.Loggers;
import io.belay.support.thread.Daemons;
import io.belay.support.thread.Interrupts;
import org.agrona.CloseHelper;
import org.agrona.checksum.Checksum;

import static java.lang.System.Logger.Level.ERROR;
import static java.lang.System.Logger.Level.INFO;

/**
 * The coordinator embedded in a node process. It has its own threads and its own media driver, and restarts automatically if it
 * stops unexpectedly. If the same instance is passed to each successive {@link Node}, it keeps running while the node waits for a
 * new media driver. Not thread-safe.
 */
@PublicApi
public final class NodeCoordinator implements AutoCloseable
{
    /**
     * The delay before a restart. A start takes a second of CPU time from the markets, and the cluster tolerates one missing
     * member.
     */
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(5);

    private final CoordinatorConfig config;
    private final LinkConfig linkConfig;
    private final System.Logger log;
    private Link link;
    private NodeErrors errors;
    private Thread thread;
    private volatile boolean hasEnded;
    private volatile boolean isClosing;
    private volatile Coordinator current;

    /**
     * Creates the coordinator without starting it. The first node that is launched with it starts it.
     *
     * @param config the configuration of the node. If it names no embedded coordinator, this object does nothing.
     * @param err    the stream to which errors are written while no node is running.
     */
    public NodeCoordinator(final NodeConfig config, final PrintStream err)
    {
        this(config, Loggers.printingTo(err));
    }

    /**
     * Creates a coordinator that logs to the {@link System.Logger} that is named after this class, without starting it.
     *
     * @param config the configuration of the node. If it names no embedded coordinator, this object does nothing.
     */
    public NodeCoordinator(final NodeConfig config)
    {
        this(config, Loggers.of(NodeCoordinator.class));
    }

    private NodeCoordinator(final NodeConfig config, final System.Logger log)
    {
        this.config = config.coordinator();
        linkConfig = config.link();
        this.log = log;
    }

    /**
     * Stops Aeron from printing stack traces to standard error, for a process that reports errors itself. Aeron records each
     * distinct error in a small log and prints those that do not fit. Errors that differ only by a number can produce several
     * hundred megabytes a day. This method sets a system property, so it affects the whole JVM.
     */
    public static void keepStacksOffStandardError()
    {
        System.setProperty(CommonContext.FALLBACK_LOGGER_PROP_NAME, "no_op");
    }

    /**
     * Starts the coordinator in the background, unless it is already running, and sends its errors to the given node.
     *
     * @throws NodeRefusedException if the checks before the start fail.
     */
    public void start(final NodeErrors nodeErrors)
    {
        reportTo(nodeErrors);
        if (null == config || null != thread)
        {
            return;
        }

        JdkAccess.buffers().open("java.util.zip", Checksum.class).require(); // For the checksums of Aeron Archive.
        openLink();
        final Coordinator member;
        try
        {
            member = prepare();
        }
        catch (final CoordinatorRefusedException ex)
        {
            throw new NodeRefusedException(NodeFailure.Kind.NOT_USABLE, ex.getMessage() + "; this node runs the coordinator " +
                "because of " + CoordinatorConfig.MEMBER + "=" + config.name() +
                ": remove that setting if another process runs it. The same applies to belay.node.NAME.coordinator", ex);
        }

        thread = Daemons.create("belay-coordinator", () -> run(member));
        thread.start();
    }

    /** Opens the link once for all restarts, so that a secret file that has since become invalid does not prevent a restart. */
    private void openLink()
    {
        link = null == link ? Link.open(linkConfig) : link;
        if (null != link)
        {
            final System.Logger notes = Loggers.prefixed("coordinator " + config.name() + ": ", log);
            link.logTo(notes, notes);
        }
    }

    /** Sends subsequent errors to a node's error log, or only to the logger if the argument is null. */
    synchronized void reportTo(final NodeErrors nodeErrors)
    {
        errors = nodeErrors;
    }

    private Coordinator prepare()
    {
        hasEnded = false;

        return Coordinator.prepare(config.members(), config.name(), config.directory(),
            (context) -> DriverLaunch.of(context, link), this::onCoordinatorError, this::onEnd);
    }

    private void run(final Coordinator first)
    {
        Coordinator next = first;
        IllegalStateException failure = null;
        do
        {
            try (Coordinator member = null == next ? prepare() : next)
            {
                next = null;
                current = member;
                if (isClosing)
                {
                    return;
                }

                member.start(CoordinatorLog.Listener.NONE);
                if (null != failure)
                {
                    onRestarted(failure);
                }

                while (!hasEnded && !isClosing)
                {
                    LockSupport.park(this);
                }

                failure = failure("stopped unexpectedly", null);
            }
            catch (final Throwable ex) // A full tmpfs causes an Error, and Agrona throws undeclared checked exceptions.
            {
                failure = failure("cannot start: " + ex.getMessage(), ex);
            }

            if (!isClosing)
            {
                onError(failure);
            }

            final long endNs = System.nanoTime();
            while (!isClosing && System.nanoTime() - endNs < RETRY_NS)
            {
                LockSupport.parkNanos(this, RETRY_NS);
            }
        }
        while (!isClosing);
    }

    private IllegalStateException failure(final String what, final Throwable cause)
    {
        return new IllegalStateException("coordinator " + config.name() + " " + what + "; the node continues without it, and " +
            "tries to restart it every " + TimeUnit.NANOSECONDS.toSeconds(RETRY_NS) + " s", cause);
    }

    private void onEnd()
    {
        hasEnded = true;
        LockSupport.unpark(thread);
    }

    /**
     * Returns whether an error is expected in normal operation. Aeron Cluster reports warnings during elections, and when members
     * join or leave.
     *
     * @param error an error reported by a coordinator.
     * @return true if the error requires no action.
     */
    public static boolean isRoutine(final Throwable error)
    {
        // A session id clashes if a command reconnects while its previous stream is still closing. The command still gets a
        // response.
        return error instanceof final AeronException event && (AeronException.Category.WARN == event.category() ||
            String.valueOf(event.getMessage()).contains("clashing sessionId"));
    }

    /**
     * Describes a coordinator's error for an operator.
     *
     * @param name  the name of the coordinator.
     * @param error an error that the coordinator reported, and that is not {@linkplain #isRoutine routine}.
     * @return the message. For an Aeron or I/O error, it gives the likely cause and the remedy, followed by the original text.
     */
    public static String inWords(final String name, final Throwable error)
    {
        final String text = null == error.getMessage() ? error.toString() : error.getMessage();
        if (!error.getClass().getName().startsWith("io.aeron.") && !(error instanceof IOException))
        {
            return "coordinator " + name + ": " + text;
        }

        final String meaning = text.matches("(?is).*(storage|no space).*") ? "is out of space on its disk or in /dev/shm: free " +
            "some space" :
            text.matches("(?is).*(unknown ?host|unresolved).*") ? "cannot resolve a host name: check the name service" :
            text.matches("(?is).*(timeout|heartbeat).*") ? "timed out: check whether its machine or disk is overloaded" :
            Coordinator.isFailureToJoinLog(error) ? "fell behind during an election, and restarts automatically: no action " +
            "is needed unless 'belay cluster status' keeps showing it as away or behind" :
            "reported an error: restart it if 'belay cluster status' shows it as away or behind, unless its disk is full";

        return "coordinator " + name + " " + meaning + " (" + text.replaceFirst("^(ERROR|FATAL) - ", "") + ")";
    }

    /** Reports an error from Aeron, adding the coordinator's name, which Aeron's message lacks. */
    private void onCoordinatorError(final Throwable error)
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
            log.log(ERROR, error.getMessage());
        }
        else
        {
            errors.onError(error);
        }
    }

    private synchronized void onRestarted(final IllegalStateException failure)
    {
        final String text = "coordinator " + config.name() + " is running again";
        if (null == errors)
        {
            log.log(INFO, text);
        }
        else
        {
            errors.onCleared(failure, text);
        }
    }

    /** Stops the coordinator, and blocks until it has stopped or the calling thread is interrupted. */
    @Override
    public void close()
    {
        isClosing = true;
        CloseHelper.close(link);
        if (null != thread)
        {
            if (null != current)
            {
                current.cancelStart(); // The coordinator may be downloading a snapshot from the other members.
            }

            LockSupport.unpark(thread);
            Interrupts.runUntilInterrupted(thread::join);
        }
    }
}
