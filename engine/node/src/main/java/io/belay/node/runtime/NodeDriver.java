package io.belay.node.runtime;

import java.io.PrintStream;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;

import io.aeron.Aeron;
import io.aeron.CommonContext;
import io.aeron.exceptions.DriverTimeoutException;
import io.belay.driver.BelayDriver;
import io.belay.driver.DriverConfig;
import io.belay.driver.DriverProfile;
import io.belay.driver.LentDriver;
import io.belay.driver.LinkConfig;
import io.belay.node.ConfigException;
import io.belay.node.NodeConfig;
import io.belay.node.NodeFailure;
import io.belay.node.NodeRefusedException;
import io.belay.support.internal.log.Loggers;
import io.belay.transport.AeronStreams;
import io.belay.transport.DriverListener;
import io.belay.transport.ScopedSystemProperties;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;

import static java.lang.System.Logger.Level.DEBUG;
import static java.lang.System.Logger.Level.WARNING;

/**
 * The media driver that a node uses, which is either external or embedded in the node's process.
 */
public final class NodeDriver implements AutoCloseable
{
    /**
     * The idle sleep of the Aeron client conductor. It delays each new client once, and so delays appends after a change of
     * owner.
     */
    private static final String CONDUCTOR_IDLE_SLEEP = "4ms";

    private final NodeConfig config;
    private final BelayDriver embedded;
    private final String directory;

    private NodeDriver(final NodeConfig config, final BelayDriver embedded, final String directory)
    {
        this.config = config;
        this.embedded = embedded;
        this.directory = directory;
    }

    /** Returns the configured driver, and launches it if it is embedded. */
    public static NodeDriver of(final NodeConfig config, final System.Logger log)
    {
        if (!config.driverEmbedded())
        {
            return new NodeDriver(config, null, directoryOf(config));
        }

        final BelayDriver driver = NodeConfig.Threading.SHARED == config.threading() ?
            BelayDriver.launchToLend(embeddedConfig(config)) : BelayDriver.launch(embeddedConfig(config));
        driver.warnings().forEach((finding) -> log.log(WARNING, finding.toString()));
        prepareEncryption(driver, log);

        return new NodeDriver(config, driver, driver.aeronDirectoryName());
    }

    /** The signature of release 0.3.0, which logs on the calling thread. */
    public static NodeDriver of(final NodeConfig config, final PrintStream err)
    {
        return of(config, Loggers.printingTo(err));
    }

    static void prepareEncryption(final BelayDriver driver, final System.Logger log)
    {
        if (null != driver.link())
        {
            // The node reports rejected datagrams itself.
            driver.link().logTo(log, Loggers.to((refusal) -> log.log(DEBUG, refusal)));
            driver.link().warmUp();
        }
    }

    static DriverConfig embeddedConfig(final NodeConfig config)
    {
        return config.scheduling().pin(configOf(config.driverProfile(), config.link(), config.aeron()))
            .withDirectory(directoryOf(config));
    }

    static DriverConfig configOf(final DriverProfile profile, final LinkConfig link, final Map<String, String> aeron)
    {
        DriverConfig driver = DriverConfig.of(profile).withLink(link);
        for (final Map.Entry<String, String> setting : aeron.entrySet())
        {
            driver = driver.with(setting.getKey(), setting.getValue(), "configuration of the node");
        }

        return driver;
    }

    public static String directoryOf(final NodeConfig config)
    {
        return config.aeron().getOrDefault(
            "aeron.dir", config.driverEmbedded() ? embeddedDirectory(config) : CommonContext.getAeronDirectoryName());
    }

    /** Returns a directory that is the same at every start, so that the files left by a killed node are replaced. */
    private static String embeddedDirectory(final NodeConfig config)
    {
        final String path = config.directory().toAbsolutePath().normalize().toString();

        return CommonContext.AERON_DIR_PROP_DEFAULT + "-" + config.self().name() + "-" +
            Integer.toHexString(path.hashCode());
    }

    /** Returns the driver that the node's shared thread must invoke, or null if the driver has its own threads. */
    LentDriver invokedDriver()
    {
        return null == embedded ? null : embedded.lent();
    }

    public String directory()
    {
        return directory;
    }

    /** Connects to the driver, waiting for it to start for as long as the predicate allows. */
    public AeronStreams connect(final ErrorHandler errors, final DriverListener listener, final LongPredicate shouldKeepWaiting)
    {
        final long startNs = System.nanoTime();
        while (true)
        {
            try
            {
                return AeronStreams.connect(context(directory), errors, listener, shouldKeepWaiting);
            }
            catch (final DriverTimeoutException ex)
            {
                if (!shouldKeepWaiting.test(System.nanoTime() - startNs))
                {
                    throw new NodeRefusedException(NodeFailure.Kind.DRIVER_MISSING, "no media driver is running in " +
                        directory + "; start one with 'belay driver --dir " + directory + "', set aeron.dir to the directory " +
                        "of a running driver, or set belay.driver.embedded=true", ex);
                }
            }
        }
    }

    /** Returns the context for the node's Aeron client of the driver in the given directory. */
    Aeron.Context context(final String driverDirectory)
    {
        try
        {
            final Map<String, String> settings = new HashMap<>(config.aeron());
            settings.putIfAbsent(Aeron.Configuration.IDLE_SLEEP_DURATION_PROP_NAME, CONDUCTOR_IDLE_SLEEP);

            return ScopedSystemProperties.callWith(settings, Aeron.Context::new)
                .aeronDirectoryName(driverDirectory)
                .driverTimeoutMs(TimeUnit.NANOSECONDS.toMillis(config.driverTimeoutNs()));
        }
        catch (final NumberFormatException ex)
        {
            throw new ConfigException("an aeron.* setting cannot be parsed: " + ex.getMessage());
        }
    }

    @Override
    public void close()
    {
        CloseHelper.quietClose(embedded);
    }
}
