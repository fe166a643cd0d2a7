package io.belay.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

import io.aeron.ErrorCode;
import io.aeron.exceptions.RegistrationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class CachingNameResolverTest
{
    private final CountDownLatch isOver = new CountDownLatch(1);
    private volatile boolean isSilent;
    private final CachingNameResolver names = new CachingNameResolver((name) ->
    {
        if (isSilent)
        {
            awaitEnd();
        }

        return addressOf(name);
    });

    private void awaitEnd()
    {
        try
        {
            isOver.await();
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt();
        }
    }

    private static InetAddress addressOf(final String name) throws UnknownHostException
    {
        if ("unknown".equals(name))
        {
            throw new UnknownHostException(name);
        }

        return InetAddress.getByAddress(name, new byte[]{10, 0, 0, 7});
    }

    private String find(final String name)
    {
        final InetAddress address = names.resolve(name, "endpoint", false);

        return null == address ? null : address.getHostAddress();
    }

    @Test
    void shouldUseCachedAddressWhileNameServiceIsUnresponsive()
    {
        assertNull(find("unknown"));
        assertEquals("10.0.0.7", find("c1.example"));
        isSilent = true;
        assertEquals("10.0.0.7", find("c1.example"));
        assertNull(find("c2.example"));
        isOver.countDown();
        isSilent = false;
        while (null == find("c2.example"))
        {
            Thread.onSpinWait();
        }
    }

    @Test
    void shouldOpenStreamOnceDriverResolvesHost()
    {
        final Iterator<ErrorCode> refusals = List.of(ErrorCode.UNKNOWN_HOST, ErrorCode.UNKNOWN_HOST).iterator();
        assertEquals("stream", CachingNameResolver.openWithRetries(() -> opened(refusals)));

        final Iterator<ErrorCode> other = List.of(ErrorCode.STORAGE_SPACE).iterator();
        assertThrows(RegistrationException.class, () -> CachingNameResolver.openWithRetries(() -> opened(other)));
    }

    private static String opened(final Iterator<ErrorCode> refusals)
    {
        if (refusals.hasNext())
        {
            final ErrorCode refusal = refusals.next();
            throw new RegistrationException(1, refusal.value(), refusal, "no stream");
        }

        return "stream";
    }

    @Test
    void shouldNotRetainTheAddressesOfClients()
    {
        assertEquals("10.0.0.7", find("10.0.0.7"));
        assertNotSame(names.resolve("10.0.0.7", "endpoint", false), names.resolve("10.0.0.7", "endpoint", false));
    }
}
