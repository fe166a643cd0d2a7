package io.belay.kv.serve;

import static java.lang.System.Logger.Level.WARNING;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Set;

import io.belay.kv.lmdb.NativeCode;
import io.belay.kv.state.CorruptStoreException;
import io.belay.support.child.Jvm;
import io.belay.support.thread.Daemons;

/**
 * Verifies a data file in a child process, to find out whether it crashes LMDB. A process that dies during verification leaves no
 * record of the cause, but its parent can tell a crash from a kill by the exit status.
 */
final class TrialVerification
{
    /** The child prints this just before it opens the data file. Any earlier exit says nothing about the file. */
    private static final String STARTED = "verification started";
    /** The exit statuses after a JVM crash without a core dump, and after SIGILL, SIGTRAP, SIGABRT, SIGBUS, SIGFPE, SIGSEGV. */
    private static final Set<Integer> CRASH_STATUSES = Set.of(1, 132, 133, 134, 135, 136, 139);

    private TrialVerification()
    {
    }

    /**
     * Runs the child process and waits for it. If the child cannot start or is killed, that is only logged. Corruption that does
     * not crash LMDB is left for the caller's own verification to find.
     *
     * @throws CorruptStoreException if the child has crashed.
     */
    static void run(final Path directory, final long sizeBytes, final long marketId, final System.Logger logger)
    {
        final List<String> command =
            Jvm.small(TrialVerification.class, directory.toString(), Long.toString(sizeBytes), Long.toString(marketId));
        command.addAll(1, List.of("-XX:-CreateCoredumpOnCrash", "-XX:+SuppressFatalErrorMessage"));
        System.getProperties().stringPropertyNames().stream()
            .filter((name) -> name.startsWith("lmdbjava.") || "java.io.tmpdir".equals(name))
            .forEach((name) -> command.add(1, "-D" + name + "=" + System.getProperty(name)));
        try
        {
            final Process child = new ProcessBuilder(command).redirectErrorStream(true).start();
            final String output = new String(child.getInputStream().readAllBytes(), UTF_8);
            final int status = child.onExit().join().exitValue();
            if (output.contains(STARTED) && CRASH_STATUSES.contains(status))
            {
                throw new CorruptStoreException("verifying the data file crashes LMDB (exit status " + status + ")");
            }

            if (0 != status || !output.contains(STARTED))
            {
                logger.log(WARNING, "the separate verification is inconclusive (exit status " + status + "): " + output.strip());
            }
        }
        catch (final IOException ex)
        {
            logger.log(WARNING, "the separate verification is inconclusive: " + ex.getMessage());
        }
    }

    /**
     * The child process. It exits with status 0 unless it crashes or is killed.
     *
     * @param args the replica's directory, the size of its data file, and its market id.
     */
    public static void main(final String[] args)
    {
        final Path directory = Path.of(args[0]);
        Daemons.create("belay-kv parent watch", TrialVerification::exitWithParent).start();
        try (FileChannel attempts =
            FileChannel.open(directory.resolve(StoreReplicaDirectory.ATTEMPTS_FILE), StandardOpenOption.WRITE))
        {
            // Two processes must never use the file at once. The lock waits for the child of an earlier parent to exit, and
            // printing fails if this child's own parent has died meanwhile.
            final FileLock lock = attempts.lock();
            NativeCode.load(directory);
            System.out.println(STARTED);
            if (!System.out.checkError())
            {
                StoreReplicaDirectory.openAndVerify(directory, Long.parseLong(args[1]), Long.parseLong(args[2]), Runnable::run)
                    .close();
            }

            lock.release();
        }
        catch (final IOException | RuntimeException ex)
        {
            System.out.println(ex);
        }
        finally
        {
            Runtime.getRuntime().halt(0);
        }
    }

    /** The parent writes nothing to the standard input, which ends when the parent dies. */
    private static void exitWithParent()
    {
        try
        {
            System.in.transferTo(OutputStream.nullOutputStream());
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
        finally
        {
            Runtime.getRuntime().halt(0);
        }
    }
}
