package io.belay.files.peer;

import io.belay.journal.Sha256;
import io.belay.sbe.files.MessageHeaderDecoder;
import io.belay.sbe.files.MessageHeaderEncoder;
import io.belay.sbe.files.PullRequestDecoder;
import io.belay.sbe.files.PullRequestEncoder;
import io.belay.transfer.FileRequest;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.MessageGuard;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/** The decoded form of the {@code PullRequest} wire message. */
record PullRequest(
    long clientId, long downloadId, long session, long offset, long chunkLengthMax, long windowLength, String endpoint,
    RequestedContent requestedContent)
    implements FileRequest
{
    /** Decodes a request. Returns null if the bytes are not a valid {@code PullRequest} message. */
    static PullRequest decode(final DirectBuffer buffer, final int offset, final int length)
    {
        if (Defect.NONE != MessageGuard.check(buffer, offset, length) ||
            PullRequestDecoder.TEMPLATE_ID != Entry.templateId(buffer, offset))
        {
            return null;
        }

        final PullRequestDecoder in = new PullRequestDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
        final byte[] sha256 = new byte[Sha256.LENGTH];
        in.getSha256(sha256, 0, Sha256.LENGTH);

        return new PullRequest(in.asker(), in.fetch(), in.session(), in.chunkOffset(), in.chunkLengthMax(), in.windowLength(),
            in.endpoint(), new RequestedContent(in.kind(), in.name(), in.rangeOffset(), in.length(), Sha256.of(sha256)));
    }

    /** Encodes this request at offset 0, and returns the encoded length. */
    int encode(final MutableDirectBuffer buffer)
    {
        return new PullRequestEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
            .asker(clientId).fetch(downloadId).session(session).chunkOffset(offset).rangeOffset(requestedContent.offset())
            .length(requestedContent.length())
            .chunkLengthMax(chunkLengthMax).windowLength(windowLength).kind(requestedContent.kind())
            .putSha256(requestedContent.sha256().bytes(), 0, Sha256.LENGTH).endpoint(endpoint).name(requestedContent.name())
            .limit();
    }

    @Override
    public boolean isSameTransfer(final FileRequest other)
    {
        return other instanceof PullRequest that && clientId == that.clientId && endpoint.equals(that.endpoint);
    }

    @Override
    public boolean isValid()
    {
        return offset >= 0 && requestedContent.offset() >= 0 && requestedContent.length() >= 0 && chunkLengthMax > 0 &&
            windowLength > 0;
    }
}
