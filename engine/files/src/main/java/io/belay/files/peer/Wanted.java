package io.belay.files.peer;

import io.belay.journal.Sha256;
import io.belay.sbe.files.PullKind;

/**
 * What a peer is asked for.
 *
 * @param kind   of it.
 * @param name   of a file or an object; of a listing the prefix, a blank, and the name behind which it begins.
 * @param offset where the wanted part of an object begins.
 * @param length of a file; of an object's part the most.
 * @param sha256 of a file.
 */
public record Wanted(PullKind kind, String name, long offset, long length, Sha256 sha256)
{
    /** The peer's log of announcements. */
    public static final Wanted ANNOUNCEMENTS = of(PullKind.ANNOUNCEMENTS, "", 0, Long.MAX_VALUE);

    /** Of what has no digest. */
    public static Wanted of(final PullKind kind, final String name, final long offset, final long length)
    {
        return new Wanted(kind, name, offset, length, Sha256.OF_NOTHING);
    }
}
