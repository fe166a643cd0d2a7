package io.belay.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.belay.sbe.client.BooleanType;
import io.belay.sbe.client.Command;
import io.belay.sbe.client.CommandRequestEncoder;
import io.belay.sbe.client.MessageHeaderEncoder;
import io.belay.sbe.client.OpenSessionEncoder;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A client on another machine may append, but must not get the rights of a local one. */
class RemoteRequestFilterTest
{
    private final TestCluster cluster = TestCluster.live();
    private final Pipe remote = new Pipe();
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();

    @BeforeEach
    void listen()
    {
        cluster.owner.remoteAppendStream(remote::listen, (endpoint) -> new Pipe());
    }

    @Test
    void shouldNotOpenALocalSessionForARemoteClient()
    {
        remote.offer(buffer, 0, new OpenSessionEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
            .responseStreamId(1).newClient(BooleanType.T).name("remote").limit());
        cluster.run(2);

        assertEquals(1, cluster.owner.sessionCount());
        assertEquals(1, cluster.owner.malformedMessageCount());
    }

    @Test
    void shouldNotAcceptARemoteCommandInTheSessionOfALocalClient()
    {
        remote.offer(buffer, 0, new CommandRequestEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
            .clientSession(cluster.sessionId).marketId(1).command(Command.HANDOVER).nodeName("beta").limit());
        cluster.run(2);

        assertEquals(1, cluster.owner.malformedMessageCount());
    }
}
