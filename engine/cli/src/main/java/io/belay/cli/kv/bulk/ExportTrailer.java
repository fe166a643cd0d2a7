package io.belay.cli.kv.bulk;

import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.belay.clock.Hlc;

/**
 * The end marker of an export, which states the number of keys and their checksum. The checksum depends only on the decoded rows,
 * and not on their order, so it is still correct after a spreadsheet has sorted and saved the file.
 */
final class ExportTrailer
{
    /** The CSV column or JSON member that identifies a file as an export, and that holds the markers. */
    static final String FIELD = "belay_export";
    /** The marker on the first line of a JSON export. */
    static final String BEGIN = "begin";
    /** The marker of a CSV row whose value continues in the next row. */
    static final String CONTINUED = "continued";

    private static final Pattern END = Pattern.compile("end at=\\S+ keys=([0-9]{1,18}) checksum=([0-9a-f]{16})");

    private long count;
    private long checksum;
    private long statedCount;
    private long statedChecksum;
    private boolean hasEnd;

    void add(final byte[] key, final byte[] value, final long expiry)
    {
        count++;
        checksum += RowHash.of(key, value, expiry);
    }

    long count()
    {
        return count;
    }

    String format(final long timestamp)
    {
        return "end at=" + Hlc.toString(timestamp) + " keys=" + count + " checksum=" + HexFormat.of().toHexDigits(checksum);
    }

    /** Reads an end marker. Exports that were concatenated have several. */
    void parse(final String marker)
    {
        final Matcher matcher = END.matcher(marker);
        if (!matcher.matches())
        {
            throw new IllegalArgumentException(BadInputException.excerpt(marker) + " is not valid in " + FIELD +
                ": restore the line from the original export, or export again");
        }

        hasEnd = true;
        statedCount += Long.parseLong(matcher.group(1));
        statedChecksum += HexFormat.fromHexDigitsToLong(matcher.group(2));
    }

    boolean hasEnd()
    {
        return hasEnd;
    }

    /** Describes how the rows differ from those that were exported, or returns null if they do not. */
    String difference()
    {
        return count != statedCount ? "the export had " + statedCount + " keys, but the file has " + count :
            checksum != statedChecksum ? "keys, values or expiries have changed since the export" : null;
    }
}
