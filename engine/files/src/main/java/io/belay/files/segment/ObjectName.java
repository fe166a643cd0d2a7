package io.belay.files.segment;

import java.io.IOException;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.belay.files.store.SegmentStore;
import io.belay.files.store.StoredObject;
import io.belay.wire.MarketId;

/**
 * The parsed name of an object in a cold tier, such as {@code MARKET/FIRST-LAST-EPOCH.segment}. Names sort by market and
 * position. Objects with equal names contain the same entries, because an epoch has only one owner.
 *
 * @param kind     the kind of the object.
 * @param marketId the id of the object's market.
 * @param first    the position of the first entry. For a snapshot, the position of its frame.
 * @param last     the position of the last entry.
 * @param epoch    the epoch of the last entry. For an origin object, the id of the journal in which the market was created.
 */
public record ObjectName(Kind kind, long marketId, long first, long last, long epoch)
{
    /**
     * Sorts one market's objects as a listing does, except that objects with the same range and epoch are in {@link Kind} order.
     */
    public static final Comparator<ObjectName> ORDER = Comparator.comparingLong(ObjectName::first)
        .thenComparingLong(ObjectName::last).thenComparingLong(ObjectName::epoch).thenComparing(ObjectName::kind);

    private static final Pattern FORM =
        Pattern.compile("([0-9a-f]{16})/(\\d{18})-(\\d{18})-([0-9a-f]{16})\\.(segment|rest|snapshot|origin)");

    /** The kinds of object that are stored for a market. */
    public enum Kind
    {
        /** A complete segment: the entries up to a segment boundary. */
        SEGMENT,
        /**
         * A partial segment: entries after the last boundary, in the segment format. It is deleted once a longer object contains
         * them.
         */
        REST,
        /** A snapshot file, in the same format as on a node. */
        SNAPSHOT,
        /** Contains the market's name, and distinguishes the market from one of the same name in another cluster. */
        ORIGIN
    }

    /** Parses an object name. Returns null if the text is not the name of a market's object. */
    public static ObjectName parse(final String text)
    {
        final Matcher parts = FORM.matcher(text);
        if (!parts.matches())
        {
            return null;
        }

        final ObjectName name = new ObjectName(
            Kind.valueOf(parts.group(5).toUpperCase(Locale.ROOT)), HexFormat.fromHexDigitsToLong(parts.group(1)),
            Long.parseLong(parts.group(2)), Long.parseLong(parts.group(3)), HexFormat.fromHexDigitsToLong(parts.group(4)));

        return name.first <= name.last && (name.first > 0 || Kind.ORIGIN == name.kind) ? name : null;
    }

    /** Lists the objects of a market whose first position is at least {@code from}, sorted by name. */
    public static List<ObjectName> list(final SegmentStore store, final long marketId, final long from) throws IOException
    {
        final String prefix = MarketId.toHex(marketId) + '/';

        return of(store.list(prefix, prefix + digits(from)));
    }

    /** Parses the names in a listing, and skips those that are not objects of a market. */
    public static List<ObjectName> of(final List<StoredObject> listing)
    {
        return listing.stream().map((object) -> parse(object.name())).filter(Objects::nonNull).toList();
    }

    private static String digits(final long position)
    {
        final String digits = Long.toString(position);

        return "0".repeat(18 - digits.length()) + digits;
    }

    /** Returns whether the object is a complete or partial segment. */
    public boolean hasEntries()
    {
        return Kind.SEGMENT == kind || Kind.REST == kind;
    }

    @Override
    public String toString()
    {
        return MarketId.toHex(marketId) + '/' + digits(first) + '-' + digits(last) + '-' + HexFormat.of().toHexDigits(epoch) +
            '.' + kind.name().toLowerCase(Locale.ROOT);
    }
}
