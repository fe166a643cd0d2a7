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
 * What the name of an object in a cold tier says, as {@code MARKET/FIRST-LAST-EPOCH.segment}. Names sort by market and position.
 * Equal names are equal entries, since an epoch has one owner.
 *
 * @param kind     of the object.
 * @param marketId of its market.
 * @param first    position of its first entry; of a snapshot that of its frame.
 * @param last     position of its last entry.
 * @param epoch    of that entry; of an origin the id of the journal in which the market was begun.
 */
public record ObjectName(Kind kind, long marketId, long first, long last, long epoch)
{
    /** The order of one market's objects in a listing, except that kinds of the same range and epoch follow {@link Kind}. */
    public static final Comparator<ObjectName> ORDER = Comparator.comparingLong(ObjectName::first)
        .thenComparingLong(ObjectName::last).thenComparingLong(ObjectName::epoch).thenComparing(ObjectName::kind);

    private static final Pattern FORM =
        Pattern.compile("([0-9a-f]{16})/(\\d{18})-(\\d{18})-([0-9a-f]{16})\\.(segment|rest|snapshot|origin)");

    /** What is kept of a market. */
    public enum Kind
    {
        /** Entries up to a cut. */
        SEGMENT,
        /** Entries behind the last cut, in the form of a segment, until that is there. */
        REST,
        /** A snapshot's file as a node has it. */
        SNAPSHOT,
        /** The market's name. It tells a market from one of the same name in another cluster. */
        ORIGIN
    }

    /** Null when it is something else. */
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

    /** Those of a market in a store, from a position on, in their order. */
    public static List<ObjectName> list(final SegmentStore store, final long marketId, final long from) throws IOException
    {
        final String prefix = MarketId.toHex(marketId) + '/';

        return of(store.list(prefix, prefix + digits(from)));
    }

    /** What else a listing has is somebody else's. */
    public static List<ObjectName> of(final List<StoredObject> listing)
    {
        return listing.stream().map((object) -> parse(object.name())).filter(Objects::nonNull).toList();
    }

    private static String digits(final long position)
    {
        final String digits = Long.toString(position);

        return "0".repeat(18 - digits.length()) + digits;
    }

    /** Whether it is a segment or a rest. */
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
