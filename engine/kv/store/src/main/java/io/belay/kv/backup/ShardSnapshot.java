package io.belay.kv.backup;

import io.belay.kv.internal.MapProgress;
import io.belay.kv.state.CorruptStoreException;
import io.belay.kv.state.Intent;
import io.belay.kv.state.ShardRouting;
import io.belay.kv.state.StoreStream;
import io.belay.kv.state.Table;
import io.belay.kv.state.UnknownFormatException;
import io.belay.kv.wire.Holding;
import io.belay.kv.wire.Keys;
import io.belay.kv.wire.RangeTable;
import io.belay.wire.MarketId;
import org.agrona.DirectBuffer;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteOrder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** What the snapshot before a shard's entries records about transactions and moves. */
final class ShardSnapshot
{
    /** The primary of each transaction that has locks in the shard. */
    final Map<TransactionId, String> intents = new HashMap<>();
    final Map<TransactionId, Decision> decisions = new HashMap<>();
    /** False if frames precede the entries, but no valid snapshot covers them. */
    final boolean isKnown;
    long clock;
    RangeTable table = RangeTable.ORIGINAL;
    MapProgress map = MapProgress.NONE;
    Set<String> mapMarkets = Set.of();

    /** A transaction that the shard has committed as its primary. */
    record Decision(long timestamp, List<String> secondaries)
    {
    }

    private ShardSnapshot(final boolean isKnown)
    {
        this.isKnown = isKnown;
    }

    static ShardSnapshot read(final String market, final ShardLog log) throws IOException
    {
        final ShardSnapshot snapshot = new ShardSnapshot(true);
        if (0 == log.txidBefore())
        {
            return snapshot;
        }

        try (InputStream state = log.snapshot().open())
        {
            snapshot.clock = StoreStream.read(state, MarketId.of(market), snapshot::onEntry).clock();

            return null == snapshot.table || null == snapshot.map ? new ShardSnapshot(false) : snapshot;
        }
        catch (final CorruptStoreException | UnknownFormatException ex)
        {
            return new ShardSnapshot(false);
        }
    }

    private void onEntry(final Table entryTable, final DirectBuffer key, final DirectBuffer value)
    {
        if (Table.INTENTS == entryTable)
        {
            intents.put(TransactionId.decode(key, 0), Intent.primaryOf(value));
        }
        else if (Table.DECISIONS == entryTable)
        {
            decisions.put(TransactionId.decode(key, 0), new Decision(value.getLong(0, ByteOrder.LITTLE_ENDIAN),
                value.getStringWithoutLengthUtf8(Long.BYTES, value.capacity() - Long.BYTES).lines().toList()));
        }
        else if (Table.ROUTING == entryTable && ShardRouting.RANGES_KEY == key.getByte(0))
        {
            table = RangeTable.decode(Keys.copy(value));
        }
        else if (Table.ROUTING == entryTable && ShardRouting.MAP_KEY == key.getByte(0))
        {
            map = MapProgress.decode(Keys.copy(value));
            mapMarkets = MapProgress.marketsOf(Keys.copy(value));
        }
    }

    /** Returns whether the shard has done its last step of a transfer. */
    boolean hasEnded(final long transfer)
    {
        return table.lastTransfer() >= transfer && table.holdings().values().stream().noneMatch((holding) ->
            transfer == holding.transfer() &&
            (Holding.Status.INCOMING == holding.status() || Holding.Status.FENCED == holding.status()));
    }
}
