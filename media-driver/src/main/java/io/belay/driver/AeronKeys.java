package io.belay.driver;

import java.lang.reflect.Field;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

import io.aeron.Aeron;
import io.aeron.CommonContext;
import io.aeron.driver.Configuration;
import io.aeron.driver.PreferredMulticastFlowControl;
import io.aeron.driver.ext.CubicCongestionControlConfiguration;
import io.aeron.driver.ext.DebugChannelEndpointConfiguration;
import io.belay.support.api.Internal;
import io.belay.support.text.Spelling;
import io.belay.transport.ScopedSystemProperties;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.AtomicBuffer;
import org.agrona.nio.TransportPoller;

/**
 * The configuration keys that this version of Aeron supports, with their published defaults. They are read by reflection from
 * Aeron's own constants, so the list cannot become outdated.
 */
@Internal
public final class AeronKeys
{
    /** Keys that Aeron reads only once, during class initialization. All drivers in a process share their values. */
    static final Set<String> READ_ONCE = Set.of(
        CommonContext.DRIVER_TIMEOUT_PROP_NAME,
        Configuration.UNICAST_FLOW_CONTROL_STRATEGY_PROP_NAME,
        Configuration.MULTICAST_FLOW_CONTROL_STRATEGY_PROP_NAME,
        "aeron.PreferredMulticastFlowControl.asf",
        CubicCongestionControlConfiguration.MEASURE_RTT_PROP_NAME,
        CubicCongestionControlConfiguration.INITIAL_RTT_NS_PROP_NAME,
        CubicCongestionControlConfiguration.TCP_MODE_PROP_NAME,
        DebugChannelEndpointConfiguration.RECEIVE_DATA_LOSS_RATE_PROP_NAME,
        DebugChannelEndpointConfiguration.RECEIVE_DATA_LOSS_SEED_PROP_NAME,
        DebugChannelEndpointConfiguration.RECEIVE_CONTROL_LOSS_RATE_PROP_NAME,
        DebugChannelEndpointConfiguration.RECEIVE_CONTROL_LOSS_SEED_PROP_NAME,
        DebugChannelEndpointConfiguration.SEND_DATA_LOSS_RATE_PROP_NAME,
        DebugChannelEndpointConfiguration.SEND_DATA_LOSS_SEED_PROP_NAME,
        DebugChannelEndpointConfiguration.SEND_CONTROL_LOSS_RATE_PROP_NAME,
        DebugChannelEndpointConfiguration.SEND_CONTROL_LOSS_SEED_PROP_NAME);

    private static final Set<String> AGRONA_KEYS = Set.of(
        DirectBuffer.DISABLE_BOUNDS_CHECKS_PROP_NAME,
        "agrona.disable.array.printout",
        AtomicBuffer.STRICT_ALIGNMENT_CHECKS_PROP_NAME,
        "org.agrona.hints.disable.onSpinWait",
        TransportPoller.ITERATION_THRESHOLD_PROP_NAME);
    private static final String NAME_SUFFIX = "_PROP_NAME";
    /** Prefixes of Aeron components that do not run in the driver. The driver ignores such keys. */
    private static final List<String> NON_DRIVER_PREFIXES = List.of(
        "aeron.archive.", "aeron.cluster.", "aeron.event.", "aeron.sample.");

    /** Holder class, whose lazy initialization also initializes Aeron's configuration classes. */
    private static final class Table
    {
        private static final SortedMap<String, String> DEFAULT_BY_KEY = new TreeMap<>();
        private static final Map<String, String> READ_ONCE_VALUES = new HashMap<>();

        static
        {
            collectAll();
            READ_ONCE.forEach((key) -> READ_ONCE_VALUES.put(key, System.getProperty(key, defaultOf(key))));
        }
    }

    private AeronKeys()
    {
    }

    /**
     * Makes Aeron read the keys that it reads only once per process. Call this before any other method of this class.
     *
     * @param settings the values that Aeron sees as system properties; no effect if it has already read those keys.
     */
    public static void initialize(final Map<String, String> settings)
    {
        ScopedSystemProperties.callWith(settings, () -> Table.DEFAULT_BY_KEY);
    }

    /**
     * Returns all of Aeron's keys in alphabetical order.
     */
    public static Collection<String> all()
    {
        return Collections.unmodifiableSet(Table.DEFAULT_BY_KEY.keySet());
    }

    /** Returns the default of a key, or an empty string if Aeron publishes none. */
    public static String defaultOf(final String key)
    {
        return Table.DEFAULT_BY_KEY.getOrDefault(key, "");
    }

    /** Returns whether Aeron has already read a different value for the key and will not read it again. */
    static boolean isFixedToOtherValue(final String key, final String value)
    {
        return READ_ONCE.contains(key) && !value.equals(Table.READ_ONCE_VALUES.get(key));
    }

    /**
     * Returns whether Agrona or any component of Aeron, not only the driver, reads the key.
     */
    public static boolean isKnown(final String key)
    {
        return Table.DEFAULT_BY_KEY.containsKey(key) || AGRONA_KEYS.contains(key) ||
            NON_DRIVER_PREFIXES.stream().anyMatch(key::startsWith);
    }

    /**
     * Returns the known key whose spelling is closest to an unknown key, or null if none is close.
     */
    public static String nearest(final String key)
    {
        final String nearest = Spelling.nearest(key, Table.DEFAULT_BY_KEY.keySet());

        return null == nearest ? Spelling.nearest(key, AGRONA_KEYS) : nearest;
    }

    @SuppressWarnings("deprecation") // Aeron still reads the key of a deprecated flow control strategy.
    private static void collectAll()
    {
        collect(CommonContext.class);
        collect(Aeron.Configuration.class);
        collect(Configuration.class);
        collect(PreferredMulticastFlowControl.class);
        collect(CubicCongestionControlConfiguration.class);
        collect(DebugChannelEndpointConfiguration.class);
    }

    private static void collect(final Class<?> holder)
    {
        for (final Field field : holder.getFields())
        {
            if (field.getName().endsWith(NAME_SUFFIX) && field.getType() == String.class)
            {
                final String stem = field.getName().substring(0, field.getName().length() - NAME_SUFFIX.length());
                final String published = constant(holder, stem + "_DEFAULT", stem + "_DEFAULT_NS");
                Table.DEFAULT_BY_KEY.merge(
                    constant(holder, field.getName()), published, (a, b) -> a.isEmpty() ? b : a);
            }
        }
    }

    private static String constant(final Class<?> holder, final String... names)
    {
        String published = "";
        for (final String name : names)
        {
            try
            {
                return String.valueOf(holder.getField(name).get(null));
            }
            catch (final NoSuchFieldException ex)
            {
                published = ""; // Aeron names its defaults inconsistently, and does not publish all of them.
            }
            catch (final IllegalAccessException ex)
            {
                throw new IllegalStateException(ex);
            }
        }

        return published;
    }
}
