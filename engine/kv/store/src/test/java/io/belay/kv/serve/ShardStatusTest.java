package io.belay.kv.serve;

import static io.belay.kv.state.TestCommand.putting;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.fanout.ReaderException;
import io.belay.fanout.TestFrames;
import io.belay.kv.Statistic;
import io.belay.kv.serve.TestClient.Routing;
import io.belay.kv.state.MemoryStore;
import io.belay.kv.state.TestCommand;
import io.belay.kv.state.TestShardFrames;
import io.belay.kv.state.TestShardFrames.CommandId;
import io.belay.kv.wire.Keys;
import io.belay.kv.wire.LockSummary;
import io.belay.kv.wire.RangeTable;
import io.belay.kv.wire.ShardDuties;
import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.KvTransactionEncoder;
import io.belay.sbe.kv.MessageHeaderEncoder;
import io.belay.sbe.kv.OpKind;
import io.belay.sbe.kv.RangeStep;
import io.belay.sbe.kv.ReadKind;
import io.belay.sbe.kv.ReadSubject;
import io.belay.sbe.kv.ResultCode;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Tests what a replica reports about its shard: lists, status, statistics and duties. */
class ShardStatusTest
{
    private final TestReplica replica = new TestReplica();
    private final TestClient client = replica.connectRouting();

    private TestPage report(final ReadSubject subject, final String from)
    {
        client.send(TestPage.read(ReadKind.SCAN, from, ""), Routing.of(subject));
        return client.takePage();
    }

    private List<Map.Entry<String, String>> reportFrom(final ReadSubject subject, final String from)
    {
        final List<Map.Entry<String, String>> items = new ArrayList<>();
        String resume = from;
        do
        {
            final TestPage page = report(subject, resume);
            items.addAll(page.items());
            resume = page.resume();
        }
        while (!resume.isEmpty());

        return items;
    }

    private byte[] recordFrom(final ReadSubject subject, final String from)
    {
        return TestShardFrames.key(reportFrom(subject, from).stream().map(Map.Entry::getValue).collect(Collectors.joining()));
    }

    /** Returns a replica without a file, which adds each result of {@link ReplicaCycle#isUsed} to a list. */
    private static TestReplica unused(final String market, final List<Boolean> results)
    {
        final TestReplica unused = new TestReplica(
            new MemoryStore(), new StoreConfig("stock", market, 1 << 20, 1, 1, StoreFormat.NEWEST, List.of("stock", "spare")));
        unused.insteadOfWork = (cycle, nowNs) -> results.add(cycle.isUsed(nowNs));

        return unused;
    }

    @Test
    void shouldAnnounceWhenAChangeOfTheShardsBeginsAndEnds()
    {
        final TestReplica first = new TestReplica(new MemoryStore(),
            new StoreConfig("stock", "stock", 1 << 20, 1, 1, StoreFormat.NEWEST, List.of("stock", "spare")));
        first.run(100);
        final TestClient busy = first.connectRouting();

        first.apply(TestShardFrames.map(1, true, ""));
        assertTrue(busy.isChanging);
        first.apply(TestShardFrames.map(2, false, ""));
        assertFalse(busy.isChanging);
    }

    @Test
    void shouldListAllLocksAndDecisionsPageByPage()
    {
        final String key = "k".repeat(400);
        final List<String> ids = IntStream.range(0, 200)
            .mapToObj((i) -> new String(replica.lock(putting(key + i, "").expect("a", 0)).bytes(), ISO_8859_1)).toList();
        final CommandId decided = new CommandId(replica.state.clock(), 1);
        replica.apply(TestShardFrames.commit(decided, putting("b", "1"), decided.start()));
        replica.run(250);

        final List<Map.Entry<String, String>> locks = reportFrom(ReadSubject.LOCKS, "");
        assertNotEquals("", report(ReadSubject.LOCKS, "").resume());
        assertEquals(ids, locks.stream().map(Map.Entry::getKey).toList());
        assertEquals(new LockSummary(TestShardFrames.PEER, 250, 2, TestCommand.bytes(key + 0)),
            LockSummary.decode(TestShardFrames.key(locks.get(0).getValue())));

        final Map.Entry<String, String> decision = reportFrom(ReadSubject.DECISIONS, "").get(0);
        assertArrayEquals(decided.bytes(), TestShardFrames.key(decision.getKey()));
        assertEquals(TestShardFrames.PEER + "\n", decision.getValue().substring(Long.BYTES));
        assertEquals(List.of(), reportFrom(ReadSubject.DECISIONS, "\377".repeat(Keys.BOUND_LENGTH_MAX)));
    }

    @Test
    void shouldSendALongRecordInPartsAndBeginAgainIfItChanges()
    {
        assertEquals(RangeTable.ORIGINAL, RangeTable.decode(recordFrom(ReadSubject.RANGES, "")));
        assertEquals(List.of(), reportFrom(ReadSubject.MAP, ""));
        replica.apply(TestShardFrames.map(1, false, "1".repeat(100_000)));
        assertArrayEquals(replica.store.routing().map(), recordFrom(ReadSubject.MAP, ""));

        final String resume = report(ReadSubject.MAP, "").resume();
        replica.apply(TestShardFrames.map(2, false, "2".repeat(100_000)));

        assertArrayEquals(replica.store.routing().map(), recordFrom(ReadSubject.MAP, resume));
    }

    @Test
    void shouldDescribeTheLockThatACommandHasMet()
    {
        replica.lock(new TestCommand().add(OpKind.READ_RANGE, "a", "c", 0));
        final byte[] put = putting("b", "1").transaction(1, replica.state.clock(), 0);
        new KvTransactionEncoder().wrapAndApplyHeader(new UnsafeBuffer(put), 0, new MessageHeaderEncoder())
            .session(client.session);
        replica.run(200);

        replica.apply(put);

        assertEquals(new TestClient.Refusal(ResultCode.LOCKED, false, "a", TestShardFrames.PEER, 200), client.takeRefusal());
    }

    @Test
    void shouldTellOnlyReleasedClientsThatAShardedStoreIsNotReady()
    {
        final TestClient released = replica.connect();
        assertTrue(released.isReplicaReady);
        assertEquals(1, client.statistic(Statistic.RELEASED_CLIENTS));

        replica.apply(TestShardFrames.step(RangeStep.FENCE, 1, "m", "", 0));
        assertFalse(released.isReplicaReady);
        assertTrue(released.trouble.contains("This client is too old"), released.trouble);
        assertTrue(client.isReplicaReady);

        replica.apply(TestShardFrames.step(RangeStep.CANCEL, 1, "m", "", 0));
        assertTrue(released.isReplicaReady);
    }

    @Test
    void shouldCountTheResultsOfShardingAndReportItsDuties()
    {
        assertEquals(new ShardDuties(true, false, false, false), replica.cycle.duties());
        replica.release(1, "m", "t");
        replica.apply(TestShardFrames.step(RangeStep.RULES, 2, "", "", 0, TestShardFrames.unroutable("x", "y")));
        final CommandId id = replica.lock(putting("a", "1"));
        final byte[] commit = TestShardFrames.commit(new CommandId(id.start(), 1_000), putting("b", "1"), id.start());
        List.of(commit, commit, TestShardFrames.abort(new CommandId(id.start(), 1_001)), TestShardFrames.map(1, true, ""))
            .forEach(replica::append);
        List.of("a", "m", "x").forEach((key) -> replica.put(key, "2"));

        client.refresh();
        List.of(Statistic.LOCKS, Statistic.CROSS_SHARD_COMMITS, Statistic.ABORTED_TRANSACTIONS, Statistic.REFUSED_LOCKED,
            Statistic.REDIRECTED_COMMANDS, Statistic.REFUSED_UNROUTABLE)
            .forEach((statistic) -> assertEquals(1, client.statistics.get(statistic), statistic::name));
        assertEquals(new ShardDuties(true, true, true, true), replica.cycle.duties());
    }

    @Test
    void shouldDeleteAReleasedRangeAfterTheHistoryOrEarlierIfItIsShortOfSpace()
    {
        final TestReplica small = new TestReplica(new MemoryStore(), 400_000, StoreFormat.NEWEST);
        for (final TestReplica each : List.of(replica, small))
        {
            each.put("m", "v".repeat(80_000));
            each.release(1, "m", "t");
            each.run((each == small ? 5_000 : TestReplica.HISTORY_MS) - 200);
            assertTrue(each.state.liveBytes() > 0);
            each.run(500);
            assertEquals(0, each.state.liveBytes());
        }
    }

    @Test
    void shouldReportTheStatisticsOfAFailedReplicaAsUnknown()
    {
        replica.insteadOfWork = (cycle, nowNs) -> cycle.reportProblem("cannot open its file", nowNs);

        assertEquals("cannot open its file", client.refresh().trouble);
        client.statistics.forEach((statistic, value) -> assertEquals(
            Statistic.NEWEST_FORMAT == statistic ? StoreFormat.NEWEST : StoreFormat.UNKNOWN_STATISTIC, value, statistic::name));
    }

    @Test
    void shouldNeedAFileForASpareMarketOnlyOnceItHasAFrame()
    {
        final List<Boolean> results = new ArrayList<>();
        final TestReplica spare = unused("spare", results);
        final TestClient other = spare.connectRouting();
        assertTrue(other.isAbsent);
        assertFalse(other.isReplicaReady);
        assertEquals("does not store shard 'spare'", other.trouble);

        spare.apply(TestCommand.create(StoreFormat.NEWEST, 0));
        unused("stock", results).doWork();

        assertEquals(List.of(false, true, true), results);
    }

    @Test
    void shouldNotReportAShardAsAbsentWhileItsLogCannotBeRead()
    {
        final List<Boolean> results = new ArrayList<>();
        final TestReplica spare = unused("spare", results);
        spare.readerFailure = TestFrames.failure(ReaderException.Code.NO_NODE, "no node is running");
        final TestClient other = spare.connectRouting();
        assertFalse(other.refresh().isAbsent);
        assertEquals("is waiting for its node: no node is running", other.trouble);

        spare.readerFailure = TestFrames.failure(ReaderException.Code.RETIRED, "the first frame is deleted");
        spare.passMs(500);
        assertFalse(other.refresh().isAbsent);
        assertEquals("is waiting for its node: the first frame is deleted", other.trouble);

        // The deleted frames may all be of other markets, so only a snapshot shows that the shard is in use.
        assertEquals(List.of(false, false, false), results);
    }
}
