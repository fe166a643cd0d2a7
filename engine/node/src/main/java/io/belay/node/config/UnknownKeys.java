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
 * What was set and nobody has asked for.
 */
public final class UnknownKeys
{
    public static final String ENVIRONMENT_ORIGIN = "environment variable ";
    /** Of those who install it. */
    private static final Set<String> EXEMPT = Set.of("BELAY_HOME");

    private final Set<String> known;
    private final Collection<DriverSetting> settings;
    private final Collection<DriverSetting> aeron;

    /**
     * @param known    keys that were asked for.
     * @param settings that were given, but for Aeron's.
     * @param aeron    those of Aeron that were given.
     */
    public UnknownKeys(
        final Set<String> known, final Collection<DriverSetting> settings, final Collection<DriverSetting> aeron)
    {
        this.known = known;
        this.settings = settings;
        this.aeron = aeron;
    }

    /**
     * @return a sentence for each that is let pass and does nothing.
     * @throws ConfigException naming a key and the nearest known one.
     */
    public List<String> refuse()
    {
        final List<String> sentences = new ArrayList<>();
        for (final DriverSetting setting : settings)
        {
            if (AeronKeys.isKnown(setting.key()))
            {
                sentences.add(setting + " changes nothing in a node: it is for java itself, as JAVA_OPTS=-D" +
                    setting.key() + "=" + setting.value());
            }
            else if (!known.contains(setting.key()) && !isOfEnvironment(setting))
            {
                throw refusal(setting, nearest(setting.key()));
            }
        }

        for (final DriverSetting setting : aeron)
        {
            final String nearest = AeronKeys.isKnown(setting.key()) ? setting.key() : AeronKeys.nearest(setting.key());
            if (!setting.key().equals(nearest))
            {
                sentences.add(checkAeron(setting, nearest));
            }
        }

        return sentences;
    }

    /** A key of a newer Aeron, or of its driver in C, may stand in a file that is shared with it. */
    private static String checkAeron(final DriverSetting setting, final String nearest)
    {
        if (Spelling.isTypo(setting.key(), nearest) && !isOfEnvironment(setting))
        {
            throw refusal(setting, nearest);
        }

        return setting + " is not a key of this Aeron and changes nothing" + suggestion(nearest);
    }

    /**
     * @return a sentence for each environment variable that looks like a key and is none.
     */
    public List<String> environment()
    {
        return settings.stream()
            .filter((setting) -> isOfEnvironment(setting) && !known.contains(setting.key()))
            .map((setting) -> setting.origin().substring(ENVIRONMENT_ORIGIN.length()))
            .filter((name) -> !EXEMPT.contains(name))
            .map(this::environment)
            .toList();
    }

    private String environment(final String name)
    {
        final String nearest = Spelling.nearest(name, known);

        return "environment variable " + name + " is none of this program's and is ignored" + (null == nearest ? "" :
            "; did you mean " + nearest.toUpperCase(Locale.ROOT).replace('.', '_') + ", for '" + nearest + "'?");
    }

    /**
     * @param key that is not set.
     * @return what was set in its place, as the end of a sentence; empty when nothing looks like it.
     */
    public String misspelled(final String key)
    {
        return Stream.concat(settings.stream(), aeron.stream())
            .filter((setting) -> !known.contains(setting.key()) && Spelling.isTypo(key, setting.key()))
            .findFirst()
            .map((setting) -> ". Was it meant by '" + setting.key() + "' (" + setting.origin() + ")?")
            .orElse("");
    }

    private String nearest(final String key)
    {
        final String nearest = Spelling.nearest(key, known);

        return null == nearest ? AeronKeys.nearest(key) : nearest;
    }

    public static boolean isOfEnvironment(final DriverSetting setting)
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
