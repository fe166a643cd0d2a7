package io.belay.node.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

import io.belay.node.config.Endpoint;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 40, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class HostLookupTest
{
    private static final Endpoint NODE = new Endpoint("belay.node.beta.endpoint", "beta.invalid:9002");
    private static final long PROMPT_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private final List<Throwable> errors = new CopyOnWriteArrayList<>();

    @Test
    void shouldDeferConnectionAndWarnOnceWhileNameServiceIsUnresponsive() throws InterruptedException
    {
        final CountDownLatch service = new CountDownLatch(1);
        final CountDownLatch connected = new CountDownLatch(1);
        try (HostLookup host = new HostLookup(NODE, (name) -> await(service), PROMPT_NS, errors::add))
        {
            assertFalse(host.awaitResponse());
            host.markNeeded();
            host.markNeeded();
            host.whenResponded(connected::countDown);
            assertEquals(1, connected.getCount());
            assertEquals(1, errors.size(), "one host, one complaint");

            service.countDown();
            connected.await();
            assertTrue(host.awaitResponse());
        }
    }

    /** A closed node has no error log. */
    @Test
    void shouldReportNothingAfterClose() throws InterruptedException
    {
        final CountDownLatch service = new CountDownLatch(1);
        final CountDownLatch done = new CountDownLatch(1);
        final HostLookup host = new HostLookup(NODE, (name) -> await(service), PROMPT_NS, errors::add);
        host.whenResponded(() ->
        {
            done.countDown();
            throw new IllegalStateException("closed");
        });
        host.close();
        host.markNeeded();
        service.countDown();
        done.await();
        host.close(); // Waits for any report in progress on the other thread.
        assertEquals(List.of(), errors);
    }

    private static void await(final CountDownLatch latch)
    {
        try
        {
            latch.await();
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt();
        }
    }

    @Test
    void shouldTreatPromptLookupFailureAsResponse() throws InterruptedException
    {
        final CountDownLatch connected = new CountDownLatch(1);
        final long promptNs = TimeUnit.SECONDS.toNanos(20);
        try (HostLookup host = new HostLookup(NODE, HostLookupTest::refuse, promptNs, errors::add))
        {
            assertTrue(host.awaitResponse());
            host.markNeeded();
            host.whenResponded(connected::countDown);
            connected.await();
            assertEquals("belay.node.beta.endpoint=beta.invalid:9002: the host name cannot be resolved; retrying until it can",
                errors.get(0).getMessage());
        }
    }

    private static void refuse(final String host) throws UnknownHostException
    {
        throw new UnknownHostException(host);
    }
}
