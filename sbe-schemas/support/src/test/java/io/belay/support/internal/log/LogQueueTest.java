package io.belay.support.internal.log;

import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;

import static java.lang.System.Logger.Level.ERROR;
import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class LogQueueTest
{
    private static final long NEVER_MS = 3_600_000;

    private final BlockingQueue<LogEvent> written = new LinkedBlockingQueue<>();
    private final LogQueue queue = new LogQueue(written::add, NEVER_MS);
    private final System.Logger log = new SinkLogger("test", queue);

    private List<String> flushed()
    {
        assertTrue(queue.flush(NEVER_MS));

        return written.stream().map(LogEvent::text).toList();
    }

    /** Swrve/rate-limited-logger#11, cyanheads/mcp-ts-core#295. */
    @Test
    void shouldReportTheCountAtTheSameLevelWithoutAFurtherMessage() throws InterruptedException
    {
        final System.Logger timed = new SinkLogger("test", new LogQueue(written::add, 50));
        final int total = 1_000;
        IntStream.range(0, total).forEach((i) -> timed.log(ERROR, "disk failed"));

        int count = 0;
        while (count < total)
        {
            final LogEvent event = written.take();
            assertEquals(ERROR, event.level());
            count += "disk failed".equals(event.text()) ? 1 : Integer.parseInt(event.text().replaceAll("\\D", ""));
        }

        assertEquals(total, count);
    }

    /** scylladb/seastar#167, krylosov-aa/pg-status#35. */
    @Test
    void shouldLimitEachMessageSeparatelyAndReportTheLatestStateLast()
    {
        IntStream.range(0, 25).forEach((i) -> log.log(WARNING, 0 == i % 2 ? "peer 1 is down" : "peer 1 is up"));
        log.log(WARNING, "peer 2 is down");

        assertEquals(List.of("peer 2 is down", "peer 1 is up (repeats suppressed: 2)", "peer 1 is down (repeats suppressed: 3)"),
            flushed().stream().skip(2L * RepeatLimiter.REPEATS_MAX).toList());
    }

    @Test
    void shouldKeepLimitingRepeatsWhileTheQueueIsDrained()
    {
        for (int i = 0; i < 2 * RepeatLimiter.REPEATS_MAX; i++)
        {
            log.log(INFO, "same");
            assertTrue(queue.drain(NEVER_MS));
        }

        assertEquals(RepeatLimiter.REPEATS_MAX, written.size());
    }

    /** cyanheads/mcp-ts-core#115. */
    @Test
    void shouldForgetOldMessagesButNotTheirCounts()
    {
        IntStream.rangeClosed(0, RepeatLimiter.REPEATS_MAX).forEach((i) -> log.log(INFO, "same"));
        IntStream.range(0, RepeatLimiter.MESSAGES_MAX).forEach((i) -> log.log(INFO, "distinct " + i));
        log.log(INFO, "same");

        final List<String> texts = flushed();
        assertTrue(texts.contains("same (repeats suppressed: 1)"));
        assertEquals("same", texts.get(texts.size() - 1));
    }

    /** clice-io/clice#514, cloudprober/cloudprober#1481, milvus-io/milvus#53358. */
    @Test
    void shouldNeitherBlockTheCallerNorAShutdownWhileTheSinkIsBlocked() throws InterruptedException
    {
        final Semaphore gate = new Semaphore(0);
        queue.redirect((event) ->
        {
            written.add(event);
            gate.acquireUninterruptibly();
        });
        log.log(INFO, "first");
        written.take();
        IntStream.range(0, LogQueue.CAPACITY + 7).forEach((i) -> log.log(ERROR, "message " + i));

        assertFalse(queue.flush(1));
        gate.release(Integer.MAX_VALUE);
        assertTrue(flushed().get(LogQueue.CAPACITY).startsWith("ERROR 7 log messages were dropped"));
    }

    /** sile/sloggers#29, CorfuDB/CorfuDB#2613. */
    @Test
    void shouldWriteTheLastMessagesInOrderForAnInterruptedThread()
    {
        final List<String> texts = IntStream.range(0, 500).mapToObj(Integer::toString).toList();
        Thread.currentThread().interrupt();
        texts.forEach((text) -> log.log(INFO, text));

        assertEquals(texts, flushed());
        assertTrue(Thread.interrupted());
    }

    @Test
    void shouldSurviveASinkThatThrows()
    {
        queue.redirect((event) -> written.add(event.text().isEmpty() ? null : event));
        log.log(INFO, "");
        log.log(INFO, "next");

        assertEquals("next", flushed().get(0));
        assertTrue(flushed().get(1).startsWith("ERROR 1 log messages"));
    }
}
