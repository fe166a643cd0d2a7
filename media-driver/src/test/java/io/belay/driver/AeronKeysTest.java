package io.belay.driver;

import io.aeron.driver.ext.CubicCongestionControlConfiguration;
import io.aeron.driver.ext.DebugChannelEndpointConfiguration;
import org.junit.jupiter.api.Test;

import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.jar.JarFile;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Aeron reads some settings only once, so these tests load its classes again. */
class AeronKeysTest
{
    /** Returns the values that Aeron has taken from the settings that it reads only once. */
    public static final class Effect implements Callable<String>
    {
        @Override
        public String call()
        {
            final DriverConfig config = DriverConfig.of(DriverProfile.DEV)
                .with(DebugChannelEndpointConfiguration.RECEIVE_DATA_LOSS_RATE_PROP_NAME, "1.0", "file a")
                .with(CubicCongestionControlConfiguration.INITIAL_RTT_NS_PROP_NAME, "7ms", "file a");
            final boolean isDropped = BelayDriver.preflight(config, Machines.ample()).findings().isEmpty() &&
                DebugChannelEndpointConfiguration.receiveDataLossGeneratorSupplier().shouldDropFrame(null, null, 0);
            final DriverConfig next = config.with(CubicCongestionControlConfiguration.INITIAL_RTT_NS_PROP_NAME, "8ms", "-D");

            return isDropped + " " + CubicCongestionControlConfiguration.INITIAL_RTT_NS + " " +
                BelayDriver.preflight(next, Machines.ample()).findings().get(0).what();
        }
    }

    private static URLClassLoader fresh() throws IOException
    {
        final List<URL> urls = new ArrayList<>();
        for (final String path : System.getProperty("java.class.path").split(File.pathSeparator, -1))
        {
            urls.add(Path.of(path).toUri().toURL());
        }

        return new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    @Test
    void shouldApplyPerProcessSettingsOfFirstDriverAndWarnSecondDriver() throws Exception
    {
        try (URLClassLoader fresh = fresh())
        {
            final Callable<?> effect =
                (Callable<?>)fresh.loadClass(Effect.class.getName()).getConstructor().newInstance();

            assertEquals("true 7000000 aeron.CubicCongestionControl.initialRtt=8ms (-D) has no effect: Aeron reads this key " +
                "once per process, and has already read it", effect.call());
        }
    }

    @Test
    void shouldListAllPropertiesThatAeronReadsAtClassInitialization() throws Exception
    {
        final Set<String> read = new ConcurrentSkipListSet<>();
        final Properties before = System.getProperties();
        System.setProperties(new Properties(before)
        {
            private static final long serialVersionUID = 1L;

            @Override
            public String getProperty(final String key)
            {
                read.add(key);

                return super.getProperty(key);
            }
        });
        try (URLClassLoader fresh = fresh())
        {
            for (final String name : classesOfClientAndDriver())
            {
                Class.forName(name, true, fresh);
            }
        }
        finally
        {
            System.setProperties(before);
        }

        read.removeIf((key) -> !key.startsWith("aeron."));
        assertEquals(new TreeSet<>(AeronKeys.READ_ONCE), read);
    }

    private static List<String> classesOfClientAndDriver() throws IOException
    {
        final Set<String> names = new TreeSet<>();
        for (final Class<?> type : List.of(io.aeron.Aeron.class, io.aeron.driver.MediaDriver.class))
        {
            try (JarFile jar = new JarFile(type.getProtectionDomain().getCodeSource().getLocation().getPath()))
            {
                jar.stream().map((entry) -> entry.getName())
                    .filter((name) -> name.matches("io/aeron/([A-Z]|driver/|logbuffer/|status/|exceptions/).*\\.class"))
                    .forEach((name) -> names.add(name.replace('/', '.').replace(".class", "")));
            }
        }

        assertTrue(names.size() > 100, () -> names.size() + " classes");

        return List.copyOf(names);
    }
}
