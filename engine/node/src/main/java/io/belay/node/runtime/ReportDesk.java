package io.belay.node.runtime;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

import io.belay.coordination.server.SecretsPart;
import io.belay.sbe.group.BooleanType;
import io.belay.sbe.group.MessageHeaderDecoder;
import io.belay.sbe.group.MessageHeaderEncoder;
import io.belay.sbe.group.StatePartEncoder;
import io.belay.sbe.group.StateRequestDecoder;
import io.belay.transport.AcceptedSecrets;
import io.belay.transport.Channels;
import io.belay.transport.HostAddress;
import io.belay.transport.InboundStream;
import io.belay.transport.MessageHandler;
import io.belay.transport.OutboundStream;
import io.belay.transport.Streams;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.MessageGuard;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.IdleStrategy;

/**
 * Tells who asks at the node's endpoint how the node is. An agent with a thread of its own, so that it holds up no other and
 * answers for one that hangs. It copies what the others show anyway.
 */
final class ReportDesk implements Agent
{
    private static final int ASKERS_MAX = 16;
    private static final int REQUESTS_MAX = 32;
    private static final int MTU_BYTES = 1408;
    private static final int TERM_BYTES = 256 << 10;
    private static final int PART_BYTES = 16 << 10;
    private static final long FORGET_NS = TimeUnit.SECONDS.toNanos(5);
    /** So long it looks often for room in a stream. */
    private static final long HURRY_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long BUSY_PARK_NS = TimeUnit.MILLISECONDS.toNanos(2);

    private final String name;
    private final Streams streams;
    private final InboundStream requests;
    private final SecretsPart secrets;
    private final ToIntFunction<MutableDirectBuffer> report;
    private final List<Asker> askers = new ArrayList<>();
    private final MessageHandler onRequest = this::onRequest;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final StateRequestDecoder request = new StateRequestDecoder();
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final StatePartEncoder part = new StatePartEncoder();
    private final ExpandableArrayBuffer message = new ExpandableArrayBuffer();
    private boolean isInAHurry;

    private static final class Asker
    {
        private final String endpoint;
        private final OutboundStream answers;
        private final ExpandableArrayBuffer bytes = new ExpandableArrayBuffer();
        private boolean isOwed;
        private int length;
        private int sent;
        private long askedNs;

        Asker(final String endpoint, final OutboundStream answers)
        {
            this.endpoint = endpoint;
            this.answers = answers;
        }
    }

    /** @param report writes one from 0 on, and answers its length. */
    ReportDesk(
        final String name,
        final Streams streams,
        final InboundStream requests,
        final Supplier<AcceptedSecrets> secrets,
        final ToIntFunction<MutableDirectBuffer> report)
    {
        this.name = name;
        this.streams = streams;
        this.requests = requests;
        this.secrets = new SecretsPart(name, secrets);
        this.report = report;
    }

    @Override
    public int doWork()
    {
        requests.poll(onRequest, REQUESTS_MAX);
        isInAHurry = false;
        for (int i = askers.size() - 1; i >= 0; i--)
        {
            final Asker asker = askers.get(i);
            answer(asker);
            final long waitedNs = System.nanoTime() - asker.askedNs;
            isInAHurry |= asker.isOwed && waitedNs < HURRY_NS;
            if (waitedNs >= FORGET_NS)
            {
                askers.remove(i).answers.close();
            }
        }

        return 0;
    }

    /** It is not woken: whoever asks can wait for a tenth of a second. */
    IdleStrategy idleStrategy()
    {
        return new IdleStrategy()
        {
            @Override
            public void idle(final int workCount)
            {
                idle();
            }

            @Override
            public void idle()
            {
                LockSupport.parkNanos(isInAHurry ? BUSY_PARK_NS : GaugedAgent.INTERVAL_NS);
            }

            @Override
            public void reset()
            {
            }
        };
    }

    private boolean onRequest(final DirectBuffer buffer, final int offset, final int length, final int sourceId)
    {
        if (Defect.NONE != MessageGuard.check(buffer, offset, length) ||
            StateRequestDecoder.TEMPLATE_ID != Entry.templateId(buffer, offset))
        {
            return true;
        }

        final String endpoint = request.wrapAndApplyHeader(buffer, offset, header).endpoint();
        Asker asker = askers.stream().filter((known) -> known.endpoint.equals(endpoint)).findFirst().orElse(null);
        if (null == asker && askers.size() < ASKERS_MAX && HostAddress.isNumeric(endpoint)) // A name would make the driver wait.
        {
            asker = new Asker(endpoint,
                streams.outboundSoon(Channels.udp(endpoint, MTU_BYTES, TERM_BYTES), NodeReport.ANSWER_STREAM_ID, (error) -> { }));
            askers.add(asker);
        }

        if (null != asker)
        {
            asker.sent = asker.isOwed ? asker.sent : 0;
            asker.isOwed = true;
            asker.askedNs = System.nanoTime();
        }

        return true;
    }

    private void answer(final Asker asker)
    {
        while (asker.isOwed && asker.answers.isConnected() && (asker.sent > 0 || secrets.offer(asker.answers)))
        {
            asker.length = 0 == asker.sent ? report.applyAsInt(asker.bytes) : asker.length;
            final int length = Math.min(PART_BYTES, asker.length - asker.sent);
            part.wrapAndApplyHeader(message, 0, headerEncoder).partOffset(asker.sent).wholeLength(asker.length)
                .current(BooleanType.T).leaderName(name).putBytes(asker.bytes, asker.sent, length);
            if (!asker.answers.offer(message, 0, part.limit()))
            {
                return;
            }

            asker.sent += length;
            asker.isOwed = asker.sent < asker.length;
        }
    }

    @Override
    public void onClose()
    {
        askers.forEach((asker) -> CloseHelper.quietClose(asker.answers));
        CloseHelper.quietClose(requests);
    }

    @Override
    public String roleName()
    {
        return "belay-reports";
    }
}
