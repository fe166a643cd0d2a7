package io.belay.driver.seal;

import org.agrona.concurrent.UnsafeBuffer;

/** Heap buffers for one datagram in encrypted and in plaintext form, on which Java's cipher operates. */
final class CipherBuffers
{
    final UnsafeBuffer encrypted = new UnsafeBuffer(new byte[Datagram.LENGTH_MAX]);
    final byte[] frame = new byte[Datagram.LENGTH_MAX];

    private final byte[] nonce = new byte[Gcm.NONCE_LENGTH];

    /** Returns the nonce of the buffered datagram: the send time and the sequence number from its header. */
    byte[] nonce()
    {
        encrypted.getBytes(Datagram.SEND_TIME_OFFSET, nonce, 0, Integer.BYTES);
        encrypted.getBytes(Datagram.SEQUENCE_OFFSET, nonce, Integer.BYTES, Long.BYTES);

        return nonce;
    }
}
