package io.belay.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.kv.wire.Holding;
import io.belay.kv.wire.Holding.Status;
import io.belay.kv.wire.RangeMap;
import io.belay.kv.wire.RangeTable;
import io.belay.kv.wire.StoreFormat;
import io.belay.kv.wire.UnroutableRanges;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The first shard, 'one', has released the keys from 'm' to shard 'two' in transfer 2, at timestamp 100. */
class ShardDiagnosisTest
{
    private static final Range MOVED = Range.of("m", "");
    private static final Holding RELEASED = new Holding(Status.RELEASED, 2, 0, "", 100, "two", 0);
    private static final Holding PURGED = new Holding(Status.ELSEWHERE, 2, 0, "", 100, "two", 100);
    private static final Holding INCOMING = new Holding(Status.INCOMING, 2, 0, "", 0, "", 0);
    private static final Holding ACQUIRED = new Holding(Status.HELD, 2, 100, "", 0, "", 0);

    private final Map<String, ShardInventory.Shard> shards = new TreeMap<>();
    private final Map<String, String> unreachable = new TreeMap<>();
    private final Map<String, List<String>> lists = new TreeMap<>(Map.of("alpha", List.of("one", "two", "spare")));
    private ShardMap map = ShardMap.original("one").with(MOVED, "two").with(null);

    ShardDiagnosisTest()
    {
        set("one", RELEASED);
        set("two", ACQUIRED);
    }

    private void set(final String market, final Holding moved, final StoreLock... locks)
    {
        final RangeMap<Holding> holdings = RangeMap.of("one".equals(market) ? Holding.ORIGINAL : Holding.NONE);
        shards.put(market, new ShardInventory.Shard(new RangeTable(1, moved.transfer(),
            holdings.update(MOVED.from, MOVED.to, (old) -> moved)), UnroutableRanges.NONE, List.of(locks), true));
    }

    private List<ShardFinding> findings()
    {
        return ShardDiagnosis.of(new ShardInventory("one", map, lists, Set.copyOf(lists.get("alpha")), shards, unreachable));
    }

    private void assertFindings(final String... expected)
    {
        assertEquals(List.of(expected), findings().stream().map((each) -> each.kind() + " " + each.shard()).toList());
    }

    private static StoreLock lock(final String primary, final long ageMs)
    {
        return new StoreLock(new byte[StoreFormat.ID_LENGTH], "two", primary, new byte[]{ 'n' }, ageMs, 1);
    }

    @Test
    void shouldFindNothingAfterAMoveOrItsReversal()
    {
        assertFindings();
        set("one", PURGED);
        assertFindings();

        map = map.with(MOVED, "one");
        set("one", new Holding(Status.HELD, 3, 200, "two", 0, "", 100));
        set("two", new Holding(Status.RELEASED, 3, 100, "", 200, "", 0));
        assertFindings();
    }

    @Test
    void shouldPreferACompleteCopyThenAnIncompleteOneThenNone()
    {
        set("two", INCOMING);
        assertFindings("NO_HOLDER one", "ORPHANED_IMPORT two", "WRONG_MAP one");

        set("one", PURGED);
        assertFindings("NO_HOLDER two");
        assertTrue(findings().get(0).loss().contains("incomplete"));

        shards.remove("two");
        assertFindings("NO_HOLDER one", "WRONG_MAP one");
        assertTrue(findings().get(0).loss().contains("all keys of the range are lost"));
    }

    @Test
    void shouldPreferTheNewerHolderWhateverTheMapSays()
    {
        map = map.with(MOVED, "one");
        set("one", Holding.ORIGINAL.with(Status.FENCED, 2));

        assertFindings("ORPHANED_FENCE one", "TWO_HOLDERS one", "WRONG_MAP two");
    }

    @Test
    void shouldNotGuessWhileAMarketIsUnreachableOrNotListed()
    {
        shards.remove("two");
        unreachable.put("two", "no replica responds");
        assertFindings("UNREACHABLE two");

        unreachable.clear();
        map = map.with(MOVED, "one");
        lists.put("alpha", List.of("one"));
        assertFindings("UNREACHABLE two");
    }

    @Test
    void shouldDistinguishRunningFromStuckMove()
    {
        map = ShardMap.original("one").with(null).with(new ShardOperation(
            1, List.of(new RangeMove(MOVED, "one", "two")), null, new ShardOperation.Progress(1, 2, 1, 0)));
        assertFindings("CHANGE_IN_PROGRESS one");
        set("two", INCOMING);
        assertFindings("CHANGE_IN_PROGRESS one"); // A mover of release 0.3.0 marks no copy.
        map = map.with(map.operation.with(new ShardOperation.Progress(StoreFormat.sessionOf(1), 2, 1, 0)));
        assertFindings("STUCK_CHANGE two", "NO_HOLDER one", "ORPHANED_IMPORT two");
        shards.put("two", new ShardInventory.Shard(new RangeTable(2, StoreFormat.copiedMark(2),
            shards.get("two").table().holdings()), UnroutableRanges.NONE, List.of(), true));
        assertFindings("CHANGE_IN_PROGRESS one");

        shards.remove("two");
        assertFindings("STUCK_CHANGE two", "NO_HOLDER one");
        set("one", Holding.ORIGINAL.with(Status.FENCED, 2));
        assertFindings("CHANGE_IN_PROGRESS one");
    }

    @Test
    void shouldFindRedirectionsThatNeverReachTheHolder()
    {
        set("one", new Holding(Status.ELSEWHERE, 2, 0, "", 50, "spare", 50));

        assertFindings("WRONG_SUCCESSOR one");
    }

    @Test
    void shouldFindLocksThatAreOldOrHaveNoPrimary()
    {
        set("two", ACQUIRED, lock("one", 10));
        assertFindings();

        set("two", ACQUIRED, lock("one", ShardDiagnosis.LOCK_AGE_MS_MAX + 1), lock("spare", 10));
        assertFindings("ORPHANED_LOCK two", "ORPHANED_LOCK two");
    }

    @Test
    void shouldNotTreatNewlyCreatedMarketAsRangeHolder()
    {
        shards.put("spare", new ShardInventory.Shard(RangeTable.ORIGINAL, UnroutableRanges.NONE, List.of(), false));
        assertFindings("ORPHANED_IMPORT spare");

        shards.put("spare", new ShardInventory.Shard(RangeTable.ORIGINAL, UnroutableRanges.NONE, List.of(), true));
        lists.put("beta", List.of("one"));
        assertFindings("FOREIGN_DATA spare", "DIFFERENT_MARKETS one");
    }
}
