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
import io.belay.support.text.Spelling;
import io.belay.transport.PropertyLoan;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.AtomicBuffer;
import org.agrona.nio.TransportPoller;

/**
 * The configuration keys that this version of Aeron knows, with the defaults that it publishes. Taken from Aeron's own
 * constants, so that the list cannot fall behind.
 */
public final class AeronKeys
{
    /** Aeron reads these when the class that holds them is first used: all drivers of a process have the same. */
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

    private static final Set<String> OF_AGRONA = Set.of(
        DirectBuffer.DISABLE_BOUNDS_CHECKS_PROP_NAME,
        "agrona.disable.array.printout",
        AtomicBuffer.STRICT_ALIGNMENT_CHECKS_PROP_NAME,
        "org.agrona.hints.disable.onSpinWait",
        TransportPoller.ITERATION_THRESHOLD_PROP_NAME);
    private static final String NAME_SUFFIX = "_PROP_NAME";
    /** These belong to parts of Aeron that do not run in the driver, and are none of its business. */
    private static final List<String> FOREIGN_PREFIXES = List.of(
        "aeron.archive.", "aeron.cluster.", "aeron.event.", "aeron.sample.");

    /** What is there once Aeron's classes are. */
    private static final class Table
    {
        private static final SortedMap<String, String> DEFAULT_BY_KEY = new TreeMap<>();
        private static final Map<String, String> ONCE = new HashMap<>();

        static
        {
            collectAll();
            READ_ONCE.forEach((key) -> ONCE.put(key, System.getProperty(key, defaultOf(key))));
        }
    }

    private AeronKeys()
    {
    }

    /**
     * Lets Aeron read what it reads only once in a process. To be called before anything else here.
     *
     * @param settings to show it, when it has not read them yet.
     */
    public static void readWith(final Map<String, String> settings)
    {
        PropertyLoan.whileLent(settings, () -> Table.DEFAULT_BY_KEY);
    }

    /**
     * @return every key of Aeron in alphabetical order.
     */
    public static Collection<String> all()
    {
        return Collections.unmodifiableSet(Table.DEFAULT_BY_KEY.keySet());
    }

    /** The published default of a key; empty when Aeron publishes none. */
    public static String defaultOf(final String key)
    {
        return Table.DEFAULT_BY_KEY.getOrDefault(key, "");
    }

    /** Whether Aeron has read another value of a key already, and will not read it again. */
    static boolean isTooLate(final String key, final String value)
    {
        return READ_ONCE.contains(key) && !value.equals(Table.ONCE.get(key));
    }

    /**
     * @param key to look for.
     * @return whether it is Agrona's, or one that Aeron would look at, in its driver or elsewhere.
     */
    public static boolean isKnown(final String key)
    {
        return Table.DEFAULT_BY_KEY.containsKey(key) || OF_AGRONA.contains(key) ||
            FOREIGN_PREFIXES.stream().anyMatch(key::startsWith);
    }

    /**
     * @param key that is not known.
     * @return the known one that is written most like it, or null when none is.
     */
    public static String nearest(final String key)
    {
        final String nearest = Spelling.nearest(key, Table.DEFAULT_BY_KEY.keySet());

        return null == nearest ? Spelling.nearest(key, OF_AGRONA) : nearest;
    }

    @SuppressWarnings("deprecation") // Aeron still reads the key of a flow control that it advises against.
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
                published = ""; // Aeron does not name all its defaults alike, and some it does not publish.
            }
            catch (final IllegalAccessException ex)
            {
                throw new IllegalStateException(ex);
            }
        }

        return published;
    }
}
