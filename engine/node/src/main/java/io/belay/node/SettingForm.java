package io.belay.node;

import io.belay.node.config.Durations;
import io.belay.support.api.PublicApi;
import org.agrona.SystemUtil;

/**
 * The type, range and default of a setting, as recorded when the setting was read. See {@link Settings#forms()}. Immutable.
 *
 * @param kind     the type of the value.
 * @param range    a description of the valid values; empty if any value is valid.
 * @param fallback the default value; empty if the setting is optional and has no default; null if the setting is required.
 */
@PublicApi
public record SettingForm(Kind kind, String range, String fallback)
{
    /** The type of a setting's value. */
    public enum Kind
    {
        TEXT("a string"),
        PATH("a path"),
        SIZE("a size in bytes, optionally with k, m or g"),
        DURATION("a duration in ns, us, ms, s, m, h or d"),
        COUNT("a whole number"),
        CHOICE("one of");

        private final String description;

        Kind(final String description)
        {
            this.description = description;
        }

        String text(final long value)
        {
            return SIZE == this ? SystemUtil.formatSize(value) : DURATION == this ? Durations.text(value) : Long.toString(value);
        }
    }

    /**
     * Describes the valid values for an operator.
     *
     * @return the type, its units and the range.
     */
    public String inWords()
    {
        return range.isEmpty() ? kind.description : kind.description + ": " + range;
    }
}
