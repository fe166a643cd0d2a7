package io.belay.replication.snapshot;

import java.util.Arrays;

import io.belay.journal.Sha256;

/**
 * Converts optional digests to and from their wire form, in which 32 zero bytes mean absent.
 */
final class Digests
{
    private static final byte[] NONE = new byte[Sha256.LENGTH];

    private Digests()
    {
    }

    static Sha256 orNull(final byte[] bytes)
    {
        return Arrays.equals(bytes, NONE) ? null : Sha256.of(bytes);
    }

    static byte[] bytes(final Sha256 digest)
    {
        return null == digest ? NONE : digest.bytes();
    }
}
