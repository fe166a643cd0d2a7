package io.belay.wire;

import io.belay.sbe.files.BooleanType;
import io.belay.sbe.files.FileAnnouncementEncoder;
import io.belay.sbe.files.MessageHeaderEncoder;
import io.belay.sbe.files.PullCode;
import io.belay.sbe.files.PullKind;
import io.belay.sbe.files.PullRequestEncoder;
import io.belay.sbe.files.PullResponseEncoder;
import io.belay.sbe.files.SegmentHeadEncoder;

/** Samples of the files' schema. */
final class FileSamples
{
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final SampleMessages samples;

    FileSamples(final SampleMessages samples)
    {
        this.samples = samples;
    }

    void addAll()
    {
        samples.add("files/PullRequest", (buffer) -> new PullRequestEncoder().wrapAndApplyHeader(buffer, 0, header)
            .asker(samples.nextLong()).fetch(samples.nextLong()).session(samples.nextLong()).chunkOffset(samples.nextLong())
            .rangeOffset(samples.nextLong()).length(samples.nextLong()).chunkLengthMax(samples.nextInt())
            .windowLength(samples.nextInt()).kind(PullKind.OBJECT).putSha256(SampleMessages.bytes(32), 0, 32)
            .endpoint("10.0.0.7:40123").name("rates/eur.csv").limit());
        samples.add("files/PullResponse", (buffer) -> new PullResponseEncoder().wrapAndApplyHeader(buffer, 0, header)
            .code(PullCode.BAD_OFFSET).asker(samples.nextLong()).session(samples.nextLong()).chunkOffset(samples.nextLong())
            .totalLength(samples.nextLong()).putBytes(SampleMessages.bytes(9), 0, 9).limit());
        samples.add("files/FileAnnouncement", (buffer) -> new FileAnnouncementEncoder().wrapAndApplyHeader(buffer, 0, header)
            .length(samples.nextLong()).putSha256(SampleMessages.bytes(32), 0, 32).removed(BooleanType.T)
            .name("rates/eur.csv").origin("alpha").limit());
        samples.addEntry("files/SegmentHead", (buffer) -> new SegmentHeadEncoder().wrapAndApplyHeader(buffer, 0, header)
            .marketId(samples.nextLong()).previousEpoch(samples.nextLong()).firstPosition(samples.nextLong())
            .lastPosition(samples.nextLong()).lastEpoch(samples.nextLong()).txidBefore(samples.nextLong())
            .lastTxid(samples.nextLong()).firstHlc(samples.nextLong()).crc32c(0).lastHlc(samples.nextLong())
            .entriesLength(samples.nextLong()).putSha256(SampleMessages.bytes(32), 0, 32).limit());
    }
}
