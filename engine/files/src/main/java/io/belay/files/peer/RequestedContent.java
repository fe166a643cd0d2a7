package io.belay.files.peer;

import io.belay.journal.Sha256;
import io.belay.sbe.files.PullKind;

/**
 * Identifies the content that is requested from a peer.
 *
 * @param kind   the kind of content.
 * @param name   the name of a file or an object. For a listing: the prefix, a space, and the name after which the listing starts.
 * @param offset the start of the requested range of an object.
 * @param length the length of a file, or the maximum length of an object range.
 * @param sha256 the digest of a file.
 */
public record RequestedContent(PullKind kind, String name, long offset, long length, Sha256 sha256)
{
    /** Identifies the peer's announcement log. */
    public static final RequestedContent ANNOUNCEMENTS = of(PullKind.ANNOUNCEMENTS, "", 0, Long.MAX_VALUE);

    /** Identifies content that has no digest. */
    public static RequestedContent of(final PullKind kind, final String name, final long offset, final long length)
    {
        return new RequestedContent(kind, name, offset, length, Sha256.OF_NOTHING);
    }
}
