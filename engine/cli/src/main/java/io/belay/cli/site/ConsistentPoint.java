package io.belay.cli.site;

import java.io.IOException;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

import io.belay.fanout.Archive;
import io.belay.journal.ClientWindows;
import io.belay.journal.CorruptJournalException;
import io.belay.journal.EntryRetiredException;
import io.belay.journal.SnapshotException;
import io.belay.kv.backup.ShardLog;
import io.belay.kv.backup.StoreCut;
import io.belay.kv.backup.StoreFinder;
import io.belay.runner.internal.OutputIds;
import io.belay.sbe.runner.Flag;
import io.belay.sbe.runner.MessageHeaderDecoder;
import io.belay.sbe.runner.RunnerTermDecoder;
import io.belay.sbe.runner.RunnerTickDecoder;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.MessageGuard;
import org.agrona.DirectBuffer;

/**
 * Finds where a follower's logs must end, so that no frame is kept whose cause the follower has not received. A store's logs end
 * at the cut that a rebuild would choose. An output market ends with the last output that a tick in the command log confirms: the
 * new primary publishes the later ones again, as far as it has their commands.
 */
final class ConsistentPoint
{
    /** The number of entries at the end of a log that are read first, and the factor by which it grows. */
    private static final int TAIL = 4096;
    private static final int TAIL_FACTOR = 16;
    /** The frames that a deduplication table stores per client. If more were discarded, it would take some for stored ones. */
    private static final int DISCARDED_OUTPUTS_MAX = 2 * ClientWindows.WINDOW;
    /** The search may read a journal file for each market, while the site is down. */
    private static final int SEARCHED_MARKETS_MAX = 200;
    private static final String NAME_THE_STORE =
        "Unless you pass its belay.kv.NAME.markets, such a store may keep parts of transactions";

    private final LocalLogs logs;
    private final List<String> followed;
    private final Map<String, End> ends = new TreeMap<>();
    private final Set<String> warnings = new LinkedHashSet<>();

    /**
     * The last entry to keep, and the last frame up to it.
     *
     * @param otherMarket the market that lacks the cause of the next frame.
     */
    record End(long position, long txid, String otherMarket)
    {
    }

    /** Only the followed markets can end earlier: this site has acknowledged the frames of the others. */
    ConsistentPoint(final LocalLogs logs, final List<String> followed)
    {
        this.logs = logs;
        this.followed = followed;
    }

    /** Returns the ends of those markets that must end before their logs do. */
    Map<String, End> ends()
    {
        return ends;
    }

    Set<String> warnings()
    {
        return warnings;
    }

    void alignStores(final Map<String, List<String>> stores) throws IOException
    {
        warnAboutUnconfiguredShards(stores);
        for (final Map.Entry<String, List<String>> store : stores.entrySet())
        {
            final List<String> markets = store.getValue();
            final boolean isAligned = followed.containsAll(markets) ?
                alignStore(markets, true) || alignStore(markets, false) : Collections.disjoint(followed, markets);
            if (!isAligned)
            {
                warnings.add("store '" + store.getKey() + "' may be inconsistent, because " + (followed.containsAll(markets) ?
                    "its snapshots are too recent" : "this node is not a follower of all its markets") +
                    ". Run 'belay kv shards --check' after the promotion");
            }
        }
    }

    /** The logs may not show all markets of a store, and a cut across the wrong ones would discard frames. So this only warns. */
    private void warnAboutUnconfiguredShards(final Map<String, List<String>> stores)
    {
        final Set<String> others = new TreeSet<>(followed);
        stores.values().forEach((markets) -> markets.forEach(others::remove));
        if (others.size() > SEARCHED_MARKETS_MAX)
        {
            warnings.add("there are too many markets to search them for a sharded store that the configuration omits. " +
                NAME_THE_STORE);

            return;
        }

        final StoreFinder finder = new StoreFinder();
        final Set<String> shards = new TreeSet<>();
        for (final String market : others)
        {
            try
            {
                finder.add(market, logs.mayBeShard(market) ? logs.shardLog(market, true) : ShardLog.EMPTY);
            }
            catch (final IOException | CorruptJournalException | EntryRetiredException | SnapshotException ex)
            {
                warnings.add("it is unknown whether market " + market + " is a shard: " + ex.getMessage());
            }
        }

        finder.stores().values().stream().filter((markets) -> markets.size() > 1).forEach(shards::addAll);
        shards.addAll(finder.unassigned());
        if (!shards.isEmpty())
        {
            warnings.add("the configuration lacks a sharded store among the markets " + String.join(", ", shards) + ". " +
                NAME_THE_STORE);
        }
    }

    /** Returns whether the cut is known to have the causes of what the snapshots contain. */
    private boolean alignStore(final List<String> markets, final boolean isFromNewest) throws IOException
    {
        final Map<String, ShardLog> shards = new LinkedHashMap<>();
        for (final String market : markets)
        {
            shards.put(market, logs.shardLog(market, isFromNewest));
            ends.remove(market);
        }

        final StoreCut cut = new StoreCut(markets.get(0), shards);
        for (final Map.Entry<String, StoreCut.Stop> stop : cut.find().entrySet())
        {
            try (Archive.Entries entries = logs.entries(stop.getKey(), shards.get(stop.getKey()).positionBefore() + 1))
            {
                DirectBuffer entry = entries.next();
                while (!isFrame(entry) || Entry.txid(entry, 0) < stop.getValue().txid())
                {
                    entry = entries.next();
                }

                ends.put(stop.getKey(), endBefore(entry, stop.getValue().other()));
            }
        }

        return cut.coversSnapshots();
    }

    /** Takes the output market of each command market. One state machine's outputs may be the commands of another. */
    void alignOutputs(final Map<String, String> machines) throws IOException
    {
        Map<String, End> before = null;
        while (!ends.equals(before))
        {
            before = new TreeMap<>(ends);
            for (final Map.Entry<String, String> machine : machines.entrySet())
            {
                if (followed.contains(machine.getValue()))
                {
                    alignOutputs(machine.getKey(), machine.getValue());
                }
            }
        }
    }

    private void alignOutputs(final String commands, final String outputs) throws IOException
    {
        final Map<Long, Long> confirmed = confirmedOutputs(commands);
        End end = null;
        long count = 0;
        boolean hasConfirmed = confirmed.isEmpty();
        for (long from = Long.MAX_VALUE, tail = TAIL; !hasConfirmed && from > 1; tail *= TAIL_FACTOR)
        {
            from = Math.max(1, logs.history(outputs).lastPosition() - tail);
            end = null;
            count = 0;
            try (Archive.Entries entries = logs.entries(outputs, from))
            {
                for (DirectBuffer entry = entries.next(); null != entry; entry = entries.next())
                {
                    final Long last = isFrame(entry) ? confirmed.get(Entry.firstWord(entry, 0)) : null;
                    if (null != last && Entry.secondWord(entry, 0) > last)
                    {
                        end = null == end ? endBefore(entry, commands) : end;
                        count++;
                    }

                    hasConfirmed |= null != last && Entry.secondWord(entry, 0) <= last + 1;
                }
            }
        }

        if (null != end && count > DISCARDED_OUTPUTS_MAX)
        {
            warnings.add("market " + outputs + " may keep outputs of lost commands of " + commands + " after txid " + end.txid() +
                ", because too many are unconfirmed to discard them");
        }
        else if (null != end && end.position() < lastPosition(outputs))
        {
            ends.put(outputs, end);
        }
    }

    /** Returns the number of outputs that the end of a command log confirms, for each client id that they may have. */
    private Map<Long, Long> confirmedOutputs(final String commands) throws IOException
    {
        final Map<Long, Long> confirmed = new HashMap<>();
        final RunnerTickDecoder tick = new RunnerTickDecoder();
        final MessageHeaderDecoder header = new MessageHeaderDecoder();
        final long lastPosition = lastPosition(commands);
        boolean hasTick = false;
        for (long from = Long.MAX_VALUE, tail = TAIL; !hasTick && from > 1; tail *= TAIL_FACTOR)
        {
            from = Math.max(1, lastPosition - tail);
            try (Archive.Entries entries = logs.entries(commands, from))
            {
                for (DirectBuffer entry = entries.next(); null != entry && Entry.position(entry, 0) <= lastPosition;
                    entry = entries.next())
                {
                    final int template = templateOfPayload(entry);
                    final boolean isTick = RunnerTickDecoder.TEMPLATE_ID == template &&
                        0 != tick.wrapAndApplyHeader(entry, Entry.FRAME_BYTES_OFFSET, header).term();
                    if (isTick)
                    {
                        hasTick = true;
                        confirmed.merge(OutputIds.clientId(commands, tick.outputsId()), tick.outputsStored(), Math::max);
                    }

                    if (RunnerTermDecoder.TEMPLATE_ID == template || (isTick && Flag.T == tick.restartsOutputs()))
                    {
                        confirmed.putIfAbsent(OutputIds.clientId(commands, Entry.hlc(entry, 0)), 0L);
                    }

                    if (isTick && Flag.T == tick.restartsOutputs())
                    {
                        confirmed.put(OutputIds.clientId(commands, tick.outputsId()), Long.MAX_VALUE - 1); // An earlier loss.
                    }
                }
            }
        }

        return confirmed;
    }

    private long lastPosition(final String market)
    {
        return ends.containsKey(market) ? ends.get(market).position() : logs.history(market).lastPosition();
    }

    private static int templateOfPayload(final DirectBuffer entry)
    {
        return isFrame(entry) &&
            Defect.NONE == MessageGuard.check(entry, Entry.FRAME_BYTES_OFFSET, Entry.frameBytesLength(entry, 0)) ?
            Entry.templateId(entry, Entry.FRAME_BYTES_OFFSET) : 0;
    }

    private static boolean isFrame(final DirectBuffer entry)
    {
        return Entry.WAL_FRAME == Entry.templateId(entry, 0);
    }

    private static End endBefore(final DirectBuffer frame, final String otherMarket)
    {
        return new End(Entry.position(frame, 0) - 1, Entry.txid(frame, 0) - 1, otherMarket);
    }
}
