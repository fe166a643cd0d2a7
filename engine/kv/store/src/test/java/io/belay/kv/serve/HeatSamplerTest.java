package io.belay.kv.serve;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.kv.state.TestCommand;
import io.belay.kv.wire.HeatPoint;
import io.belay.kv.wire.HeatSeries;
import io.belay.kv.wire.HeatSummary;
import io.belay.kv.wire.Keys;
import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.KvCode;
import io.belay.sbe.kv.KvReadEncoder;
import io.belay.sbe.kv.KvShardRequestEncoder;
import io.belay.sbe.kv.MessageHeaderEncoder;
import io.belay.sbe.kv.OpKind;
import io.belay.sbe.kv.ReadKind;
import io.belay.sbe.kv.ReadSubject;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** What a replica counts, as a client sees it in the pages of the subject HEAT. */
class HeatSamplerTest
{
    private final TestReplica replica = new TestReplica();
    private final TestClient client = replica.connect();

    private void send(final ReadSubject subject, final KvReadEncoder read)
    {
        read.session(client.session);
        final KvShardRequestEncoder envelope = new KvShardRequestEncoder()
            .wrapAndApplyHeader(new ExpandableArrayBuffer(), 0, new MessageHeaderEncoder()).timestampMax(Long.MAX_VALUE)
            .advanceTo(0).rangesVersion(StoreFormat.ANY_VERSION).subject(subject).putRequest(read.buffer(), 0, read.limit());
        replica.send(envelope.buffer(), envelope.limit());
        replica.settle();
    }

    private NavigableMap<Long, HeatSummary> summaries()
    {
        final NavigableMap<Long, HeatSummary> summaries = new TreeMap<>();
        String resume = "";
        do
        {
            client.takePages();
            send(ReadSubject.HEAT, TestPage.read(ReadKind.SCAN, resume, ""));
            final TestPage page = client.takePage();
            page.items().forEach((item) -> assertNull(summaries.put(ByteBuffer.wrap(item.getKey().getBytes(ISO_8859_1)).getLong(),
                HeatSummary.decode(item.getValue().getBytes(ISO_8859_1)))));
            resume = page.resume();
        }
        while (!resume.isEmpty());

        return summaries;
    }

    private long minute()
    {
        return replica.wallMs() / HeatSeries.MINUTE_MS;
    }

    private Map<String, Long> counts(final HeatSeries series, final long minute)
    {
        return summaries().get(series.idIn(minute)).points().stream()
            .collect(Collectors.toMap((point) -> new String(point.key(), ISO_8859_1), HeatPoint::count));
    }

    private void runToNextMinute()
    {
        for (final long start = minute(); minute() == start; replica.settle())
        {
            replica.passMs(1_000);
        }
    }

    @Test
    void shouldCountWritesAndConflictsOnceAndRejectedWritesNever()
    {
        final byte[] put = replica.append(new TestCommand().put("a", "12345").put("b", "1"));
        final byte[] conflict = replica.append(new TestCommand().expect("a", 0).put("c", "1"));
        replica.append(put);
        replica.append(conflict);
        replica.apply(new TestCommand().add(OpKind.DELETE_RANGE, "b", "z", 0).put("ttl", "", 1));
        replica.run(200);

        assertEquals(Map.of("a", 1L, "b", 2L, "ttl", 1L), counts(HeatSeries.WRITES, minute()));
        assertEquals(Map.of("a", 6L, "b", 3L, "ttl", 3L), counts(HeatSeries.WRITTEN_BYTES, minute()));
        assertEquals(Map.of("a", 1L), counts(HeatSeries.CONFLICTS, minute()));
    }

    @Test
    void shouldCountEachKeyOfAScanAndAbsentKeysButNotTheCopyOfAMove()
    {
        replica.apply(new TestCommand().put("a", "12").put("b", "345"));
        client.get("absent");
        replica.settle();
        send(ReadSubject.KEYS, TestPage.read(ReadKind.SCAN, "", ""));
        send(ReadSubject.KEYS, TestPage.read(ReadKind.SCAN, "x", ""));
        send(ReadSubject.KEYS, TestPage.read(ReadKind.GET, "b", "").valueOffset(2));
        send(ReadSubject.EXPORT, TestPage.read(ReadKind.SCAN, "", ""));

        assertEquals(Map.of("a", 1L, "absent", 1L, "b", 1L), counts(HeatSeries.READS, minute()));
        assertEquals(Map.of("a", 3L, "b", 6L), counts(HeatSeries.READ_BYTES, minute()));
    }

    @Test
    void shouldCountAReadOnceDespiteBackPressure()
    {
        client.isReading = false;
        client.get("a");
        replica.run(500);
        client.isReading = true;
        replica.run(100);

        assertEquals(Map.of("a", 1L), counts(HeatSeries.READS, minute()));
    }

    @Test
    void shouldNotCountReplayedFramesAndReportTheGap()
    {
        runToNextMinute();
        replica.run(1_000);
        assertEquals(0, summaries().get(HeatSeries.WRITES.idIn(minute())).missedMs());
        replica.append(TestCommand.putting("replayed", "1"));
        replica.restart();
        replica.run(100);
        client.refresh();
        replica.put("new", "1");

        assertEquals(Map.of("new", 1L), counts(HeatSeries.WRITES, minute()));
        assertTrue(summaries().firstEntry().getValue().missedMs() >= 1_000);
    }

    @Test
    void shouldRetainAnHourInSeveralPages()
    {
        final String key = "k".repeat(Keys.LENGTH_MAX);
        for (int i = 0; i < HeatSeries.MINUTES_MAX + 5; i++)
        {
            replica.put(key, "1");
            replica.passMs(HeatSeries.MINUTE_MS);
            replica.settle();
        }

        client.refresh();
        assertEquals(HeatSeries.MINUTES_MAX * HeatSeries.values().length, summaries().size());
        assertEquals(Map.of(key, 1L), counts(HeatSeries.WRITES, minute() + 1 - HeatSeries.MINUTES_MAX));
        assertEquals(Map.of(), counts(HeatSeries.WRITES, minute()));
    }

    @Test
    void shouldForgetTheFutureOnlyIfTheClockIsSetBackFar()
    {
        final HeatSampler sampler = new HeatSampler(true);
        LongStream.of(599_000, 600_000, 599_500).forEach((nowMs) -> sampler.beginCycle(true, nowMs));
        assertEquals(2 * HeatSeries.values().length, itemCount(sampler));

        sampler.beginCycle(true, 100_000);
        assertEquals(HeatSeries.values().length, itemCount(sampler));
    }

    @Test
    void shouldReportNothingIfDisabled()
    {
        final HeatSampler sampler = new HeatSampler(false);
        sampler.beginCycle(true, 600_000);
        sampler.onWrite(new UnsafeBuffer(new byte[1]), 1);

        assertEquals(0, itemCount(sampler));
    }

    private int itemCount(final HeatSampler sampler)
    {
        final PageWriter page = new PageWriter(replica.store);
        final ExpandableArrayBuffer out = new ExpandableArrayBuffer();
        page.begin();
        sampler.addSummaries(new UnsafeBuffer(new byte[0]), page);

        return TestPage.of(out, 0, page.encode(out, 1, KvCode.DONE, 1)).items().size();
    }
}
