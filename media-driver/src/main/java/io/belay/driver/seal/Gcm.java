package io.belay.driver.seal;

import java.security.GeneralSecurityException;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * AES-256-GCM with one key. Each key has its own {@link Cipher}, so that it is expanded only once. The methods take byte arrays,
 * because Java's cipher allocates three times as much with direct buffers. Not thread-safe.
 */
final class Gcm
{
    static final int KEY_LENGTH = 32;
    static final int NONCE_LENGTH = 12;
    static final int TAG_LENGTH = 16;

    private final SecretKeySpec key;
    private final Cipher cipher;

    Gcm(final byte[] key)
    {
        this.key = new SecretKeySpec(key, "AES");
        try
        {
            cipher = Cipher.getInstance("AES/GCM/NoPadding");
        }
        catch (final GeneralSecurityException ex)
        {
            throw new IllegalStateException("this JVM does not support AES-GCM", ex);
        }
    }

    /** Writes the ciphertext and the tag after the header, which must already be at the start of the output array. */
    void encrypt(final byte[] nonce, final byte[] plaintext, final int plaintextLength, final byte[] datagram,
        final int headerLength)
    {
        try
        {
            begin(Cipher.ENCRYPT_MODE, nonce, datagram, headerLength);
            cipher.doFinal(plaintext, 0, plaintextLength, datagram, headerLength);
        }
        catch (final GeneralSecurityException ex)
        {
            throw new IllegalStateException("encryption of a datagram failed, so it was not sent", ex);
        }
    }

    /** Authenticates and decrypts a datagram. Returns false if it was modified, or was encrypted with a different key. */
    boolean decrypt(final byte[] nonce, final byte[] datagram, final int headerLength, final int datagramLength,
        final byte[] plaintext)
    {
        try
        {
            begin(Cipher.DECRYPT_MODE, nonce, datagram, headerLength);
            cipher.doFinal(datagram, headerLength, datagramLength - headerLength, plaintext, 0);

            return true;
        }
        catch (final AEADBadTagException ex)
        {
            return false;
        }
        catch (final GeneralSecurityException ex)
        {
            throw new IllegalStateException("decryption of a datagram failed", ex);
        }
    }

    private void begin(final int mode, final byte[] nonce, final byte[] header, final int headerLength)
        throws GeneralSecurityException
    {
        cipher.init(mode, key, new GCMParameterSpec(Byte.SIZE * TAG_LENGTH, nonce));
        cipher.updateAAD(header, 0, headerLength);
    }
}
