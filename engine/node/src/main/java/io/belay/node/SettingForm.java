package io.belay.node;

import io.belay.node.config.Durations;
import org.agrona.SystemUtil;

/**
 * How a key is read, as the code that reads it has said.
 *
 * @param kind     of its values.
 * @param range    of them in words; empty for any.
 * @param fallback when it is not set; empty for nothing, null when it must be set.
 */
public record SettingForm(Kind kind, String range, String fallback)
{
    /** What a value is. */
    public enum Kind
    {
        TEXT("a text"),
        PATH("a path"),
        SIZE("bytes, also with k, m or g"),
        DURATION("a time in ns, us, ms, s, m, h or d"),
        COUNT("a whole number"),
        CHOICE("one of");

        private final String words;

        Kind(final String words)
        {
            this.words = words;
        }

        String text(final long value)
        {
            return SIZE == this ? SystemUtil.formatSize(value) : DURATION == this ? Durations.text(value) : Long.toString(value);
        }
    }

    /**
     * @return unit and range, for people.
     */
    public String inWords()
    {
        return range.isEmpty() ? kind.words : kind.words + ": " + range;
    }
}
