package io.belay.driver;

import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;

import io.aeron.CommonContext;
import io.belay.support.text.PlainText;

/**
 * What a driver is launched with: a profile, what was laid over it, and a directory. Immutable; each {@code with…}
 * gives a new one in which the later value wins.
 * <p>
 * The command lays over the profile first the files in their order, then the system properties ({@code -D}), then its
 * own options. Aeron's own launcher lets files win over {@code -D}; here what is nearest to the hand wins.
 */
public final class DriverConfig
{
    private static final String DIRECTORY_KEY = CommonContext.AERON_DIR_PROP_NAME;

    private final DriverProfile profile;
    private final SortedMap<String, DriverSetting> settings;
    private final boolean forced;

    private DriverConfig(
        final DriverProfile profile, final SortedMap<String, DriverSetting> settings, final boolean forced)
    {
        this.profile = profile;
        this.settings = settings;
        this.forced = forced;
    }

    /** The profile's settings alone, in Aeron's default directory of this user. */
    public static DriverConfig of(final DriverProfile profile)
    {
        Objects.requireNonNull(profile, "profile");

        return new DriverConfig(profile, new TreeMap<>(), false)
            .withAll(profile.properties(), "profile " + profile.profileName());
    }

    /** The profile that suits this machine, in a directory with a random name: for a driver embedded in one process. */
    public static DriverConfig embedded()
    {
        return of(DriverProfile.ofMachine()).withDirectory(CommonContext.generateRandomDirName());
    }

    /** An empty value stands for Aeron's default. */
    public DriverConfig with(final String key, final String value, final String origin)
    {
        final SortedMap<String, DriverSetting> next = new TreeMap<>(settings);
        final String text = PlainText.of(value);
        if (text.isEmpty())
        {
            next.remove(key);
        }
        else
        {
            next.put(key, new DriverSetting(key, text.matches("(?i)true|false") ? text.toLowerCase(Locale.ROOT) : text, origin));
        }

        return new DriverConfig(profile, next, forced);
    }

    /**
     * Lay a properties file over what is here. A node's keys may stand in it too: those of links and scheduling count here.
     *
     * @param name a path, or the name of a bundled file ({@code low-latency.properties}, or one of Aeron's own).
     * @throws DriverRefusedException if it cannot be read.
     */
    public DriverConfig withFile(final String name)
    {
        final Properties properties = PropertiesSource.named(name);
        properties.keySet().removeIf((key) -> ((String)key).startsWith("belay.") && !isBelayKey((String)key));

        return withAll(properties, "file " + name);
    }

    /** Lay those of the given system properties over what is here that are Aeron's, or of links or scheduling. */
    public DriverConfig withSystemProperties(final Properties system)
    {
        final Properties aeron = new Properties();
        for (final String key : system.stringPropertyNames())
        {
            if (key.startsWith("aeron.") || isBelayKey(key))
            {
                aeron.setProperty(key, system.getProperty(key));
            }
        }

        return withAll(aeron, "-D");
    }

    public DriverConfig withDirectory(final String directory)
    {
        return with(DIRECTORY_KEY, directory, "--dir");
    }

    /** With these links in place of what was said of them before. */
    public DriverConfig withLink(final LinkConfig link)
    {
        final Properties values = new Properties();
        values.putAll(link.values());

        return withAll(values, "the program");
    }

    /**
     * How its datagrams are protected.
     *
     * @throws DriverRefusedException if a key of that is wrong: a misspelled one must not leave them plain.
     */
    public LinkConfig link()
    {
        for (final DriverSetting setting : settings.values())
        {
            if (LinkConfig.isMeantBy(setting.key()) && !LinkConfig.KEYS.contains(setting.key()))
            {
                throw new DriverRefusedException("unknown key '" + setting.key() + "' (" + setting.origin() + "); those of " +
                    "links are " + String.join(", ", LinkConfig.KEYS));
            }
        }

        try
        {
            return LinkConfig.from((key) -> settings.containsKey(key) ? settings.get(key).value() : "");
        }
        catch (final IllegalArgumentException ex)
        {
            throw new DriverRefusedException(ex.getMessage(), ex);
        }
    }

    /** Start although the checks advise against it. Never takes a directory from a live driver. */
    public DriverConfig withForce(final boolean force)
    {
        return new DriverConfig(profile, settings, force);
    }

    public DriverProfile profile()
    {
        return profile;
    }

    public boolean isForced()
    {
        return forced;
    }

    /**
     * The directory that the driver and its clients meet in; an absolute path is not required.
     *
     * @throws DriverRefusedException if the text holds what only a shell replaces.
     */
    public String directory()
    {
        final DriverSetting setting = settings.get(DIRECTORY_KEY);
        if (setting == null)
        {
            return CommonContext.AERON_DIR_PROP_DEFAULT;
        }

        try
        {
            return PlainText.path(setting.value()).toString();
        }
        catch (final IllegalArgumentException ex)
        {
            throw new DriverRefusedException(setting + " " + ex.getMessage(), ex);
        }
    }

    /** What is set, by anyone, in the order of keys. */
    public List<DriverSetting> settings()
    {
        return List.copyOf(settings.values());
    }

    /** The setting of a key, or null when nobody set it and Aeron's default holds. */
    public DriverSetting setting(final String key)
    {
        return settings.get(key);
    }

    /** Those keys that are neither this Aeron's nor Agrona's: it would ignore them silently. */
    public List<String> unknownKeys()
    {
        AeronKeys.readWith(loan());

        return settings.keySet().stream().filter((key) -> !AeronKeys.isKnown(key) && !isBelayKey(key)).toList();
    }

    /** What Aeron is to see as properties while it starts; the directory is handed over by itself. */
    Map<String, String> loan()
    {
        final Map<String, String> loan = new TreeMap<>();
        for (final DriverSetting setting : settings.values())
        {
            if (!setting.key().equals(DIRECTORY_KEY) && !isBelayKey(setting.key()))
            {
                loan.put(setting.key(), setting.value());
            }
        }

        return Collections.unmodifiableMap(loan);
    }

    private static boolean isBelayKey(final String key)
    {
        return LinkConfig.isMeantBy(key) || DriverScheduling.isMeantBy(key);
    }

    DriverConfig withAll(final Properties properties, final String origin)
    {
        DriverConfig config = this;
        for (final String key : properties.stringPropertyNames())
        {
            config = config.with(key, properties.getProperty(key), origin);
        }

        return config;
    }
}
