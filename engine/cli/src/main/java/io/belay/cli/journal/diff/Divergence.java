package io.belay.cli.journal.diff;

import io.belay.cli.journal.output.Format;
import io.belay.support.text.Line;
import io.belay.wire.MarketId;
import io.belay.wire.MarketNames;

/**
 * The first point at which a market differs between two journals.
 *
 * @param marketId the market's id.
 * @param kind     the kind of difference.
 * @param position the first position that differs.
 * @param description     a description of the difference.
 * @param a        the entry in the first journal, or null.
 * @param b        the entry in the second journal, or null.
 */
public record Divergence(long marketId, Kind kind, long position, String description, DiffEntry a, DiffEntry b)
{
    /** The ways in which a market can differ between two journals. */
    enum Kind
    {
        /** Both journals have an entry at the position, and the entries differ. */
        DIFFERS("differs"),
        /** One journal lacks an entry within the range that both cover. */
        MISSING("missing"),
        /** The market ends in one journal, and continues in the other. */
        ENDS("ends"),
        /** One journal has no entry of the market. */
        ONLY_IN_ONE("only-in-one"),
        /** The two ranges of positions do not overlap. */
        APART("apart");

        private final String word;

        Kind(final String word)
        {
            this.word = word;
        }
    }

    public String print(final Line line, final MarketNames names, final Format format)
    {
        line.lead("market", Format.TEXT == format ? names.show(marketId) : names.name(marketId));
        if (Format.JSON == format)
        {
            line.text("marketId", MarketId.toHex(marketId));
        }

        line.lead("result", kind.word);
        line.unsigned("position", position);
        line.text("what", description);
        if (null != a)
        {
            a.print(line, "a");
        }

        if (null != b)
        {
            b.print(line, "b");
        }

        return line.take();
    }
}
