package io.belay.driver;

import java.util.Locale;
import java.util.Properties;

/** A bundled set of driver settings for one kind of machine. Anything that a user sets wins over it. */
public enum DriverProfile
{
    /** One thread that yields, then parks. */
    DEV,
    /** Few cores, or processor time that is capped: as {@link #DEV}, with a thread that blocks until it is woken. */
    FRUGAL,
    /** Cores to spare: sender and receiver spin. */
    LOW_LATENCY,
    /** Bulk transfer: three threads that yield, long terms. */
    THROUGHPUT;

    /** Driver, owner, journal and client can each have one: with fewer, what polls keeps the others from running. */
    private static final int POLLING_CORES = 4;

    /** The one that serves best on this machine, for those who have not chosen. */
    public static DriverProfile ofMachine()
    {
        return of(Runtime.getRuntime().availableProcessors());
    }

    /** The same for a machine with so many cores. */
    public static DriverProfile of(final int cores)
    {
        return cores < POLLING_CORES ? FRUGAL : DEV;
    }

    /** The name on the command line and of the bundled file: lower case with hyphens. */
    public String profileName()
    {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** The bundled settings, as the file has them. */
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

    /** Whether its settings give way, with a warning, to what the machine allows; the others refuse to start. */
    public boolean isLenient()
    {
        return this == DEV || this == FRUGAL;
    }

    /**
     * Find a profile by its name on the command line.
     *
     * @throws IllegalArgumentException if there is none, with the names there are.
     */
    public static DriverProfile of(final String profileName)
    {
        for (final DriverProfile profile : values())
        {
            if (profile.name().equalsIgnoreCase(profileName.replace('-', '_'))) // As nodes read it.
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
