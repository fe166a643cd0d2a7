package io.belay.files.s3;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.ClosedByInterruptException;
import java.security.MessageDigest;

import io.belay.files.store.Content;

/** The body of a request: a stretch of a content, which is read once for its hash and once for each attempt. */
record Payload(Content content, long offset, long length, String hash)
{
    static final Payload NONE = new Payload(Content.of(new byte[0]), 0, 0, Signer.hex(Signer.sha256().digest()));

    private static final int CHUNK_BYTES = 64 * 1024;

    @FunctionalInterface
    interface Sink
    {
        /** Keeps the array, and answers whether it wants more. */
        boolean take(byte[] chunk) throws IOException;
    }

    static Payload of(final Content content, final long offset, final long length) throws IOException
    {
        final MessageDigest digest = Signer.sha256();
        new Payload(content, offset, length, "").pour((chunk) ->
        {
            digest.update(chunk);

            return true;
        });

        return new Payload(content, offset, length, Signer.hex(digest.digest()));
    }

    void pour(final Sink sink) throws IOException
    {
        try (InputStream in = content.open(offset))
        {
            for (long left = length; left > 0; left -= CHUNK_BYTES)
            {
                Retries.refuseIfInterrupted();
                final byte[] chunk = new byte[(int)Math.min(left, CHUNK_BYTES)];
                if (in.readNBytes(chunk, 0, chunk.length) < chunk.length)
                {
                    throw new IOException("what is to be written ends before its " + content.length() + " bytes");
                }

                if (!sink.take(chunk))
                {
                    return;
                }
            }

            if (offset + length == content.length() && in.read() >= 0)
            {
                throw new IOException("what is to be written goes on behind its " + content.length() + " bytes");
            }
        }
        catch (final ClosedByInterruptException ex)
        {
            throw Retries.interrupted();
        }
    }
}
