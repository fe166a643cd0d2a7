package io.belay.cli.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;

import io.belay.cli.common.Terminal;
import io.belay.kv.PartitionRule;
import io.belay.kv.Range;
import io.belay.kv.RangeMove;
import io.belay.kv.ShardMap;
import io.belay.support.text.Paragraph;
import io.belay.support.text.TerminalText;

/** Base class of the commands that show or change shards. It formats ranges, moves and partition rules. */
abstract class KvShardAction extends KvAction
{
    /** Formats the start of a range. Keys are quoted, so that none can be mistaken for a missing bound. */
    final String formatStart(final Range range)
    {
        return 0 == range.from().length ? "(first)" : quote(range.from());
    }

    final String formatEnd(final Range range)
    {
        return 0 == range.to().length ? "(last)" : quote(range.to());
    }

    final String quote(final byte[] key)
    {
        return "'" + formatKey(key) + "'";
    }

    /** Formats the prefix of a rule or the name of a partition, which are parts of keys. */
    final String quote(final String text)
    {
        return quote(text.getBytes(UTF_8));
    }

    final String describe(final RangeMove move)
    {
        return "the keys from " + formatStart(move.range()) + " to " + formatEnd(move.range()) + ", from shard " + move.source() +
            " to shard " + move.destination();
    }

    /** Adds the bounds of a range to the JSON object. A missing bound is empty. */
    final void addJsonRange(final Range range)
    {
        addJsonKey("start", range.from());
        addJsonKey("end", range.to());
    }

    final void addJsonMoves(final List<RangeMove> moves)
    {
        line.objects("moves", moves, (move) ->
        {
            addJsonRange(move.range());
            line.text("source", move.source());
            line.text("destination", move.destination());
        });
    }

    final void addJsonRule(final PartitionRule rule, final ShardMap map)
    {
        line.text("prefix", rule.prefix());
        line.text("separator", String.valueOf(rule.separator()));
        line.objects("partitions", rule.partitions(), (partition) ->
        {
            line.text("name", partition);
            line.text("shard", map.shardOf(rule.rangeOf(partition).from()));
        });
    }

    final String describe(final PartitionRule rule)
    {
        final int count = rule.partitions().size();

        return "partition rule " + quote(rule.prefix()) + ", separator '" + rule.separator() + "', " + count +
            (1 == count ? " partition" : " partitions");
    }

    /** Prints sentences that may contain anything, after an empty line. */
    final void printNotes(final List<String> notes)
    {
        if (!notes.isEmpty())
        {
            final int width = Terminal.widthOfStandardOutput();
            println("");
            notes.forEach((note) -> Paragraph.fold(TerminalText.of(note), width).forEach(this::println));
        }
    }
}
