package io.belay.wire;

import io.belay.sbe.group.BooleanType;
import io.belay.sbe.group.FileAnswerEncoder;
import io.belay.sbe.group.FileFate;
import io.belay.sbe.group.FileKind;
import io.belay.sbe.group.FileReportEncoder;
import io.belay.sbe.group.GroupFilesEncoder;
import io.belay.sbe.group.GroupStateEncoder;
import io.belay.sbe.group.MarkEncoder;
import io.belay.sbe.group.MarketRemovalEncoder;
import io.belay.sbe.group.MarketRemovedEncoder;
import io.belay.sbe.group.MemberAppliedEncoder;
import io.belay.sbe.group.MessageHeaderEncoder;
import io.belay.sbe.group.NodeRemovalEncoder;
import io.belay.sbe.group.NodeRemovedEncoder;
import io.belay.sbe.group.RightAnswerEncoder;
import io.belay.sbe.group.RightRequestEncoder;
import io.belay.sbe.group.StatePartEncoder;
import io.belay.sbe.group.StateRequestEncoder;
import io.belay.sbe.group.StateSecretsEncoder;
import io.belay.sbe.group.Wish;
import org.agrona.MutableDirectBuffer;

import java.nio.charset.StandardCharsets;

/** Samples of the coordinators' schema. */
final class GroupSamples
{
    private static final int HEADER_LENGTH = MessageHeaderEncoder.ENCODED_LENGTH;

    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final SampleMessages samples;

    GroupSamples(final SampleMessages samples)
    {
        this.samples = samples;
    }

    void addAll()
    {
        samples.add("group/RightRequest", this::rightRequest);
        samples.add("group/RightAnswer", this::rightAnswer);
        samples.add("group/MemberApplied", this::memberApplied);
        samples.add("group/Mark", this::mark);
        samples.add("group/GroupState", this::groupState);
        samples.add("group/FileReport", this::fileReport);
        samples.add("group/FileAnswer", this::fileAnswer);
        samples.add("group/NodeRemoval", this::nodeRemoval);
        samples.add("group/NodeRemoved", this::nodeRemoved);
        samples.add("group/StateRequest", this::stateRequest);
        samples.add("group/StatePart", this::statePart);
        samples.add("group/StateSecrets", this::stateSecrets);
        samples.add("group/GroupFiles", this::groupFiles);
        samples.add("group/MarketRemoval", this::marketRemoval);
        samples.add("group/MarketRemoved", this::marketRemoved);
    }

    private int rightRequest(final MutableDirectBuffer buffer)
    {
        final byte[] name = SampleMessages.text("BTC-USD");
        final RightRequestEncoder encoder = new RightRequestEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.marketId(samples.nextLong()).version(samples.nextLong())
            .establishedEpoch(samples.nextLong()).newestEpoch(samples.nextLong())
            .journalId(samples.nextLong()).ownerJournalId(samples.nextLong()).standbyJournalId(samples.nextLong())
            .ownerNodeId(2).standbyNodeId(3).nodeId(2).wish(Wish.GIVE_BACK)
            .correlationId(samples.nextLong())
            .putMarketName(name, 0, name.length);

        return HEADER_LENGTH + encoder.encodedLength();
    }

    private int rightAnswer(final MutableDirectBuffer buffer)
    {
        final RightAnswerEncoder encoder = new RightAnswerEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.marketId(samples.nextLong()).version(samples.nextLong()).newestEpoch(samples.nextLong())
            .journalId(samples.nextLong()).nodeId(3).kept(BooleanType.T).known(BooleanType.F)
            .correlationId(samples.nextLong()).taken(BooleanType.T);

        return HEADER_LENGTH + encoder.encodedLength();
    }

    private int memberApplied(final MutableDirectBuffer buffer)
    {
        final MemberAppliedEncoder encoder = new MemberAppliedEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.term(samples.nextLong()).position(samples.nextLong()).memberId(1);

        return HEADER_LENGTH + encoder.encodedLength();
    }

    private int mark(final MutableDirectBuffer buffer)
    {
        final MarkEncoder encoder = new MarkEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.markId(samples.nextLong());

        return HEADER_LENGTH + encoder.encodedLength();
    }

    private int groupState(final MutableDirectBuffer buffer)
    {
        final byte[] names = SampleMessages.text("BTC-USD");
        final GroupStateEncoder encoder = new GroupStateEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.markId(samples.nextLong()).markTerm(samples.nextLong()).markPosition(samples.nextLong())
            .timeMs(samples.nextLong());
        encoder.membersCount(1).next().term(samples.nextLong()).position(samples.nextLong()).memberId(1);
        encoder.rightsCount(1).next()
            .marketId(samples.nextLong()).newestEpoch(samples.nextLong())
            .journalId(samples.nextLong()).term(samples.nextLong()).position(samples.nextLong())
            .sinceMs(samples.nextLong()).nodeId(2).keptEpoch(samples.nextLong())
            .ownerJournalId(samples.nextLong()).standbyJournalId(samples.nextLong())
            .ownerNodeId(2).standbyNodeId(3).hasOwnerTold(BooleanType.T).hasStandbyTold(BooleanType.F);
        encoder.putNames(names, 0, names.length).putFiles(new byte[0], 0, 0);

        return HEADER_LENGTH + encoder.encodedLength();
    }

    private int nodeRemoval(final MutableDirectBuffer buffer)
    {
        final NodeRemovalEncoder encoder = new NodeRemovalEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.nodeId(3);

        return HEADER_LENGTH + encoder.encodedLength();
    }

    private int stateRequest(final MutableDirectBuffer buffer)
    {
        final StateRequestEncoder encoder = new StateRequestEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.endpoint("10.0.0.7:40123");

        return HEADER_LENGTH + encoder.encodedLength();
    }

    private int nodeRemoved(final MutableDirectBuffer buffer)
    {
        final byte[] names = SampleMessages.text("BTC-USD");
        final NodeRemovedEncoder encoder = new NodeRemovedEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.nodeId(3).kept(BooleanType.F).known(BooleanType.T).putNames(names, 0, names.length);

        return HEADER_LENGTH + encoder.encodedLength();
    }

    private int fileReport(final MutableDirectBuffer buffer)
    {
        final byte[] name = SampleMessages.text("BTC-USD");
        final FileReportEncoder encoder = new FileReportEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.correlationId(samples.nextLong()).marketId(samples.nextLong()).version(samples.nextLong())
            .nodeId(1).cause(FileFate.REPLACED);
        encoder.filesCount(1).next().txid(samples.nextLong()).bytesLength(samples.nextLong()).kind(FileKind.SNAPSHOT)
            .putSha256(SampleMessages.bytes(32), 0, 32);
        encoder.putMarketName(name, 0, name.length);

        return HEADER_LENGTH + encoder.encodedLength();
    }

    private int fileAnswer(final MutableDirectBuffer buffer)
    {
        final FileAnswerEncoder encoder = new FileAnswerEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.correlationId(samples.nextLong()).marketId(samples.nextLong()).version(samples.nextLong())
            .held(BooleanType.T).kept(BooleanType.F).taken(BooleanType.T);

        return HEADER_LENGTH + encoder.encodedLength();
    }

    private int statePart(final MutableDirectBuffer buffer)
    {
        final StatePartEncoder encoder = new StatePartEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.partOffset(32_768).wholeLength(32_773).current(BooleanType.T);
        encoder.leaderName("c1").putBytes(SampleMessages.bytes(5), 0, 5);

        return HEADER_LENGTH + encoder.encodedLength();
    }

    private int stateSecrets(final MutableDirectBuffer buffer)
    {
        final byte[] lines = "a1b2c3\n\na1b2c3 node \n".getBytes(StandardCharsets.UTF_8);

        return new StateSecretsEncoder().wrapAndApplyHeader(buffer, 0, header)
            .name("c1").putLines(lines, 0, lines.length).limit();
    }

    private int groupFiles(final MutableDirectBuffer buffer)
    {
        final byte[] names = SampleMessages.text("BTC-USD");
        final GroupFilesEncoder encoder = new GroupFilesEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.nextMarketId(samples.nextLong());
        encoder.reportsCount(1).next()
            .marketId(samples.nextLong()).term(samples.nextLong()).position(samples.nextLong())
            .nodeId(1).fileCount(1);
        encoder.filesCount(1).next().txid(samples.nextLong()).bytesLength(samples.nextLong())
            .kind(FileKind.SNAPSHOT).fate(FileFate.GIVEN_UP).putSha256(SampleMessages.bytes(32), 0, 32);
        encoder.putNames(names, 0, names.length);

        return HEADER_LENGTH + encoder.encodedLength();
    }

    private int marketRemoval(final MutableDirectBuffer buffer)
    {
        final MarketRemovalEncoder encoder = new MarketRemovalEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.correlationId(1).journalId(4).marketsCount(2).next().marketId(2).next().marketId(3);

        return encoder.limit();
    }

    private int marketRemoved(final MutableDirectBuffer buffer)
    {
        return new MarketRemovedEncoder().wrapAndApplyHeader(buffer, 0, header).correlationId(1).limit();
    }
}
