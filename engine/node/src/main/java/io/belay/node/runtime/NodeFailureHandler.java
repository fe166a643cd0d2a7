package io.belay.node.runtime;

import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

import io.aeron.exceptions.AeronException;
import io.aeron.exceptions.TimeoutException;
import io.belay.node.NodeConfig;
import io.belay.node.NodeFailure;
import io.belay.node.status.AgentHeartbeats;
import io.belay.node.status.NodeErrors;
import io.belay.support.thread.Daemons;
import io.belay.transport.AeronStreams;
import io.belay.transport.DriverListener;
import io.belay.transport.TransportException;

/**
 * Classifies a node's first fatal error and reports it to the failure callback. An agent's exception may be caused by a bug, by
 * the loss of the media driver, or by a long pause of this process.
 */
public final class NodeFailureHandler implements DriverListener
{
    /** Aeron's default client liveness timeout, which is used until the node is connected and knows the driver's actual value. */
    private static final long SERVICE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(10);

    /** The time within which the Aeron client reports why it closed its streams. */
    private static final long CLOSE_REASON_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private final NodeConfig config;
    private final String aeronDirectory;
    private final NodeErrors errors;
    private final Consumer<NodeFailure> listener;
    private final AtomicBoolean isReported = new AtomicBoolean();
    /** One Aeron client for each driver. The first belongs to the driver that is shared with the node's clients. */
    private final List<AeronStreams> clients = new CopyOnWriteArrayList<>();
    private volatile AgentHeartbeats heartbeats;
    private volatile AgentThreads threads;

    public NodeFailureHandler(
        final NodeConfig config,
        final String aeronDirectory,
        final NodeErrors errors,
        final Consumer<NodeFailure> listener)
    {
        this.config = config;
        this.aeronDirectory = aeronDirectory;
        this.errors = errors;
        this.listener = listener;
    }

    /** Starts monitoring whether the driver of these streams is alive. */
    public void watch(final AeronStreams watched)
    {
        clients.add(watched);
    }

    /** Starts using the agents' heartbeats to detect pauses of this process. */
    public void watch(final AgentHeartbeats watched)
    {
        heartbeats = watched;
    }

    /** Registers the agents' threads, which also use the streams, so that {@link #isAtWork} covers them. */
    void watch(final AgentThreads watched)
    {
        threads = watched;
    }

    @Override
    public boolean isAtWork()
    {
        final AgentThreads current = threads;

        return null != current && current.isAtWork();
    }

    /** Logs an error on the Aeron client's thread. Ignores the loss of the driver, which is reported to {@link #onDriverLost}. */
    public void onAeronError(final Throwable error)
    {
        if (!AeronStreams.isDriverLost(error))
        {
            errors.onError(error);
        }
    }

    /** May be called on any thread. */
    @Override
    public void onDriverLost(final Throwable cause)
    {
        report(wasPaused(cause) ? pauseFailure(cause) : new NodeFailure(NodeFailure.Kind.DRIVER_LOST,
            "the media driver in " + aeronDirectory + " has stopped or is unresponsive; " +
                "start the driver, then start the node again", cause));
    }

    /** Handles an agent's exception on that agent's thread. The agent does not run again. */
    void onAgentError(final Throwable error)
    {
        if (isCausedByDriverLoss(error))
        {
            onDriverLost(clients.stream().map(AeronStreams::loss).filter(Objects::nonNull).findFirst().orElse(error));

            return;
        }

        try
        {
            errors.onError(error);
        }
        finally
        {
            report(new NodeFailure(NodeFailure.Kind.AGENT_FAILED, "an agent has failed: " + error, error));
        }
    }

    /** Returns whether a fatal error has been reported. */
    boolean hasFailed()
    {
        return isReported.get();
    }

    /** Called on the journal agent's thread. */
    void onJournalFailed()
    {
        report(new NodeFailure(NodeFailure.Kind.JOURNAL_FAILED, journalFailedMessage(config.directory()), null));
    }

    public static String journalFailedMessage(final Path directory)
    {
        return "the journal in " + directory + " has failed; restart the node, which will verify and recover the journal";
    }

    /** Reports only the first failure, on a new thread, because the listener may close the node, which joins all its threads. */
    private void report(final NodeFailure failure)
    {
        if (isReported.compareAndSet(false, true))
        {
            final Thread reporter = Daemons.create("belay-failure", () -> listener.accept(failure));
            try
            {
                reporter.start();
            }
            catch (final OutOfMemoryError ex)
            {
                listener.accept(failure); // The node may be failing because no thread can be created, and must still report it.
            }
        }
    }

    /**
     * Returns whether an error was caused by the loss of the driver, which is the only reason for a stream to close before its
     * agent. The Aeron client closes the streams first and reports the reason shortly afterwards, so this method may wait for
     * that report. An agent's request to the driver may also time out during the loss.
     */
    public boolean isCausedByDriverLoss(final Throwable error)
    {
        if (error instanceof TimeoutException || clients.isEmpty())
        {
            return error instanceof TimeoutException;
        }

        final boolean isStreamError = error instanceof TransportException || error instanceof AeronException;
        final long startNs = System.nanoTime();
        while (isStreamError && areDriversAlive() && System.nanoTime() - startNs < CLOSE_REASON_TIMEOUT_NS)
        {
            LockSupport.parkNanos(POLL_INTERVAL_NS);
        }

        // On a busy machine, the reason may be reported late.
        return !areDriversAlive() || (isStreamError && clients.stream().anyMatch(AeronStreams::hasEnded));
    }

    private boolean areDriversAlive()
    {
        return clients.stream().allMatch(AeronStreams::isDriverAlive);
    }

    private boolean wasPaused(final Throwable cause)
    {
        return AeronStreams.isStandstill(cause) || processPauseNs() >= serviceTimeoutNs();
    }

    private NodeFailure pauseFailure(final Throwable cause)
    {
        final long timeoutNs = serviceTimeoutNs();
        final long seconds = TimeUnit.NANOSECONDS.toSeconds(Math.max(processPauseNs(), timeoutNs));

        return new NodeFailure(NodeFailure.Kind.NOT_RUN, "this process was paused for " + seconds +
            " s, and the media driver times out a client after " + TimeUnit.NANOSECONDS.toSeconds(timeoutNs) +
            " s; no acknowledged data is lost: start the node again", cause);
    }

    private long processPauseNs()
    {
        final AgentHeartbeats current = heartbeats;

        return null == current ? 0 : current.processPauseNs();
    }

    /** Returns the client liveness timeout, which the Aeron client obtains from the driver. */
    private long serviceTimeoutNs()
    {
        return clients.isEmpty() ? SERVICE_TIMEOUT_NS : clients.get(0).aeron().context().interServiceTimeoutNs();
    }
}
