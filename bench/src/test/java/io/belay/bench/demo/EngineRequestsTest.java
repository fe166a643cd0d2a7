package io.belay.bench.demo;

import io.belay.bench.matching.Request;
import io.belay.bench.matching.Side;
import io.belay.bench.process.RunException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;

class EngineRequestsTest
{
    private static final String EVENTS = """
        34200,1,5,10,100,1
        34201,5,0,10,100,1
        34202,2,5,3,100,1
        34203,7,0,0,-1,-1
        34204,4,5,2,100,1
        34205,6,-1,10,100,1
        34206,3,4,10,100,-1
        """;
    private static final List<Request> REQUESTS = List.of(Request.limit(5, Side.BUY, 100, 10, 0), Request.reduce(5, 3),
        Request.immediateOrCancel(-5, Side.SELL, 100, 2), Request.cancel(4), Request.limit(11, Side.BUY, 100, 10, 0));

    @TempDir
    private Path directory;

    @Test
    void shouldConvertVisibleEventsAndRepeatTheFileWithNewIds() throws IOException, RunException
    {
        final EngineRequests requests =
            new EngineRequests(EngineRequests.read(Files.writeString(directory.resolve("orders.csv"), EVENTS)), 1);

        assertEquals(REQUESTS, Stream.generate(requests).limit(REQUESTS.size()).toList());
        assertEquals(8, requests.eventCount());
        assertEquals(3, requests.skippedCount());
    }

    @Test
    void shouldReadASpreadsheetExport() throws IOException, RunException
    {
        final Path file = Files.writeString(directory.resolve("orders.csv"),
            "time;type;id;size;price;direction\r\n" + EVENTS.replace(',', ';').replace("\n", "\r\n"), StandardCharsets.UTF_16);

        assertEquals(REQUESTS, Stream.generate(new EngineRequests(EngineRequests.read(file), 1)).limit(REQUESTS.size()).toList());
    }
}
