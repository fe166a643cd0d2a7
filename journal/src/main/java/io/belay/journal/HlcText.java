package io.belay.journal;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

import io.belay.support.api.Internal;

/**
 * Formats and parses hybrid logical timestamps: Unix milliseconds in the high 48 bits, and a logical counter in the low 16.
 */
@Internal
public final class HlcText
{
    /** The number of low bits that count events within a millisecond. */
    public static final int LOGICAL_BITS = 16;
    /** The mask that selects the logical counter. */
    public static final long LOGICAL_MASK = (1L << LOGICAL_BITS) - 1;

    private static final DateTimeFormatter FORMAT =
        DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSS'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    private HlcText()
    {
    }

    public static String instant(final long hlc)
    {
        return FORMAT.format(Instant.ofEpochMilli(hlc >>> LOGICAL_BITS));
    }

    /**
     * Parses a timestamp.
     *
     * @param text a 64-bit number, in decimal or in hexadecimal with the prefix {@code 0x}, or {@code MILLISECONDS.COUNTER}.
     * @return the timestamp.
     * @throws NumberFormatException if the text is malformed or out of range.
     */
    public static long parse(final String text)
    {
        final int dot = text.indexOf('.');
        if (dot >= 0)
        {
            final long epochMs = Long.parseLong(text, 0, dot, 10);
            final int logical = Integer.parseInt(text, dot + 1, text.length(), 10);
            if (epochMs < 0 || epochMs > (-1L >>> LOGICAL_BITS) || logical < 0 || logical > LOGICAL_MASK)
            {
                throw new NumberFormatException("out of range");
            }

            return (epochMs << LOGICAL_BITS) | logical;
        }

        return text.startsWith("0x") ? Long.parseUnsignedLong(text, 2, text.length(), 16) :
            Long.parseUnsignedLong(text);
    }
}
