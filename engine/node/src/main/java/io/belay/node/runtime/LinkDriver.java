package io.belay.node.runtime;

import java.io.PrintStream;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import io.aeron.Aeron;
import io.aeron.AeronCounters;
import io.belay.driver.BelayDriver;
import io.belay.driver.DriverRefusedException;
import io.belay.driver.LentDriver;
import io.belay.driver.LinkCounters;
import io.belay.driver.PrivateDriver;
import io.belay.node.NodeConfig;
import io.belay.support.internal.log.Loggers;
import io.belay.transport.AcceptedSecrets;
import io.belay.transport.AeronStreams;
import io.belay.transport.Channels;
import org.agrona.CloseHelper;
import org.agrona.collections.MutableBoolean;

import static java.lang.System.Logger.Level.WARNING;

/**
 * The media driver that carries a node's links to other nodes: a {@link PrivateDriver} if possible, and otherwise the driver that
 * the node shares with its clients.
 */
public final class LinkDriver implements AutoCloseable
{
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(10);
    /** This sleep delays only a peer's first message. It is long because each wake-up can preempt the node's thread. */
    private static final long CONDUCTOR_SLEEP_NS = TimeUnit.MILLISECONDS.toNanos(16);

    private final BelayDriver privateDriver;
    private final LentDriver invokedDriver;
    private final AeronStreams streams;

    private LinkDriver(final BelayDriver privateDriver, final LentDriver invokedDriver, final AeronStreams streams)
    {
        this.privateDriver = privateDriver;
        this.invokedDriver = invokedDriver;
        this.streams = streams;
    }

    /**
     * Launches a private driver if possible, and otherwise selects the shared driver.
     *
     * @param shared        the driver of the node's clients, on which no other node has this node's id.
     * @param sharedStreams the node's connection to that driver.
     */
    public static LinkDriver open(
        final NodeConfig config,
        final NodeDriver shared,
        final AeronStreams sharedStreams,
        final NodeFailureHandler failures,
        final System.Logger log)
    {
        final BelayDriver driver = launch(config, shared.directory(), log);
        if (null == driver)
        {
            return new LinkDriver(null, shared.invokedDriver(), sharedStreams);
        }

        try
        {
            NodeDriver.prepareEncryption(driver, log);
            awaitPortRelease(sharedStreams, config.self().endpoint());
            final Aeron.Context context = shared.context(driver.aeronDirectoryName()).idleSleepDurationNs(CONDUCTOR_SLEEP_NS);
            final AeronStreams streams = AeronStreams.connect(context, failures::onAeronError, failures);
            failures.watch(streams);

            return new LinkDriver(driver, driver.lent(), streams);
        }
        catch (final RuntimeException ex)
        {
            CloseHelper.quietClose(driver);
            throw ex;
        }
    }

    /** The signature of release 0.3.0, which logs on the calling thread. */
    public static LinkDriver open(
        final NodeConfig config,
        final NodeDriver shared,
        final AeronStreams sharedStreams,
        final NodeFailureHandler failures,
        final PrintStream err)
    {
        return open(config, shared, sharedStreams, failures, Loggers.printingTo(err));
    }

    private static BelayDriver launch(final NodeConfig config, final String directory, final System.Logger log)
    {
        if (!config.driverPrivate() || config.driverEmbedded() || NodeConfig.Threading.SHARED != config.threading())
        {
            return null;
        }

        try
        {
            return PrivateDriver.launch(Path.of(directory), config.self().id());
        }
        catch (final DriverRefusedException ex)
        {
            log.log(WARNING, "WARNING links to other nodes use the media driver in " + directory + ", which is slower than " +
                "a private driver: " + ex.getMessage() + ". To accept this, set belay.driver.private=false");
            return null;
        }
    }

    /** If the node last ran without a private driver, the shared driver keeps the port bound until it has removed that client. */
    private static void awaitPortRelease(final AeronStreams shared, final String endpoint)
    {
        final long deadlineNs = System.nanoTime() + shared.aeron().context().interServiceTimeoutNs();
        while (shared.isDriverAlive() && listens(shared, endpoint) && System.nanoTime() - deadlineNs < 0)
        {
            LockSupport.parkNanos(POLL_NS);
        }
    }

    private static boolean listens(final AeronStreams driver, final String endpoint)
    {
        final MutableBoolean isFound = new MutableBoolean();
        driver.counters().forEach((id, typeId, key, label) -> isFound.value |=
            AeronCounters.DRIVER_RECEIVE_CHANNEL_STATUS_TYPE_ID == typeId && label.contains(Channels.udp(endpoint) + ' '));

        return isFound.value;
    }

    public boolean isPrivate()
    {
        return null != privateDriver;
    }

    /** Returns the driver that the node's thread must invoke, or null if the driver has its own threads. */
    LentDriver invokedDriver()
    {
        return invokedDriver;
    }

    int mtuBytes(final NodeConfig config)
    {
        return isPrivate() ? LinkMtu.of(config, privateDriver.config()) : LinkMtu.of(config);
    }

    AeronStreams streams()
    {
        return streams;
    }

    /** Returns the secrets that the node's drivers accept, or null if they are unknown. Thread-safe. */
    AcceptedSecrets secrets(final AeronStreams shared)
    {
        final AcceptedSecrets linkSecrets = AcceptedSecrets.read(directoryOf(streams));

        return isPrivate() ? AcceptedSecrets.combine(linkSecrets, AcceptedSecrets.read(directoryOf(shared))) : linkSecrets;
    }

    private static Path directoryOf(final AeronStreams driver)
    {
        return Path.of(driver.aeron().context().aeronDirectoryName());
    }

    /** Returns the link counters of all drivers that the node uses. */
    public LinkCounters counters(final AeronStreams shared)
    {
        return new LinkCounters(streams.counters(), isPrivate() ? new LinkCounters(shared.counters()) : null);
    }

    @Override
    public void close()
    {
        if (isPrivate())
        {
            CloseHelper.quietCloseAll(streams, privateDriver);
        }
    }
}
