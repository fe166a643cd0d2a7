package io.belay.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.belay.kv.wire.Keys;
import io.belay.kv.wire.RangeMap;
import io.belay.kv.wire.Records;
import io.belay.kv.wire.UnroutableRanges;
import io.belay.support.api.PublicApi;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/**
 * Assigns keys of a known shape to shards by name. With the prefix {@code orders/} and the separator {@code /}, the key
 * {@code orders/BTC/17} belongs to the partition {@code BTC}. Any other key with the prefix is rejected with
 * {@link Result#UNROUTABLE}, so a mistyped name cannot create data in the wrong place. Immutable.
 *
 * @param prefix     the prefix of all keys that the rule covers.
 * @param separator  the ASCII character that ends the name of a partition.
 * @param partitions the names of the partitions, in ascending order.
 */
@PublicApi
public record PartitionRule(String prefix, char separator, List<String> partitions)
{
    /** The maximum number of partitions of all rules of a store. */
    public static final int PARTITIONS_MAX = 2_000;

    /**
     * Creates a rule.
     *
     * @throws IllegalArgumentException if the prefix or a name is empty or too long, a name contains the separator, or the
     *         separator is not a printable ASCII character.
     */
    public PartitionRule
    {
        if (prefix.isEmpty() || separator < ' ' || separator > '~')
        {
            throw new IllegalArgumentException(prefix.isEmpty() ? "the prefix of a partition rule cannot be empty" :
                "the separator of a partition rule must be a printable ASCII character, such as / or :");
        }

        for (final String name : partitions)
        {
            if (name.isEmpty() || name.indexOf(separator) >= 0)
            {
                throw new IllegalArgumentException(
                    "invalid partition name '" + name + "': it must not be empty or contain the separator '" + separator + "'");
            }

            Keys.checked((prefix + name + separator).getBytes(UTF_8));
        }

        Keys.checked(prefix.getBytes(UTF_8));
        partitions = partitions.stream().distinct().sorted().toList();
    }

    /**
     * Returns the keys that the rule covers.
     *
     * @return the range of the prefix.
     */
    public Range range()
    {
        return Range.prefix(prefix);
    }

    /**
     * Returns the keys of a partition.
     *
     * @param partition the name of the partition, which need not exist.
     * @return the range of its keys.
     */
    public Range rangeOf(final String partition)
    {
        return Range.prefix(prefix + partition + separator);
    }

    /** Returns the keys that some rules reject. Their prefixes must not overlap. */
    static UnroutableRanges unroutable(final List<PartitionRule> rules)
    {
        final Comparator<Range> order = Comparator.comparing((range) -> range.from, Arrays::compareUnsigned);
        final RangeMap.Builder<Boolean> closed = new RangeMap.Builder<Boolean>().add(new byte[0], false);
        for (final PartitionRule rule : rules.stream().sorted(Comparator.comparing(PartitionRule::range, order)).toList())
        {
            closed.add(rule.range().from, true);
            rule.partitions.stream().map(rule::rangeOf).sorted(order)
                .forEach((partition) -> closed.add(partition.from, false).add(partition.to, true));
            closed.add(rule.range().to, false);
        }

        return new UnroutableRanges(closed.build());
    }

    void write(final DataOutput out) throws IOException
    {
        Records.writeText(prefix, out);
        out.writeByte(separator);
        Records.writeList(partitions, out, Records::writeText);
    }

    static PartitionRule read(final DataInput in) throws IOException
    {
        return new PartitionRule(Records.readText(in), (char)in.readUnsignedByte(), Records.readList(in, Records::readText));
    }
}
