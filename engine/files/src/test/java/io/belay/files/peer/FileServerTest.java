package io.belay.files.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import io.belay.files.store.RateLimiter;
import io.belay.sbe.files.PullKind;
import io.belay.support.internal.log.Loggers;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Test;

class FileServerTest
{
    private static final long SILENCE_NS = TimeUnit.SECONDS.toNanos(30);
    private static final int LENGTH = 100;

    private final Wire requests = new Wire();
    private final Map<String, Wire> requesters = new HashMap<>();
    private final List<String> errorLog = new ArrayList<>();
    private final FileServer server = new FileServer(
        requests, (endpoint) -> requesters.computeIfAbsent(endpoint, (any) -> new Wire()), this::open, RateLimiter.NONE,
        Loggers.to(errorLog::add));
    private int openCount;
    private long session;
    private long nowNs;

    private ServedContent open(final RequestedContent requestedContent) throws IOException
    {
        if (requestedContent.name().startsWith("absent"))
        {
            throw new NoSuchFileException(requestedContent.name());
        }

        openCount++;

        return new ServedContent()
        {
            @Override
            public long length()
            {
                return LENGTH;
            }

            @Override
            public void read(final long offset, final ByteBuffer target) throws IOException
            {
                if ("rotten".equals(requestedContent.name()))
                {
                    throw new IOException("Input/output error");
                }

                target.put(TestBytes.bytes(LENGTH), (int)offset, target.remaining());
            }

            @Override
            public void close()
            {
                openCount--;
            }
        };
    }

    /** Encodes a request for chunks of 10 bytes, with a window of 30 bytes. */
    private byte[] request(final String endpoint, final String name, final long offset)
    {
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        final RequestedContent requestedContent = RequestedContent.of(PullKind.FILE, name, 0, LENGTH);

        return TestBytes.copy(buffer, new PullRequest(1, name.length(), session, offset, 10, 30, endpoint, requestedContent)
            .encode(buffer));
    }

    private void send(final byte[] request)
    {
        requests.messages.add(request);
        server.serve(nowNs);
    }

    private List<String> answers()
    {
        final Deque<byte[]> messages = requesters.get(FakePeer.ENDPOINT).messages;
        final List<String> answers =
            messages.stream().map(FakePeer::decode).map((each) -> each.code() + " " + each.chunkOffset()).toList();
        messages.clear();

        return answers;
    }

    private List<String> ask(final String name, final long offset)
    {
        session++;
        send(request(FakePeer.ENDPOINT, name, offset));

        return answers();
    }

    @Test
    void shouldRejectMissingFileAndOutOfRangeOffset()
    {
        assertEquals(List.of("NOT_HERE 0"), ask("absent", 0));
        assertEquals(List.of("BAD_OFFSET 0"), ask("a", -1));
        assertEquals(List.of("BAD_OFFSET 0"), ask("a", LENGTH + 1));
        assertEquals(List.of(), errorLog);
        assertEquals(0, openCount);
    }

    @Test
    void shouldReportUnreadableFileLocallyAndToRequester()
    {
        assertEquals(List.of("FAILED 0"), ask("rotten", 0));
        assertEquals(List.of("'rotten' was requested by a peer but cannot be read: java.io.IOException: Input/output error"),
            errorLog);
        assertEquals(0, openCount);
    }

    @Test
    void shouldNotOpenStreamToInvalidAddress()
    {
        for (final String endpoint : List.of("localhost:1", "", "127.0.0.1", "127.0.0.1:0", "127.0.0.1:1|mtu=64"))
        {
            send(request(endpoint, "a", 0));
        }

        assertEquals(Map.of(), requesters);
        assertEquals(0, openCount);
    }

    @Test
    void shouldLimitRequestersTo64UntilTheyTimeOut()
    {
        IntStream.rangeClosed(1, 65).forEach((port) -> send(request("127.0.0.1:" + port, "a", 0)));
        assertEquals(64, requesters.size());
        assertEquals(64, openCount);

        nowNs += SILENCE_NS + 1;
        server.serve(nowNs);
        assertTrue(requesters.values().stream().allMatch((wire) -> wire.isClosed));
        assertEquals(0, openCount);

        send(request("127.0.0.1:65", "a", 0));
        assertEquals(3, requesters.get("127.0.0.1:65").messages.size());
    }

    @Test
    void shouldSurviveArbitraryRequestsWithoutLeaks()
    {
        final Random random = TestBytes.random("requests");
        for (session = 0; session < 10_000; session++)
        {
            nowNs += SILENCE_NS / 50;
            send(TestBytes.mangled(request(FakePeer.ENDPOINT, "a", random.nextInt(LENGTH)), random));
        }

        assertTrue(answers().contains("BAD_OFFSET 0"));
        assertEquals(List.of(), errorLog);
        server.shutdown();
        assertEquals(0, openCount);
        assertEquals(List.of("OK 90"), ask("a", 90));
    }

    @Test
    void shouldSendWindowAndCloseFileWhenFullyAcknowledged()
    {
        assertEquals(List.of("OK 50", "OK 60", "OK 70"), ask("a", 50));

        send(request(FakePeer.ENDPOINT, "a", 70));
        assertEquals(List.of("OK 80", "OK 90"), answers());
        assertEquals(1, openCount);

        send(request(FakePeer.ENDPOINT, "a", LENGTH));
        assertEquals(0, openCount);
    }

    @Test
    void shouldRespondOnceReplyStreamConnects()
    {
        final Wire late = new Wire();
        late.isConnected = false;
        requesters.put(FakePeer.ENDPOINT, late);
        assertEquals(List.of(), ask("a", 80));

        late.isConnected = true;
        server.serve(nowNs);
        assertEquals(List.of("OK 80", "OK 90"), answers());
    }

    @Test
    void shouldOpenAnotherStreamForANewClientAtTheSamePort()
    {
        ask("a", 0);
        final Wire first = requesters.remove(FakePeer.ENDPOINT);
        requests.sourceId++;
        session++;

        send(request(FakePeer.ENDPOINT, "absent", 0));

        assertTrue(first.isClosed);
        assertEquals(List.of("NOT_HERE 0"), answers());
    }

    @Test
    void shouldServeAnotherMachineWhileOneHoldsAllTransfers()
    {
        IntStream.rangeClosed(1, 100).forEach((port) -> send(request("127.0.0.1:" + port, "a", 0)));
        send(request("127.0.0.2:1", "a", 0));

        assertEquals(65, openCount);
        assertEquals(3, requesters.get("127.0.0.2:1").messages.size());
    }
}
