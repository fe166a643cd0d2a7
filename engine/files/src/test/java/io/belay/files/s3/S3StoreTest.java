package io.belay.files.s3;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

import io.belay.files.store.AccessRefusedException;
import io.belay.files.store.SegmentStore;
import io.belay.files.store.StoreContract;
import io.belay.files.store.StoredObject;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;

class S3StoreTest extends StoreContract
{
    private static S3Proxy server;

    @BeforeAll
    static void startServer(@TempDir final Path directory)
    {
        server = S3Proxy.start(directory);
    }

    @AfterAll
    static void stopServer()
    {
        server.close();
    }

    private static S3Config config(final String url)
    {
        return S3Config.of(url, Map.of(), server.environment(), new Limits(1, Limits.DEFAULT.stallMs(), 1 << 20, 2));
    }

    @Override
    protected SegmentStore newStore()
    {
        return new S3Store(config(server.newBucket() + "/cold tier/a+b%"));
    }

    @Test
    void shouldNotCreateMissingBucketOrMistakeItForMissingObject()
    {
        store = new S3Store(config("s3://missing"));

        for (final Executable call : List.<Executable>of(
            store::init, () -> write("a", "x"), () -> read("a", 0, 1), () -> store.list("", ""), store::init))
        {
            final IOException failure = assertThrows(IOException.class, call);
            assertEquals(AccessRefusedException.class, failure.getClass());
            assertTrue(failure.getMessage().contains("bucket missing does not exist: create it"), failure.getMessage());
        }
    }

    @Test
    void shouldPaginateListingAndSkipUnrelatedObjects() throws IOException
    {
        final S3Config config = config(server.newBucket() + "/p");
        try (S3Client stranger = server.client())
        {
            for (final String key : "o,p/.a,p/1,p/2 a,p/2 b,p/2+c,p/2+d,p/3,p/4/5,p/6,p2/7".split(",", -1))
            {
                stranger.putObject((request) -> request.bucket(config.bucket()).key(key), RequestBody.empty());
            }
        }

        store = new S3Store(config);

        assertEquals(List.of("1", "3", "4/5", "6"), store.list("", "").stream().map(StoredObject::name).toList());
        assertEquals(List.of("4/5", "6"), store.list("", "3").stream().map(StoredObject::name).toList());
    }

    @Test
    void shouldListModificationTimes() throws IOException
    {
        final long beforeMs = System.currentTimeMillis();
        write("a", "0123");
        final long modifiedMs = store.list("", "").get(0).modifiedMs();

        assertTrue(modifiedMs > beforeMs - 2000 && modifiedMs <= System.currentTimeMillis(), () -> beforeMs + " " + modifiedMs);
    }

    @Test
    void shouldAllowEmptyReadOnlyOfExistingObject() throws IOException
    {
        assertThrows(NoSuchFileException.class, () -> read("a", 0, 0));

        write("a", "0123");
        assertEquals("", read("a", 2, 0));
        assertEquals("23", read("a", 2, SegmentStore.TO_THE_END - 1));
    }
}
