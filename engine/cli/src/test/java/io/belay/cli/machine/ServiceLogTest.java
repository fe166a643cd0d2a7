package io.belay.cli.machine;

import io.belay.cli.log.JsonRecord;
import io.belay.node.internal.LogSettings;
import io.belay.support.internal.log.LogEvent;
import io.belay.transport.Await;
import org.junit.jupiter.api.Test;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ServiceLogTest
{
    @Test
    void shouldCountTheLinesThatABlockedOutputCannotTake()
    {
        final Semaphore gate = new Semaphore(0);
        final StringWriter text = new StringWriter();
        final PrintWriter blocked = new PrintWriter(text)
        {
            @Override
            public void flush()
            {
                gate.acquireUninterruptibly();
            }
        };

        try (ServiceLog log = new ServiceLog(blocked, false, LogSettings.DEFAULT))
        {
            log.add("node", "first");
            Await.until("the writer is blocked", gate::hasQueuedThreads);
            IntStream.range(0, ServiceLog.LINES_MAX + 7).forEach((i) -> log.add("node", "line " + i));
            gate.release(Integer.MAX_VALUE);

            Await.until("the loss is reported", () -> text.toString().contains("WARNING 7 lines were dropped"));
            assertTrue(text.toString().startsWith("node      | first\nnode      | line 0\n"));
        }
    }

    @Test
    void shouldRelayLongIncompleteAndForeignLinesAsJson()
    {
        final String record = JsonRecord.of(LogEvent.of(Level.ERROR, "a", "\"".repeat(20_000))).line();
        final StringWriter text = new StringWriter();
        final LogSettings settings = new LogSettings(LogSettings.Threshold.WARNING, LogSettings.Format.JSON);
        try (ServiceLog log = new ServiceLog(new PrintWriter(text), true, settings))
        {
            log.relay("node", record);
            log.relay("kv", record.substring(0, 200));
            log.relay("files", "Picked up JAVA_TOOL_OPTIONS");
            log.relay("driver", SupervisedService.STARTED + "driver");
            log.add("up", "stopping the services");
            log.add("up", "belay: ERROR last");
            Await.until("all is written", () -> text.toString().contains("last"));
        }

        assertEquals(List.of("node ERROR", "kv WARNING", "files WARNING", "up ERROR"), text.toString().lines()
            .map((line) -> JsonRecord.parse(line).orElseThrow()).map((json) -> json.service() + " " + json.level()).toList());
    }

    @Test
    void shouldFindTheCauseOfAnExitInBothFormats()
    {
        final Stream<String> lines = Stream.of("belay: text", "belay: DEBUG detail", "belay: WARNING while closing",
            JsonRecord.of(LogEvent.of(Level.ERROR, "a", "json")).line(),
            JsonRecord.of(LogEvent.of(Level.WARNING, "a", "while closing")).line(),
            JsonRecord.of(LogEvent.of(Level.DEBUG, "a", "detail")).line());

        assertEquals(List.of("text", "json"), lines.flatMap((line) -> SupervisedService.messageIn(line).stream()).toList());
    }
}
