package io.belay.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Each case has its own JVM, which prints the warnings and the policies of its compiler threads: 0 is normal, 5 is idle. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class CompilerPriorityTest
{
    private static final String TWO_THREADS = "-XX:CICompilerCount=2";
    private static final String SIX_THREADS = "-XX:CICompilerCount=6";
    private static final int POLICY_FIELD = 38;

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

    /** The first boost is only pretended, so that the test needs no privilege. */
    @Test
    void shouldBoostAStarvedThreadLowerItAgainAndWarnIfThatIsRefused() throws Exception
    {
        replaceChrt("PATH='" + path + "'; printf %s $1 >>$0.calls; case $(cat $0.calls) in *-i) exec chrt \"$@\" ;; " +
            "-i-o) ;; *) echo Operation not permitted >&2; exit 1 ;; esac");

        assertContains(run("starve", TWO_THREADS), "starvation", "Operation not permitted", "LimitNICE=20");
        assertEquals("-i-o-i-o", Files.readString(directory.resolve("chrt.calls")));
    }

    @Test
    void shouldTakeNeitherASleepingNorARunningThreadForStarved() throws IOException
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
            Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-XX:+UseSerialGC",
            "-XX:CompileThresholdScaling=1000", // C2 has no work, so it is not starved and boosted on a busy machine.
            "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED", "-cp", System.getProperty("java.class.path"),
            Program.class.getName(), action);
        builder.command().addAll(1, List.of(flags));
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
        private static void starve() throws IOException, InterruptedException
        {
            final CountDownLatch warned = new CountDownLatch(1);
            for (final String name : List.of("busy", "starved"))
            {
                final Thread thread = CpuAffinity.parse(Scheduler.allowedCpus().split("\\D", 2)[0]).newThread(() ->
                {
                    while (warned.getCount() > 0)
                    {
                        Thread.onSpinWait();
                    }
                });
                thread.setName(name);
                thread.start();
            }

            new CompilerWatchdog(Scheduler.threadIds("starved"), (warning) ->
            {
                System.out.println(warning);
                warned.countDown();
            }).start();
            warned.await(30, TimeUnit.SECONDS);
            warned.countDown();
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
