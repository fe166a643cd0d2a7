package io.belay.node.config;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

import io.belay.driver.AeronKeys;
import io.belay.driver.DriverSetting;
import io.belay.node.ConfigException;
import io.belay.support.text.Spelling;

/**
 * Finds settings that were given but never requested, and suggests corrections.
 */
public final class UnknownKeys
{
    public static final String ENVIRONMENT_ORIGIN = "environment variable ";
    /** Variables that belong to the installation and are not settings. */
    private static final Set<String> EXEMPT = Set.of("BELAY_HOME");

    private final Set<String> known;
    private final Collection<DriverSetting> settings;
    private final Collection<DriverSetting> aeron;

    /**
     * Creates a checker for the given settings.
     *
     * @param known    the keys that have been requested.
     * @param settings the given settings, excluding the {@code aeron.*} settings.
     * @param aeron    the given {@code aeron.*} settings.
     */
    public UnknownKeys(
        final Set<String> known, final Collection<DriverSetting> settings, final Collection<DriverSetting> aeron)
    {
        this.known = known;
        this.settings = settings;
        this.aeron = aeron;
    }

    /**
     * Rejects unknown keys.
     *
     * @return a warning for each key that is tolerated but has no effect.
     * @throws ConfigException if a key is unknown. The message suggests the most similar known key.
     */
    public List<String> refuse()
    {
        final List<String> warnings = new ArrayList<>();
        for (final DriverSetting setting : settings)
        {
            if (AeronKeys.isKnown(setting.key()))
            {
                warnings.add(setting + " has no effect in a node's configuration: pass it to the JVM, as JAVA_OPTS=-D" +
                    setting.key() + "=" + setting.value());
            }
            else if (!known.contains(setting.key()) && !isFromEnvironment(setting))
            {
                throw refusal(setting, nearest(setting.key()));
            }
        }

        for (final DriverSetting setting : aeron)
        {
            final String nearest = AeronKeys.isKnown(setting.key()) ? setting.key() : AeronKeys.nearest(setting.key());
            if (!setting.key().equals(nearest))
            {
                warnings.add(checkAeron(setting, nearest));
            }
        }

        return warnings;
    }

    /** Rejects only likely typos, because a shared file may contain keys for a newer Aeron or for its C media driver. */
    private static String checkAeron(final DriverSetting setting, final String nearest)
    {
        if (Spelling.isTypo(setting.key(), nearest) && !isFromEnvironment(setting))
        {
            throw refusal(setting, nearest);
        }

        return setting + " is not a setting of this Aeron version and has no effect" + suggestion(nearest);
    }

    /**
     * Returns a warning for each environment variable that looks like a setting but is unknown.
     */
    public List<String> environment()
    {
        return settings.stream()
            .filter((setting) -> isFromEnvironment(setting) && !known.contains(setting.key()))
            .map((setting) -> setting.origin().substring(ENVIRONMENT_ORIGIN.length()))
            .filter((name) -> !EXEMPT.contains(name))
            .map(this::environment)
            .toList();
    }

    private String environment(final String name)
    {
        final String nearest = Spelling.nearest(name, known);

        return "environment variable " + name + " is not a Belay setting and is ignored" + (null == nearest ? "" :
            "; did you mean " + nearest.toUpperCase(Locale.ROOT).replace('.', '_') + ", for '" + nearest + "'?");
    }

    /**
     * Looks for a setting that is probably a misspelling of a missing key.
     *
     * @param key the key that is not set.
     * @return a hint to append to the error message, or an empty string if no setting is similar.
     */
    public String misspelled(final String key)
    {
        return Stream.concat(settings.stream(), aeron.stream())
            .filter((setting) -> !known.contains(setting.key()) && Spelling.isTypo(key, setting.key()))
            .findFirst()
            .map((setting) -> ". Is '" + setting.key() + "' (" + setting.origin() + ") a misspelling of it?")
            .orElse("");
    }

    private String nearest(final String key)
    {
        final String nearest = Spelling.nearest(key, known);

        return null == nearest ? AeronKeys.nearest(key) : nearest;
    }

    public static boolean isFromEnvironment(final DriverSetting setting)
    {
        return setting.origin().startsWith(ENVIRONMENT_ORIGIN);
    }

    private static ConfigException refusal(final DriverSetting setting, final String nearest)
    {
        return new ConfigException(
            "unknown key '" + setting.key() + "' (" + setting.origin() + ")" + suggestion(nearest));
    }

    private static String suggestion(final String nearest)
    {
        return null == nearest ? "" : "; did you mean '" + nearest + "'?";
    }
}
