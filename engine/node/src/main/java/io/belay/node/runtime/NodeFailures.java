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
import io.belay.node.status.NodeErrors;
import io.belay.node.status.NodePulse;
import io.belay.support.thread.Daemons;
import io.belay.transport.AeronStreams;
import io.belay.transport.DriverListener;
import io.belay.transport.TransportException;

/**
 * Tells why a node can no longer do its work: what an agent meets may be its own defect, or the loss of the driver, or
 * come from this process having stood still.
 */
public final class NodeFailures implements DriverListener
{
    /** Of a driver that nobody configured otherwise; it tells its own when it is asked. */
    private static final long SERVICE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(10);

    /** Within which Aeron's client has told why it closed its streams. */
    private static final long REASON_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long LOOK_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private final NodeConfig config;
    private final String aeronDirectory;
    private final NodeErrors errors;
    private final Consumer<NodeFailure> listener;
    private final AtomicBoolean isTold = new AtomicBoolean();
    /** One for each driver; the first is the machine's. */
    private final List<AeronStreams> clients = new CopyOnWriteArrayList<>();
    private volatile NodePulse pulse;
    private volatile AgentThreads threads;

    public NodeFailures(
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

    /** From now on it is seen whether the driver lives. */
    public void watch(final AeronStreams of)
    {
        clients.add(of);
    }

    /** From now on it is seen whether the process is run. */
    public void watch(final NodePulse of)
    {
        pulse = of;
    }

    /** From now on the streams are theirs, too. */
    void watch(final AgentThreads of)
    {
        threads = of;
    }

    @Override
    public boolean isAtWork()
    {
        final AgentThreads seen = threads;

        return null != seen && seen.isAtWork();
    }

    /** On the thread of Aeron's client, which tells the loss of the driver in another way too. */
    public void onAeronError(final Throwable error)
    {
        if (!AeronStreams.isDriverLost(error))
        {
            errors.onError(error);
        }
    }

    /** On any thread. */
    @Override
    public void onDriverLost(final Throwable cause)
    {
        tell(hasStoodStill(cause) ? standstill(cause) : new NodeFailure(NodeFailure.Kind.DRIVER_LOST,
            "the media driver in " + aeronDirectory + " is gone or stands still; start it, then start the node again", cause));
    }

    /** On the thread of the agent, which is called no more. */
    void onAgentError(final Throwable error)
    {
        if (isOfTheLoss(error))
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
            tell(new NodeFailure(NodeFailure.Kind.AGENT_FAILED, "an agent has failed: " + error, error));
        }
    }

    /** Whether the node can no longer do its work. */
    boolean hasFailed()
    {
        return isTold.get();
    }

    /** On the thread of the journal's agent. */
    void onJournalFailed()
    {
        tell(new NodeFailure(NodeFailure.Kind.JOURNAL_FAILED, journalFailed(config.directory()), null));
    }

    public static String journalFailed(final Path directory)
    {
        return "the journal in " + directory + " has failed; start the node again, it then verifies and recovers it";
    }

    /** Once, on a thread of its own: whoever hears it may close the node at once, which waits for all others. */
    private void tell(final NodeFailure failure)
    {
        if (isTold.compareAndSet(false, true))
        {
            final Thread teller = Daemons.create("belay-failure", () -> listener.accept(failure));
            try
            {
                teller.start();
            }
            catch (final OutOfMemoryError ex)
            {
                listener.accept(failure); // Where no thread can be made a node may fail, and must say so all the more.
            }
        }
    }

    /**
     * No stream is closed before its agent was, but by the loss. Aeron's client closes them first and says a moment later
     * why, so that is awaited. An agent that asks the driver for something at that time may wait for the answer in vain.
     */
    public boolean isOfTheLoss(final Throwable error)
    {
        if (error instanceof TimeoutException || clients.isEmpty())
        {
            return error instanceof TimeoutException;
        }

        final boolean isOfAStream = error instanceof TransportException || error instanceof AeronException;
        final long startNs = System.nanoTime();
        while (isOfAStream && areDriversAlive() && System.nanoTime() - startNs < REASON_NS)
        {
            LockSupport.parkNanos(LOOK_NS);
        }

        // On a busy machine the reason may come late.
        return !areDriversAlive() || (isOfAStream && clients.stream().anyMatch(AeronStreams::hasEnded));
    }

    private boolean areDriversAlive()
    {
        return clients.stream().allMatch(AeronStreams::isDriverAlive);
    }

    private boolean hasStoodStill(final Throwable cause)
    {
        return AeronStreams.isStandstill(cause) || standstillNs() >= serviceTimeoutNs();
    }

    private NodeFailure standstill(final Throwable cause)
    {
        final long timeoutNs = serviceTimeoutNs();
        final long seconds = TimeUnit.NANOSECONDS.toSeconds(Math.max(standstillNs(), timeoutNs));

        return new NodeFailure(NodeFailure.Kind.NOT_RUN, "this process was not run for " + seconds +
            " s, and the media driver gives up a client after " + TimeUnit.NANOSECONDS.toSeconds(timeoutNs) +
            " s; nothing acknowledged is lost: start the node again", cause);
    }

    private long standstillNs()
    {
        final NodePulse seen = pulse;

        return null == seen ? 0 : seen.standstillNs();
    }

    /** Told to the client by the driver. */
    private long serviceTimeoutNs()
    {
        return clients.isEmpty() ? SERVICE_TIMEOUT_NS : clients.get(0).aeron().context().interServiceTimeoutNs();
    }
}
