package io.belay.driver.seal;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.HexFormat;
import java.util.List;

import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Checks against published vectors, and against a datagram that another library built from the manual's wire-protocol.md. */
class KnownAnswersTest
{
    private static final HexFormat HEX = HexFormat.of();

    @Test
    void shouldMatchRfc4231TestCases1And2()
    {
        assertEquals("b0344c61d8db38535ca8afceaf0bf12b881dc200c9833da726e9376c2e32cff7",
            HEX.formatHex(Hkdf.hmac(HEX.parseHex("0b".repeat(20)), "Hi There".getBytes(US_ASCII))));
        assertEquals("5bdcc146bf60754e6a042426089575c75a003f089d2739839dec58b964ec3843",
            HEX.formatHex(Hkdf.hmac("Jefe".getBytes(US_ASCII), "what do ya want for nothing?".getBytes(US_ASCII))));
    }

    @Test
    void shouldMatchRfc5869TestCase1()
    {
        final byte[] key = Hkdf.derive(
            HEX.parseHex("000102030405060708090a0b0c"), HEX.parseHex("0b".repeat(22)), HEX.parseHex("f0f1f2f3f4f5f6f7f8f9"), 42);

        assertEquals("3cb25f25faacd57a90434f64d0362f2a2d2d0a90cf1a5a4c5db02d56ecc4c5bf34007208d5b887185865", HEX.formatHex(key));
    }

    @Test
    void shouldMatchGcmTestCases13And14And16()
    {
        assertEquals("530f8afbc74536b9a963b4f1c4cb738b", tag("00".repeat(32), "00".repeat(12), "", ""));
        assertEquals("d0d1c8a799996bf0265b98b5d48ab919", tag("00".repeat(32), "00".repeat(12), "", "00".repeat(16)));
        assertEquals("76fc6ece0f4e1768cddf8853bb2d551b", tag(
            "feffe9928665731c6d6a8f9467308308".repeat(2), "cafebabefacedbaddecaf888", "feedfacedeadbeeffeedfacedeadbeefabaddad2",
            "d9313225f88406e5a55909c5aff5269a86a7a9531534f7da2e4c303d8a318a72" +
                "1c3c0c95956809532fcf0e2449a6b525b16aedf5aa0de657ba637b39"));
    }

    private static String tag(final String key, final String nonce, final String header, final String text)
    {
        final byte[] sealed = HEX.parseHex(header + "00".repeat(text.length() / 2 + Gcm.TAG_LENGTH));
        new Gcm(HEX.parseHex(key))
            .encrypt(HEX.parseHex(nonce), HEX.parseHex(text), text.length() / 2, sealed, header.length() / 2);

        return HEX.formatHex(sealed, sealed.length - Gcm.TAG_LENGTH, sealed.length);
    }

    /** Later releases must be able to decrypt this datagram. */
    @Test
    void shouldDecryptVersion1Datagram()
    {
        final Secret secret = new Secret("0123456789abcdef0123456789abcdef".getBytes(US_ASCII), "prod");
        final Keyring keyring = new Keyring(List.of(secret), true, false);
        final UnsafeBuffer datagram = new UnsafeBuffer(HEX.parseHex(
            "00d2496b81b3b45688776655443322110700000000000000dc180f40f2eea7c93258d6b2ddcf74fe1f7ec4da13440ea2ca6d1861bc"));

        final int length = new DatagramDecryptor(() -> keyring, () -> 1_800_000_000_000L, () -> 0, (refusal) -> {})
            .newSocket().decrypt(datagram, datagram.capacity(), null);

        assertEquals("56b4b3", secret.toString());
        assertEquals("buy 100 at 42", datagram.getStringWithoutLengthAscii(0, length));
    }
}
