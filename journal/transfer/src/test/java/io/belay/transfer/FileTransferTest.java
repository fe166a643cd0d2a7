package io.belay.transfer;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.UnaryOperator;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Downloads a file, named by its SHA-256, with faults in the sender, the receiver and the network. */
class FileTransferTest
{
    private static final long MS = 1_000_000;
    private static final int CHUNK = 1_000;
    private static final int WINDOW = 8 * CHUNK;
    private static final ReceiverConfig CONFIG =
        new ReceiverConfig(CHUNK, WINDOW, 3 * CHUNK, 20 * MS, 200 * MS, 5_000 * MS, 3);

    @TempDir
    private Path directory;
    private final Random random = new Random(7);
    private final Deque<Piece> wire = new ArrayDeque<>();
    private final List<Long> askedOffsets = new ArrayList<>();
    private byte[] bytes = new byte[50_300];
    private Pull pull = new Pull(1_000);
    private Peer peer = this::sendWindow;
    /** The network's effect on the chunks of one window. */
    private UnaryOperator<List<Piece>> network = (pieces) -> pieces;
    private long nowNs;
    private long pieceNs = MS;

    FileTransferTest()
    {
        random.nextBytes(bytes);
    }

    private interface Peer
    {
        void onQuestion(long session, long offset);
    }

    private record Piece(long session, long offset, UnsafeBuffer bytes)
    {
        void damage()
        {
            bytes.putByte(0, (byte)~bytes.getByte(0));
        }
    }

    /** A minimal receiver. */
    private final class Pull extends FileReceiver<PulledFile>
    {
        Pull(final long firstSession)
        {
            super(CONFIG, firstSession);
        }

        FetchState from(final String name)
        {
            begin(name, nowNs);
            receiveRest();

            return state();
        }

        void step()
        {
            nowNs += MS;
            doWork(nowNs);
            final Piece piece = 0 == nowNs % pieceNs ? wire.poll() : null;
            if (null != piece && isAwaited(piece.session))
            {
                guarded(nowNs, () -> onChunk(piece.offset, piece.bytes, 0, piece.bytes.capacity(), nowNs));
            }
        }

        @Override
        protected PulledFile resume()
        {
            return 0 == directory.toFile().list().length ? null : create();
        }

        @Override
        protected PulledFile create()
        {
            return new PulledFile(directory, PulledFile.name(bytes), bytes.length);
        }

        @Override
        protected boolean sendRequest(final long offset)
        {
            askedOffsets.add(offset);
            peer.onQuestion(session, offset);

            return true;
        }

        @Override
        protected void complete()
        {
            file.publish();
            transitionTo(FetchState.STORED);
        }

        @Override
        protected boolean isPermanent(final RuntimeException failure)
        {
            if (failure instanceof UncheckedIOException)
            {
                return false;
            }

            throw failure;
        }
    }

    private void sendWindow(final long session, final long fromOffset)
    {
        final List<Piece> pieces = new ArrayList<>();
        for (int offset = (int)fromOffset; offset < Math.min(bytes.length, fromOffset + WINDOW); offset += CHUNK)
        {
            pieces.add(new Piece(session, offset, new UnsafeBuffer(
                Arrays.copyOfRange(bytes, offset, Math.min(bytes.length, offset + CHUNK)))));
        }

        wire.addAll(network.apply(pieces));
    }

    private void receiveHalf()
    {
        pull.begin("alpha", nowNs);
        while (pull.receivedLength() < bytes.length / 2)
        {
            pull.step();
        }
    }

    private void receiveRest()
    {
        while (!pull.state().isTerminal())
        {
            pull.step();
        }
    }

    private void assertWhole() throws IOException
    {
        assertEquals(FetchState.STORED, pull.state(), pull::failureReason);
        assertArrayEquals(bytes, Files.readAllBytes(directory.resolve(PulledFile.name(bytes))));
        assertEquals(1, directory.toFile().list().length);
    }

    @Test
    void shouldNotKeepRestartingWhenEachChunkTakesLongerThanTheRetryInterval() throws IOException
    {
        final Set<List<Long>> sent = new HashSet<>();
        network = (pieces) -> pieces.stream().filter((piece) -> sent.add(List.of(piece.session, piece.offset))).toList();
        pieceNs = 30 * MS;

        pull.from("alpha");

        assertWhole();
        assertEquals(51 + WINDOW / CHUNK, sent.size(), "only the first window is sent twice");
    }

    @Test
    void shouldCompleteDespiteMessageLoss() throws IOException
    {
        network = (pieces) -> pieces.stream().filter((piece) -> random.nextInt(5) > 0).toList();
        pull.from("alpha");

        assertWhole();
    }

    @Test
    void shouldCompleteDespiteReordering() throws IOException
    {
        network = (pieces) ->
        {
            Collections.shuffle(pieces, random);

            return pieces;
        };
        pull.from("alpha");

        assertWhole();
    }

    @Test
    void shouldResumeAfterReceiverRestart() throws IOException
    {
        receiveHalf();
        final long received = pull.receivedLength();
        wire.clear();
        askedOffsets.clear();
        pull = new Pull(2_000);
        pull.from("alpha");

        assertWhole();
        assertEquals(received, askedOffsets.get(0));
    }

    @Test
    void shouldResumeFromAnotherSenderWhenFirstOneStops() throws IOException
    {
        receiveHalf();
        network = (pieces) -> List.of();
        receiveRest();

        assertEquals("no data received from alpha for 5 s; the partial file is kept", pull.failureReason());
        network = (pieces) -> pieces;
        askedOffsets.clear();
        pull.from("beta");
        assertWhole();
        assertTrue(askedOffsets.get(0) >= bytes.length / 2, askedOffsets::toString);
    }

    @Test
    void shouldRestartAfterCorruptChunk() throws IOException
    {
        network = (pieces) ->
        {
            pieces.get(3).damage();
            network = (others) -> others;

            return pieces;
        };
        pull.from("alpha");

        assertWhole();
        assertEquals(2, Collections.frequency(askedOffsets, 0L));
    }

    @Test
    void shouldNeitherExposeNorKeepFileThatNeverMatchesDigest()
    {
        network = (pieces) ->
        {
            pieces.forEach(Piece::damage);

            return pieces;
        };

        assertEquals(FetchState.GIVEN_UP, pull.from("alpha"));
        assertTrue(pull.failureReason().startsWith("failed 4 times; last error: "), pull::failureReason);
        assertEquals(0, directory.toFile().list().length);
    }

    private record Ask(long session, long offset) implements FileRequest
    {
        @Override
        public boolean isSameTransfer(final FileRequest other)
        {
            return true; // There is only one requester.
        }

        @Override
        public long chunkLengthMax()
        {
            return CHUNK;
        }

        @Override
        public long windowLength()
        {
            return WINDOW;
        }

        @Override
        public boolean isValid()
        {
            return true;
        }
    }

    /** A minimal sender. */
    private final class Server extends FileSender<Ask>
    {
        Server()
        {
            super(SenderConfig.DEFAULT);
        }

        @Override
        protected FileTransfer<Ask> newTransfer()
        {
            return new FileTransfer<>()
            {
                @Override
                protected boolean begin()
                {
                    reply(request.offset, bytes.length);

                    return true;
                }

                @Override
                protected void refuse(final RuntimeException cause)
                {
                    throw new AssertionError("nothing is wrong", cause);
                }

                @Override
                protected void read(final long offset, final MutableDirectBuffer target, final int length)
                {
                    target.putBytes(0, bytes, (int)offset, length);
                }

                @Override
                protected boolean send(final long offset, final DirectBuffer chunk, final int length)
                {
                    final byte[] sent = new byte[length];
                    chunk.getBytes(0, sent);

                    return wire.add(new Piece(request.session, offset, new UnsafeBuffer(sent)));
                }

                @Override
                protected int chunkLengthMax()
                {
                    return CHUNK;
                }

                @Override
                public void close()
                {
                    // Nothing is open.
                }
            };
        }
    }

    private void startServer()
    {
        final Server server = new Server();
        peer = (session, offset) ->
        {
            server.onRequest(new Ask(session, offset), nowNs);
            server.doWork(nowNs);
        };
    }

    @Test
    void shouldCompleteAfterSenderRestart() throws IOException
    {
        startServer();
        receiveHalf();
        startServer();
        wire.clear();
        receiveRest();

        assertWhole();
    }

    @Test
    void shouldSendAndStoreAnEmptyFile() throws IOException
    {
        bytes = new byte[0];
        startServer();
        pull.from("alpha");

        assertWhole();
    }
}
