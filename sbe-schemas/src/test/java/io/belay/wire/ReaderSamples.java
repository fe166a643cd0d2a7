package io.belay.wire;

import io.belay.sbe.reader.BooleanType;
import io.belay.sbe.reader.MessageHeaderEncoder;
import io.belay.sbe.reader.ReadAliveEncoder;
import io.belay.sbe.reader.ReadCode;
import io.belay.sbe.reader.ReadEndEncoder;
import io.belay.sbe.reader.ReadFeaturesEncoder;
import io.belay.sbe.reader.ReadLagEncoder;
import io.belay.sbe.reader.ReadLagRequestEncoder;
import io.belay.sbe.reader.ReadMarketChangeEncoder;
import io.belay.sbe.reader.ReadPlacesEncoder;
import io.belay.sbe.reader.ReadRequestEncoder;
import io.belay.sbe.reader.ReadSnapshotChunkEncoder;
import io.belay.sbe.reader.ReadSnapshotRequestEncoder;
import io.belay.sbe.reader.ReadSnapshotStartEncoder;
import io.belay.sbe.reader.ReadStartEncoder;
import org.agrona.MutableDirectBuffer;

/** Samples of the readers' schema. */
final class ReaderSamples
{
    private static final int HEADER_LENGTH = MessageHeaderEncoder.ENCODED_LENGTH;

    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final SampleMessages samples;

    ReaderSamples(final SampleMessages samples)
    {
        this.samples = samples;
    }

    void addAll()
    {
        samples.add("reader/ReadRequest", this::readRequest);
        samples.add("reader/ReadStart", this::readStart);
        samples.add("reader/ReadEnd", this::readEnd);
        samples.add("reader/ReadAlive", this::readAlive);
        samples.add("reader/ReadPlaces", this::readPlaces);
        samples.add("reader/ReadFeatures", this::readFeatures);
        samples.add("reader/ReadLagRequest", this::readLagRequest);
        samples.add("reader/ReadLag", this::readLag);
        samples.add("reader/ReadSnapshotRequest", this::readSnapshotRequest);
        samples.add("reader/ReadSnapshotStart", this::readSnapshotStart);
        samples.add("reader/ReadSnapshotChunk", this::readSnapshotChunk);
        samples.add("reader/ReadMarketChange", this::readMarketChange);
    }

    private int readMarketChange(final MutableDirectBuffer buffer)
    {
        return new ReadMarketChangeEncoder().wrapAndApplyHeader(buffer, 0, header)
            .session(0x0102030405060708L).deleted(BooleanType.T).market("BTC-USD").limit();
    }

    private int readRequest(final MutableDirectBuffer buffer)
    {
        final byte[] endpoint = SampleMessages.text("10.0.0.7:40123");
        final byte[] name = SampleMessages.text("risk");
        final byte[] markets = SampleMessages.text("BTC-USD\nETH-USD");
        final ReadRequestEncoder encoder = new ReadRequestEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.session(samples.nextLong()).liveOnly(BooleanType.T).all(BooleanType.F).whole(BooleanType.T);
        final ReadRequestEncoder.PositionsEncoder positions = encoder.positionsCount(2);
        for (int i = 0; i < 2; i++)
        {
            positions.next()
                .epoch(samples.nextLong()).position(samples.nextLong()).txid(samples.nextLong()).known(BooleanType.T);
        }

        encoder.putEndpoint(endpoint, 0, endpoint.length)
            .putName(name, 0, name.length)
            .putMarkets(markets, 0, markets.length);

        return HEADER_LENGTH + encoder.encodedLength();
    }

    private int readStart(final MutableDirectBuffer buffer)
    {
        final byte[] name = SampleMessages.text("alpha");
        final byte[] markets = SampleMessages.text("BTC-USD");
        final ReadStartEncoder encoder = new ReadStartEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.session(samples.nextLong());
        encoder.positionsCount(1).next()
            .epoch(samples.nextLong()).position(samples.nextLong()).txid(samples.nextLong());
        encoder.putNodeName(name, 0, name.length).putMarkets(markets, 0, markets.length);

        return HEADER_LENGTH + encoder.encodedLength();
    }

    private int readEnd(final MutableDirectBuffer buffer)
    {
        final byte[] text = SampleMessages.text("deleted");
        final ReadEndEncoder encoder = new ReadEndEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.code(ReadCode.RETIRED).session(samples.nextLong()).putText(text, 0, text.length);

        return HEADER_LENGTH + encoder.encodedLength();
    }

    private int readAlive(final MutableDirectBuffer buffer)
    {
        final byte[] name = SampleMessages.text("alpha");
        final ReadAliveEncoder encoder = new ReadAliveEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.session(samples.nextLong()).frames(samples.nextLong()).putNodeName(name, 0, name.length);

        return HEADER_LENGTH + encoder.encodedLength();
    }

    private int readPlaces(final MutableDirectBuffer buffer)
    {
        final byte[] name = SampleMessages.text("risk");
        final byte[] markets = SampleMessages.text("BTC-USD");
        final ReadPlacesEncoder encoder = new ReadPlacesEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.session(samples.nextLong());
        encoder.placesCount(1).next().position(samples.nextLong()).txid(samples.nextLong()).hlc(samples.nextLong());
        encoder.putName(name, 0, name.length).putMarkets(markets, 0, markets.length);

        return HEADER_LENGTH + encoder.encodedLength();
    }

    private int readFeatures(final MutableDirectBuffer buffer)
    {
        final ReadFeaturesEncoder encoder = new ReadFeaturesEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.session(samples.nextLong()).features(samples.nextLong());

        return HEADER_LENGTH + encoder.encodedLength();
    }

    private int readLagRequest(final MutableDirectBuffer buffer)
    {
        final ReadLagRequestEncoder encoder = new ReadLagRequestEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.session(samples.nextLong()).requestTimeNs(samples.nextLong());

        return HEADER_LENGTH + encoder.encodedLength();
    }

    private int readLag(final MutableDirectBuffer buffer)
    {
        final ReadLagEncoder encoder = new ReadLagEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.session(samples.nextLong()).requestTimeNs(samples.nextLong())
            .frames(samples.nextLong()).lagFrames(samples.nextLong());

        return HEADER_LENGTH + encoder.encodedLength();
    }

    private int readSnapshotRequest(final MutableDirectBuffer buffer)
    {
        final byte[] bytes = SampleMessages.text("BTC-USD");
        final ReadSnapshotRequestEncoder encoder = new ReadSnapshotRequestEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.session(samples.nextLong()).putMarket(bytes, 0, bytes.length);

        return HEADER_LENGTH + encoder.encodedLength();
    }

    private int readSnapshotStart(final MutableDirectBuffer buffer)
    {
        final byte[] bytes = SampleMessages.text("0123456789abcdef0123456789abcdef");
        final ReadSnapshotStartEncoder encoder = new ReadSnapshotStartEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.session(samples.nextLong()).epoch(samples.nextLong()).position(samples.nextLong())
            .txid(samples.nextLong()).contentLength(samples.nextLong()).found(BooleanType.T)
            .putSha256(bytes, 0, bytes.length);

        return HEADER_LENGTH + encoder.encodedLength();
    }

    private int readSnapshotChunk(final MutableDirectBuffer buffer)
    {
        final byte[] bytes = SampleMessages.text("order book");
        final ReadSnapshotChunkEncoder encoder = new ReadSnapshotChunkEncoder().wrapAndApplyHeader(buffer, 0, header);
        encoder.session(samples.nextLong()).chunkOffset(samples.nextLong()).putBytes(bytes, 0, bytes.length);

        return HEADER_LENGTH + encoder.encodedLength();
    }
}
