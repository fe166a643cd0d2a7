package io.belay.journal.tools.read;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A time entered by a user: a date and time separated by {@code T} or a space, a date alone, or a relative time such as
 * {@code -1h}.
 *
 * @param firstMs the first Unix millisecond that the text denotes.
 * @param lastMs  the last Unix millisecond that the text denotes. A date covers its whole day.
 */
record TimeArgument(long firstMs, long lastMs)
{
    private static final Pattern RELATIVE = Pattern.compile("-(\\d{1,9})(ms|s|m|h|d)");
    private static final Pattern DATE = Pattern.compile(
        "(\\d{4}-\\d\\d-\\d\\d)(?:[Tt ]+(\\d\\d:\\d\\d(?::\\d\\d(?:[.,]\\d{1,9})?)?))? *([A-Za-z+-][\\w:+/-]*)?");

    /**
     * Parses a time.
     *
     * @param text the text to parse.
     * @param now  the reference for a relative time.
     * @return the time, or null if the text is not in a time format.
     * @throws DateTimeException if the format is right but the date, time or zone is invalid.
     */
    static TimeArgument parse(final String text, final Instant now)
    {
        final Matcher relative = RELATIVE.matcher(text);
        if (relative.matches())
        {
            final long ms = now.minus(Duration.of(Long.parseLong(relative.group(1)), unit(relative.group(2)))).toEpochMilli();

            return new TimeArgument(ms, ms);
        }

        final Matcher date = DATE.matcher(text);
        if (!date.matches())
        {
            return null;
        }

        final LocalDate day = LocalDate.parse(date.group(1));
        final ZoneId zone = null == date.group(3) ? ZoneOffset.UTC : ZoneId.of(
            1 == date.group(3).length() ? date.group(3).toUpperCase(Locale.ROOT) : date.group(3));
        final boolean isDay = null == date.group(2);
        final ZonedDateTime first = isDay ? day.atStartOfDay(zone) :
            day.atTime(LocalTime.parse(date.group(2).replace(',', '.'))).atZone(zone);
        final long firstMs = first.toInstant().toEpochMilli();

        return new TimeArgument(
            firstMs, isDay ? day.plusDays(1).atStartOfDay(zone).toInstant().toEpochMilli() - 1 : firstMs);
    }

    private static ChronoUnit unit(final String letters)
    {
        return switch (letters)
        {
            case "ms" -> ChronoUnit.MILLIS;
            case "s" -> ChronoUnit.SECONDS;
            case "m" -> ChronoUnit.MINUTES;
            case "h" -> ChronoUnit.HOURS;
            default -> ChronoUnit.DAYS;
        };
    }

    /**
     * Explains how a relative time, or a time without a zone, was interpreted, for users who expect local time.
     *
     * @param text the text that the user entered.
     * @param ms   the Unix time in milliseconds to which it was resolved.
     * @param localZone the user's time zone.
     * @return the explanation, or null if the text is unambiguous.
     */
    static String explain(final String text, final long ms, final ZoneId localZone)
    {
        final boolean isRelative = RELATIVE.matcher(text).matches();
        final Matcher date = DATE.matcher(text);
        if (!isRelative && !(date.matches() && null == date.group(3)))
        {
            return null;
        }

        final Instant resolved = Instant.ofEpochMilli(ms);
        final OffsetDateTime local = resolved.atZone(localZone).toOffsetDateTime();
        final String explain = "'" + text + "' means " + resolved;
        if (ZoneOffset.UTC.equals(local.getOffset()))
        {
            return explain;
        }

        return explain + ", local time " + local + (isRelative ? "" : "; to specify local time, write '" + text +
            resolved.atZone(ZoneOffset.UTC).toLocalDateTime().atZone(localZone).getOffset() + "'");
    }
}
