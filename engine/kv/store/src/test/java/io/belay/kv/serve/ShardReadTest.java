package io.belay.kv.serve;

import static io.belay.kv.state.TestCommand.putting;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.clock.Hlc;
import io.belay.kv.Statistic;
import io.belay.kv.serve.TestClient.Routing;
import io.belay.kv.state.MemoryStore;
import io.belay.kv.state.TestCommand;
import io.belay.kv.state.TestShardFrames;
import io.belay.kv.state.TestShardFrames.CommandId;
import io.belay.kv.state.TestShardFrames.Row;
import io.belay.kv.state.Version;
import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.BooleanType;
import io.belay.sbe.kv.KvCode;
import io.belay.sbe.kv.KvPageDecoder;
import io.belay.sbe.kv.KvReadDecoder;
import io.belay.sbe.kv.KvReadEncoder;
import io.belay.sbe.kv.MessageHeaderDecoder;
import io.belay.sbe.kv.OpKind;
import io.belay.sbe.kv.RangeStep;
import io.belay.sbe.kv.ReadKind;
import io.belay.sbe.kv.ReadMode;
import io.belay.sbe.kv.ReadSubject;
import io.belay.sbe.kv.ResultCode;
import io.belay.sbe.kv.UpkeepKind;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Tests reads of a shard that has locks, or does not hold all keys. */
class ShardReadTest
{
    private final TestReplica replica = new TestReplica();
    private final TestClient client = replica.connectRouting();

    private static KvReadEncoder get(final String key, final ReadMode mode, final long timestamp)
    {
        return TestPage.read(ReadKind.GET, key, "").mode(mode).timestamp(timestamp);
    }

    private TestPage page(final KvReadEncoder read)
    {
        client.send(read, Routing.KEYS);
        return client.takePage();
    }

    private ResultCode refusal(final KvReadEncoder read)
    {
        client.send(read, Routing.KEYS);
        return client.takeRefusal().code();
    }

    private void requireWaiting(final KvReadEncoder read, final Routing routing)
    {
        client.send(read, routing);
        assertEquals(List.of(), client.takePages());
        assertEquals(List.of(), client.refusals);
    }

    private long wallClock(final long aheadMs)
    {
        return Hlc.of(replica.wallMs() + aheadMs, 0);
    }

    @Test
    void shouldRefusePlainReadsAndWatchesOnceTheStoreIsSharded()
    {
        replica.release(1, "m", "");
        assertTrue(client.isSharded, "the replica announces it without being asked");

        client.get("a");
        assertEquals(ResultCode.WRONG_SHARD, client.takeRefusal().code());
        client.watchKey("a", replica.state.clock());
        assertEquals(ResultCode.WRONG_SHARD, client.takeRefusal().code());
    }

    @Test
    void shouldServeAReleasedRangeOnlyUpToItsReleaseAndUntilItIsPurged()
    {
        replica.apply(putting("a", "1").put("m", "1"));
        final long released = replica.release(1, "m", "t");
        final long later = replica.put("a", "2");

        assertEquals(List.of("a", "m"), page(TestPage.read(ReadKind.SCAN, "", "").mode(ReadMode.AT).timestamp(released)).keys());
        assertEquals(ResultCode.WRONG_SHARD, refusal(get("m", ReadMode.AT, later)));
        assertEquals(ResultCode.WRONG_SHARD, refusal(TestPage.read(ReadKind.REVERSE_SCAN, "", "")));
        assertEquals(List.of("a"), page(TestPage.read(ReadKind.SCAN, "", "m")).keys());
        client.send(get("m", ReadMode.APPLIED, 0), new Routing(ReadSubject.KEYS, released, 0, StoreFormat.ANY_VERSION));
        assertEquals(new TestPage(KvCode.DONE, released, List.of(Map.entry("m", "1")), ""), client.takePage());

        replica.apply(TestShardFrames.step(RangeStep.PURGE, 0, "", "", released));

        assertEquals(KvCode.COMPACTED, page(get("m", ReadMode.AT, released)).code());
        assertEquals(ResultCode.WRONG_SHARD, refusal(get("m", ReadMode.APPLIED, 0)));
    }

    /** The successor may already have accepted writes, as in https://github.com/tikv/tikv/issues/8034. */
    @Test
    void shouldNotServeTheNewestValueOfARangeWhoseReleaseIsTheLastFrame()
    {
        replica.follower.hasLease = true;
        replica.put("m", "1");
        replica.release(1, "m", "t");

        assertEquals(ResultCode.WRONG_SHARD, refusal(get("m", ReadMode.CURRENT, 0)));
        assertEquals(ResultCode.WRONG_SHARD, refusal(get("m", ReadMode.APPLIED, 0)));
    }

    @Test
    void shouldServeAFencedRange()
    {
        replica.put("m", "1");
        replica.apply(TestShardFrames.step(RangeStep.FENCE, 1, "m", "t", 0));

        assertEquals(List.of("m"), page(get("m", ReadMode.CURRENT, 0)).keys());
    }

    @Test
    void shouldServeAnImportedRangeOnlyAfterItsPredecessorsRelease()
    {
        replica.apply(TestShardFrames.step(RangeStep.BEGIN, 1, "m", "t", 0));
        final long released = replica.apply(TestShardFrames.imports(1, 1, new Row("m", "1", 5)));
        assertEquals(ResultCode.WRONG_SHARD, refusal(get("m", ReadMode.CURRENT, 0)));

        replica.apply(TestShardFrames.step(RangeStep.ACQUIRE, 1, "m", "t", released));

        assertEquals(ResultCode.WRONG_SHARD, refusal(get("m", ReadMode.AT, released)));
        assertEquals(List.of("m"), page(get("m", ReadMode.AT, released + 1)).keys());
    }

    @Test
    void shouldRefuseAnUnroutableKeyButScanAcrossIt()
    {
        replica.apply(putting("a", "1").put("z", "1"));
        replica.apply(TestShardFrames.step(RangeStep.RULES, 1, "", "", 0, TestShardFrames.unroutable("m", "t")));

        assertEquals(ResultCode.UNROUTABLE, refusal(get("m", ReadMode.CURRENT, 0)));
        assertEquals(List.of("a", "z"), page(TestPage.read(ReadKind.SCAN, "", "")).keys());
    }

    @Test
    void shouldDescribeALockToAReadThatHasWaitedForIt()
    {
        replica.lock(putting("m", "1"));
        for (final KvReadEncoder read : List.of(get("m", ReadMode.CURRENT, 0),
            TestPage.read(ReadKind.SCAN, "", "").keysOnly(BooleanType.T), TestPage.read(ReadKind.REVERSE_SCAN, "m", "n")))
        {
            replica.put("a", "1");
            requireWaiting(read, Routing.KEYS);
            replica.run(100);
            assertEquals(new TestClient.Refusal(ResultCode.LOCKED, true, "m", TestShardFrames.PEER,
                client.statistic(Statistic.OLDEST_LOCK_AGE_MS)), client.takeRefusal());
        }

        assertEquals(300, client.statistic(Statistic.OLDEST_LOCK_AGE_MS));
    }

    @Test
    void shouldNotWaitForReadLocksOtherKeysOrLocksAfterItsTimestamp()
    {
        final long written = replica.apply(putting("a", "1").put("b", "1").put("m", "1"));
        replica.lock(putting("m", "2").expect("a", written).add(OpKind.READ_RANGE, "", "", 0));
        final long prepared = replica.state.clock();

        assertEquals(List.of("a", "b"), page(TestPage.read(ReadKind.SCAN, "", "m").mode(ReadMode.CURRENT)).keys());
        assertEquals(List.of(Map.entry("m", "1")), page(get("m", ReadMode.AT, prepared)).items());
    }

    /** The transaction may have been acknowledged with a timestamp that this shard has not reached. */
    @Test
    void shouldIncludeAPreparedTransactionInALinearizableReadEvenIfItCommitsAboveTheClock()
    {
        replica.follower.hasLease = true;
        final CommandId id = replica.lock(putting("m", "1"));
        requireWaiting(get("m", ReadMode.CURRENT, 0), Routing.KEYS);
        requireWaiting(TestPage.read(ReadKind.SCAN, "", "").mode(ReadMode.CURRENT), Routing.of(ReadSubject.CLOCK));

        final long resolved = replica.apply(TestShardFrames.resolve(id, wallClock(9_000)));

        assertEquals(List.of(new TestPage(KvCode.DONE, resolved, List.of(Map.entry("m", "1")), ""),
            new TestPage(KvCode.DONE, resolved, List.of(), "")), client.takePages());
    }

    @Test
    void shouldNotStarveAReadOfAKeyThatIsAlwaysLocked()
    {
        CommandId id = replica.lock(putting("m", "0"));
        requireWaiting(get("m", ReadMode.CURRENT, 0), Routing.KEYS);
        for (int i = 1; i <= 2; i++)
        {
            final long clock = replica.state.clock();
            replica.append(TestShardFrames.resolve(id, clock + 1));
            id = new CommandId(clock, 1_000 + i);
            replica.append(TestShardFrames.prepare(id, putting("m", "" + i), clock));
            replica.put("a", "1");
        }

        assertEquals(List.of(Map.entry("m", "0")), client.takePage().items());
    }

    @Test
    void shouldChooseANewerTimestampIfCompactionPassesAWaitingRead()
    {
        final CommandId id = replica.lock(putting("m", "1"));
        final long committed = replica.put("a", "1");
        requireWaiting(get("m", ReadMode.APPLIED, 0), Routing.KEYS);

        final long compacted = replica.apply(TestCommand.upkeep(UpkeepKind.COMPACT, Long.MAX_VALUE));
        replica.apply(TestShardFrames.resolve(id, committed));

        assertEquals(new TestPage(KvCode.DONE, compacted, List.of(Map.entry("m", "1")), ""), client.takePage());
    }

    @Test
    void shouldConfirmTheClockOnlyForTheCurrentRangeTable()
    {
        replica.release(1, "m", "t");
        final long version = replica.store.routing().table().version();

        client.send(get("", ReadMode.CURRENT, 0), new Routing(ReadSubject.CLOCK, Long.MAX_VALUE, 0, version - 1));
        assertEquals(ResultCode.WRONG_SHARD, client.takeRefusal().code());
        client.send(get("", ReadMode.CURRENT, 0), new Routing(ReadSubject.CLOCK, Long.MAX_VALUE, 0, version));
        assertEquals(KvCode.DONE, client.takePage().code());
    }

    /** As in https://github.com/pingcap/tidb/issues/25680, nothing may be written below a timestamp that was read. */
    @Test
    void shouldRaiseTheClockBeforeItServesATimestampOfAnotherShard()
    {
        final long ahead = wallClock(30_000);
        client.send(get("a", ReadMode.AT, ahead), Routing.advancingTo(ahead));

        assertEquals(new TestPage(KvCode.DONE, ahead, List.of(), ""), client.takePage());
        assertTrue(replica.put("a", "1") > ahead);
    }

    @Test
    void shouldRefuseAFarTimestampAndReportThatIfTheOwnerDoesNotRaiseTheShard()
    {
        final long tooFar = wallClock(2 * StoreFormat.SKEW_MS_MAX);
        client.send(get("a", ReadMode.AT, tooFar), Routing.advancingTo(tooFar));
        replica.run(5_000);

        assertEquals(KvCode.FUTURE, client.takePage().code());
        assertTrue(replica.state.clock() < wallClock(1));
        assertTrue(client.refresh().trouble.contains("is more than a minute behind another shard"));
    }

    /** Format 3 skips a KvAdvance, so the replica would append it again and again instead of its read barriers. */
    @Test
    void shouldRefuseToRaiseTheClockInFormat3()
    {
        final TestReplica old = new TestReplica(new MemoryStore(), 64 << 20, StoreFormat.OLDEST);
        final TestClient other = old.connectRouting();

        other.send(get("a", ReadMode.APPLIED, 0), Routing.advancingTo(wallClock(30_000)));

        assertEquals(KvCode.FUTURE, other.takePage().code());
        assertEquals(0, old.state.foreignCount());
    }

    @Test
    void shouldNotLetContinuousAdvancesStarveTheOtherMaintenance()
    {
        final long written = replica.put("m", "1");
        replica.release(1, "m", "t");
        int count = 0;
        for (; count < 2 * TestReplica.HISTORY_MS / 100; count++)
        {
            replica.passMs(100);
            client.send(get("a", ReadMode.AT, wallClock(1_000)), Routing.advancingTo(wallClock(1_000)));
            replica.doWork();
            replica.commitOwnFrames();
        }

        assertEquals(0, replica.state.liveBytes(), "the released range is deleted");
        assertTrue(replica.state.compacted() >= written, "the history is compacted");
        assertEquals(count, client.takePages().size());
    }

    @Test
    void shouldExpireAKeyOnTimeWhileTheClockIsRaised()
    {
        replica.apply(new TestCommand().put("a", "1", 5_000));
        client.send(get("a", ReadMode.AT, wallClock(50_000)), Routing.advancingTo(wallClock(50_000)));
        assertEquals(List.of("a"), client.takePage().keys());

        replica.run(4_950);
        assertTrue(replica.state.liveBytes() > 0);
        replica.run(150);
        assertEquals(0, replica.state.liveBytes());
    }

    @Test
    void shouldExportTheRemainingTtlOfAKey()
    {
        replica.apply(new TestCommand().put("a", "1", 10_000).put("b", "1"));
        replica.run(4_000);
        final PageWriter pages = new PageWriter(replica.store);
        final ExpandableArrayBuffer out = new ExpandableArrayBuffer();
        final KvReadDecoder scan =
            new KvReadDecoder().wrapAndApplyHeader(TestPage.read(ReadKind.SCAN, "", "").buffer(), 0, new MessageHeaderDecoder());
        final List<Long> expiries = new ArrayList<>();
        for (final long origin : List.of(wallClock(0), wallClock(7_000)))
        {
            pages.exportTtlsFrom(origin);
            pages.write(out, scan, replica.state.clock());
            new KvPageDecoder().wrapAndApplyHeader(out, 0, new MessageHeaderDecoder()).items()
                .forEach((item) -> expiries.add(item.expiry()));
        }

        assertEquals(List.of(Hlc.of(6_000, 0), Version.NEVER, 1L, Version.NEVER), expiries);
    }
}
