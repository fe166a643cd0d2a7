package io.belay.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

import io.aeron.ExclusivePublication;
import io.aeron.logbuffer.BufferClaim;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AeronStreamsTest
{
    private static final int TERM_BYTES = 64 * 1024;
    private static final int MTU_BYTES = 1408;
    private static final String IPC = Channels.ipc(TERM_BYTES, MTU_BYTES);

    @TempDir
    private Path folder;
    private DriverFixture fixture;
    private AeronStreams streams;
    private final Recorder recorder = new Recorder();
    private final UnsafeBuffer message = new UnsafeBuffer(new byte[8000]);

    @BeforeEach
    void launch()
    {
        fixture = new DriverFixture(folder);
        streams = fixture.streams;
    }

    @AfterEach
    void close()
    {
        fixture.close();
    }

    @Test
    void shouldRefuseToSendWithoutSubscriber()
    {
        final OutboundStream out = streams.outbound(IPC, 1);

        assertFalse(out.claim(8));
        assertFalse(out.offer(message, 0, 8));
        assertFalse(out.isConnected());
    }

    @Test
    void shouldEndTheSourceOfARequestThatIsTooLongAndServeOthers()
    {
        final InboundStream in = Connector.limitToShortRequests(streams.inbound(Channels.ipc(), 1, recorder));
        final OutboundStream faulty = streams.outbound(Channels.ipc(1 << 20, MTU_BYTES), 1);
        final OutboundStream other = streams.outbound(IPC, 1);
        Await.until("room", () -> faulty.offer(new UnsafeBuffer(new byte[100_000]), 0, 100_000));
        Await.until("room", () -> faulty.offer(message, 0, 7000));
        Await.until("room", () -> other.offer(message, 0, 8000));
        Await.until("both messages", () -> in.poll(recorder, 10) >= 0 && recorder.messages.size() >= 2);

        assertEquals(List.of("0:7000", "0:8000"), recorder.messages.stream().sorted().toList());
        assertEquals(List.of("-" + faulty.sourceId()), recorder.all.stream().filter((event) -> event.startsWith("-")).toList());
        assertTrue(recorder.all.indexOf("-" + faulty.sourceId()) < recorder.all.indexOf("0:7000"), recorder.all::toString);
    }

    @Test
    void shouldDeliverTheLongRequestsOfMoreSendersThanThereAreBuffers()
    {
        final InboundStream in = Connector.limitToLongRequests(streams.inbound(Channels.ipc(), 1, recorder));
        final UnsafeBuffer request = new UnsafeBuffer(new byte[60_000]);
        final List<String> expected = new ArrayList<>();
        for (int i = 0; i < MessageAssembler.SHARED_BUFFERS_MAX + 8; i++)
        {
            final OutboundStream out = streams.outbound(Channels.ipc(512 << 10, MTU_BYTES), 1);
            request.putInt(0, i);
            Await.until("room", () -> out.offer(request, 0, request.capacity()));
            expected.add(i + ":" + request.capacity());
        }

        Await.until("all requests", () -> in.poll(recorder, 1) >= 0 && recorder.messages.size() == expected.size());

        assertEquals(expected.stream().sorted().toList(), recorder.messages.stream().sorted().toList());
        assertEquals(expected.size(), in.sourceCount());
    }

    @Test
    void shouldCarryBulkDataOverIpc()
    {
        final InboundStream in = streams.inbound(Channels.ipc(), 1, SourceListener.NONE);
        final OutboundStream out = streams.outbound(Channels.ipc(Channels.FRAME_TERM_BYTES), 1);
        for (int i = 0; i < 50; i++)
        {
            Await.until("room", () -> in.poll((buffer, offset, length, source) -> true, 10) >= 0 &&
                out.offerBulk(message, 0, message.capacity()));
        }
    }

    @Test
    void shouldThrowWhenTheStreamIsClosed()
    {
        final OutboundStream out = streams.outbound(IPC, 1);
        out.close();
        out.close();

        assertThrows(TransportException.class, () -> out.claim(8));
        assertThrows(TransportException.class, () -> out.offer(message, 0, 8));
    }

    @Test
    void shouldFinishClosingWhenInterruptedMeanwhile()
    {
        final Thread caller = Thread.currentThread();
        final AtomicBoolean hasReturned = new AtomicBoolean();
        final CompletableFuture<Boolean> hasReturnedEarly = new CompletableFuture<>();
        streams.aeron().addCloseHandler(() ->
        {
            caller.interrupt();
            Await.until("the caller has seen the interrupt",
                () -> hasReturned.get() || (!caller.isInterrupted() && Thread.State.WAITING == caller.getState()));
            hasReturnedEarly.complete(hasReturned.get());
        });

        streams.close();
        hasReturned.set(true);

        assertTrue(Thread.interrupted());
        assertFalse(hasReturnedEarly.join());
    }

    @Test
    void shouldCloseFromACallbackOfAeron()
    {
        final AtomicBoolean isClosed = new AtomicBoolean();
        streams.aeron().addCloseHandler(() -> isClosed.set(true));
        streams.aeron().addSubscription(IPC, 1, (image) -> streams.close(), null);

        streams.aeron().asyncAddPublication(IPC, 1);

        Await.until("the client is closed", isClosed::get);
    }

    @Test
    void shouldRejectOversizedMessage()
    {
        final OutboundStream out = streams.outbound(IPC, 1);

        assertEquals(MTU_BYTES - 32, out.claimLengthMax());
        assertEquals(TERM_BYTES / 8, out.messageLengthMax());
        assertThrows(IllegalArgumentException.class, () -> out.claim(out.claimLengthMax() + 1));
        assertThrows(
            IllegalArgumentException.class,
            () -> out.offer(new UnsafeBuffer(new byte[TERM_BYTES]), 0, out.messageLengthMax() + 1));
    }

    @Test
    void shouldRefuseAStrayCommitAndASecondClaim()
    {
        final OutboundStream out = streams.outbound(IPC, 1);
        final InboundStream in = connected(out, IPC, 1);

        assertThrows(IllegalStateException.class, out::commit);
        assertThrows(IllegalStateException.class, out::abort);
        assertTrue(out.claim(8));
        assertThrows(IllegalStateException.class, () -> out.claim(8));
        assertThrows(IllegalStateException.class, () -> out.offer(message, 0, 8));
        out.abort();
        assertTrue(send(out, 1, 8));
        pollFor(in, 1);
        assertEquals(List.of("1:8"), recorder.messages);
    }

    @ParameterizedTest
    @CsvSource({"length, 0, 2000", "short length, 0, 8", "term offset, 8, 4096", "session, 12, 77"})
    void shouldDropAFrameWithAForgedHeader(final String field, final int fieldOffset, final int value)
    {
        final InboundStream in = streams.inbound(IPC, 1, recorder);
        final ExclusivePublication out = streams.aeron().addExclusivePublication(IPC, 1);
        final BufferClaim claim = new BufferClaim();
        Await.until("room", () -> out.tryClaim(8, claim) > 0);
        final UnsafeBuffer log = new UnsafeBuffer(claim.buffer().addressOffset(), 4096);
        claim.commit();
        log.putInt(fieldOffset, value);
        final int next = BitUtil.align(log.getInt(0), 32);
        log.putBytes(next, log, 0, 32);
        log.putInt(next + 8, next);
        log.putInt(next + 12, out.sessionId());
        log.putInt(next + 32, 2);
        log.putInt(next, 32 + 8);

        pollFor(in, 1);

        assertEquals(List.of("2:8"), recorder.messages, field);
    }

    @Test
    void shouldApplyBackPressureUntilReaderAdvances()
    {
        final OutboundStream out = streams.outbound(IPC, 1);
        final InboundStream in = connected(out, IPC, 1);

        int sent = 0;
        while (send(out, sent, 1000))
        {
            sent++;
        }
        assertTrue(sent > 10, "sent " + sent);
        final int last = sent;

        pollFor(in, sent);
        Await.until("room", () -> send(out, last, 1000));
    }

    /** A driver clears the log buffer of a client that has timed out, even while that client is using it. */
    @Test
    void shouldKeepDeliveredMessageIntactWhenLogBufferIsCleared()
    {
        final OutboundStream out = streams.outbound(IPC, 1);
        final InboundStream in = connected(out, IPC, 1);
        Await.until("room", () -> out.claim(8));
        final UnsafeBuffer log = new UnsafeBuffer(out.buffer(), out.offset(), 8);
        log.putLong(0, 42);
        out.commit();
        final List<Long> seen = new ArrayList<>();
        Await.until("the message", () -> in.poll((buffer, offset, length, sourceId) ->
        {
            seen.add(buffer.getLong(offset));
            log.putLong(0, 0);
            seen.add(buffer.getLong(offset));

            return true;
        }, 1) > 0);

        assertEquals(List.of(42L, 42L), seen);
    }

    @Test
    void shouldNotSkipAMessageWhenTheHandlerThrows()
    {
        final OutboundStream out = streams.outbound(IPC, 1);
        final InboundStream in = connected(out, IPC, 1);
        send(out, 1, 8);
        send(out, 2, 8);
        final IllegalStateException full = new IllegalStateException("journal full");

        final IllegalStateException thrown =
            assertThrows(IllegalStateException.class, () -> pollUntilItThrows(in, full));

        assertSame(full, thrown);
        assertEquals(List.of(), fixture.errors);
        pollFor(in, 2);
        assertEquals(List.of("1:8", "2:8"), recorder.messages);
    }

    @Test
    void shouldNotSkipAFragmentedMessageWhenTheHandlerThrowsOrDeclines()
    {
        final OutboundStream out = streams.outbound(IPC, 1);
        final InboundStream in = connected(out, IPC, 1);
        assertTrue(send(out, 1, 5000));
        assertTrue(send(out, 2, 5000));

        for (int i = 0; i < 3; i++)
        {
            assertThrows(AssertionError.class, () -> pollUntilItThrows(in, new AssertionError("an error, too")));
            final int[] lengths = {0};
            Await.until("declined message", () ->
            {
                in.poll((buffer, offset, length, sourceId) ->
                {
                    lengths[0] = length;
                    return false;
                }, 10);
                return lengths[0] > 0;
            });
            assertEquals(5000, lengths[0]);
        }

        pollFor(in, 2);
        assertEquals(List.of("1:5000", "2:5000"), recorder.messages);
        assertEquals(List.of(), fixture.errors);
    }

    @Test
    void shouldStopPollingAllSourcesWhenHandlerThrows()
    {
        final OutboundStream one = streams.outbound(IPC, 1);
        final OutboundStream two = streams.outbound(IPC, 1);
        final InboundStream in = connected(one, IPC, 1);
        Await.until("both sources", () ->
        {
            in.poll(recorder, 1);
            return 2 == in.sourceCount() && hasRoom(two);
        });
        send(one, 1, 8);
        send(two, 2, 8);
        final int[] calls = {0};

        assertThrows(IllegalStateException.class, () -> in.poll(
            (buffer, offset, length, sourceId) ->
            {
                calls[0]++;
                throw new IllegalStateException("stop");
            },
            10));

        assertEquals(1, calls[0]);
        pollFor(in, 2);
    }

    @Test
    void shouldCountWholeMessagesWhenTheyAreFragmented()
    {
        final OutboundStream out = streams.outbound(IPC, 1);
        final InboundStream in = connected(out, IPC, 1);
        send(out, 1, 5000);
        send(out, 2, 5000);
        send(out, 3, 8);

        assertEquals(1, in.poll(recorder, 1));
        assertEquals(List.of("1:5000"), recorder.messages);
        assertEquals(1, in.poll(recorder, 1));
        assertEquals(1, in.poll(recorder, 1));
        assertEquals(0, in.poll(recorder, 1));
    }

    @Test
    void shouldCountTheFragmentsOfAMessageThatHasNotBeenDelivered()
    {
        final OutboundStream out = streams.outbound(IPC, 1);
        final InboundStream in = connected(out, IPC, 1);
        send(out, 1, 5000);
        final MessageHandler declining = (buffer, offset, length, sourceId) -> false;

        assertEquals(0, in.poll(declining, 1));
        final long count = in.fragmentCount(out.sourceId());
        assertTrue(count > 0);
        assertEquals(0, in.fragmentCount(out.sourceId() + 1));

        assertEquals(0, in.poll(declining, 1));
        assertEquals(count, in.fragmentCount(out.sourceId()), "nothing more has arrived");
        assertEquals(1, in.poll(recorder, 1));
        assertEquals(count + 1, in.fragmentCount(out.sourceId()));
    }

    @Test
    void shouldNeverReportBackPressureWhenATermEnds()
    {
        final ExclusivePublication publication = streams.aeron().addExclusivePublication(IPC, 1);
        final OutboundStream out = new AeronOutboundStream(fixture.streams.aeron(), publication, null, null);
        final InboundStream in = connected(out, IPC, 1);

        for (int i = 0; publication.position() < 20L * TERM_BYTES; i++)
        {
            // With space in the window, only the end of a term could cause a refusal.
            Await.until("room", () -> publication.availableWindow() > 2 * MTU_BYTES);
            assertTrue(send(out, i, 200), "refused at position " + publication.position());
            Await.until("room", () -> publication.availableWindow() > 2 * MTU_BYTES);
            assertTrue(out.claim(200), "refused at position " + publication.position());
            out.commit();
            pollFor(in, 2);
        }
    }

    @Test
    void shouldReportSourceBeforeFirstMessageAndItsLossAfterLast()
    {
        final String channel = IPC + "|session-id=77";
        final InboundStream in = streams.inbound(IPC, 1, recorder);
        final List<String> expected = new ArrayList<>();

        for (int i = 0; i < 30; i++)
        {
            final int value = i;
            try (OutboundStream out = streams.outbound(channel, 1))
            {
                assertEquals(77, out.sourceId());
                Await.until("sent", () -> send(out, value, 8));
                Await.until("received", () -> in.poll(recorder, 10) > 0);
            }
            Await.until("gone", () ->
            {
                in.poll(recorder, 10);
                return 0 == in.sourceCount();
            });
            expected.addAll(List.of("+77", value + ":8", "-77"));
        }

        assertEquals(expected, recorder.all);
        assertEquals(List.of(Thread.currentThread()), recorder.threads);
    }

    @Test
    void shouldNotifyListenerAgainAfterItThrows()
    {
        final OutboundStream out = streams.outbound(IPC, 1);
        final boolean[] hasThrown = {false};
        final InboundStream in = streams.inbound(IPC, 1, new SourceListener()
        {
            @Override
            public void onSourceAvailable(final int sourceId)
            {
                if (!hasThrown[0])
                {
                    hasThrown[0] = true;
                    throw new IllegalStateException("not now");
                }
                recorder.onSourceAvailable(sourceId);
            }

            @Override
            public void onSourceUnavailable(final int sourceId)
            {
                recorder.onSourceUnavailable(sourceId);
            }
        });
        Await.until("sent", () -> send(out, 1, 8));

        assertThrows(IllegalStateException.class, () -> Await.until("event", () -> in.poll(recorder, 1) > 0));
        pollFor(in, 1);
        assertEquals(List.of("+" + out.sourceId(), "1:8"), recorder.all);
    }

    @Test
    void shouldKeepDeliveringToSpyWhenStandbyDisconnects()
    {
        final int port = UdpPorts.free();
        final Recorder standbyRecorder = new Recorder();
        final InboundStream standby =
            streams.inbound(Channels.udp("127.0.0.1:" + port), 5, standbyRecorder);
        final String channel = Channels.wal("127.0.0.1:" + port, 4711, 8192, TERM_BYTES);
        final OutboundStream out = streams.outbound(channel, 5);
        final InboundStream spy = streams.inbound(Channels.spy(channel), 5, recorder);
        Await.until("both hear", () ->
        {
            spy.poll(recorder, 1);
            standby.poll(standbyRecorder, 1);
            return 1 == spy.sourceCount() && 1 == standby.sourceCount();
        });
        Await.until("sent", () -> send(out, 1, 8));
        pollFor(spy, 1);
        Await.until("standby", () -> standby.poll(standbyRecorder, 1) > 0);

        standby.close();
        for (int i = 2; i < 500; i++)
        {
            final int value = i;
            Await.until("sent " + i, () -> send(out, value, 1000));
            pollFor(spy, 1);
            assertTrue(out.isConnected());
        }
        assertEquals(499, recorder.messages.size());
    }

    @Test
    void shouldReportTheLossWhenTheDriverDies()
    {
        final OutboundStream out = streams.outbound(IPC, 1);
        final InboundStream in = connected(out, IPC, 1);
        assertTrue(streams.isDriverAlive());

        fixture.driver.close();

        Await.until("loss", () -> !streams.isDriverAlive());
        Await.until("listener", () -> 1 == fixture.losses.size());
        assertTrue(AeronStreams.isDriverLost(fixture.losses.get(0)), () -> "cause " + fixture.losses);
        Await.until("sender", () -> throwsTransportException(out));
        Await.until("reader", () ->
        {
            assertEquals(0, in.poll(recorder, 10));
            return 0 == in.sourceCount();
        });
        assertEquals("-" + out.sourceId(), recorder.all.get(recorder.all.size() - 1));
    }

    @Test
    void shouldNotReportDriverLossOnOrderlyClose()
    {
        streams.close();

        assertFalse(streams.isDriverAlive());
        assertEquals(List.of(), fixture.losses);
    }

    @Test
    void shouldAllocateNothingInSteadyState()
    {
        final String channel = Channels.ipc(16 * TERM_BYTES, MTU_BYTES);
        final OutboundStream out = streams.outbound(channel, 1);
        final InboundStream in = connected(out, channel, 1);
        final long[] received = {0};
        final MessageHandler counting = (buffer, offset, length, sourceId) ->
        {
            received[0]++;
            return true;
        };
        final com.sun.management.ThreadMXBean threads =
            (com.sun.management.ThreadMXBean)ManagementFactory.getThreadMXBean();
        // The compiler may allocate once on this thread. An allocation per message would show in every window.
        long least = Long.MAX_VALUE;
        for (int window = 1; window <= 5; window++)
        {
            final long before = threads.getCurrentThreadAllocatedBytes();
            final long deadlineNs = System.nanoTime() + DriverFixture.AWAIT_NS;
            while (received[0] < window * 10_000L && System.nanoTime() - deadlineNs < 0)
            {
                if (out.claim(64))
                {
                    out.buffer().putInt(out.offset(), 1);
                    out.commit();
                }
                out.offer(message, 0, 4000);
                in.poll(counting, 10);
            }
            least = Math.min(least, threads.getCurrentThreadAllocatedBytes() - before);
        }

        assertEquals(0, least);
        assertTrue(received[0] >= 50_000, "received " + received[0]);
    }

    /** A connected stream is back pressured until the driver has set its limit. */
    private static boolean hasRoom(final OutboundStream out)
    {
        final boolean isClaimed = out.claim(8);
        if (isClaimed)
        {
            out.abort();
        }

        return isClaimed;
    }

    private InboundStream connected(final OutboundStream out, final String channel, final int streamId)
    {
        final InboundStream in = streams.inbound(channel, streamId, recorder);
        Await.until("connection", () ->
        {
            in.poll(recorder, 1);
            return in.sourceCount() > 0 && hasRoom(out);
        });

        return in;
    }

    private void pollFor(final InboundStream in, final int count)
    {
        final int[] received = {0};
        Await.until(count + " messages", () -> (received[0] += in.poll(recorder, count - received[0])) == count);
    }

    private static void pollUntilItThrows(final InboundStream in, final Throwable failure)
    {
        Await.until("exception", () -> in.poll(
            (buffer, offset, length, sourceId) ->
            {
                if (failure instanceof RuntimeException exception)
                {
                    throw exception;
                }
                throw (Error)failure;
            },
            10) < 0);
    }

    private static boolean throwsTransportException(final OutboundStream out)
    {
        try
        {
            hasRoom(out);
            return false;
        }
        catch (final TransportException ex)
        {
            return true;
        }
    }

    private boolean send(final OutboundStream out, final int value, final int length)
    {
        message.putInt(0, value);
        return out.offer(message, 0, length);
    }

    private static final class Recorder implements SourceListener, MessageHandler
    {
        final List<String> all = new ArrayList<>();
        final List<String> messages = new ArrayList<>();
        final List<Thread> threads = new ArrayList<>();

        @Override
        public void onSourceAvailable(final int sourceId)
        {
            event("+" + sourceId);
        }

        @Override
        public void onSourceUnavailable(final int sourceId)
        {
            event("-" + sourceId);
        }

        @Override
        public boolean onMessage(final DirectBuffer buffer, final int offset, final int length, final int sourceId)
        {
            messages.add(buffer.getInt(offset) + ":" + length);
            all.add(messages.get(messages.size() - 1));
            return true;
        }

        private void event(final String event)
        {
            all.add(event);
            if (!threads.contains(Thread.currentThread()))
            {
                threads.add(Thread.currentThread());
            }
        }
    }
}
