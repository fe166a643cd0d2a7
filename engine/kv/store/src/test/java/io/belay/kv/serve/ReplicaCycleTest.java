package io.belay.kv.serve;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.clock.Hlc;
import io.belay.kv.Statistic;
import io.belay.kv.state.MemoryStore;
import io.belay.kv.state.TestCommand;
import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.OpKind;
import io.belay.sbe.kv.ResultCode;
import io.belay.transport.TransportException;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Tests what a replica reports: its status, its statistics and its log messages. */
class ReplicaCycleTest
{
    private static final long SMALL_SIZE = 400_000;
    private static final String VALUE = "v".repeat(1_000);

    private TestReplica replica = new TestReplica(new MemoryStore(), SMALL_SIZE, StoreFormat.NEWEST);
    private TestClient client = replica.connect();

    private void useFormat3()
    {
        replica = new TestReplica(new MemoryStore(), SMALL_SIZE, StoreFormat.OLDEST);
        client = replica.connect();
    }

    private void assertTrouble(final String part)
    {
        assertTrue(client.refresh().trouble.contains(part), client.trouble);
    }

    private long loggedCount(final String part)
    {
        replica.run(100);

        return replica.logged.stream().filter((line) -> line.contains(part)).count();
    }

    @Test
    void shouldStopServingAtUnknownFormatAndLogOnce()
    {
        replica.put("a", "1");
        final long txid = replica.state.txid();
        replica.append(TestCommand.upgrade(StoreFormat.NEWEST + 1));
        replica.put("a", "2");
        client.get("a");
        client.watchKey("a", 0);
        replica.run(2_000);

        assertTrouble("has stopped after txid " + txid + ", because the store has format 6");
        assertFalse(client.isReplicaReady);
        assertEquals(List.of(), client.takePages());
        assertEquals(List.of(client.trouble), replica.logged);
        assertEquals(txid, replica.state.txid());
        assertTrue(client.statistic(Statistic.LAG_MS) >= 2_000);
    }

    @Test
    void shouldSendClientsElsewhereInsteadOfBlockingWhileACommitWaitsForTheDisk()
    {
        replica.put("a", "1");
        final long txid = replica.state.txid();
        replica.hasTransactionSpace = false;
        replica.mayCommit = false;
        replica.append(TestCommand.putting("a", "2"));
        replica.run(200);
        assertTrue(client.refresh().isReplicaReady);
        replica.run(300);

        assertEquals(txid, replica.state.txid());
        assertTrouble("is waiting for its disk");
        assertFalse(client.isReplicaReady);
        assertTrue(client.statistic(Statistic.LAG_MS) >= 500);

        replica.mayCommit = true;
        replica.settle();
        assertEquals(txid + 1, replica.state.txid());
        assertEquals(0, client.statistic(Statistic.LAG_MS));
        assertTrue(client.isReplicaReady);
    }

    /** After the loss of its media driver, a replica continues with the same tables. */
    @Test
    void shouldApplyAWholeBundleAlthoughItsResponsesCannotBeSent()
    {
        final TestClient writer = Stream.generate(replica::connect).filter((each) -> TestCommand.SESSION == each.session)
            .findFirst().orElseThrow();
        writer.offerFailure = new TransportException("the stream is closed");
        replica.append(TestCommand.bundle(IntStream.rangeClosed(1, 3)
            .mapToObj((i) -> TestCommand.putting("k" + i, "v").frame(1_000 + i, replica.state.clock())).toList()));

        assertSame(writer.offerFailure, assertThrows(TransportException.class, replica::doWork));
        assertFalse(replica.cycle.hasIncompleteFrame());
        replica.restart();
        replica.run(100);

        client.refresh().get("k3");
        assertEquals(List.of(Map.entry("k3", "v")), client.takePage().items());
    }

    @Test
    void shouldEndADutyCycleAfterALimitedNumberOfBytes()
    {
        final long txid = replica.state.txid();
        IntStream.range(0, 5).forEach((i) -> replica.append(TestCommand.putting("a", "v".repeat(20_000))));

        assertTrue(replica.doWork());
        assertEquals(txid + 4, replica.state.txid());
        replica.doWork();
        assertEquals(txid + 5, replica.state.txid());
    }

    @Test
    void shouldAnnounceAnUpgradeAndThenServeAWatchThatWasWaitingForIt()
    {
        useFormat3();
        client.watchKey("a", Hlc.of(replica.wallMs(), 1));
        assertEquals(List.of(), client.takePages());
        client.trouble = null;
        replica.append(TestCommand.upgrade(StoreFormat.NEWEST));
        replica.put("a", "1");

        assertEquals("", client.trouble);
        assertEquals(List.of("a"), client.takePage().keys());
        assertEquals(StoreFormat.NEWEST, client.statistic(Statistic.FORMAT));
    }

    @Test
    void shouldCountCommandsByTheirResults()
    {
        replica.append(replica.append(TestCommand.putting("limit/a", "text")));
        Stream.of(
            new TestCommand().expect("limit/a", 0), new TestCommand().add(OpKind.READ_RANGE, "", "", 0),
            new TestCommand().expect("nothing", 1), new TestCommand().increment("limit/a", 1),
            new TestCommand().increment("n", 1, 0, 0), TestCommand.putting("large", "v".repeat(200_000)),
            new TestCommand().after(999, 1)).forEach(replica::append);
        final long pinned = replica.state.clock();
        replica.append(TestCommand.pin(1, pinned, 60_000));
        replica.run(1_000);
        client.refresh();

        Map.of(Statistic.COMMANDS, 7L, Statistic.RESENT_COMMANDS, 1L, Statistic.KEY_CONFLICTS, 2L, Statistic.RANGE_CONFLICTS, 1L,
            Statistic.REFUSED_BAD_NUMBER, 1L, Statistic.REFUSED_OUT_OF_BOUNDS, 1L, Statistic.REFUSED_FULL, 1L,
            Statistic.LIVE_BYTES, 55L, Statistic.PINS, 1L, Statistic.EFFECTIVE_HISTORY_MS, TestReplica.HISTORY_MS)
            .forEach((statistic, value) -> assertEquals(value, client.statistics.get(statistic), statistic::name));
        assertEquals(replica.wallMs() - Hlc.millis(pinned), client.statistic(Statistic.OLDEST_PIN_AGE_MS));
        assertEquals(Map.of("", 1L, "limit/", 2L), client.conflictsByPrefix);
    }

    @Test
    void shouldCountConflictsForABoundedNumberOfPrefixes()
    {
        IntStream.range(0, 100).forEach((i) -> replica.append(new TestCommand().expect(i + ":key", 1)));
        replica.settle();

        assertEquals(65, client.refresh().conflictsByPrefix.size());
        assertEquals(36, client.conflictsByPrefix.get(""));
    }

    @Test
    void shouldWarnOnceOfAShortenedHistoryWithoutReportingAProblem()
    {
        for (int i = 0; i < 200; i++)
        {
            replica.put("a", VALUE);
            replica.run(50);
        }

        assertEquals(1, loggedCount("has shortened its history to 3 s"), replica.logged::toString);
        assertTrue(Math.abs(client.statistic(Statistic.EFFECTIVE_HISTORY_MS) - 4_000) <= 200, client.statistics::toString);
        assertEquals("", client.trouble);

        replica.run(TestReplica.HISTORY_MS);
        assertEquals(TestReplica.HISTORY_MS, client.statistic(Statistic.EFFECTIVE_HISTORY_MS));
    }

    @Test
    void shouldWarnOfAFullStoreAgainOnlyAfterItWasEmptier()
    {
        for (final int round : List.of(1, 2))
        {
            IntStream.range(100, 190).forEach((i) -> replica.put("k" + i, VALUE));
            assertTrouble("is 94 % full. At 100 % it rejects writes that add or enlarge keys");
            replica.run(100);
            replica.apply(new TestCommand().add(OpKind.DELETE_RANGE, "k180", "", 0));
            assertEquals("", client.refresh().trouble);
            replica.run(100);
            IntStream.range(180, 190).forEach((i) -> replica.put("k" + i, VALUE));
            assertEquals((long)round, loggedCount("% full"));

            replica.apply(new TestCommand().add(OpKind.DELETE_RANGE, "", "", 0));
            replica.run(100);
        }
    }

    @Test
    void shouldAdviseAnUpgradeWhenHistoryFillsAStoreOfFormat3()
    {
        useFormat3();
        IntStream.range(0, 100).forEach((i) -> replica.put("a", VALUE));
        assertEquals(ResultCode.FULL, replica.code);
        assertTrouble("run 'belay kv upgrade'");

        replica.append(TestCommand.upgrade(StoreFormat.NEWEST));
        replica.put("a", VALUE);
        assertEquals(ResultCode.DONE, replica.code);
        assertEquals("", client.refresh().trouble);
    }

    @Test
    void shouldReportTimestampsThatAreFurtherAheadThanAfterAFailover()
    {
        replica.aheadMs = 3_000;
        replica.put("a", "1");
        assertEquals("", client.refresh().trouble);

        replica.aheadMs = 3_600_000;
        replica.put("a", "1");
        assertTrouble("has timestamps 3600 s ahead of its machine's clock: a clock is wrong or was set back. Keys still expire");
        assertEquals(3_600_000, client.statistic(Statistic.CLOCK_AHEAD_MS));

        useFormat3();
        replica.aheadMs = 3_600_000;
        replica.put("a", "1");
        assertTrouble("No key expires until the clock has caught up");
    }
}
