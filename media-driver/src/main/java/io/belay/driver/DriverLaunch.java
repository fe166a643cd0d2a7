package io.belay.driver;

import java.net.InetAddress;
import java.util.function.Consumer;

import io.aeron.CounterProvider;
import io.aeron.driver.Configuration;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.NameResolverAgent;
import io.belay.driver.seal.Datagram;
import io.belay.support.api.Internal;
import io.belay.transport.CachingNameResolver;
import org.agrona.concurrent.status.CountersReader;

/**
 * Starts every media driver in Belay, including those of coordinators, so that all share the same network setup.
 */
@Internal
public final class DriverLaunch
{
    /** The setting that switches UDP offload on or off. */
    public static final String OFFLOAD_KEY = UdpOffload.KEY;

    private DriverLaunch()
    {
    }

    /** Checks whether a driver in this JVM could use UDP offload. */
    public static Check checkOffload(final DriverConfig config)
    {
        return UdpOffload.check(config);
    }

    /** Throws {@link DriverRefusedException} if the value of {@link #OFFLOAD_KEY} is malformed. */
    public static void requireValidOffload(final DriverConfig config)
    {
        final boolean _ = UdpOffload.isWanted(config);
    }

    /**
     * Starts the driver of a coordinator, which does not accept client secrets, and sends too little to need offload.
     *
     * @param context the driver's remaining configuration.
     * @param link    the secrets that encrypt its datagrams, or null for plaintext.
     * @return the running driver.
     * @throws DriverRefusedException if the configuration is incompatible with encryption.
     */
    public static MediaDriver of(final MediaDriver.Context context, final Link link)
    {
        return launch(context, link, null, false, new UdpOffload(false), (counters) -> {});
    }

    /**
     * Starts a driver that serves clients.
     *
     * @param socketListener      notified of socket events; may be null.
     * @param onCounters called before the first client can connect, so that it can allocate counters.
     */
    static MediaDriver of(
        final MediaDriver.Context context,
        final Link link,
        final DriverSocketListener socketListener,
        final UdpOffload offload,
        final Consumer<CounterProvider> onCounters)
    {
        return launch(context, link, socketListener, true, offload, onCounters);
    }

    private static MediaDriver launch(
        final MediaDriver.Context context,
        final Link link,
        final DriverSocketListener socketListener,
        final boolean servesClients,
        final UdpOffload offload,
        final Consumer<CounterProvider> onCounters)
    {
        if (null != link)
        {
            requireEncryptionSupported(context);
        }

        ReceiverPorts.install(context);
        Endpoints.install(context, socketListener, link, servesClients, offload);

        return MediaDriver.launch(context.nameResolver(new ResolverWithCounterHook((counters) ->
        {
            if (null != link)
            {
                link.publishIn(context.aeronDirectory().toPath());
            }

            offload.registerCounters(counters);
            onCounters.accept(counters);
        })));
    }

    private static void requireEncryptionSupported(final MediaDriver.Context context)
    {
        if (null != context.resolverInterface())
        {
            throw new DriverRefusedException("Aeron's name resolver between drivers does not support encryption: remove " +
                Configuration.RESOLVER_INTERFACE_PROP_NAME + ", or " + LinkConfig.FILE_KEY);
        }

        if (context.mtuLength() > Datagram.MTU_MAX)
        {
            throw new DriverRefusedException(Configuration.MTU_LENGTH_PROP_NAME + "=" + context.mtuLength() + " is too large " +
                "for encrypted datagrams: set it to at most " + Datagram.MTU_MAX);
        }
    }

    /** A name resolver that doubles as a hook: it is the only way to allocate counters before a client can connect. */
    private static final class ResolverWithCounterHook implements NameResolverAgent
    {
        private final CachingNameResolver names = new CachingNameResolver();
        private final Consumer<CounterProvider> onCounters;

        ResolverWithCounterHook(final Consumer<CounterProvider> onCounters)
        {
            this.onCounters = onCounters;
        }

        @Override
        public void init(final CountersReader reader, final CounterProvider provider)
        {
            onCounters.accept(provider);
        }

        @Override
        public InetAddress resolve(final String name, final String uriParamName, final boolean isReResolution)
        {
            return names.resolve(name, uriParamName, isReResolution);
        }
    }
}
