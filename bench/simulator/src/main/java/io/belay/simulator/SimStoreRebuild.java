package io.belay.simulator;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.belay.fanout.Archive;
import io.belay.kv.backup.ShardLog;
import io.belay.kv.backup.StoreCut;
import io.belay.kv.internal.MapProgress;
import io.belay.kv.state.Applier;
import io.belay.kv.state.MemoryStore;
import io.belay.kv.state.StoreStream;
import io.belay.kv.state.Table;
import io.belay.kv.state.Tables;
import io.belay.kv.state.VersionedStore;
import io.belay.kv.wire.Holding;
import io.belay.kv.wire.Keys;
import io.belay.kv.wire.RangeTable;
import io.belay.wire.Entry;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * Rebuilds a sharded store from backups whose markets end at random frames. Invariant: in the states that replicas have at the
 * ends which the rebuild chooses, every transaction and move can be finished or undone, and no older work is left out.
 */
final class SimStoreRebuild
{
    private static final int SPREAD_MAX = 12;
    private static final int SNAPSHOTS_MAX = 32;

    private final SimRandom random;
    private final Map<String, Shard> shards = new LinkedHashMap<>();

    /** What a replica has after a frame. */
    private record State(Set<ByteBuffer> intents, Set<ByteBuffer> decisions, RangeTable table, MapProgress map)
    {
    }

    /** A shard's log, applied by the production code. */
    private static final class Shard
    {
        final String market;
        final List<SimEntry> frames;
        /** By txid, from 0. */
        final List<State> states = new ArrayList<>();
        /** The txids at which transactions were committed or prepared here. */
        final Map<ByteBuffer, Integer> commits = new LinkedHashMap<>();
        final Map<ByteBuffer, Integer> prepares = new HashMap<>();
        final Map<Long, Integer> lastImportByTransfer = new HashMap<>();
        /** The txids of the frames that mark a copy as complete, which release 0.3.0 does not write. */
        final Set<Long> marks = new HashSet<>();
        /** By txid. */
        final NavigableMap<Integer, byte[]> snapshots = new TreeMap<>(Map.of(0, new byte[0]));
        final MemoryStore tables = new MemoryStore();
        int end;

        Shard(final SimMarket shard, final List<SimEntry> frames) throws IOException
        {
            market = shard.definition.name();
            this.frames = List.copyOf(frames);
            final VersionedStore store = new VersionedStore(tables, shard.definition.marketId());
            final Applier applier = new Applier(store, (result) -> { });
            states.add(new State(Set.of(), Set.of(), RangeTable.ORIGINAL, MapProgress.NONE));
            for (final SimEntry frame : frames)
            {
                final UnsafeBuffer payload = new UnsafeBuffer(frame.payload());
                applier.apply(frame.epoch, frame.position, frame.txid, frame.hlc, payload, 0, payload.capacity());
                store.commit();
                onApplied(store, SimFrameKind.of(payload, 0, payload.capacity()));
                if (0 == frame.txid % (1 + frames.size() / SNAPSHOTS_MAX))
                {
                    final ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
                    StoreStream.write(tables, shard.definition.marketId(), snapshot);
                    snapshots.put((int)frame.txid, snapshot.toByteArray());
                }
            }
        }

        private void onApplied(final VersionedStore store, final SimFrameKind kind)
        {
            final int txid = states.size();
            final RangeTable before = states.get(txid - 1).table;
            final RangeTable table = store.routing().table();
            final byte[] map = store.routing().map();
            final State state = new State(idsIn(Table.INTENTS), idsIn(Table.DECISIONS), table,
                0 == map.length ? MapProgress.NONE : MapProgress.decode(map));
            states.add(state);
            state.intents.forEach((id) -> prepares.putIfAbsent(id, txid));
            state.decisions.forEach((id) -> commits.putIfAbsent(id, txid));
            if (SimFrameKind.IMPORT == kind && table.hasIncompleteCopy(table.lastTransfer()))
            {
                lastImportByTransfer.put(table.lastTransfer(), txid);
            }

            if (SimFrameKind.CANCEL == kind && before.hasIncompleteCopy(before.lastTransfer()) &&
                !table.hasIncompleteCopy(before.lastTransfer()))
            {
                marks.add((long)txid);
            }
        }

        private Set<ByteBuffer> idsIn(final Table table)
        {
            final Set<ByteBuffer> ids = new HashSet<>();
            final Tables.Cursor cursor = tables.cursor(table);
            for (boolean isAtId = cursor.first(); isAtId; isAtId = cursor.next())
            {
                ids.add(ByteBuffer.wrap(Keys.copy(cursor.key())));
            }

            return ids;
        }

        int countSentBefore(final long timeNs)
        {
            return (int)frames.stream().takeWhile((frame) -> frame.sentNs < timeNs).count();
        }

        State state()
        {
            return states.get(end);
        }

        /** Returns the log from the last snapshot up to a txid. */
        ShardLog log(final int startMax, final boolean hidesMarks)
        {
            final int start = snapshots.floorKey(startMax);
            final SimEntry before = 0 == start ? null : frames.get(start - 1);

            return new ShardLog(null == before ? 0 : before.position, start, null == before ? 0 : before.hlc,
                () -> new ByteArrayInputStream(snapshots.get(start)), (from) -> open(from, hidesMarks));
        }

        private Archive.Entries open(final long from, final boolean hidesMarks)
        {
            final Iterator<SimEntry> remaining =
                frames.subList(0, end).stream().filter((frame) -> frame.position >= from).iterator();

            return new Archive.Entries()
            {
                @Override
                public DirectBuffer next()
                {
                    final SimEntry frame = remaining.hasNext() ? remaining.next() : null;
                    final UnsafeBuffer entry = null == frame ? null : new UnsafeBuffer(frame.copyOfBytes());
                    if (null != frame && hidesMarks && marks.contains(frame.txid))
                    {
                        entry.putLong(Entry.FRAME_BYTES_OFFSET, 0);
                    }

                    return entry;
                }

                @Override
                public void close()
                {
                }
            };
        }

        @Override
        public String toString()
        {
            return market + " at txid " + end;
        }
    }

    SimStoreRebuild(final SimWorld world, final List<SimMarket> markets) throws IOException
    {
        random = world.random();
        world.refreshDurable();
        for (final SimMarket market : markets)
        {
            shards.put(market.definition.name(), new Shard(market, market.committed(world)));
        }
    }

    void run(final int count) throws IOException
    {
        final List<SimEntry> frames = shards.values().stream().flatMap((shard) -> shard.frames.stream()).toList();
        for (int i = 0; i < count; i++)
        {
            final long timeNs = random.any(frames).sentNs;
            long completeNs = Long.MAX_VALUE;
            for (final Shard shard : shards.values())
            {
                final int near = shard.countSentBefore(timeNs) + random.nextInt(random.nextBoolean() ? 3 : SPREAD_MAX);
                shard.end = random.oneIn(4) ? shard.frames.size() : Math.min(near, shard.frames.size());
                completeNs = Math.min(completeNs,
                    shard.end < shard.frames.size() ? shard.frames.get(shard.end).sentNs : Long.MAX_VALUE);
            }

            rebuild(random.oneIn(3), completeNs);
        }
    }

    /** @param completeNs the backup has all frames that were sent before this time. */
    private void rebuild(final boolean isOfRelease, final long completeNs) throws IOException
    {
        final String backup = "a backup of " + shards.values() + " is rebuilt to ";
        final Map<String, ShardLog> logs = new LinkedHashMap<>();
        // A rebuild chooses snapshots that are older than the ends. Those of release 0.3.0 would have no marks.
        shards.forEach((market, shard) -> logs.put(market, shard.log(isOfRelease || random.oneIn(4) ? 0 :
            Math.max(0, shard.countSentBefore(completeNs) - random.nextInt(random.nextBoolean() ? 1 : 4 * SPREAD_MAX)),
            isOfRelease)));
        findCut(logs).forEach((market, stop) -> shards.get(market).end = (int)stop.txid() - 1);

        final String about = backup + shards.values();
        for (final Shard shard : shards.values())
        {
            Property.CUT.check(isOfRelease || shard.end >= shard.countSentBefore(completeNs),
                () -> about + ", which is too early");
            shard.commits.forEach((id, txid) -> checkTransaction(id, shard, about));
            Property.CUT.check(shard.state().table.lastTransfer() <= first().state().map.version() + 1,
                () -> about + ", where the map is older than a move of " + shard);
        }

        SimVersions.KEYS.forEach((key) -> checkHolder(key, isOfRelease, about));
    }

    /** Finds the cut either at once, or by extending that of a shorter backup, as the recovery points do. */
    private Map<String, StoreCut.Stop> findCut(final Map<String, ShardLog> logs) throws IOException
    {
        final StoreCut cut = new StoreCut(first().market, logs);
        if (random.nextBoolean())
        {
            return cut.find();
        }

        final Map<Shard, Integer> ends = new LinkedHashMap<>();
        for (final Shard shard : shards.values())
        {
            ends.put(shard, shard.end);
            shard.end = Math.max((int)logs.get(shard.market).txidBefore(), shard.end - random.nextInt(SPREAD_MAX));
        }

        cut.find();
        ends.forEach((shard, end) -> shard.end = end);
        final Map<String, StoreCut.Stop> stops = cut.extend(logs);

        return null != stops ? stops : cut.find();
    }

    private Shard first()
    {
        return shards.values().iterator().next();
    }

    private void checkTransaction(final ByteBuffer id, final Shard primary, final String about)
    {
        for (final Shard secondary : shards.values())
        {
            if (secondary.prepares.containsKey(id))
            {
                final boolean isWritten = secondary.state().intents.contains(id) ? primary.state().decisions.contains(id) :
                    secondary.prepares.get(id) <= secondary.end;
                Property.CUT.check(isWritten == (primary.commits.get(id) <= primary.end), () -> about + ", where txid " +
                    primary.commits.get(id) + " of " + primary.market + " is a part of a transaction");
            }
        }
    }

    private void checkHolder(final String key, final boolean isOfRelease, final String about)
    {
        final MapProgress map = first().state().map;
        int holderCount = 0;
        for (final Shard shard : shards.values())
        {
            final Holding holding = holdingOf(shard, key);
            final boolean isMoving = 0 != map.transfer() && map.transfer() == holding.transfer();
            final boolean willAcquire = Holding.Status.INCOMING == holding.status() && isMoving && !isOfRelease &&
                isReleased(holdingOf(shards.get(map.source()), key), map.transfer()) &&
                !shard.state().table.hasIncompleteCopy(map.transfer()) &&
                shard.end >= shard.lastImportByTransfer.getOrDefault(map.transfer(), 0);
            holderCount += holding.isHeld() || willAcquire ? 1 : 0;
            Property.CUT.check(Holding.Status.FENCED != holding.status() || isMoving,
                () -> about + ", where no mover lifts the fence of key " + key);
        }

        Property.CUT.checkEqual(1, holderCount, () -> about + ": the number of holders of key " + key);
    }

    /** The source may have deleted its keys since. */
    private static boolean isReleased(final Holding source, final long transfer)
    {
        return transfer == source.transfer() && 0 != source.until();
    }

    private Holding holdingOf(final Shard shard, final String key)
    {
        final RangeTable table = shard.state().table;

        return shard != first() && 0 == table.version() ? Holding.NONE :
            table.holdings().value(table.holdings().indexOf(key.getBytes(UTF_8)));
    }
}
