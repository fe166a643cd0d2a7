package io.belay.driver.seal;

import java.security.GeneralSecurityException;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * AES-256-GCM under one key, for one thread. Each key has a cipher of its own, which then expands it only once. Byte arrays,
 * since Java's cipher makes three times the garbage with direct buffers.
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
            throw new IllegalStateException("this Java lacks AES-GCM", ex);
        }
    }

    /** Puts the encrypted text and the tag behind the header that {@code sealed} begins with. */
    void seal(final byte[] nonce, final byte[] text, final int textLength, final byte[] sealed, final int headerLength)
    {
        try
        {
            begin(Cipher.ENCRYPT_MODE, nonce, sealed, headerLength);
            cipher.doFinal(text, 0, textLength, sealed, headerLength);
        }
        catch (final GeneralSecurityException ex)
        {
            throw new IllegalStateException("a datagram cannot be sealed, so it is not sent", ex);
        }
    }

    /** The reverse; false when it was altered, or sealed under another key. */
    boolean open(final byte[] nonce, final byte[] sealed, final int headerLength, final int sealedLength, final byte[] text)
    {
        try
        {
            begin(Cipher.DECRYPT_MODE, nonce, sealed, headerLength);
            cipher.doFinal(sealed, headerLength, sealedLength - headerLength, text, 0);

            return true;
        }
        catch (final AEADBadTagException ex)
        {
            return false;
        }
        catch (final GeneralSecurityException ex)
        {
            throw new IllegalStateException("a datagram cannot be opened", ex);
        }
    }

    private void begin(final int mode, final byte[] nonce, final byte[] header, final int headerLength)
        throws GeneralSecurityException
    {
        cipher.init(mode, key, new GCMParameterSpec(Byte.SIZE * TAG_LENGTH, nonce));
        cipher.updateAAD(header, 0, headerLength);
    }
}
