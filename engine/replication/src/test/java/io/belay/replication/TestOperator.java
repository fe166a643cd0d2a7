package io.belay.replication;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.belay.sbe.client.AppendEncoder;
import io.belay.sbe.client.BooleanType;
import io.belay.sbe.client.CloseSessionEncoder;
import io.belay.sbe.client.Command;
import io.belay.sbe.client.CommandAnswerDecoder;
import io.belay.sbe.client.CommandRequestEncoder;
import io.belay.sbe.client.MarketOpenedDecoder;
import io.belay.sbe.client.MessageHeaderDecoder;
import io.belay.sbe.client.MessageHeaderEncoder;
import io.belay.sbe.client.OpenMarketEncoder;
import io.belay.sbe.client.OpenSessionEncoder;
import io.belay.sbe.client.OutcomeDecoder;
import io.belay.sbe.client.OutcomeKind;
import io.belay.sbe.client.RefusalCode;
import io.belay.sbe.client.SessionOpenedDecoder;
import io.belay.wire.Entry;
import io.belay.wire.MarketId;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** The local client of a {@link TestNode}. It sends appends and operator commands, and records the responses. */
public final class TestOperator
{
    /** The outcomes, by client sequence. */
    public final Map<Long, String> outcomes = new LinkedHashMap<>();
    public final List<String> answers = new ArrayList<>();
    /** The "owner/standby" of each command response. */
    public final List<String> placements = new ArrayList<>();

    /** The owner named in each successful MarketOpened. Just before a hand-over, this is the next owner. */
    public final List<String> owners = new ArrayList<>();

    private final Pipe requests = new Pipe();
    private final Pipe responses = new Pipe();
    private final Pipe.Receiver receiver = responses.listen(null);
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[2 * TestCluster.FRAME_LENGTH_MAX]);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final List<Runnable> waiting = new ArrayList<>();
    private long sessionId;
    private long sequence;

    public Pipe requests()
    {
        return requests;
    }

    public Pipe responses()
    {
        return responses;
    }

    public void open()
    {
        final OpenSessionEncoder open = new OpenSessionEncoder();
        open.wrapAndApplyHeader(buffer, 0, header).correlationId(1).clientId(0)
            .responseStreamId(1).newClient(BooleanType.T).name("test");
        requests.offer(buffer, 0, open.limit());
    }

    public void close()
    {
        final CloseSessionEncoder close = new CloseSessionEncoder();
        close.wrapAndApplyHeader(buffer, 0, header).clientSession(sessionId);
        requests.offer(buffer, 0, close.limit());
    }

    /** Sends a request now, or as soon as the session is open. */
    private void whenOpen(final Runnable request)
    {
        if (0 == sessionId)
        {
            waiting.add(request);
        }
        else
        {
            request.run();
        }
    }

    public void openMarket(final String market)
    {
        whenOpen(() ->
        {
            final OpenMarketEncoder open = new OpenMarketEncoder();
            open.wrapAndApplyHeader(buffer, 0, header)
                .correlationId(1).clientSession(sessionId).marketId(MarketId.of(market)).incarnation(0).name(market);
            requests.offer(buffer, 0, open.limit());
        });
    }

    public long append(final String market, final String text)
    {
        final long number = ++sequence;
        whenOpen(() ->
        {
            final byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
            final AppendEncoder append = new AppendEncoder();
            append.wrapAndApplyHeader(buffer, 0, header)
                .clientSession(sessionId)
                .marketId(MarketId.of(market))
                .clientSequence(number)
                .sendTimeNs(0)
                .incarnation(0)
                .refusalsSeen(AppendEncoder.refusalsSeenNullValue())
                .again(BooleanType.F)
                .putBytes(bytes, 0, bytes.length);
            requests.offer(buffer, 0, append.limit());
        });

        return number;
    }

    public void command(
        final Command command,
        final long marketId,
        final String nodeName,
        final boolean isLossAccepted,
        final boolean isVouched)
    {
        whenOpen(() ->
        {
            final CommandRequestEncoder request = new CommandRequestEncoder();
            request.wrapAndApplyHeader(buffer, 0, header)
                .clientSession(sessionId)
                .correlationId(1)
                .marketId(marketId)
                .command(command)
                .lossAccepted(isLossAccepted ? BooleanType.T : BooleanType.F)
                .vouched(isVouched ? BooleanType.T : BooleanType.F)
                .nodeName(nodeName);
            requests.offer(buffer, 0, request.limit());
        });
    }

    public void poll()
    {
        receiver.poll(this::onMessage, Integer.MAX_VALUE);
    }

    private boolean onMessage(final DirectBuffer message, final int offset, final int length, final int sourceId)
    {
        final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
        switch (Entry.templateId(message, offset))
        {
            case SessionOpenedDecoder.TEMPLATE_ID ->
            {
                sessionId = new SessionOpenedDecoder().wrapAndApplyHeader(message, offset, headerDecoder)
                    .clientSession();
                waiting.forEach(Runnable::run);
                waiting.clear();
            }
            case OutcomeDecoder.TEMPLATE_ID ->
            {
                final OutcomeDecoder outcome =
                    new OutcomeDecoder().wrapAndApplyHeader(message, offset, headerDecoder);
                outcomes.put(outcome.clientSequence(), OutcomeKind.DURABLE == outcome.kind() ?
                    "DURABLE W=" + outcome.w() : outcome.kind() + " " + outcome.code());
            }
            case CommandAnswerDecoder.TEMPLATE_ID ->
            {
                final CommandAnswerDecoder answer =
                    new CommandAnswerDecoder().wrapAndApplyHeader(message, offset, headerDecoder);
                final String how = answer.code() + " W=" + answer.w();
                answers.add(how + " " + answer.text());
                placements.add(answer.ownerName() + "/" + answer.standbyName());
            }
            case MarketOpenedDecoder.TEMPLATE_ID ->
            {
                final MarketOpenedDecoder opened =
                    new MarketOpenedDecoder().wrapAndApplyHeader(message, offset, headerDecoder);
                if (RefusalCode.NONE == opened.code())
                {
                    owners.add(opened.ownerName());
                }
            }
            default ->
            {
                // Other messages, such as SessionClosed, are ignored.
            }
        }

        return true;
    }
}
