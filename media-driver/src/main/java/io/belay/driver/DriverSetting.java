package io.belay.driver;

import java.util.Objects;

import io.belay.support.api.PublicApi;

/**
 * One configured value together with its source, so that an operator can see which source took precedence. Immutable.
 *
 * @param key    the name of the setting, for example {@code aeron.mtu.length}.
 * @param value  the value as text.
 * @param origin a description of the source, for example {@code profile dev} or {@code file prod.properties}.
 */
@PublicApi
public record DriverSetting(String key, String value, String origin)
{
    public DriverSetting
    {
        Objects.requireNonNull(key, "key");
        Objects.requireNonNull(value, "value");
        Objects.requireNonNull(origin, "origin");
    }

    @Override
    public String toString()
    {
        return key + '=' + value + " (" + origin + ')';
    }
}
