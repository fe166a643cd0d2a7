package io.belay.journal;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

import io.belay.journal.disk.Disk;
import io.belay.journal.disk.KernelDisk;
import io.belay.journal.powercut.PoweredVolume;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Like {@link RepairCrashTest}, but kills a real process at each step of a repair, and cuts the power of a real file system. */
@Tag("slow")
@Tag("soak")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class RepairPowerCutTest
{
    private static final String STEP = "step";
    private static final String DONE = "done";
    private static final long DAMAGE_OFFSET = 300_000;

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({"EXT4, ZEROED_SECTOR, false", "EXT4, ZEROED_SECTOR, true", "EXT4, MISSING, true", "XFS, TRUNCATED, true"})
    void shouldLeaveTheOldOrTheNewFile(final String fileSystem, final RepairRig.Fault fault, final boolean isPowerCut)
        throws IOException
    {
        try (PoweredVolume volume = new PoweredVolume(fileSystem, directory);
            RepairRig peer = new RepairRig(directory.resolve("peer"), WriteMode.DIRECT, new KernelDisk()).fill(1))
        {
            int step = 0;
            for (boolean isDone = false; !isDone; step++)
            {
                final Path node = volume.root().resolve("node-" + step);
                final Process process = start(node, fault);
                final Path file;
                final byte[] damaged;
                try
                {
                    file = Path.of(process.inputReader().readLine());
                    damaged = RepairCrashTest.contentOf(file);
                    volume.sync();
                    isDone = advance(process, step);
                    if (isPowerCut)
                    {
                        volume.cut();
                    }
                }
                finally
                {
                    process.destroyForcibly().onExit().join();
                }

                if (isPowerCut)
                {
                    volume.restart();
                }

                assertFalse(isDone && Arrays.equals(damaged, RepairCrashTest.contentOf(file)), "a finished repair is lost");
                RepairCrashTest.check(peer, node.resolve("journal"), file, damaged);
            }

            System.out.println("interrupted at " + step + " steps");
            assertTrue(step > 5);
        }
    }

    private static Process start(final Path node, final RepairRig.Fault fault) throws IOException
    {
        final List<String> command = new ArrayList<>(List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString()));
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        command.addAll(
            List.of("-cp", System.getProperty("java.class.path"), Repairer.class.getName(), node.toString(), fault.name()));

        return new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    }

    /** Lets the process run up to a step, and returns whether that is the end of the repair. */
    private static boolean advance(final Process process, final int step) throws IOException
    {
        String line = null;
        for (int i = 0; i <= step; i++)
        {
            process.getOutputStream().write(0);
            process.getOutputStream().flush();
            line = process.inputReader().readLine();
            assertTrue(STEP.equals(line) || DONE.equals(line), line);
        }

        return DONE.equals(line);
    }

    /** Damages and repairs a file, and waits for its parent before each fsync of the repair. */
    static final class Repairer
    {
        private Repairer()
        {
        }

        public static void main(final String[] args) throws IOException
        {
            final Disk kernel = new KernelDisk();
            final AtomicBoolean isRepairing = new AtomicBoolean();
            final Disk disk = (Disk)Proxy.newProxyInstance(Disk.class.getClassLoader(), new Class<?>[]{Disk.class},
                (proxy, method, arguments) ->
                {
                    if (isRepairing.get() && method.getName().startsWith("fsync"))
                    {
                        pause(STEP);
                    }

                    return method.isDefault() ? InvocationHandler.invokeDefault(proxy, method, arguments) :
                        method.invoke(kernel, arguments);
                });
            final RepairRig rig = new RepairRig(Path.of(args[0]), WriteMode.DIRECT, disk).fill(1);
            RepairRig.Fault.valueOf(args[1]).apply(rig.cycle(0).path(), DAMAGE_OFFSET);
            rig.pass();
            pause(rig.cycle(0).path().toString());
            isRepairing.set(true);
            rig.heal();
            pause(DONE);
        }

        private static void pause(final String line) throws IOException
        {
            System.out.println(line);
            if (System.in.read() < 0)
            {
                Runtime.getRuntime().halt(1);
            }
        }
    }
}
