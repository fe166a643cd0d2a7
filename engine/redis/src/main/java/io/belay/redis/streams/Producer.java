package io.belay.redis.streams;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** A producer of {@code XADD ... IDMP} in one market. Its name has one character for each byte. */
record Producer(String market, String name)
{
    /**
     * Returns the client id under which the market deduplicates the producer's frames. Journals store it, so the formula must
     * never change. It is above the ids that the client library chooses at random.
     */
    long clientId()
    {
        try
        {
            final byte[] hash = MessageDigest.getInstance("SHA-256").digest(("redis-producer:" + name).getBytes(ISO_8859_1));
            return (1L << 62) | (ByteBuffer.wrap(hash).getLong() >>> 2);
        }
        catch (final NoSuchAlgorithmException ex)
        {
            throw new IllegalStateException(ex);
        }
    }

    @Override
    public String toString()
    {
        return "producer '" + name + "' in market '" + market + "'";
    }
}
