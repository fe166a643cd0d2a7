package io.belay.transport;

import java.util.concurrent.TimeUnit;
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
import io.belay.support.thread.Daemons;
import io.belay.support.thread.Interrupts;
import io.belay.wake.ConductorSleep;
import io.belay.wake.Sleeper;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.status.CountersReader;

/**
 * Streams over one Aeron client. Opening is safe from several threads, except in Aeron's own callbacks; each stream is
 * of one thread.
 * <p>
 * A client that was too long without its driver, or whose own conductor stalled for too long, is dead for good: its
 * senders throw {@link TransportException}, its readers report all sources as gone, and only a new client helps.
 */
public final class AeronStreams implements Streams, AutoCloseable
{
    /** Tells a user why a process that {@link #wasPaused was paused} cannot continue. */
    public static final String PAUSED = "this process was paused (by a debugger, SIGSTOP or a long garbage collection) for " +
        "longer than aeron.client.liveness.timeout, so the media driver has disconnected it";

    private static final long REPORT_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long REPORT_POLL_NS = TimeUnit.MILLISECONDS.toNanos(1);

    /** What a client says that notices by its own counter that the driver gave it up. */
    private static final String HEARTBEAT_CLOSED = "unexpected close of heartbeat timestamp counter";

    /** How often a client looks whether its driver lives, and says that it lives itself. */
    private static final long LOOK_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Aeron aeron;
    private final boolean isOwner;
    private final DriverWatch watch;
    private final ConductorSleep sleep;

    private AeronStreams(final Aeron aeron, final boolean isOwner, final DriverWatch watch, final ConductorSleep sleep)
    {
        this.aeron = aeron;
        this.isOwner = isOwner;
        this.watch = watch;
        this.sleep = sleep;
        aeron.addCloseHandler(watch::onClosed);
    }

    /**
     * Makes a client of its own, which {@link #close} closes.
     *
     * @param context      of the client; its error handler and its clock are replaced: the driver's own time is asked, so
     *                     that a wall clock which is set does not end the client.
     * @param errorHandler gets what Aeron reports, on Aeron's conductor thread.
     * @param listener     hears when the driver is lost, once, on Aeron's conductor thread or one that opens a stream.
     * @return the streams.
     * @throws DriverTimeoutException when no driver answers in time.
     */
    public static AeronStreams connect(
        final Aeron.Context context, final ErrorHandler errorHandler, final DriverListener listener)
    {
        final DriverTime time = new DriverTime(context);
        time.awaitDriver();

        return connect(context, time, errorHandler, listener);
    }

    /**
     * As above, with patience of the caller's own.
     *
     * @param context      of the client.
     * @param errorHandler gets what Aeron reports.
     * @param listener     hears when the driver is lost.
     * @param isToGoOn     asked every few milliseconds while there is no driver, with the nanoseconds waited so far.
     * @return the streams.
     * @throws DriverTimeoutException when the caller waits no longer, or the driver does not answer.
     */
    public static AeronStreams connect(
        final Aeron.Context context,
        final ErrorHandler errorHandler,
        final DriverListener listener,
        final LongPredicate isToGoOn)
    {
        final DriverTime time = new DriverTime(context);
        time.awaitDriver(isToGoOn);

        return connect(context, time, errorHandler, listener);
    }

    /**
     * Makes a client of a driver for those who do not know Aeron.
     *
     * @param directory    of the driver.
     * @param clientName   for people.
     * @param timeoutNs    to wait for the driver.
     * @param errorHandler gets what Aeron reports.
     * @return the streams.
     * @throws TransportException when no driver runs there.
     */
    public static AeronStreams connect(
        final String directory, final String clientName, final long timeoutNs, final ErrorHandler errorHandler)
    {
        try
        {
            return connect(ofProgram(directory, clientName), errorHandler, (cause) -> {},
                (waitedNs) -> waitedNs < timeoutNs && !Interrupts.isPending());
        }
        catch (final AeronException ex)
        {
            throw new TransportException("no media driver runs in " + directory, ex);
        }
    }

    /** For a client within somebody else's program, which may end without closing it. */
    static Aeron.Context ofProgram(final String directory, final String clientName)
    {
        return new Aeron.Context().aeronDirectoryName(directory).clientName(clientName)
            .threadFactory(Daemons.factory("aeron-client"));
    }

    /** As above, to a driver that was seen to live. */
    static AeronStreams connect(
        final Aeron.Context context,
        final DriverTime time,
        final ErrorHandler errorHandler,
        final DriverListener listener)
    {
        final DriverWatch watch = new DriverWatch(errorHandler, listener);
        context.keepAliveIntervalNs(Math.min(context.keepAliveIntervalNs(), LOOK_INTERVAL_NS));

        final ConductorSleep sleep = new ConductorSleep(context.idleSleepDurationNs());
        if (null == context.idleStrategy())
        {
            context.idleStrategy(sleep);
        }

        return new AeronStreams(Aeron.connect(context.errorHandler(watch).epochClock(time)), true, watch, sleep);
    }

    /**
     * Uses a client which somebody else owns and closes, and whose errors go where its owner said.
     *
     * @param aeron    the client.
     * @param listener hears when the client was closed under the streams, once, on Aeron's conductor thread.
     * @return the streams.
     */
    public static AeronStreams around(final Aeron aeron, final DriverListener listener)
    {
        return new AeronStreams(aeron, false, new DriverWatch((ex) -> {}, listener), new ConductorSleep(0));
    }

    /**
     * Whether an error that Aeron reports means that a client is dead for good.
     *
     * @param error as reported.
     * @return true when the client lost its driver, or its conductor stalled for so long that the driver gave it up.
     */
    public static boolean isDriverLost(final Throwable error)
    {
        return error instanceof DriverTimeoutException || isStandstill(error);
    }

    /**
     * Whether an error that Aeron reports means that the client stood still, while its driver may well be alive.
     *
     * @param error as reported.
     * @return true when the client's conductor was not run for so long that the driver gave the client up.
     */
    public static boolean isStandstill(final Throwable error)
    {
        return error instanceof ConductorServiceTimeoutException || error instanceof ClientTimeoutException ||
            (error instanceof AeronException && String.valueOf(error.getMessage()).contains(HEARTBEAT_CLOSED));
    }

    /**
     * Whether the driver refuses a stream since it knows no address for a host, maybe not yet: it waits for no slow name service.
     *
     * @param refusal of the stream.
     * @return true when it may be asked again.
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
     * Streams of a thread that wakes those who read what it writes, and is woken for what it reads.
     *
     * @param sleeper of that thread; null for one that polls.
     * @return the same streams, opened for that thread.
     */
    public Streams ofThread(final Sleeper sleeper)
    {
        return ofThread(sleeper, null);
    }

    /**
     * As {@link #ofThread(Sleeper)}, for a client of a private driver.
     *
     * @param sleeper      of the thread that uses the streams.
     * @param driverThread of the thread that runs the private driver; null for the machine's driver.
     * @return the same streams, opened for that thread.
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
                return new OpeningStream(
                    aeron, opened(() -> aeron.asyncAddExclusivePublication(channel, streamId)), sleeper, driverThread, onRefusal);
            }

            @Override
            public InboundStream inbound(final String channel, final int streamId, final SourceListener listener)
            {
                return AeronStreams.this.inbound(channel, streamId, listener, sleeper);
            }
        };
    }

    /**
     * As {@link #ofThread(Sleeper)}, for an application's thread: an interrupt fails only the stream that is being opened.
     *
     * @param sleeper of that thread.
     * @return the same streams, opened for that thread.
     */
    public Streams ofCaller(final Sleeper sleeper)
    {
        return aeron.context().useConductorAgentInvoker() ? ofThread(sleeper) : new CallerStreams(this, sleeper);
    }

    private OutboundStream outbound(final String channel, final int streamId, final Sleeper sleeper, final Sleeper driverThread)
    {
        return new AeronOutboundStream(opened(() -> aeron.addExclusivePublication(channel, streamId)), sleeper, driverThread);
    }

    private InboundStream inbound(
        final String channel, final int streamId, final SourceListener listener, final Sleeper sleeper)
    {
        final AeronInboundStream stream = new AeronInboundStream(listener, sleeper);
        stream.subscription(opened(() ->
            aeron.addSubscription(channel, streamId, stream::onImageAvailable, stream::onImageUnavailable)));

        return stream;
    }

    /** Whoever waits for the driver when it is lost gets what Aeron else reports. */
    <T> T opened(final Supplier<T> opening)
    {
        sleep.beBrief();
        try
        {
            return opening.get();
        }
        catch (final AeronException ex)
        {
            watch.onRefused(ex, hasEnded());
            throw ex;
        }
    }

    /**
     * Whether the client has given its driver up and closed all streams, though it may not have told anybody yet. For who has
     * met such a stream: it waits for threads that open one.
     *
     * @return false while streams can be opened.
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
     * Lets a stream go to an endpoint that was opened without one. Any thread may do that. The driver looks the name of
     * the host up until it is known.
     *
     * @param stream   one of these, see {@link Channels#withoutEndpoint}.
     * @param endpoint host and port.
     */
    public void addEndpoint(final OutboundStream stream, final String endpoint)
    {
        ((AeronOutboundStream)stream).addDestination(Channels.udp(endpoint));
    }

    /**
     * Where a stream receives that was opened at port 0.
     *
     * @param stream one of these.
     * @return address and port.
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
     * @return the client, for counters and correlation ids.
     */
    public Aeron aeron()
    {
        return aeron;
    }

    /**
     * @return the counters of the driver.
     */
    public CountersReader counters()
    {
        return aeron.countersReader();
    }

    /**
     * @return whether the driver can still be used, as far as is known; false after {@link #close}.
     */
    public boolean isDriverAlive()
    {
        return !watch.isLost() && !aeron.isClosed();
    }

    /**
     * @return why the driver was lost, null as long as that is not known. An agent may meet a closed stream some
     *         milliseconds earlier.
     */
    public Throwable loss()
    {
        return watch.loss();
    }

    /**
     * For a caller that has met a closed stream or a lost driver. Aeron closes the streams before it reports why, so this may
     * wait a moment for the report.
     *
     * @return whether the driver has disconnected this client because the process was paused.
     */
    public boolean wasPaused()
    {
        final long startNs = System.nanoTime();
        while (!watch.wasPaused() && !isDriverLost(watch.loss()) && !aeron.isClosed() && hasEnded() &&
            System.nanoTime() - startNs < REPORT_NS)
        {
            LockSupport.parkNanos(REPORT_POLL_NS);
        }

        return watch.wasPaused();
    }

    /**
     * @param unlessPaused the message if the driver is at fault.
     * @return that message, or one that says that this process {@link #wasPaused was paused}.
     */
    public String describeLoss(final String unlessPaused)
    {
        return wasPaused() ? PAUSED : unlessPaused;
    }

    /** Closes the client, and with it each stream, when it was made here. Idempotent. */
    @Override
    public void close()
    {
        watch.expectClose();
        if (isOwner)
        {
            Interrupts.runCleared(aeron::close); // With the flag set, Aeron would not wait for its thread.
        }
    }
}
