package io.belay.coordination.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;

import io.belay.transport.AcceptedSecrets;
import io.belay.transport.InboundStream;
import io.belay.transport.MemoryStreams;
import io.belay.transport.OutboundStream;
import io.belay.transport.SourceListener;
import io.belay.transport.TransportException;
import org.agrona.MutableDirectBuffer;
import org.junit.jupiter.api.Test;

/** Tests the server with {@link StatusRequest} as its client. */
class StatusServerTest
{
    private static final String SERVER = "server";
    private static final String CLIENT = "127.0.0.1:1";
    private static final String NO_ROUTE = "127.0.0.1:2";
    private static final long TIMEOUT_NS = 1_000;

    private final MemoryStreams network = new MemoryStreams(1024, 128);
    private final OutboundStream requests = network.outbound(SERVER, 1);
    private final InboundStream replies = network.inbound(CLIENT, 1, SourceListener.NONE);
    private final StatusRequest request = new StatusRequest(requests, CLIENT);
    private final StatusServer server = new StatusServer(
        "alpha", new StatusServer.Limits(1, TIMEOUT_NS, 16), network.inbound(SERVER, 1, SourceListener.NONE), this::open,
        this::secrets, this::write, this::nowNs);
    private final List<String> answers = new ArrayList<>();
    private String status = "ready";
    private int partsUntilLoss = -1;
    private AcceptedSecrets secrets;
    private long nowNs;

    private AcceptedSecrets secrets()
    {
        return secrets;
    }

    private long nowNs()
    {
        return nowNs;
    }

    private OutboundStream open(final String endpoint)
    {
        if (NO_ROUTE.equals(endpoint))
        {
            throw new TransportException("no route");
        }

        return network.outbound(endpoint, 1);
    }

    private StatusServer.Status write(final MutableDirectBuffer target, final long requestedNs)
    {
        return null == status ? null : new StatusServer.Status(target.putStringWithoutLengthAscii(0, status), true, "alpha");
    }

    private void run()
    {
        for (int i = 0; i < 100; i++)
        {
            server.doWork();
            StatusRequest.poll(replies, (name, part) ->
            {
                if (0 != partsUntilLoss-- && request.onPart(part))
                {
                    answers.add(name + ": " + request.status().getStringWithoutLengthAscii(0, request.statusLength()));
                }
            }, (name, accepted) -> request.onSecrets(accepted));
        }
    }

    @Test
    void shouldAnswerTheNextClientWhenTheStreamToOneCannotBeOpened()
    {
        assertTrue(new StatusRequest(requests, NO_ROUTE).send());
        assertTrue(request.send());
        run();
        assertEquals(List.of("alpha: ready"), answers);
    }

    @Test
    void shouldRefuseAClientUntilTheSessionOfAnotherHasExpired()
    {
        new StatusRequest(requests, "127.0.0.1:3").send();
        request.send();
        run();
        assertEquals(List.of(), answers);

        nowNs += TIMEOUT_NS;
        run();
        request.send();
        run();
        assertEquals(List.of("alpha: ready"), answers);
    }

    @Test
    void shouldSendAcceptedSecretsWithEachStatusIfKnown()
    {
        request.send();
        run();
        assertNull(request.secrets());

        secrets = new AcceptedSecrets("a1", List.of(new AcceptedSecrets.Entry("a1", "node", "")), "");
        request.send();
        run();
        assertEquals(secrets, request.secrets());
        assertEquals(List.of("alpha: ready", "alpha: ready"), answers);
    }

    @Test
    void shouldDeferResponseUntilStatusIsAvailable()
    {
        status = null;
        request.send();
        run();
        nowNs += 10;
        assertTrue(server.hasPendingResponse(11));
        assertFalse(server.hasPendingResponse(10));

        status = "current";
        run();
        assertEquals(List.of("alpha: current"), answers);
        assertFalse(server.hasPendingResponse(11));
    }

    @Test
    void shouldFinishOneStatusUnderBackPressureBeforeItWritesTheNext()
    {
        final String first = "0123456789".repeat(100);
        status = first;
        request.send();
        server.doWork();
        assertTrue(server.hasPendingResponse(1));

        status = "second";
        request.send();
        run();
        request.send();
        run();
        assertEquals(List.of("alpha: " + first, "alpha: second"), answers);
    }

    @Test
    void shouldDiscardAStatusOfWhichAPartIsLost()
    {
        status = "0123456789".repeat(5);
        partsUntilLoss = 1;
        request.send();
        run();
        assertEquals(List.of(), answers);

        request.send();
        run();
        assertEquals(List.of("alpha: " + status), answers);
    }
}
