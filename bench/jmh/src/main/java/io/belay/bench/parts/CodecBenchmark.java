package io.belay.bench.parts;

import io.belay.sbe.client.AppendDecoder;
import io.belay.sbe.client.AppendEncoder;
import io.belay.sbe.client.BooleanType;
import io.belay.sbe.client.MessageHeaderDecoder;
import io.belay.sbe.client.MessageHeaderEncoder;
import io.belay.sbe.client.OutcomeDecoder;
import io.belay.sbe.client.OutcomeEncoder;
import io.belay.sbe.client.OutcomeKind;
import io.belay.sbe.client.RefusalCode;
import io.belay.wire.Crc32c;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.MarketId;
import io.belay.wire.MessageGuard;
import org.agrona.concurrent.UnsafeBuffer;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;

/**
 * Measures encoding and decoding of the three messages that every append needs, including the receiver's validation.
 */
public class CodecBenchmark extends PartBenchmark
{
    private static final long MARKET_ID = MarketId.of("BTC-USD");
    private static final int APPEND_BYTES_OFFSET =
        MessageHeaderEncoder.ENCODED_LENGTH + AppendEncoder.BLOCK_LENGTH + AppendEncoder.bytesHeaderLength();
    private static final int OUTCOME_LENGTH = MessageHeaderEncoder.ENCODED_LENGTH + OutcomeEncoder.BLOCK_LENGTH;
    private static final int BUFFER_BYTES = 4096;

    /** Payload size in bytes. */
    @Param({"64", "256", "1024"})
    public int bytes;

    private final UnsafeBuffer event = new UnsafeBuffer(new byte[BUFFER_BYTES]);
    private final UnsafeBuffer frame = new UnsafeBuffer(new byte[BUFFER_BYTES]);
    private final UnsafeBuffer append = new UnsafeBuffer(new byte[BUFFER_BYTES]);
    private final UnsafeBuffer outcome = new UnsafeBuffer(new byte[BUFFER_BYTES]);
    private final Frames frames = new Frames();
    private final Crc32c crc = new Crc32c();
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
    private final AppendEncoder appendEncoder = new AppendEncoder();
    private final AppendDecoder appendDecoder = new AppendDecoder();
    private final OutcomeEncoder outcomeEncoder = new OutcomeEncoder();
    private final OutcomeDecoder outcomeDecoder = new OutcomeDecoder();
    private long number;

    /** Encodes each message once, so that the decoding benchmarks have valid input. */
    @Setup
    public void encodeAll()
    {
        for (int i = 0; i < bytes; i++)
        {
            event.putByte(i, (byte)(i * 31));
        }

        encodeFrame();
        encodeAppend();
        encodeOutcome();
    }

    /**
     * Encodes the owner's WalFrame (0xA020), including its checksum.
     *
     * @return the encoded length.
     */
    @Benchmark
    public int encodeFrame()
    {
        return frames.encode(frame, MARKET_ID, ++number, event, bytes);
    }

    /**
     * Validates a frame as a replica does, and reads the fields that a replica uses.
     *
     * @return a value that prevents dead code elimination.
     */
    @Benchmark
    public long decodeFrame()
    {
        final int length = Entry.FRAME_BYTES_OFFSET + bytes;
        if (Defect.NONE != Entry.check(frame, 0, length) || !crc.matches(frame, 0, length))
        {
            throw new IllegalStateException("the frame is malformed");
        }

        return Entry.marketId(frame, 0) + Entry.epoch(frame, 0) + Entry.position(frame, 0) + Entry.txid(frame, 0);
    }

    /**
     * Encodes the client's Append message.
     *
     * @return the encoded length.
     */
    @Benchmark
    public int encodeAppend()
    {
        appendEncoder.wrapAndApplyHeader(append, 0, header)
            .clientSession(9)
            .marketId(MARKET_ID)
            .clientSequence(++number)
            .sendTimeNs(number)
            .incarnation(number)
            .refusalsSeen(AppendEncoder.refusalsSeenNullValue())
            .again(BooleanType.F)
            .putBytes(event, 0, bytes);

        return appendEncoder.limit();
    }

    /**
     * Validates and decodes an Append message as the owner does, without copying the payload.
     *
     * @return a value that prevents dead code elimination.
     */
    @Benchmark
    public long decodeAppend()
    {
        if (Defect.NONE != MessageGuard.check(append, 0, APPEND_BYTES_OFFSET + bytes))
        {
            throw new IllegalStateException("the append is malformed");
        }

        appendDecoder.wrapAndApplyHeader(append, 0, headerDecoder);

        return appendDecoder.clientSession() + appendDecoder.marketId() + appendDecoder.clientSequence();
    }

    /**
     * Encodes the owner's Outcome message, whose cost does not depend on the payload size.
     *
     * @return the encoded length.
     */
    @Benchmark
    public int encodeOutcome()
    {
        outcomeEncoder.wrapAndApplyHeader(outcome, 0, header)
            .kind(OutcomeKind.DURABLE)
            .code(RefusalCode.NONE)
            .w((short)2)
            .marketId(MARKET_ID)
            .clientSequence(++number)
            .epoch(257)
            .txid(number)
            .hlc(number << 16)
            .ownerTimeNs(number)
            .walTimeNs(number)
            .journalTimeNs(number)
            .standbyTimeNs(number)
            .outcomeTimeNs(number)
            .repeated(BooleanType.F);

        return OUTCOME_LENGTH;
    }

    /**
     * Decodes an Outcome message as the client does.
     *
     * @return a value that prevents dead code elimination.
     */
    @Benchmark
    public long decodeOutcome()
    {
        outcomeDecoder.wrapAndApplyHeader(outcome, 0, headerDecoder);
        if (OutcomeKind.DURABLE != outcomeDecoder.kind())
        {
            throw new IllegalStateException("the outcome is malformed");
        }

        return outcomeDecoder.marketId() + outcomeDecoder.clientSequence() + outcomeDecoder.txid() +
            outcomeDecoder.hlc();
    }
}
