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
import io.belay.support.api.PublicApi;
import io.belay.support.text.InputText;

/**
 * The configuration of a media driver: a profile, the settings that override it, and a directory. Immutable and thread-safe. Each
 * {@code with} method returns a new configuration, in which the value that was set last takes precedence.
 * <pre>{@code
 * DriverConfig config = DriverConfig.of(DriverProfile.LOW_LATENCY)
 *     .withDirectory("/dev/shm/belay")
 *     .with("aeron.mtu.length", "8192", "my application")
 *     .withLink(LinkConfig.of(Path.of("/etc/belay/secret")));
 * }</pre>
 * <p>
 * {@code belay driver} applies the profile, then the files in order, then system properties ({@code -D}), then its own options.
 * This differs from Aeron's own launcher, in which files override system properties.
 */
@PublicApi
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

    /**
     * Creates a configuration with only the settings of a profile, in the current user's default Aeron directory.
     *
     * @param profile the profile to start from.
     * @return the configuration.
     */
    public static DriverConfig of(final DriverProfile profile)
    {
        Objects.requireNonNull(profile, "profile");

        return new DriverConfig(profile, new TreeMap<>(), false)
            .withAll(profile.properties(), "profile " + profile.profileName());
    }

    /**
     * Creates a configuration for a driver that is embedded in one process.
     *
     * @return a configuration with {@link DriverProfile#ofMachine()} and a directory with a random name.
     */
    public static DriverConfig embedded()
    {
        return of(DriverProfile.ofMachine()).withDirectory(CommonContext.generateRandomDirName());
    }

    /**
     * Sets one key.
     *
     * @param key    an {@code aeron.*} key, or one of Belay's keys for encryption, offload or scheduling.
     * @param value  the value; an empty string restores Aeron's default.
     * @param origin where the value came from, as shown in messages and listings.
     * @return a copy with the setting.
     */
    public DriverConfig with(final String key, final String value, final String origin)
    {
        final SortedMap<String, DriverSetting> next = new TreeMap<>(settings);
        final String text = LinkConfig.canonicalValue(key, InputText.of(value));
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
     * Applies a properties file. The file may be shared with a node: of the {@code belay.*} keys, only those for encryption,
     * offload and scheduling are used.
     *
     * @param name a path, or the name of a bundled file, such as {@code low-latency.properties} or one of Aeron's own.
     * @return a copy with the file's settings.
     * @throws DriverRefusedException if the file cannot be read or parsed.
     */
    public DriverConfig withFile(final String name)
    {
        final Properties properties = PropertiesSource.named(name);
        properties.keySet().removeIf((key) -> ((String)key).startsWith("belay.") && !isBelayKey((String)key));

        return withAll(properties, "file " + name);
    }

    /**
     * Applies the {@code aeron.*} keys, and Belay's keys for encryption, offload and scheduling, from system properties.
     *
     * @param system usually {@link System#getProperties()}; other keys in it are ignored.
     * @return a copy with those settings.
     */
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

    /**
     * Sets the driver's directory, {@code aeron.dir}. The driver deletes and recreates it at launch.
     *
     * @param directory a path, preferably on a memory file system such as {@code /dev/shm}.
     * @return a copy with the directory.
     */
    public DriverConfig withDirectory(final String directory)
    {
        return with(DIRECTORY_KEY, directory, "--dir");
    }

    /**
     * Replaces all encryption settings.
     *
     * @param link the new settings.
     * @return a copy with those settings.
     */
    public DriverConfig withLink(final LinkConfig link)
    {
        final Properties values = new Properties();
        values.putAll(link.values());

        return withAll(values, "the program");
    }

    /**
     * Returns the encryption settings.
     *
     * @return the values of the {@code belay.link} keys; {@link LinkConfig#PLAIN} if none is set.
     * @throws DriverRefusedException if such a key or its value is invalid, so that a typo cannot silently disable encryption.
     */
    public LinkConfig link()
    {
        for (final DriverSetting setting : settings.values())
        {
            if (LinkConfig.isLinkKey(setting.key()) && !LinkConfig.KEYS.contains(setting.key()))
            {
                throw new DriverRefusedException("unknown key '" + setting.key() + "' (" + setting.origin() +
                    "); the encryption settings are " + String.join(", ", LinkConfig.KEYS));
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

    /**
     * Sets whether the driver starts even if preflight checks fail. The default is false. Even a forced launch never takes over
     * the directory of a running driver.
     *
     * @param force true to treat failed checks as warnings.
     * @return a copy with the flag.
     */
    public DriverConfig withForce(final boolean force)
    {
        return new DriverConfig(profile, settings, force);
    }

    /** Returns the profile that this configuration is based on. */
    public DriverProfile profile()
    {
        return profile;
    }

    /** Returns whether failed preflight checks are treated as warnings. */
    public boolean isForced()
    {
        return forced;
    }

    /**
     * Returns the directory that the driver shares with its clients.
     *
     * @return the configured path, which may be relative, or else Aeron's default directory.
     * @throws DriverRefusedException if the path is invalid, or contains syntax that only a shell would expand.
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
            return InputText.path(setting.value()).toString();
        }
        catch (final IllegalArgumentException ex)
        {
            throw new DriverRefusedException(setting + " " + ex.getMessage(), ex);
        }
    }

    /** Returns an immutable list of all settings, including those of the profile, sorted by key. */
    public List<DriverSetting> settings()
    {
        return List.copyOf(settings.values());
    }

    /**
     * Returns the setting of one key.
     *
     * @param key the key to look up.
     * @return the setting, or null if the key is not set and Aeron's default applies.
     */
    public DriverSetting setting(final String key)
    {
        return settings.get(key);
    }

    /** Returns the configured keys that neither Aeron, Agrona nor Belay's driver knows. Aeron would ignore them silently. */
    public List<String> unknownKeys()
    {
        AeronKeys.initialize(aeronProperties());

        return settings.keySet().stream().filter((key) -> !AeronKeys.isKnown(key) && !isBelayKey(key)).toList();
    }

    /** Returns the system properties that Aeron must see while it starts. The directory is passed separately. */
    Map<String, String> aeronProperties()
    {
        final Map<String, String> aeronProperties = new TreeMap<>();
        for (final DriverSetting setting : settings.values())
        {
            if (!setting.key().equals(DIRECTORY_KEY) && !isBelayKey(setting.key()))
            {
                aeronProperties.put(setting.key(), setting.value());
            }
        }

        return Collections.unmodifiableMap(aeronProperties);
    }

    private static boolean isBelayKey(final String key)
    {
        return LinkConfig.isLinkKey(key) || DriverScheduling.isSchedulingKey(key) || UdpOffload.KEY.equals(key);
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
