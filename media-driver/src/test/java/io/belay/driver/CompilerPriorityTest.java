package io.belay.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;

import io.belay.support.child.Jvm;
import io.belay.transport.Await;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each case has its own JVM, which prints the warnings and the policies of its compiler threads: 0 is normal, 5 is idle. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class CompilerPriorityTest
{
    private static final String TWO_THREADS = "-XX:CICompilerCount=2";
    private static final String SIX_THREADS = "-XX:CICompilerCount=6";
    private static final int POLICY_FIELD = 38;

    private final List<String> launcher = new ArrayList<>();

    @TempDir
    private Path directory;
    private String path = System.getenv("PATH");

    @Test
    void shouldWarnIfChrtIsMissing() throws Exception
    {
        path = directory.toString();

        assertContains(run("apply", TWO_THREADS), "idle priority", "util-linux", "C1=[0] C2=[0]");
    }

    @Test
    void shouldSurviveASystemCallFilter() throws Exception
    {
        replaceChrt("ulimit -c 0; kill -SYS $$");

        assertContains(run("apply", TWO_THREADS), "SystemCallFilter", "C1=[0] C2=[0]");
    }

    @Test
    void shouldWarnIfTheRuntimeLacksTheManagementModule() throws Exception
    {
        assertContains(run("apply", TWO_THREADS, "--limit-modules=java.base"), "idle priority", "management", "C2=[0]");
    }

    @Test
    void shouldChangeNothingIfLaterCompilerThreadsCouldInheritThePolicy() throws Exception
    {
        assertContains(run("apply", SIX_THREADS), "without -XX:-UseDynamicNumberOfCompilerThreads", "C2=[0");
    }

    @Test
    void shouldLowerEveryThreadOfC2AndNoneOfC1() throws Exception
    {
        assertEquals("C1=[0, 0] C2=[5, 5, 5, 5]", run("apply", SIX_THREADS, "-XX:-UseDynamicNumberOfCompilerThreads"));
    }

    @Test
    void shouldNotWarnIfC2IsTurnedOff() throws Exception
    {
        assertEquals("C1=[0] C2=[]", run("apply", "-XX:TieredStopAtLevel=1", "-XX:CICompilerCount=1"));
    }

    @Test
    void shouldChangeAProgramWithAnEmbeddedDriverOnlyOnRequest() throws Exception
    {
        assertEquals("C1=[0] C2=[0]\nC1=[0] C2=[5]", run("embed", TWO_THREADS));
    }

    @Test
    void shouldKeepNormalPriorityByDefaultIfItCouldNotBeRestored() throws Exception
    {
        launcher.addAll(List.of("prlimit", "--nice=0"));
        if ("root".equals(System.getProperty("user.name")))
        {
            launcher.addAll(List.of("setpriv", "--bounding-set=-sys_nice", "--inh-caps=-sys_nice"));
        }

        assertContains(run("default", TWO_THREADS), "keeps normal priority", "LimitNICE=20", "C1=[0] C2=[0]");
        assertEquals("C1=[0] C2=[5]", run("apply", TWO_THREADS));
    }

    @ParameterizedTest
    @CsvSource({
        "19, 0, 1000, 0, 0, 4294967295, false",
        "20, -5, 1000, 0, 0, 4294967295, false",
        "0, 0, 0, a80425fb, 0, 4294967295, false", // Root in Docker.
        "0, 0, 0, 1ffffffffff, 0, 65536, false", // Root in a rootless container.
        "0, 0, 1000, 800000, 0, 4294967295, false", // A capability of the java executable.
        "0, 0, 1000, 800000, 800000, 4294967295, true",
        "0, 0, 0, 1ffffffffff, 0, 4294967295, true",
        "20, 0, 1000, 0, 0, 65536, true",
        "unlimited, -5, 1000, 0, 0, 4294967295, true"})
    void shouldDetectPermissionToRestorePriority(
        final String limit,
        final int nice,
        final int uid,
        final String effective,
        final String ambient,
        final long users,
        final boolean isHeld) throws IOException
    {
        assertFalse(NicePrivilege.isHeldBy(directory));
        Files.writeString(directory.resolve("limits"), "Limit\nMax nice priority         " + limit + "    unlimited\n");
        Files.writeString(directory.resolve("stat"), "7 (java) S 1 7 7 0 -1 4194304 90 0 0 0 3 1 0 0 20 " + nice + " 18 0\n");
        Files.writeString(directory.resolve("uid_map"), "         0          0 " + users + "\n");
        Files.writeString(directory.resolve("status"),
            "Uid:\t" + uid + "\t" + uid + "\nCapEff:\t" + effective + "\nCapAmb:\t" + ambient + "\n");

        assertEquals(isHeld, NicePrivilege.isHeldBy(directory));
    }

    /** The third attempt to boost pretends to succeed, so that the test needs no privilege. */
    @Test
    void shouldWarnOnceAndRetryUntilAStarvedThreadIsBoostedAndLoweredAgain() throws Exception
    {
        replaceChrt("PATH='" + path + "'; printf %s $1 >>$0.calls; case $(cat $0.calls) in -i) exec chrt \"$@\" ;; " +
            "-i-o|-i-o-o) echo Operation not permitted >&2; exit 1 ;; -i-o-o-o-i) touch $0.done ;; esac");

        final String output = run("starve", TWO_THREADS, "-Ddone=" + directory.resolve("chrt.done"));

        assertContains(output, "starvation", "Operation not permitted", "LimitNICE=20");
        assertEquals(1, output.lines().count(), output);
        assertContains(Files.readString(directory.resolve("chrt.calls")), "-i-o-o-o-i");
    }

    /** The thread stays starved, because the boosts only pretend to succeed. */
    @Test
    void shouldBoostWithAReducedShareFirstAndRestoreTheNormalShareIfStarvationLasts() throws Exception
    {
        final String realPath = "PATH='" + path + "'; ";
        replaceChrt(realPath + "[ $1 = -o ] && exit; printf 'idle ' >>${0%/*}/renice.calls; exec chrt \"$@\"");
        assertTrue(Files.writeString(directory.resolve("renice"), "#!/bin/sh\n" + realPath +
            "printf '%s ' $2 >>$0.calls; ! grep -q '[0-9] [-0-9]' $0.calls || touch $0.done\n")
            .toFile().setExecutable(true));

        assertEquals("", run("starve", TWO_THREADS, "-Ddone=" + directory.resolve("renice.done")));

        final int nice = NicePrivilege.niceOf(Path.of("/proc/thread-self"));
        assertContains(Files.readString(directory.resolve("renice.calls")), (nice + 8) + " " + nice + " ");
    }

    @Test
    void shouldNotTreatSleepingOrRunningThreadAsStarved() throws IOException
    {
        final Path stat = Files.createFile(directory.resolve("stat"));
        final Path schedstat = Files.createFile(directory.resolve("schedstat"));
        try (ThreadProgress progress = new ThreadProgress(directory))
        {
            for (final String sample : List.of("S1", "S1", "S1", "R1", "R1", "R2", "R3", "R3", "R3 starved", "R4"))
            {
                Files.writeString(stat, "4194304 (C2 CompilerThre) " + sample.charAt(0) + " 1 4194300 4194300 0 -1");
                Files.writeString(schedstat, "9000000000" + sample.charAt(1) + " 17 4\n");

                assertEquals(sample.endsWith("starved"), progress.sampleIsStarved(), sample);
                assertEquals(sample.startsWith("R"), progress.wasRunnable(), sample);
            }
        }
    }

    private static void assertContains(final String output, final String... parts)
    {
        List.of(parts).forEach((part) -> assertTrue(output.contains(part), output));
    }

    private void replaceChrt(final String script) throws IOException
    {
        assertTrue(Files.writeString(directory.resolve("chrt"), "#!/bin/sh\n" + script + "\n").toFile().setExecutable(true));
        path = directory + ":" + path;
    }

    private String run(final String action, final String... flags) throws IOException, InterruptedException
    {
        final ProcessBuilder builder = new ProcessBuilder(
            Jvm.JAVA, "-XX:+UseSerialGC",
            "-XX:CompileThresholdScaling=1000", // C2 has no work, so it is not starved and boosted on a busy machine.
            "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED", "-cp", System.getProperty("java.class.path"),
            Program.class.getName(), action);
        builder.command().addAll(1, List.of(flags));
        builder.command().addAll(0, launcher);
        builder.environment().put("PATH", path);
        final Process process = builder.redirectError(directory.resolve("errors").toFile()).start();
        final String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        assertEquals(0, process.waitFor(), Files.readString(directory.resolve("errors")));

        return output;
    }

    static final class Program
    {
        public static void main(final String[] args) throws Exception
        {
            switch (args[0])
            {
                case "embed" -> embed();
                case "starve" -> starve();
                case "default" ->
                {
                    CompilerPriority.IDLE.applyDefault(System.out::println);
                    printPolicies();
                }
                default ->
                {
                    CompilerPriority.IDLE.apply(System.out::println);
                    printPolicies();
                }
            }
        }

        private static void embed() throws IOException
        {
            for (final String priority : List.of("", "idle"))
            {
                BelayDriver.launch(DriverConfig.of(DriverProfile.FRUGAL).withDirectory(DriverConfig.embedded().directory())
                    .with(CompilerPriority.KEY, priority, "test")).close();
                printPolicies();
            }
        }

        /** Two threads spin on one CPU, one of them at idle priority. */
        private static void starve() throws IOException
        {
            final CountDownLatch done = new CountDownLatch(1);
            for (final String name : List.of("busy", "starved"))
            {
                final Thread thread = CpuAffinity.parse(Scheduler.allowedCpus().split("\\D", 2)[0]).newThread(() ->
                {
                    while (done.getCount() > 0)
                    {
                        Thread.onSpinWait();
                    }
                });
                thread.setName(name);
                thread.start();
            }

            try
            {
                new CompilerWatchdog(Scheduler.threadIds("starved"), System.out::println).start();
                Await.until("the thread is lowered again", () -> Files.exists(Path.of(System.getProperty("done"))));
            }
            finally
            {
                done.countDown();
            }
        }

        private static void printPolicies() throws IOException
        {
            System.out.println("C1=" + policies("C1 ") + " C2=" + policies("C2 "));
        }

        private static List<String> policies(final String prefix) throws IOException
        {
            final List<String> policies = new ArrayList<>();
            for (final String id : Scheduler.threadIds(prefix))
            {
                final String stat = Files.readString(Scheduler.THREADS.resolve(id).resolve("stat"));
                policies.add(stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1)[POLICY_FIELD]);
            }

            return policies;
        }
    }
}
