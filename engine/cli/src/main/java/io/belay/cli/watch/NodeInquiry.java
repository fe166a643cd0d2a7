package io.belay.cli.watch;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import io.aeron.exceptions.AeronException;
import io.belay.coordination.server.SecretsPart;
import io.belay.node.runtime.NodeReport;
import io.belay.sbe.group.MessageHeaderDecoder;
import io.belay.sbe.group.MessageHeaderEncoder;
import io.belay.sbe.group.StatePartDecoder;
import io.belay.sbe.group.StateRequestEncoder;
import io.belay.transport.AcceptedSecrets;
import io.belay.transport.AeronStreams;
import io.belay.transport.Channels;
import io.belay.transport.HostAddress;
import io.belay.transport.InboundStream;
import io.belay.transport.OutboundStream;
import io.belay.transport.SourceListener;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.MessageGuard;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/**
 * Requests status reports from nodes. Not thread-safe.
 * <p>
 * Releases up to 77afd287 do not subscribe to these requests. To tell such a node from a dead one, the inquiry opens a probe: a
 * publication that carries no messages, on a stream to which every version subscribes.
 */
public final class NodeInquiry implements AutoCloseable
{
    /** That firewalls know from the coordinators' answers. */
    private static final String ANSWER_PORT = ":20126";
    private static final long LOOK_NS = TimeUnit.MILLISECONDS.toNanos(2);
    /** A node that still sends to an earlier asker at this port may answer before this one has joined the stream. */
    private static final long REPEAT_NS = TimeUnit.MILLISECONDS.toNanos(300);
    private static final long CONNECT_NS = TimeUnit.SECONDS.toNanos(5);
    private static final int MTU_BYTES = 1408;
    private static final int TERM_BYTES = 1 << 16;
    private static final int REPORT_BYTES_MAX = 64 << 20;
    private static final int PARTS_MAX = 64;
    /** A probe is opened after this fraction of the timeout, by which time a current node has usually connected. */
    private static final int PROBE_DELAY_DIVISOR = 8;

    private final AeronStreams streams;
    private final Map<String, Question> questions = new TreeMap<>();
    /** By the own address that they come to. */
    private final Map<String, InboundStream> answers = new HashMap<>();
    private final ExpandableArrayBuffer request = new ExpandableArrayBuffer();

    private static final class Question
    {
        private final String endpoint;
        private final ExpandableArrayBuffer parts = new ExpandableArrayBuffer();
        private OutboundStream stream;
        private OutboundStream probe;
        private boolean isOldVersion;
        private String answerEndpoint;
        private int length;
        private long dueNs;
        private NodeReport report;
        private AcceptedSecrets secrets;

        Question(final String endpoint)
        {
            this.endpoint = endpoint;
        }
    }

    /**
     * @param endpoints      by the names of the nodes.
     * @param aeronDirectory of a media driver that seals as theirs do.
     */
    public NodeInquiry(final Map<String, String> endpoints, final String aeronDirectory)
    {
        streams = AeronStreams.connect(aeronDirectory, "belay-node-look", CONNECT_NS, (error) -> { });
        endpoints.forEach((name, endpoint) -> questions.put(name, new Question(endpoint)));
    }

    /**
     * @param timeoutNs to wait for those that do not answer.
     * @return of those that have, by name.
     */
    public Map<String, NodeReport> look(final long timeoutNs)
    {
        poll(); // What has come too late is of another time.
        questions.values().forEach(this::begin);
        final long startNs = System.nanoTime();
        while (System.nanoTime() - startNs < timeoutNs &&
            questions.values().stream().anyMatch((question) -> null != question.stream && null == question.report))
        {
            questions.values().forEach(this::send);
            if (System.nanoTime() - startNs >= timeoutNs / PROBE_DELAY_DIVISOR)
            {
                questions.values().forEach(this::beginProbe);
            }

            LockSupport.parkNanos(LOOK_NS);
            poll();
        }

        questions.values().forEach(NodeInquiry::endProbe);
        final Map<String, NodeReport> reports = new TreeMap<>();
        questions.forEach((name, question) -> reports.compute(name, (same, none) -> question.report));

        return reports;
    }

    /** Returns whether the last {@link #look} reached the node, but found a version that cannot send a report. */
    public boolean isOldVersion(final String name)
    {
        return questions.get(name).isOldVersion;
    }

    private void beginProbe(final Question question)
    {
        if (null == question.probe && null != question.stream && !question.stream.isConnected())
        {
            question.probe = streams.ofThread(null).outboundSoon(
                Channels.udp(question.endpoint, MTU_BYTES, TERM_BYTES), NodeReport.PROBE_STREAM_ID, (error) -> { });
        }
    }

    /** Each look has its own probe, because a publication still counts as connected for seconds after its node has died. */
    private static void endProbe(final Question question)
    {
        question.isOldVersion =
            null == question.report && null != question.probe && question.probe.isConnected() && !question.stream.isConnected();
        CloseHelper.close(question.probe);
        question.probe = null;
    }

    /** Returns the secrets that a node has told during the last look, or null. */
    public AcceptedSecrets secrets(final String node)
    {
        return questions.get(node).secrets;
    }

    private void begin(final Question question)
    {
        question.report = null;
        question.secrets = null;
        question.dueNs = System.nanoTime();
        try
        {
            if (null == question.stream)
            {
                question.answerEndpoint =
                    streams.endpointOf(answers.computeIfAbsent(HostAddress.ownTowards(question.endpoint), this::listen));
                question.stream =
                    streams.outbound(Channels.udp(question.endpoint, MTU_BYTES, TERM_BYTES), NodeReport.REQUEST_STREAM_ID);
            }
        }
        catch (final IOException | AeronException | IllegalArgumentException ignore)
        {
            // There is no way to it now.
        }
    }

    private InboundStream listen(final String address)
    {
        try
        {
            return streams.inbound(Channels.udp(address + ANSWER_PORT), NodeReport.ANSWER_STREAM_ID, SourceListener.NONE);
        }
        catch (final AeronException ex)
        {
            return streams.inbound(Channels.udp(address + ":0"), NodeReport.ANSWER_STREAM_ID, SourceListener.NONE);
        }
    }

    private void send(final Question question)
    {
        if (null != question.stream && null == question.report && System.nanoTime() - question.dueNs >= 0)
        {
            final int length = new StateRequestEncoder().wrapAndApplyHeader(request, 0, new MessageHeaderEncoder())
                .endpoint(question.answerEndpoint).limit();
            if (question.stream.offer(request, 0, length))
            {
                question.dueNs = System.nanoTime() + REPEAT_NS;
            }
        }
    }

    private void poll()
    {
        answers.values().forEach((stream) -> stream.poll(this::onPart, PARTS_MAX));
    }

    private boolean onPart(final DirectBuffer buffer, final int offset, final int length, final int sourceId)
    {
        if (Defect.NONE != MessageGuard.check(buffer, offset, length) ||
            StatePartDecoder.TEMPLATE_ID != Entry.templateId(buffer, offset))
        {
            return true;
        }

        final StatePartDecoder part = new StatePartDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
        final Question question = questions.get(part.leaderName());
        if (null != question && SecretsPart.matches(part))
        {
            question.secrets = SecretsPart.decode(part);
        }
        else if (null != question && (0 == part.partOffset() || question.length == part.partOffset()) &&
            part.partOffset() + part.bytesLength() <= Math.min(part.wholeLength(), REPORT_BYTES_MAX))
        {
            question.length = (int)part.partOffset() + part.getBytes(question.parts, (int)part.partOffset(), part.bytesLength());
            question.report = question.length == part.wholeLength() ?
                NodeReport.decode(question.parts.byteArray(), question.length) : question.report;
        }

        return true;
    }

    @Override
    public void close()
    {
        streams.close();
    }
}
