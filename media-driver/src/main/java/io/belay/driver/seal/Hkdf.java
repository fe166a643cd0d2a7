package io.belay.driver.seal;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** HKDF key derivation with HMAC-SHA256, as specified in RFC 5869. Java 17 does not provide it. */
final class Hkdf
{
    private static final String HMAC = "HmacSHA256";

    private Hkdf()
    {
    }

    static byte[] derive(final byte[] salt, final byte[] secret, final byte[] info, final int length)
    {
        final byte[] key = hmac(salt, secret);
        final ByteBuffer derived = ByteBuffer.allocate(length);
        byte[] block = {};
        for (byte number = 1; derived.hasRemaining(); number++)
        {
            block = hmac(key, block, info, new byte[]{number});
            derived.put(block, 0, Math.min(block.length, derived.remaining()));
        }

        return derived.array();
    }

    static byte[] hmac(final byte[] key, final byte[]... parts)
    {
        try
        {
            final Mac mac = Mac.getInstance(HMAC);
            mac.init(new SecretKeySpec(key, HMAC));
            for (final byte[] part : parts)
            {
                mac.update(part);
            }

            return mac.doFinal();
        }
        catch (final GeneralSecurityException ex)
        {
            throw new IllegalStateException("this JVM does not support " + HMAC, ex);
        }
    }
}
