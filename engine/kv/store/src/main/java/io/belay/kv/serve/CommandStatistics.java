package io.belay.kv.serve;

import io.belay.kv.Statistic;
import io.belay.kv.state.CommandResult;
import io.belay.kv.wire.Keys;
import io.belay.sbe.kv.KvStatisticsEncoder;
import io.belay.sbe.kv.ResultCode;
import org.agrona.DirectBuffer;
import org.agrona.collections.MutableLong;
import org.agrona.concurrent.UnsafeBuffer;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Counts the results of commands, and the conflicts by key prefix. It is not part of the replicated state. */
final class CommandStatistics
{
    /** The number of prefixes that are counted separately. Conflicts at further ones are counted under the empty prefix. */
    private static final int PREFIXES_MAX = 64;
    private static final int PREFIX_LENGTH_MAX = 32;

    private final Map<Statistic, MutableLong> counts = new EnumMap<>(Statistic.class);
    private final List<PrefixCount> prefixes = new ArrayList<>();
    private final UnsafeBuffer prefix = new UnsafeBuffer(0, 0);

    private record PrefixCount(DirectBuffer prefix, MutableLong conflicts)
    {
    }

    CommandStatistics()
    {
        Stream.of(Statistic.values()).forEach((statistic) -> counts.put(statistic, new MutableLong()));
        prefixes.add(new PrefixCount(new UnsafeBuffer(new byte[0]), new MutableLong()));
    }

    void onResult(final CommandResult result)
    {
        if (result.attempt() > 1 || result.isDuplicate())
        {
            increment(Statistic.RESENT_COMMANDS);
        }

        if (CommandResult.Role.ABORT == result.role() && ResultCode.ABORTED == result.code() && !result.isDuplicate())
        {
            increment(Statistic.ABORTED_TRANSACTIONS);
        }

        if (!result.isCommand() || result.isDuplicate() || ResultCode.OUT_OF_ORDER == result.code())
        {
            return;
        }

        increment(Statistic.COMMANDS);
        switch (result.code())
        {
            case DONE -> counts.get(Statistic.CROSS_SHARD_COMMITS).addAndGet(CommandResult.Role.COMMIT == result.role() ? 1 : 0);
            case CONFLICT -> onConflict(result);
            case LOCKED -> increment(Statistic.REFUSED_LOCKED);
            case WRONG_SHARD -> increment(Statistic.REDIRECTED_COMMANDS);
            case UNROUTABLE -> increment(Statistic.REFUSED_UNROUTABLE);
            case FULL -> increment(Statistic.REFUSED_FULL);
            case TOO_LARGE -> increment(Statistic.REFUSED_TOO_LARGE);
            case COMPACTED -> increment(Statistic.REFUSED_COMPACTED);
            case OUT_OF_BOUNDS -> increment(Statistic.REFUSED_OUT_OF_BOUNDS);
            case NOT_A_NUMBER, OVERFLOW -> increment(Statistic.REFUSED_BAD_NUMBER);
            default -> { } // The other results have no counter of their own.
        }
    }

    private void increment(final Statistic statistic)
    {
        counts.get(statistic).increment();
    }

    private void onConflict(final CommandResult result)
    {
        increment(result.isRangeConflict() ? Statistic.RANGE_CONFLICTS : Statistic.KEY_CONFLICTS);
        prefix.wrap(result.key(), 0, prefixLength(result.key()));
        int index = 0;
        while (index < prefixes.size() && 0 != Keys.compare(prefix, prefixes.get(index).prefix))
        {
            index++;
        }

        if (index == prefixes.size() && index <= PREFIXES_MAX)
        {
            prefixes.add(new PrefixCount(new UnsafeBuffer(Keys.copy(prefix)), new MutableLong()));
        }

        prefixes.get(index < prefixes.size() ? index : 0).conflicts.increment();
    }

    /** Returns the length of a key up to and including its first slash or colon, or 0 if there is none near its start. */
    private static int prefixLength(final DirectBuffer key)
    {
        for (int i = 0; i < Math.min(PREFIX_LENGTH_MAX, key.capacity()); i++)
        {
            if ('/' == key.getByte(i) || ':' == key.getByte(i))
            {
                return i + 1;
            }
        }

        return 0;
    }

    long count(final Statistic statistic)
    {
        return counts.get(statistic).get();
    }

    /** Encodes the prefixes, which are the last part of the message. */
    void encodePrefixes(final KvStatisticsEncoder statistics)
    {
        final KvStatisticsEncoder.PrefixesEncoder rows = statistics.prefixesCount(prefixes.size());
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (final PrefixCount each : prefixes)
        {
            rows.next().conflicts(each.conflicts.get()).length((short)each.prefix.capacity());
            bytes.writeBytes(Keys.copy(each.prefix));
        }

        statistics.putBytes(bytes.toByteArray(), 0, bytes.size());
    }
}
