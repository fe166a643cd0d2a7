package io.belay.files.s3;

import static io.belay.files.s3.FaultyProxy.HANG_UP;
import static io.belay.files.s3.FaultyProxy.SILENCE;
import static io.belay.files.s3.FaultyProxy.answer;
import static io.belay.files.s3.FaultyProxy.cut;
import static io.belay.files.s3.FaultyProxy.error;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import io.belay.files.store.SegmentStore;

class DownloadTest extends FaultRig
{
    private static final String OK = "HTTP/1.1 200 OK\r\nConnection: close\r\n";

    private String text(final long offset, final long length) throws IOException
    {
        return new String(read(offset, length), UTF_8);
    }

    @Test
    void shouldNotRetryMissingObject()
    {
        assertThrows(NoSuchFileException.class, this::read);
        assertEquals(1, proxy.heads("").size());
    }

    @Test
    void shouldFailRatherThanEndEarly() throws IOException
    {
        written(1000);
        proxy.plan("GET", cut(10, HANG_UP), cut(0, HANG_UP), cut(0, HANG_UP), cut(0, HANG_UP));
        assertUnavailable("could not read " + url + "/a", this::read);
        assertEquals(4, proxy.heads("GET").size());

        proxy.plan("GET", cut(10, HANG_UP), error(416, "InvalidRange"));
        assertFails("replaced", this::read);
    }

    @Test
    void shouldNotJoinTheBytesOfTwoObjects() throws IOException
    {
        written(1000);
        proxy.plan("GET", cut(10, HANG_UP));
        try (InputStream in = store.open("a", 0, 1000))
        {
            store.delete("a");
            written(1001);

            assertFails("replaced", in::readAllBytes);
            assertFails("closed", in::read);
        }
    }

    @Test
    void shouldRejectWrongOrUnknownContentRange()
    {
        proxy.plan("",
            answer(206, "Content-Range: bytes 5-9/10\r\n", "56789"), answer(206, "", "0"), (call) -> call.send(OK + "\r\n01"));

        assertFails("a different byte range", () -> read(3, 4));
        assertFails("a different byte range", () -> read(3, 4));
        assertFails("a different byte range", () -> read(0, 4));
    }

    @Test
    void shouldStopWhenInterruptedWhileReadingBody() throws Exception
    {
        written(1000);
        proxy.plan("GET", cut(10, SILENCE));
        try (InputStream in = store(1, SHORT_STALL_MS).open("a", 0, 1000))
        {
            assertInterrupted("GET", 1, in::readAllBytes);
        }
    }

    @Test
    @Tag("slow")
    void shouldResumeTruncatedOrStalledResponse() throws IOException
    {
        final byte[] bytes = written(1_000_000);
        store = store(1, SHORT_STALL_MS);
        proxy.plan("GET", cut(100_000, SILENCE), error(503, "SlowDown"), cut(200_000, HANG_UP));

        assertArrayEquals(Arrays.copyOfRange(bytes, 7, 900_007), read(7, 900_000));
        assertTrue(proxy.heads("GET").stream().anyMatch((head) -> head.contains("bytes=100007-900006")));
    }

    @Test
    void shouldResumeAnyNumberOfTimesWhileItMakesProgress() throws IOException
    {
        final byte[] bytes = written(1000);
        for (int i = 0; i < 9; i++)
        {
            proxy.plan("GET", cut(100, HANG_UP));
        }

        assertArrayEquals(bytes, read());
        assertEquals(10, proxy.heads("GET").size());
    }

    @Test
    void shouldGiveTheRightBytesWhenTheServerIgnoresOrShortensTheRange() throws IOException
    {
        final FaultyProxy.Fault whole = answer(200, "", "0123456789");
        final FaultyProxy.Fault chunked = (call) -> call.send(OK + "Transfer-Encoding: chunked\r\n\r\n5\r\n01234\r\n0\r\n\r\n");
        proxy.plan("", whole, whole, chunked, chunked, answer(206, "Content-Range: bytes 2-4/10\r\n", "234"), whole);

        assertEquals("345", text(3, 3));
        assertEquals("", text(12, 3));
        assertEquals("34", text(3, SegmentStore.TO_THE_END));
        assertEquals("", text(12, 3));
        assertEquals("3456789", text(3, SegmentStore.TO_THE_END));
    }

    @Test
    @Tag("slow")
    void shouldWaitForSlowResponseThatMakesProgress() throws IOException
    {
        store = store(1, LONG_STALL_MS);
        proxy.plan("", (call) ->
        {
            call.send(OK + "Content-Length: 15\r\n\r\n");
            for (int i = 0; i < 15; i++)
            {
                delay(LONG_STALL_MS / 10);
                call.send("x");
            }
        });

        assertEquals("x".repeat(15), text(0, 100));
    }
}
