package io.belay.driver.seal;

import java.security.GeneralSecurityException;
import javax.crypto.KDF;
import javax.crypto.Mac;
import javax.crypto.spec.HKDFParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/** HKDF key derivation with HMAC-SHA256, as specified in RFC 5869. */
final class Hkdf
{
    private static final String HKDF = "HKDF-SHA256";
    private static final String HMAC = "HmacSHA256";

    private Hkdf()
    {
    }

    static byte[] derive(final byte[] salt, final byte[] secret, final byte[] info, final int length)
    {
        try
        {
            return KDF.getInstance(HKDF).deriveData(
                HKDFParameterSpec.ofExtract().addSalt(salt).addIKM(secret).thenExpand(info, length));
        }
        catch (final GeneralSecurityException ex)
        {
            throw new IllegalStateException("this JVM does not support " + HKDF, ex);
        }
    }

    static byte[] hmac(final byte[] key, final byte[] message)
    {
        try
        {
            final Mac mac = Mac.getInstance(HMAC);
            mac.init(new SecretKeySpec(key, HMAC));

            return mac.doFinal(message);
        }
        catch (final GeneralSecurityException ex)
        {
            throw new IllegalStateException("this JVM does not support " + HMAC, ex);
        }
    }
}
