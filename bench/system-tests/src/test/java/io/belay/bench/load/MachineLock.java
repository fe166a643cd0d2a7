package io.belay.bench.load;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.belay.fixture.ClassArchive;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Path;

/**
 * Keeps a test with many processes apart from the heavy tests in the other forks of its module. Beside two of those on two cores,
 * its processes may get too little CPU time for elections and replies. The wait does not count towards a test's timeout. A JVM
 * can hold only one such lock, so it does not suit tests that run concurrently.
 */
public abstract class MachineLock implements BeforeEachCallback, AfterEachCallback
{
    private static final Path FILE = Path.of("target", "machine.lock");

    private final boolean isShared;
    private FileChannel channel;

    /** For a heavy test that may run beside others. */
    public static final class Shared extends MachineLock
    {
        public Shared()
        {
            super(true);
        }
    }

    /** Like {@link Shared}, for a class whose processes keep running between its tests. */
    public static final class SharedByClass implements BeforeAllCallback, AfterAllCallback
    {
        private final Shared lock = new Shared();

        @Override
        public void beforeAll(final ExtensionContext context) throws IOException
        {
            lock.beforeEach(context);
        }

        @Override
        public void afterAll(final ExtensionContext context)
        {
            lock.afterEach(context);
        }
    }

    /** For a test that must not run beside a heavy one. */
    public static final class Exclusive extends MachineLock
    {
        public Exclusive()
        {
            super(false);
        }
    }

    private MachineLock(final boolean isShared)
    {
        this.isShared = isShared;
    }

    @Override
    public void beforeEach(final ExtensionContext context) throws IOException
    {
        ClassArchive.create();
        channel = FileChannel.open(FILE, CREATE, READ, WRITE);

        // The first byte is held while waiting, so that no further test can begin ahead of an exclusive test.
        final FileLock queue = channel.lock(0, 1, false);
        channel.lock(1, 1, isShared);
        queue.release();
    }

    @Override
    public void afterEach(final ExtensionContext context)
    {
        CloseHelper.close(channel);
    }
}
