package io.belay.runner;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.client.log.LogAppender;
import io.belay.sbe.runner.Flag;
import io.belay.sbe.runner.MessageHeaderEncoder;
import io.belay.sbe.runner.RunnerHelloEncoder;
import io.belay.transport.InboundStream;
import io.belay.transport.MemoryStreams;
import io.belay.transport.OutboundStream;
import io.belay.transport.ServerConnection;
import io.belay.transport.SourceListener;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.concurrent.TimeUnit;

/** A gateway at a replica that has no space for its connection. */
class GatewayServerTest implements GatewayServer.Host, LogAppender
{
    private static final String CHANNEL = "memory";
    private static final int HELLOS = 1;
    private static final int REPLIES = 2;
    private static final int UNREAD = 3;

    private final MemoryStreams network = new MemoryStreams();
    private final InboundStream hellos = network.inbound(CHANNEL, HELLOS, SourceListener.NONE);
    private final GatewayServer server = new GatewayServer(new TestReplica().state, "orders", this, null, 7, 0);
    private long nowNs;

    @Test
    void shouldTellAGatewayThatTheReplicaIsFullAndAdmitItOnceOthersHaveLeft()
    {
        for (int id = 1; id <= GatewayServer.SESSIONS_MAX; id++)
        {
            final RunnerHelloEncoder hello = new RunnerHelloEncoder()
                .wrapAndApplyHeader(new ExpandableArrayBuffer(), 0, new MessageHeaderEncoder())
                .connection(id).instance(id).answered(0).streamId(UNREAD).wantsReplies(Flag.T).endpoint("").name("");
            assertTrue(network.outbound(CHANNEL, HELLOS).offer(hello.buffer(), 0, hello.limit()));
            server.poll(hellos, true, nowNs);
        }

        final ServerConnection connection = new ServerConnection(
            network.outbound(CHANNEL, HELLOS), network.inbound(CHANNEL, REPLIES, SourceListener.NONE), "");
        final GatewayCycle gateway = new GatewayCycle(new Gateway.Context().market("orders"),
            List.of(new GatewayCycle.Streams(connection, REPLIES)), this, null, 1_000, nowNs);
        run(gateway, 1);
        assertTrue(gateway.describeWait().contains("limit of 512 connected gateways"), gateway.describeWait());
        assertNull(gateway.failure());

        run(gateway, 7);
        assertFalse(gateway.describeWait().contains("limit"), gateway.describeWait());
        assertTrue(gateway.describeWait().contains("STANDBY"), gateway.describeWait());
    }

    private void run(final GatewayCycle gateway, final int seconds)
    {
        for (int i = 0; i < 10 * seconds; i++)
        {
            nowNs += TimeUnit.MILLISECONDS.toNanos(100);
            gateway.poll(nowNs);
            server.poll(hellos, true, nowNs);
            server.respond(Role.STANDBY, nowNs);
        }
    }

    @Override
    public OutboundStream openReplies(final String endpoint, final int streamId)
    {
        return network.outbound(CHANNEL, streamId);
    }

    @Override
    public byte[] nodeName()
    {
        return new byte[0];
    }

    @Override
    public byte[] nodeAddresses()
    {
        return new byte[0];
    }

    @Override
    public boolean open()
    {
        return false;
    }

    @Override
    public long append(final DirectBuffer buffer, final int length)
    {
        throw new UnsupportedOperationException();
    }

    @Override
    public void poll(final Listener listener)
    {
        // Nothing is appended.
    }

    @Override
    public int lengthMax()
    {
        return 1_024;
    }

    @Override
    public String lastError()
    {
        return "";
    }
}
