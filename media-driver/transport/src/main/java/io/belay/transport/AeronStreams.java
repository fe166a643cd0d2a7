package io.belay.transport;

import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

import io.aeron.Aeron;
import io.aeron.ErrorCode;
import io.aeron.exceptions.AeronException;
import io.aeron.exceptions.ClientTimeoutException;
import io.aeron.exceptions.ConductorServiceTimeoutException;
import io.aeron.exceptions.DriverTimeoutException;
import io.aeron.exceptions.RegistrationException;
import io.belay.support.api.PublicApi;
import io.belay.support.internal.JdkAccess;
import io.belay.support.internal.log.Loggers;
import io.belay.support.thread.Daemons;
import io.belay.support.thread.Interrupts;
import io.belay.wake.ClientConductorIdleStrategy;
import io.belay.wake.Sleeper;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.status.CountersReader;

/**
 * Opens streams over one Aeron client.
 * <pre>{@code
 * try (AeronStreams streams = AeronStreams.connect(
 *         "/dev/shm/belay", "example", TimeUnit.SECONDS.toNanos(5), Throwable::printStackTrace);
 *     OutboundStream out = streams.outbound("aeron:ipc", 7))
 * {
 *     boolean isSent = out.offer(buffer, 0, length);
 * }
 * }</pre>
 * <p>
 * Any thread may open streams, except from within Aeron's own callbacks. The streams themselves are not thread-safe.
 * <p>
 * A client fails permanently if its driver times out, or if its own conductor thread stalls for too long. Its outbound streams
 * then throw {@link TransportException}, its inbound streams report all sources as unavailable, and the application must connect
 * again.
 */
@PublicApi
public final class AeronStreams implements Streams, AutoCloseable
{
    /** The message that explains why a process that {@link #wasPaused was paused} cannot continue. */
    public static final String PAUSED = "this process was paused (by a debugger, SIGSTOP or a long garbage collection) for " +
        "longer than aeron.client.liveness.timeout, so the media driver has disconnected it";

    private static final long REPORT_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long REPORT_POLL_NS = TimeUnit.MILLISECONDS.toNanos(1);

    /** Part of the error that Aeron reports when a client finds that the driver has closed its heartbeat counter. */
    private static final String HEARTBEAT_CLOSED = "unexpected close of heartbeat timestamp counter";

    /** The longest interval at which a client checks the driver's heartbeat and updates its own. */
    private static final long KEEPALIVE_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Aeron aeron;
    private final boolean isOwner;
    private final DriverLossDetector lossDetector;
    private final ClientConductorIdleStrategy conductorIdle;
    /** Empty if the application runs the conductor itself, or owns the client. */
    private final AtomicReference<Thread> conductorThread;

    private AeronStreams(final Aeron aeron, final boolean isOwner, final DriverLossDetector lossDetector,
        final ClientConductorIdleStrategy conductorIdle, final AtomicReference<Thread> conductorThread)
    {
        this.aeron = aeron;
        this.isOwner = isOwner;
        this.lossDetector = lossDetector;
        this.conductorIdle = conductorIdle;
        this.conductorThread = conductorThread;
        aeron.addCloseHandler(lossDetector::onClosed);
    }

    /**
     * Connects a new Aeron client, which {@link #close} closes. Blocks until a driver is running, for at most the context's
     * driver timeout.
     *
     * @param context      the client's configuration. Its error handler is replaced. Its epoch clock is replaced by one that
     *                     follows the driver's heartbeat, so that a step of the wall clock does not terminate the client.
     * @param errorHandler receives the errors that Aeron reports, on Aeron's conductor thread.
     * @param listener     notified once if the driver is lost, on Aeron's conductor thread or on a thread that is opening a
     *                     stream.
     * @return the streams, which the caller must close.
     * @throws DriverTimeoutException if no driver responds in time.
     */
    public static AeronStreams connect(
        final Aeron.Context context, final ErrorHandler errorHandler, final DriverListener listener)
    {
        JdkAccess.requireAeron();
        final DriverHeartbeatClock time = new DriverHeartbeatClock(context);
        time.awaitDriver();

        return connect(context, time, errorHandler, listener);
    }

    /**
     * Like {@link #connect(Aeron.Context, ErrorHandler, DriverListener)}, but the caller decides how long to wait for a driver.
     *
     * @param context           the client's configuration. Its error handler and epoch clock are replaced.
     * @param errorHandler      receives the errors that Aeron reports, on Aeron's conductor thread.
     * @param listener          notified once if the driver is lost.
     * @param shouldKeepWaiting called every 10 ms while no driver is running, with the nanoseconds waited so far; returns whether
     *                          to keep waiting.
     * @return the streams, which the caller must close.
     * @throws DriverTimeoutException if the predicate returns false, or the driver does not respond.
     */
    public static AeronStreams connect(
        final Aeron.Context context,
        final ErrorHandler errorHandler,
        final DriverListener listener,
        final LongPredicate shouldKeepWaiting)
    {
        JdkAccess.requireAeron();
        final DriverHeartbeatClock time = new DriverHeartbeatClock(context);
        time.awaitDriver(shouldKeepWaiting);

        return connect(context, time, errorHandler, listener);
    }

    /**
     * Connects a new Aeron client with default settings and a daemon conductor thread. Blocks until a driver is running.
     *
     * @param directory    the driver's directory.
     * @param clientName   the name under which the client appears in the driver's counters.
     * @param timeoutNs    the maximum time to wait for a driver, in nanoseconds.
     * @param errorHandler receives the errors that Aeron reports, on Aeron's conductor thread.
     * @return the streams, which the caller must close.
     * @throws TransportException if no driver is running there before the timeout or an interrupt.
     */
    public static AeronStreams connect(
        final String directory, final String clientName, final long timeoutNs, final ErrorHandler errorHandler)
    {
        JdkAccess.requireAeron();
        try
        {
            return connect(daemonContext(directory, clientName), errorHandler, Loggers.debugHandler(AeronStreams.class)::onError,
                (waitedNs) -> waitedNs < timeoutNs && !Interrupts.isPending());
        }
        catch (final AeronException ex)
        {
            throw new TransportException("no media driver runs in " + directory, ex);
        }
    }

    /** Returns a context with daemon threads, for a client in an application that may exit without closing it. */
    static Aeron.Context daemonContext(final String directory, final String clientName)
    {
        return new Aeron.Context().aeronDirectoryName(directory).clientName(clientName)
            .threadFactory(Daemons.factory("aeron-client"));
    }

    /** Connects a new Aeron client to a driver that is already known to be running. */
    static AeronStreams connect(
        final Aeron.Context context,
        final DriverHeartbeatClock time,
        final ErrorHandler errorHandler,
        final DriverListener listener)
    {
        final DriverLossDetector lossDetector = new DriverLossDetector(errorHandler, listener);
        context.keepAliveIntervalNs(Math.min(context.keepAliveIntervalNs(), KEEPALIVE_INTERVAL_NS));

        final ClientConductorIdleStrategy conductorIdle = new ClientConductorIdleStrategy(context.idleSleepDurationNs());
        if (null == context.idleStrategy())
        {
            context.idleStrategy(conductorIdle);
        }

        final AtomicReference<Thread> conductorThread = new AtomicReference<>();
        final ThreadFactory threads = context.threadFactory();
        context.threadFactory((task) ->
        {
            conductorThread.set(threads.newThread(task));

            return conductorThread.get();
        });

        return new AeronStreams(Aeron.connect(context.errorHandler(lossDetector).epochClock(time)), true, lossDetector,
            conductorIdle, conductorThread);
    }

    /**
     * Wraps an existing Aeron client. The caller still owns the client and must close it. Its error handler is not changed.
     *
     * @param aeron    the client.
     * @param listener notified once, on Aeron's conductor thread, if the client is closed before the returned object is.
     * @return the streams.
     */
    public static AeronStreams around(final Aeron aeron, final DriverListener listener)
    {
        return new AeronStreams(aeron, false, new DriverLossDetector(Loggers.debugHandler(AeronStreams.class), listener),
            new ClientConductorIdleStrategy(0), new AtomicReference<>());
    }

    /**
     * Returns whether an error means that the Aeron client has failed permanently.
     *
     * @param error an error that Aeron reported.
     * @return true if the driver timed out, or if the client stalled for so long that the driver disconnected it.
     */
    public static boolean isDriverLost(final Throwable error)
    {
        return error instanceof DriverTimeoutException || isStandstill(error);
    }

    /**
     * Returns whether an error means that the Aeron client itself stalled. The driver may still be running in that case.
     *
     * @param error an error that Aeron reported.
     * @return true if the client's conductor did not run for so long that the driver timed out the client.
     */
    public static boolean isStandstill(final Throwable error)
    {
        return error instanceof ConductorServiceTimeoutException || error instanceof ClientTimeoutException ||
            (error instanceof AeronException && String.valueOf(error.getMessage()).contains(HEARTBEAT_CLOSED));
    }

    /**
     * Returns whether the driver rejected a stream because a host name is unresolved. That may be temporary, because Belay's
     * driver does not wait for a slow name service.
     *
     * @param refusal the error from opening the stream.
     * @return true if the caller may retry.
     */
    public static boolean isHostUnknown(final RegistrationException refusal)
    {
        return ErrorCode.UNKNOWN_HOST == refusal.errorCode() || refusal.getMessage().contains("UnknownHostException");
    }

    @Override
    public OutboundStream outbound(final String channel, final int streamId)
    {
        return outbound(channel, streamId, null, null);
    }

    @Override
    public InboundStream inbound(final String channel, final int streamId, final SourceListener listener)
    {
        return inbound(channel, streamId, listener, null);
    }

    /**
     * Returns a factory for the streams of one thread. Writing to them wakes sleeping readers, and the thread is woken when a
     * stream that it reads has data.
     *
     * @param sleeper the thread's sleeper, or null for a thread that only polls.
     * @return a factory that uses this Aeron client.
     */
    public Streams ofThread(final Sleeper sleeper)
    {
        return ofThread(sleeper, null);
    }

    /**
     * Like {@link #ofThread(Sleeper)}, for a client of a private driver.
     *
     * @param sleeper      the sleeper of the thread that uses the streams.
     * @param driverThread the sleeper of the thread that runs the private driver, or null for the machine's driver.
     * @return a factory that uses this Aeron client.
     */
    public Streams ofThread(final Sleeper sleeper, final Sleeper driverThread)
    {
        return new Streams()
        {
            @Override
            public OutboundStream outbound(final String channel, final int streamId)
            {
                return AeronStreams.this.outbound(channel, streamId, sleeper, driverThread);
            }

            @Override
            public OutboundStream outboundSoon(final String channel, final int streamId, final ErrorHandler onRefusal)
            {
                return new AsyncOutboundStream(
                    aeron, openStream(() -> aeron.asyncAddExclusivePublication(channel, streamId)), sleeper, driverThread,
                    onRefusal);
            }

            @Override
            public InboundStream inbound(final String channel, final int streamId, final SourceListener listener)
            {
                return AeronStreams.this.inbound(channel, streamId, listener, sleeper);
            }
        };
    }

    /**
     * Like {@link #ofThread(Sleeper)}, for an application thread. An interrupt fails only the stream that is being opened, rather
     * than the whole Aeron client.
     *
     * @param sleeper the thread's sleeper.
     * @return a factory that uses this Aeron client.
     */
    public Streams ofCaller(final Sleeper sleeper)
    {
        return aeron.context().useConductorAgentInvoker() ? ofThread(sleeper) : new InterruptSafeStreams(this, sleeper);
    }

    private OutboundStream outbound(final String channel, final int streamId, final Sleeper sleeper, final Sleeper driverThread)
    {
        return new AeronOutboundStream(
            aeron, openStream(() -> aeron.addExclusivePublication(channel, streamId)), sleeper, driverThread);
    }

    private InboundStream inbound(
        final String channel, final int streamId, final SourceListener listener, final Sleeper sleeper)
    {
        final AeronInboundStream stream = new AeronInboundStream(aeron, listener, sleeper);
        stream.subscription(openStream(() ->
            aeron.addSubscription(channel, streamId, stream::onImageAvailable, stream::onImageUnavailable)));

        return stream;
    }

    /** Opens a stream and detects the loss of the driver, which Aeron then throws to the waiting thread instead of reporting. */
    <T> T openStream(final Supplier<T> opening)
    {
        conductorIdle.onStreamOpening();
        try
        {
            return opening.get();
        }
        catch (final AeronException ex)
        {
            lossDetector.onOpenFailed(ex, hasEnded());
            throw ex;
        }
    }

    /**
     * Returns whether the Aeron client has terminated and closed all streams, even if it has not reported that yet. Use this
     * after finding a stream closed. Blocks while another thread is opening a stream.
     *
     * @return false as long as streams can be opened.
     */
    public boolean hasEnded()
    {
        try
        {
            aeron.isCommandActive(Aeron.NULL_VALUE);

            return aeron.isClosed();
        }
        catch (final AeronException ex)
        {
            return true;
        }
    }

    /**
     * Adds a destination to a stream that was opened without an endpoint. Any thread may call this. Blocks until the driver
     * responds. The driver keeps trying to resolve the host name until it succeeds.
     *
     * @param stream   a stream that this object opened with {@link #outbound} on a channel from {@link Channels#withoutEndpoint}.
     * @param endpoint the destination, as {@code host:port}.
     */
    public void addEndpoint(final OutboundStream stream, final String endpoint)
    {
        ((AeronOutboundStream)stream).addDestination(Channels.udp(endpoint));
    }

    /**
     * Returns the endpoint of a stream that was opened on port 0. May block briefly until the driver has published it.
     *
     * @param stream a UDP stream that this object opened.
     * @return the bound address and port, or null if the stream is closed.
     */
    public String endpointOf(final InboundStream stream)
    {
        return ((AeronInboundStream)stream).endpoint();
    }

    /** Returns the directory of the media driver. */
    public String directoryName()
    {
        return aeron.context().aeronDirectoryName();
    }

    /**
     * Returns the underlying Aeron client, for example for counters and correlation ids.
     */
    public Aeron aeron()
    {
        return aeron;
    }

    /**
     * Returns the driver's counters, which must not be read after the Aeron client has closed.
     */
    public CountersReader counters()
    {
        return aeron.countersReader();
    }

    /**
     * Returns false if the driver is known to be lost, or if the Aeron client is closed.
     */
    public boolean isDriverAlive()
    {
        return !lossDetector.isLost() && !aeron.isClosed();
    }

    /**
     * Returns the reason that the driver was lost, or null if no loss is known. An agent may find a stream closed a few
     * milliseconds before the reason is available.
     */
    public Throwable loss()
    {
        return lossDetector.loss();
    }

    /**
     * Returns whether the driver disconnected this client because the process was paused. Call this after finding a stream closed
     * or the driver lost. Aeron closes the streams before it reports the reason, so this may block for up to a second.
     *
     * @return true if the process was paused for longer than the client liveness timeout.
     */
    public boolean wasPaused()
    {
        final long startNs = System.nanoTime();
        while (!lossDetector.wasPaused() && !isDriverLost(lossDetector.loss()) && !aeron.isClosed() && hasEnded() &&
            System.nanoTime() - startNs < REPORT_NS)
        {
            LockSupport.parkNanos(REPORT_POLL_NS);
        }

        return lossDetector.wasPaused();
    }

    /**
     * Returns a message that explains the loss of the driver.
     *
     * @param unlessPaused the message to use if the driver is at fault.
     * @return that message, or {@link #PAUSED} if this process {@link #wasPaused was paused}.
     */
    public String describeLoss(final String unlessPaused)
    {
        return wasPaused() ? PAUSED : unlessPaused;
    }

    /** Closes the Aeron client and all its streams, unless the client was passed to {@link #around}. Idempotent. */
    @Override
    public void close()
    {
        lossDetector.expectClose();
        if (!isOwner || aeron.isClosed())
        {
            return;
        }

        if (null == conductorThread.get())
        {
            Interrupts.runCleared(aeron::close);
            return;
        }

        // Another thread closes the client, because an interrupt would make Aeron print an error and not wait for its conductor.
        // No exception is lost on that thread: Aeron passes them to the client's error handler.
        final Thread closer = Daemons.create("aeron-client-close", aeron::close);
        closer.start();
        if (Thread.currentThread() != conductorThread.get())
        {
            Interrupts.runUninterruptibly(closer::join);
        }
    }
}
