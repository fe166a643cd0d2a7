package io.belay.files.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;

import io.belay.support.internal.log.Loggers;
import org.junit.jupiter.api.Test;

class RetryingStoreTest
{
    private static final long INIT_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long TIMEOUT_NS = TimeUnit.MINUTES.toNanos(15);

    private final byte[] object = new byte[1_000];
    private final List<String> log = new ArrayList<>();
    private long nowNs;
    private long availableFromNs;
    private final SegmentStore store =
        new RetryingStore(new FlakyStore(), INIT_NS, TIMEOUT_NS, () -> nowNs, (ns) -> nowNs += ns, Loggers.to(log::add));

    /** Each download breaks after 100 bytes, and ten minutes of outage follow. */
    private final class FlakyStore implements SegmentStore
    {
        @Override
        public String type()
        {
            return "flaky";
        }

        @Override
        public void init() throws IOException
        {
            if (nowNs < availableFromNs)
            {
                throw new StoreUnavailableException("SlowDown");
            }
        }

        @Override
        public List<StoredObject> list(final String prefix, final String after) throws IOException
        {
            init();

            return List.of();
        }

        @Override
        public InputStream open(final String name, final long offset, final long length) throws IOException
        {
            init();
            if (!"object".equals(name))
            {
                throw new NoSuchFileException(name);
            }

            final int count = (int)Math.min(length, object.length - offset);
            final InputStream bytes = new ByteArrayInputStream(object, (int)offset, Math.min(count, 100));

            return count <= 100 ? bytes : new SequenceInputStream(bytes, new InputStream()
            {
                @Override
                public int read() throws IOException
                {
                    availableFromNs = nowNs + TimeUnit.MINUTES.toNanos(10);
                    throw new StoreUnavailableException("connection reset");
                }

                @Override
                public int read(final byte[] target, final int at, final int max) throws IOException
                {
                    return read();
                }
            });
        }

        @Override
        public boolean write(final String name, final Content content) throws IOException
        {
            throw new AccessRefusedException("read only");
        }

        @Override
        public void delete(final String name) throws IOException
        {
            throw new AccessRefusedException("read only");
        }

        @Override
        public void close()
        {
        }
    }

    @Test
    void shouldNotRetryPermanentFailure()
    {
        assertThrows(NoSuchFileException.class, () -> store.open("other", 0, 1));
        assertThrows(AccessRefusedException.class, () -> store.delete("object"));
        assertEquals(0, nowNs);
    }

    @Test
    void shouldReportCauseWhileRetryingAndFailOnTimeout()
    {
        availableFromNs = Long.MAX_VALUE;

        assertThrows(StoreUnavailableException.class, store::init);
        assertEquals(INIT_NS, nowNs);
        assertThrows(StoreUnavailableException.class, () -> store.list("", ""));
        assertEquals(INIT_NS + TIMEOUT_NS, nowNs);
        assertEquals("SlowDown; retrying for up to 900 s", log.get(1));
        assertTrue(log.size() > 10 && log.size() <= 32, log::toString);
    }

    @Test
    void shouldContinueADownloadThroughOutagesThatTogetherExceedTheTimeout() throws IOException
    {
        new Random(50).nextBytes(object);

        try (InputStream whole = store.open("object", 0, SegmentStore.TO_THE_END);
            InputStream part = store.open("object", 7, 250))
        {
            assertArrayEquals(object, whole.readAllBytes());
            assertArrayEquals(Arrays.copyOfRange(object, 7, 257), part.readAllBytes());
        }

        assertTrue(nowNs > 5 * TIMEOUT_NS);
    }
}
