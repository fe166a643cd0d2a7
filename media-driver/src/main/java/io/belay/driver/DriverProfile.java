package io.belay.driver;

import java.util.Locale;
import java.util.Properties;

import io.belay.support.api.PublicApi;

/** A bundled set of driver settings for one kind of machine. Any explicit setting overrides the profile. */
@PublicApi
public enum DriverProfile
{
    /** One shared thread that yields and then parks when idle. The default with four CPUs or more. */
    DEV,
    /**
     * The low-CPU profile, for machines with few cores or a CPU quota. Like {@link #DEV}, but the thread blocks until it is
     * woken. The default with fewer than four CPUs.
     */
    FRUGAL,
    /** For machines with spare cores: the sender and the receiver each busy-spin on a dedicated thread. */
    LOW_LATENCY,
    /** For bulk transfer: three threads that yield when idle, and large term buffers. */
    THROUGHPUT;

    /** One core each for the driver, the owner, the journal and a client. With fewer, polling threads starve each other. */
    private static final int POLLING_CORES = 4;

    /** Returns the default profile for the number of CPUs that are available to this JVM. */
    public static DriverProfile ofMachine()
    {
        return of(Runtime.getRuntime().availableProcessors());
    }

    /**
     * Returns the default profile for a machine of a given size.
     *
     * @param cores the number of available CPUs.
     * @return {@link #FRUGAL} for fewer than four, otherwise {@link #DEV}.
     */
    public static DriverProfile of(final int cores)
    {
        return cores < POLLING_CORES ? FRUGAL : DEV;
    }

    /** Returns the name used on the command line and for the bundled file: lower case with hyphens, as in {@code low-latency}. */
    public String profileName()
    {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns the settings of the bundled file. Those of {@link #FRUGAL} are applied on top of {@link #DEV}. */
    Properties properties()
    {
        final Properties own = PropertiesSource.resource(profileName() + ".properties");
        if (FRUGAL != this)
        {
            return own;
        }

        final Properties all = new Properties();
        all.putAll(DEV.properties());
        all.putAll(own);

        return all;
    }

    /**
     * Returns whether the profile's socket buffer sizes are reduced, with a warning, if they exceed the kernel's limits. With the
     * other profiles the driver refuses to start in that case.
     */
    public boolean isLenient()
    {
        return this == DEV || this == FRUGAL;
    }

    /**
     * Looks up a profile by name.
     *
     * @param profileName the name, in any case, with hyphens or underscores.
     * @return the profile.
     * @throws IllegalArgumentException if there is no such profile; the message lists the valid names.
     */
    public static DriverProfile of(final String profileName)
    {
        for (final DriverProfile profile : values())
        {
            if (profile.name().equalsIgnoreCase(profileName.replace('-', '_'))) // The same rule as for a node's settings.
            {
                return profile;
            }
        }

        throw new IllegalArgumentException(
            "there is no profile '" + profileName + "': choose dev, frugal, low-latency or throughput");
    }

    @Override
    public String toString()
    {
        return profileName();
    }
}
