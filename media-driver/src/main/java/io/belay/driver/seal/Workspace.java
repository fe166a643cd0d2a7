package io.belay.driver.seal;

import org.agrona.concurrent.UnsafeBuffer;

/** Heap buffers for one datagram in encrypted and in plaintext form, on which Java's cipher operates. */
final class Workspace
{
    final UnsafeBuffer sealed = new UnsafeBuffer(new byte[Datagram.LENGTH_MAX]);
    final byte[] frame = new byte[Datagram.LENGTH_MAX];

    private final byte[] nonce = new byte[Gcm.NONCE_LENGTH];

    /** Returns the nonce of the buffered datagram: the send time and the sequence number from its header. */
    byte[] nonce()
    {
        sealed.getBytes(Datagram.SECOND_OFFSET, nonce, 0, Integer.BYTES);
        sealed.getBytes(Datagram.COUNT_OFFSET, nonce, Integer.BYTES, Long.BYTES);

        return nonce;
    }
}
