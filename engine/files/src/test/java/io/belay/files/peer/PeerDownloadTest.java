package io.belay.files.peer;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;

import io.belay.sbe.files.MessageHeaderEncoder;
import io.belay.sbe.files.PullCode;
import io.belay.sbe.files.PullKind;
import io.belay.sbe.files.PullResponseEncoder;
import io.belay.transfer.ReceiverConfig;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class PeerDownloadTest
{
    private static final long REQUESTER = 77;
    private static final String NAME = "rates/eur.csv";

    private final FakePeer alpha = new FakePeer("alpha");
    private final PeerDownload peerDownload = new PeerDownload(ReceiverConfig.DEFAULT, REQUESTER);
    private byte[] bytes;
    private RequestedContent requestedContent;
    private MemoryFile file;
    private long nowNs;

    /** Prepares the download of a file whose first bytes have already been received. */
    private void prepare(final int length, final int hereLength)
    {
        bytes = TestBytes.bytes(length);
        requestedContent = new RequestedContent(PullKind.FILE, NAME, 0, length, TestBytes.digest(bytes));
        file = new MemoryFile(requestedContent);
        file.part.write(bytes, 0, hereLength);
        alpha.files.put(NAME, bytes);
        peerDownload.start(alpha.peer, requestedContent, file, nowNs);
    }

    private int step()
    {
        return alpha.peer.poll(List.of(peerDownload), 8, nowNs) + peerDownload.doWork(nowNs);
    }

    /** The clock advances only when there is no work. */
    private PeerDownload.Result finish()
    {
        while (null == peerDownload.result())
        {
            nowNs += 0 == step() + alpha.serve(nowNs) ? TimeUnit.MILLISECONDS.toNanos(100) : 0;
            assertTrue(nowNs < TimeUnit.MINUTES.toNanos(1), "the download never finished");
        }

        return peerDownload.result();
    }

    /** Returns the next request, so that the test can respond instead of the server. */
    private PullRequest nextRequest()
    {
        step();
        step();
        final byte[] message = alpha.requests.messages.removeLast();

        return PullRequest.decode(new UnsafeBuffer(message), 0, message.length);
    }

    private byte[] answer(final long asker, final long session, final PullCode code, final long offset, final byte[] chunk)
    {
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();

        return TestBytes.copy(buffer,
            new PullResponseEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder()).code(code)
            .asker(asker).session(session).chunkOffset(offset).totalLength(bytes.length).putBytes(chunk, 0, chunk.length)
            .limit());
    }

    private void reply(final PullCode code, final long offset, final byte[] chunk)
    {
        alpha.answers.messages.add(answer(REQUESTER, nextRequest().session(), code, offset, chunk));
    }

    @Test
    void shouldNotExposeFileWithWrongDigest()
    {
        prepare(20_000, 0);
        alpha.files.put(NAME, TestBytes.corrupted(bytes));

        assertEquals(PeerDownload.Result.WRONG_DIGEST, finish());
        assertNull(file.committed);
        assertEquals(0, file.part.size());
    }

    @Test
    void shouldIncludeResumedBytesInDigest()
    {
        prepare(20, 0);
        file.part.writeBytes(new byte[10]);
        peerDownload.start(alpha.peer, requestedContent, file, nowNs);

        assertEquals(PeerDownload.Result.WRONG_DIGEST, finish());
        assertEquals(0, file.part.size());
    }

    @Test
    void shouldRejectFileWithWrongLength()
    {
        prepare(100, 0);
        alpha.files.put(NAME, new byte[5]);

        assertEquals(PeerDownload.Result.FAILED, finish());
        assertEquals("peer alpha sent a file of 5 bytes instead of 100", peerDownload.failureReason());
        assertEquals(0, file.part.size());
    }

    @Test
    void shouldRejectChunkPastEndOfFile()
    {
        prepare(20, 10);
        reply(PullCode.OK, 10, new byte[11]);
        step();

        assertEquals(PeerDownload.Result.FAILED, peerDownload.result());
        assertEquals(10, file.part.size());
    }

    @Test
    void shouldDistinguishMissingFromUnreadableFileAtPeer()
    {
        prepare(100, 0);
        alpha.files.clear();
        assertEquals(PeerDownload.Result.NOT_HERE, finish());

        alpha.loseDisk();
        prepare(100, 0);
        assertEquals(PeerDownload.Result.FAILED, finish());
        assertEquals("peer alpha cannot read the file, or this secret may not: see the peer's log", peerDownload.failureReason());
        assertEquals(0, nowNs);
    }

    @Test
    void shouldAbandonPeerThatIsNotListening()
    {
        alpha.setConnected(false);
        prepare(100, 0);

        assertEquals(PeerDownload.Result.FAILED, finish());
        assertEquals(ReceiverConfig.DEFAULT.timeoutNs(), nowNs);
    }

    @Test
    void shouldKeepPartialDownloadOnPeerTimeout()
    {
        alpha.responsesLeft = 2;
        prepare(50_000, 0);

        assertEquals(PeerDownload.Result.FAILED, finish());
        assertTrue(peerDownload.failureReason().startsWith("no data received from peer alpha"), peerDownload.failureReason());
        assertArrayEquals(Arrays.copyOf(bytes, (int)alpha.sentBytes), file.part.toByteArray());
        assertNull(file.committed);
    }

    @Test
    void shouldFailImmediatelyOnLocalDiskError()
    {
        prepare(100, 0);
        file.isBroken = true;

        assertEquals(PeerDownload.Result.FAILED, finish());
        assertEquals("the disk refuses", peerDownload.failureReason());
        assertEquals(0, nowNs);
    }

    @Test
    void shouldBeginFromZeroAfterABadOffsetButOnlyOnce()
    {
        prepare(20, 10);
        reply(PullCode.BAD_OFFSET, 0, new byte[0]);
        final PullRequest again = nextRequest();
        assertEquals(0, again.offset());
        assertEquals(0, file.part.size());

        alpha.answers.messages.add(answer(REQUESTER, again.session(), PullCode.BAD_OFFSET, 0, new byte[0]));
        step();
        assertEquals(PeerDownload.Result.FAILED, peerDownload.result());
        assertEquals(2, peerDownload.badOffsetCount());
    }

    @Test
    void shouldIgnoreResponsesForAnotherRequesterSessionOrOffset()
    {
        prepare(20, 10);
        final long session = nextRequest().session();
        alpha.answers.messages.add(answer(REQUESTER + 1, session, PullCode.OK, 10, new byte[10]));
        alpha.answers.messages.add(answer(REQUESTER, session - 1, PullCode.NOT_HERE, 0, new byte[0]));
        alpha.answers.messages.add(answer(REQUESTER, session, PullCode.OK, 0, new byte[10]));
        alpha.answers.messages.add(answer(REQUESTER, session, PullCode.OK, 15, new byte[5]));

        assertEquals(PeerDownload.Result.STORED, finish());
        assertArrayEquals(bytes, file.committed);
    }

    @Test
    void shouldExposeOnlyCorrectContentForArbitraryResponses()
    {
        final Random random = TestBytes.random("answers");
        final Set<PeerDownload.Result> endings = new HashSet<>();
        for (int i = 0; i < 5_000; i++)
        {
            prepare(20, 0);
            alpha.answers.messages.add(TestBytes.mangled(answer(REQUESTER, nextRequest().session(), PullCode.OK, 0, bytes),
                random));
            step();

            endings.add(peerDownload.result());
            assertArrayEquals(PeerDownload.Result.STORED == peerDownload.result() ? bytes : null, file.committed);
        }

        assertTrue(endings.containsAll(List.of(PeerDownload.Result.FAILED, PeerDownload.Result.WRONG_DIGEST)),
            endings.toString());
    }

    @Test
    void shouldIncludeFileAndReplyEndpointInRequest()
    {
        prepare(20, 10);
        final PullRequest request = nextRequest();

        assertEquals(requestedContent, request.requestedContent());
        assertEquals(List.of(REQUESTER, 10L, FakePeer.ENDPOINT),
            List.of(request.clientId(), request.offset(), request.endpoint()));
    }

    @Test
    void shouldFetchFilesFromEmptyToSeveralWindowsLong()
    {
        for (final int length : new int[]{0, 1, Wire.MESSAGE_LENGTH_MAX, (2 << 20) + 1})
        {
            prepare(length, 0);

            assertEquals(PeerDownload.Result.STORED, finish());
            assertArrayEquals(bytes, file.committed);
        }

        assertEquals(0, nowNs);
        assertEquals(0, alpha.server.transferCount());
    }

    @Test
    void shouldFetchOnlyWhatIsMissing()
    {
        prepare(20, 10);

        assertEquals(PeerDownload.Result.STORED, finish());
        assertArrayEquals(bytes, file.committed);
        assertEquals(10, alpha.sentBytes);
    }

    @Test
    void shouldRequestLostChunkAgainImmediately()
    {
        prepare(50_000, 0);
        step();
        alpha.serve(nowNs);
        final byte[] first = alpha.answers.messages.removeFirst();
        alpha.answers.messages.removeFirst();
        alpha.answers.messages.addFirst(first);

        assertEquals(PeerDownload.Result.STORED, finish());
        assertEquals(0, nowNs);
        assertEquals(List.of(NAME), alpha.opened);
    }
}
