package io.belay.kv.serve;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.clock.Hlc;
import io.belay.kv.Statistic;
import io.belay.kv.state.TestCommand;
import io.belay.kv.wire.StoreStreams;
import io.belay.sbe.kv.KvCode;
import io.belay.sbe.kv.UpkeepKind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

class WatchServiceTest
{
    private final TestReplica replica = new TestReplica();
    private final TestClient client = replica.connect();
    private final long start = replica.state.clock();

    /** Requests pages as a client does, until it has all changes. */
    private List<TestPage> follow(final String from, final String to)
    {
        final List<TestPage> pages = new ArrayList<>();
        for (TestPage page = new TestPage(KvCode.DONE, start, List.of(), "");
            page.timestamp() < replica.state.clock() || !page.resume().isEmpty();)
        {
            client.watch(from, to, page.timestamp(), page.resume());
            page = client.takePage();
            assertEquals(KvCode.DONE, page.code());
            pages.add(page);
        }

        return pages;
    }

    private static List<String> keysOf(final List<TestPage> pages)
    {
        return pages.stream().flatMap((page) -> page.keys().stream()).toList();
    }

    @Test
    void shouldHoldAWatchUntilItsRangeChanges()
    {
        client.watch("b", "d", start, "");
        replica.apply(TestCommand.putting("a", "1").put("d", "1"));
        assertEquals(List.of(), client.takePages());

        final long written = replica.apply(TestCommand.putting("c", "1").put("b", "2").put("c", "3").put("e", "4"));

        assertEquals(new TestPage(KvCode.DONE, written, List.of(Map.entry("b", "2"), Map.entry("c", "3")), ""),
            client.takePage());
    }

    @Test
    void shouldWakeExactlyTheWatchesWhoseRangesContainTheKey()
    {
        final List<String> keys = List.of("\0", "a", "a\0", "a/", "a/1", "a0", "a\377", "a\377\377", "b", "\377".repeat(500));
        final List<String> bounds = Stream.concat(Stream.of("", "\377".repeat(500) + '\0'), keys.stream()).toList();
        for (final String key : keys)
        {
            final long clock = replica.state.clock();
            bounds.forEach((from) -> bounds.forEach((to) -> client.watch(from, to, clock, "")));
            assertEquals(List.of(), client.takePages());
            replica.put(key, "");

            assertEquals(bounds.stream().filter((from) -> from.compareTo(key) <= 0).count() *
                bounds.stream().filter((to) -> to.isEmpty() || key.compareTo(to) < 0).count(), keysOf(client.takePages()).size());
            replica.run(4_100);
            assertEquals(List.of(), keysOf(client.takePages()));
        }
    }

    @Test
    void shouldAdvanceIdleWatchWithEmptyPageAfterWait()
    {
        client.watchKey("a", start);
        final long written = replica.put("b", "1");
        replica.run(3_950);
        assertEquals(List.of(), client.takePages());

        replica.run(100);
        assertEquals(new TestPage(KvCode.DONE, written, List.of(), ""), client.takePage());
    }

    @Test
    void shouldNotReportRangeAsUnchangedWhileNodeIsDown()
    {
        client.watchKey("a", start);
        replica.follower.hasNode = false;
        replica.run(4_500);
        assertEquals(List.of(), client.takePages());

        replica.follower.hasNode = true;
        replica.run(100);
        assertEquals(new TestPage(KvCode.DONE, start, List.of(), ""), client.takePage());
    }

    @ParameterizedTest
    @ValueSource(ints = { 0, 100 })
    void shouldContinueInsideATimestampWhenAPageIsFull(final int valueLength)
    {
        final List<String> keys = IntStream.range(10_000, 15_000).mapToObj((i) -> "k" + i).toList();
        final TestCommand command = new TestCommand();
        keys.forEach((key) -> command.put(key, "v".repeat(valueLength)));
        final long written = replica.apply(command);
        replica.put("k10000", "again");

        final List<TestPage> pages = follow("", "");

        assertEquals(Stream.concat(keys.stream(), Stream.of("k10000")).toList(), keysOf(pages));
        assertEquals(written, pages.get(0).timestamp());
        assertEquals(keys.get(pages.get(0).items().size() - 1), pages.get(0).resume());
        assertEquals(List.of("k14999"), keysOf(follow("k14999", "")));
    }

    @Test
    void shouldSendTheBeginningOfALongValueInAPageOfItsOwn()
    {
        replica.apply(TestCommand.putting("a", "1").put("b", "v".repeat(1_000_000)).put("c", "3"));

        final List<TestPage> pages = follow("", "");

        assertEquals(List.of(List.of("a"), List.of("b"), List.of("c")), pages.stream().map(TestPage::keys).toList());
        assertTrue(pages.get(1).items().get(0).getValue().length() < StoreStreams.PAGE_BYTES);
    }

    @Test
    void shouldReportAnExpiryInAnIdleStore()
    {
        client.watchKey("a", replica.apply(new TestCommand().put("a", "value", 1_000)));
        replica.run(950);
        assertEquals(List.of(), client.takePages());

        replica.run(100);
        assertEquals(List.of(Map.entry("a", "\0")), client.takePage().items());
    }

    @Test
    void shouldNeverSkipADeleteAtTheCompactionLimit()
    {
        final long written = replica.put("a", "1");
        final long deleted = replica.apply(new TestCommand().delete("a").put("b", "1"));
        replica.put("a", "2");
        replica.append(TestCommand.upkeep(UpkeepKind.COMPACT, deleted));

        client.watch("", "", written, "");
        assertEquals(new TestPage(KvCode.COMPACTED, deleted, List.of(), ""), client.takePage());
        client.watch("", "", deleted, "a");
        assertEquals(KvCode.COMPACTED, client.takePage().code());
        client.watch("", "", deleted, "");
        assertEquals(List.of(Map.entry("a", "2")), client.takePage().items());
    }

    @Test
    void shouldKeepAWaitingWatchThroughACompactionOfChangesThatItWasCheckedAgainst()
    {
        client.watchKey("a", start);
        replica.put("b", "1");
        replica.append(TestCommand.upkeep(UpkeepKind.COMPACT, Long.MAX_VALUE));
        assertEquals(List.of(), client.takePages());

        replica.put("a", "1");
        assertEquals(List.of("a"), client.takePage().keys());
    }

    @Test
    void shouldTellAWaitingWatchThatCompactionHasRemovedItsChange()
    {
        client.watchKey("a", start);
        replica.settle();
        replica.append(TestCommand.putting("a", "1"));
        replica.append(TestCommand.upkeep(UpkeepKind.COMPACT, Long.MAX_VALUE));

        assertEquals(KvCode.COMPACTED, client.takePage().code());
    }

    @Test
    void shouldRefuseAWatchFromTheFarFutureAndWaitForANearOne()
    {
        client.watchKey("a", Long.MAX_VALUE);
        assertEquals(KvCode.FUTURE, client.takePage().code());

        client.watchKey("a", start + Hlc.of(500, 0));
        replica.put("a", "early");
        replica.run(1_000);
        replica.put("a", "late");
        assertEquals(List.of(Map.entry("a", "late")), client.takePage().items());
    }

    /** Compares the fastest of several rounds, because the machine may be busy. A linear cost would be far higher. */
    @Test
    void shouldNotSpendMoreOnAPutWithManyWaitingWatches()
    {
        client.watchKey("w/0", start);
        final long fewNs = fastestPutsNs();
        for (int i = 1; i < 10_000; i++)
        {
            client.watch("w/" + i + "/", "w/" + i + "0", replica.state.clock(), "");
        }

        assertEquals(List.of(), client.takePages());
        assertEquals(10_000, client.statistic(Statistic.WATCHES));
        final long manyNs = fastestPutsNs();

        assertTrue(manyNs < 4 * fewNs, manyNs + " ns with many watches, " + fewNs + " ns with one");
        replica.put("w/777/x", "");
        assertEquals(List.of("w/777/x"), client.takePage().keys());
    }

    private long fastestPutsNs()
    {
        long fastestNs = Long.MAX_VALUE;
        for (int round = 0; round < 100; round++)
        {
            final long startNs = System.nanoTime();
            IntStream.range(0, 20).forEach((i) -> replica.put("w/x" + i, ""));
            fastestNs = Math.min(fastestNs, System.nanoTime() - startNs);
        }

        return fastestNs;
    }
}
