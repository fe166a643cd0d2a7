package io.belay.files.peer;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.List;

import org.agrona.DirectBuffer;

/** Exposes a download from a peer as an input stream. The download advances only during reads, and buffers one chunk. */
public final class PeerInputStream extends InputStream
{
    private final Peer peer;
    private final PeerDownload peerDownload;
    private final RequestedContent requestedContent;
    private final Runnable idle;
    private final Chunk chunk = new Chunk();
    /** A clock that advances only during reads, so that a slow consumer does not make the peer appear unresponsive. */
    private long timeNs;

    /** A single-chunk buffer that stands in for the destination file. */
    private static final class Chunk implements PeerDownload.ReceivedFile, PeerDownload.Target
    {
        private ByteBuffer bytes = ByteBuffer.allocate(0);
        private long totalLength;
        private long length;

        @Override
        public PeerDownload.ReceivedFile resume()
        {
            return null;
        }

        @Override
        public PeerDownload.ReceivedFile create(final long total)
        {
            totalLength = total;

            return this;
        }

        @Override
        public long totalLength()
        {
            return totalLength;
        }

        @Override
        public long length()
        {
            return length;
        }

        @Override
        public long rehash(final int lengthMax)
        {
            return 0;
        }

        @Override
        public void append(final DirectBuffer buffer, final int offset, final int count)
        {
            bytes = count > bytes.capacity() ? ByteBuffer.allocate(count) : bytes;
            buffer.getBytes(offset, bytes.array(), 0, count);
            bytes.clear().limit(count);
            length += count;
        }

        @Override
        public void drop()
        {
            throw new UncheckedIOException("the peer's file changed while it was being read", new EOFException());
        }

        /** Accepts any content, because the consumer of the stream verifies it. */
        @Override
        public boolean commit()
        {
            return true;
        }

        @Override
        public void close()
        {
        }
    }

    /**
     * Starts the download and blocks until the first bytes arrive.
     *
     * @param peer   the peer to download from.
     * @param peerDownload  performs the download; nothing else may use it while this stream is being read.
     * @param requestedContent the content to request.
     * @param idle   waits briefly for responses.
     * @throws NoSuchFileException if the peer does not have the content.
     */
    public PeerInputStream(final Peer peer, final PeerDownload peerDownload, final RequestedContent requestedContent,
        final Runnable idle) throws IOException
    {
        this.peer = peer;
        this.peerDownload = peerDownload;
        this.requestedContent = requestedContent;
        this.idle = idle;
        peerDownload.start(peer, requestedContent, chunk, timeNs);
        fill();
    }

    private boolean fill() throws IOException
    {
        if (!peerDownload.isFor(chunk))
        {
            throw new IOException("peer " + peer + " can be read only one object at a time, and another object has been opened");
        }

        final List<PeerDownload> peerDownloads = List.of(peerDownload);
        while (!chunk.bytes.hasRemaining() && null == peerDownload.result())
        {
            final long startNs = System.nanoTime();
            if (0 == peerDownload.doWork(timeNs) + peer.poll(peerDownloads, 1, timeNs))
            {
                idle.run();
            }

            timeNs += System.nanoTime() - startNs;
        }

        if (PeerDownload.Result.NOT_HERE == peerDownload.result())
        {
            throw new NoSuchFileException(requestedContent.name(), null, peerDownload.failureReason());
        }

        if (PeerDownload.Result.FAILED == peerDownload.result())
        {
            throw new IOException(peerDownload.failureReason());
        }

        return chunk.bytes.hasRemaining();
    }

    @Override
    public int read() throws IOException
    {
        return fill() ? chunk.bytes.get() & 0xFF : -1;
    }

    @Override
    public int read(final byte[] bytes, final int offset, final int length) throws IOException
    {
        if (!fill())
        {
            return 0 == length ? 0 : -1;
        }

        final int count = Math.min(length, chunk.bytes.remaining());
        chunk.bytes.get(bytes, offset, count);

        return count;
    }
}
