package io.belay.driver;

import java.io.IOException;
import java.nio.channels.DatagramChannel;

import io.aeron.CounterProvider;
import org.agrona.concurrent.status.AtomicCounter;

/** The setting, the counters and the shared state of one driver's UDP offload, which moves many datagrams per system call. */
final class UdpOffload
{
    static final String KEY = "belay.driver.offload";

    private final boolean isEnabled;
    private AtomicCounter datagrams;
    private AtomicCounter fallbacks;
    private boolean isCollecting;

    UdpOffload(final boolean isWanted)
    {
        isEnabled = isWanted && UdpOptions.isAccessible();
    }

    /** Reads the setting, or else that of the process. Throws a {@link DriverRefusedException} if the value is invalid. */
    static boolean isWanted(final DriverConfig config)
    {
        final DriverSetting setting = null != config.setting(KEY) ?
            config.setting(KEY) : config.with(KEY, LinkConfig.processValue(KEY), "-D or the environment").setting(KEY);
        if (null != setting && !setting.value().matches("true|false"))
        {
            throw new DriverRefusedException(setting + " is neither true nor false");
        }

        return null == setting || Boolean.parseBoolean(setting.value());
    }

    /** Checks the kernel and the JVM. Whether an interface and a path support offload shows only when data is sent. */
    static Check check(final DriverConfig config)
    {
        final String name = "UDP offload";
        final String expected = "available";
        if (!isWanted(config))
        {
            return Check.of(name, "switched off", "any");
        }

        try (DatagramChannel socket = DatagramChannel.open())
        {
            return UdpOptions.canSegment(socket) && UdpOptions.trySet(socket, UdpOptions.UDP_GRO, 1) ?
                Check.of(name, expected, expected) :
                Check.of(name, "not available", expected).warning("each datagram costs a system call, which lowers throughput",
                    "use Linux 5.0 or later and an OpenJDK, or accept this with " + KEY + "=false");
        }
        catch (final IOException ex)
        {
            return Check.unknown(name, expected, "cannot open a UDP socket: " + ex.getMessage());
        }
    }

    void registerCounters(final CounterProvider provider)
    {
        if (isEnabled)
        {
            datagrams = LinkCounters.Kind.OFFLOADED.allocate(provider);
            fallbacks = LinkCounters.Kind.OFFLOAD_FALLBACKS.allocate(provider);
        }
    }

    boolean isEnabled()
    {
        return isEnabled;
    }

    /** Returns whether the sender has just added to a batch, and has more to add. Only the sender's thread may ask. */
    boolean isCollecting()
    {
        return isCollecting;
    }

    void setCollecting(final boolean value)
    {
        isCollecting = value;
    }

    void onSent(final int datagramCount)
    {
        datagrams.getAndAddRelease(datagramCount);
    }

    void onFallback()
    {
        fallbacks.incrementRelease();
    }
}
