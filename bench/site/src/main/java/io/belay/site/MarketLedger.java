package io.belay.site;

import io.belay.bench.audit.Frame;
import io.belay.bench.demo.ReferenceRun;
import io.belay.client.MarketInfo;
import io.belay.client.MarketInfo.State;
import io.belay.fanout.Archive;
import io.belay.fanout.ReadPosition;
import io.belay.journal.internal.markets.MarketList;
import io.belay.journal.internal.markets.MarketRecord;
import io.belay.wire.Crc32c;
import io.belay.wire.Entry;
import io.belay.wire.MarketId;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

import static java.nio.charset.StandardCharsets.US_ASCII;

/** What was acknowledged of the created markets. The methods that compare with it describe the differences. Not thread-safe. */
final class MarketLedger
{
    private final Map<String, State> states = new LinkedHashMap<>();
    private final Map<String, Long> frameCounts = new HashMap<>();

    String nextName()
    {
        return SiteSetup.CREATED_PREFIX + (states.size() + 1);
    }

    String nextPayload(final String market)
    {
        return payload(market, frameCounts.get(market) + 1);
    }

    private static String payload(final String market, final long txid)
    {
        return market + "/" + txid;
    }

    /** Returns the markets in some states, the oldest first. */
    List<String> markets(final State... anyOf)
    {
        return states.keySet().stream().filter((market) -> List.of(anyOf).contains(states.get(market))).toList();
    }

    void onCreated(final String market)
    {
        states.put(market, State.OPEN);
        frameCounts.put(market, 0L);
    }

    List<String> onAppended(final String market, final long txid)
    {
        final long count = frameCounts.merge(market, 1L, Long::sum);

        return count == txid ? List.of() : List.of("append " + count + " to " + market + " got txid " + txid);
    }

    List<String> onClosed(final String market, final long lastTxid)
    {
        states.put(market, State.CLOSED);
        final long count = frameCounts.get(market);

        return count == lastTxid ? List.of() :
            List.of(market + " was closed at txid " + lastTxid + ", but " + count + " appends were acknowledged");
    }

    /** Call this once all nodes have confirmed the deletion. */
    void onDeleted(final String market)
    {
        states.put(market, State.DELETED);
    }

    /** Checks the open and closed markets of a running node, which may still be catching up. */
    List<String> checkNoneReturned(final String node, final List<MarketInfo> listed)
    {
        return listed.stream().filter((market) -> State.DELETED == states.get(market.name()) && State.DELETED != market.state())
            .map((market) -> "the deleted market " + market.name() + " is " + market.state() + " on " + node).toList();
    }

    List<String> checkList(final String node, final MarketList list)
    {
        final List<String> failures = new ArrayList<>();
        states.forEach((market, state) ->
        {
            final MarketRecord stored = list.get(MarketId.of(market));
            final String found = null == stored ? "missing" : stored.state().name();
            if (!state.name().equals(found))
            {
                failures.add(market + " is " + found + " in the market list of " + node + ", not " + state);
            }
        });

        return failures;
    }

    List<String> checkBackup(final String market, final Archive backup) throws IOException
    {
        final List<String> payloads = new ArrayList<>();
        try (Archive.Entries entries = backup.open(market, ReadPosition.before(1)))
        {
            for (DirectBuffer entry = entries.next(); null != entry; entry = entries.next())
            {
                if (Entry.WAL_FRAME == Entry.templateId(entry, 0))
                {
                    payloads.add(
                        entry.getStringWithoutLengthAscii(Entry.FRAME_BYTES_OFFSET, entry.capacity() - Entry.FRAME_BYTES_OFFSET));
                }
            }
        }

        final String difference = ReferenceRun.difference(payloads(market), payloads);

        return difference.isEmpty() ? List.of() : List.of("the backup of " + market + " differs: " + difference);
    }

    private List<String> payloads(final String market)
    {
        return LongStream.rangeClosed(1, frameCounts.get(market)).mapToObj((txid) -> payload(market, txid)).toList();
    }

    /** Checks that a rebuilt journal has all frames of the open and closed markets, and none of the deleted ones. */
    List<String> checkRebuilt(final Map<Long, List<Frame>> journal)
    {
        final List<String> failures = new ArrayList<>();
        states.forEach((market, state) ->
        {
            final List<String> expected = State.DELETED == state ? List.of() : payloads(market);
            final List<Frame> frames = journal.getOrDefault(MarketId.of(market), List.of());
            if (!expected.stream().map(MarketLedger::crcOf).toList().equals(frames.stream().map(Frame::crc).toList()))
            {
                failures.add("the rebuilt journal has " + frames.size() + " frames of the " + state + " market " + market +
                    ", which are not the " + expected.size() + " expected ones");
            }
        });

        return failures;
    }

    static int crcOf(final String payload)
    {
        return new Crc32c().compute(new UnsafeBuffer(payload.getBytes(US_ASCII)), 0, payload.length());
    }
}
