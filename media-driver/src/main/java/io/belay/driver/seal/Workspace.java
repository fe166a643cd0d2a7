package io.belay.driver.seal;

import org.agrona.concurrent.UnsafeBuffer;

/** One datagram on the heap, sealed and open, where Java's cipher works on it. */
final class Workspace
{
    final UnsafeBuffer sealed = new UnsafeBuffer(new byte[Datagram.LENGTH_MAX]);
    final byte[] frame = new byte[Datagram.LENGTH_MAX];

    private final byte[] nonce = new byte[Gcm.NONCE_LENGTH];

    /** Second and count of the header that is here. */
    byte[] nonce()
    {
        sealed.getBytes(Datagram.SECOND_OFFSET, nonce, 0, Integer.BYTES);
        sealed.getBytes(Datagram.COUNT_OFFSET, nonce, Integer.BYTES, Long.BYTES);

        return nonce;
    }
}
