package io.belay.node;

import io.belay.driver.DriverSetting;
import io.belay.node.config.UnknownKeys;

import java.util.Map;
import java.util.Properties;

/** Converts between {@link Settings} and the values that were given, without any defaults. */
final class GivenSettings
{
    private static final String UNUSED_KEY = "";

    private GivenSettings()
    {
    }

    /** Returns a sorted, modifiable copy of the values. */
    static Map<String, DriverSetting> of(final Settings settings)
    {
        final Map<String, DriverSetting> given = settings.with(UNUSED_KEY, "", "").inEffect(); // A copy has read no defaults.
        given.remove(UNUSED_KEY);

        return given;
    }

    /** The keys of markets lose the name of their file: there may be thousands, and each origin costs a copy. */
    static Settings toSettings(final Map<String, DriverSetting> given)
    {
        final Properties ofMarkets = new Properties();
        given.values().stream().filter((each) -> each.key().startsWith("belay.market.") && !isOverride(each))
            .forEach((each) -> ofMarkets.setProperty(each.key(), each.value()));
        Settings settings = Settings.of(ofMarkets);
        for (final DriverSetting each : given.values())
        {
            settings = ofMarkets.containsKey(each.key()) ? settings : settings.with(each.key(), each.value(), each.origin());
        }

        return settings;
    }

    /** Returns the value of a key, or null. */
    static String valueOf(final Map<String, DriverSetting> settings, final String key)
    {
        return settings.containsKey(key) ? settings.get(key).value() : null;
    }

    /** Returns whether a value comes from the command line or the environment of one process. */
    static boolean isOverride(final DriverSetting setting)
    {
        return "-D".equals(setting.origin()) || UnknownKeys.isFromEnvironment(setting);
    }
}
