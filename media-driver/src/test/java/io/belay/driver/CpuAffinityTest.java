package io.belay.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadFactory;
import java.util.stream.IntStream;

import io.aeron.driver.ThreadingMode;
import io.belay.support.thread.UnpinnedThread;
import io.belay.transport.Await;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CpuAffinityTest
{
    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "belay.cpu.driver.sender|-1|is not the number of one CPU",
        "belay.cpu.driver.sender|0-2|is not the number of one CPU",
        "belay.cpu.driver.sender|0,1|is not the number of one CPU",
        "belay.cpu.driver.sender|0x1|is not the number of one CPU",
        "belay.cpu.driver.sender|4294967296|is not the number of one CPU",
        "belay.cpu.driver.sender|99999|CPU 99999 does not exist or is offline; choose one of 0",
        "belay.cpu.driver.sendr|0|is not a valid key",
        "belay.compiler.priority|low|is not one of auto, idle, normal"})
    void shouldRefuseToLaunchEvenIfForced(final String key, final String value, final String reason)
    {
        final DriverConfig config = DriverConfig.embedded().with(key, value, "a.properties").withForce(true);

        final String message = assertThrows(DriverRefusedException.class, () -> BelayDriver.launch(config)).getMessage();

        assertTrue(message.contains(key + "=" + value) && message.contains("a.properties") && message.contains(reason), message);
        assertFalse(Files.exists(Path.of(config.directory())));
    }

    @Test
    void shouldNotRunATaskThatCannotBePinned() throws InterruptedException
    {
        final FutureTask<String> task = new FutureTask<>(Scheduler::allowedCpus);
        final Thread thread = new CpuAffinity(99_999).newThread(task);

        assertThrows(UncheckedIOException.class, thread::start);
        thread.join();
        assertFalse(task.isDone());
    }

    @Test
    void shouldWarnOfSharedCpusAndOfAgentsWithoutAThread()
    {
        final DriverScheduling scheduling = new DriverScheduling(DriverConfig.embedded()
            .with("belay.cpu.driver.sender", "3", "test").with("belay.cpu.driver.receiver", "3", "test"));

        assertTrue(scheduling.warnings(ThreadingMode.DEDICATED).get(0).what().endsWith("is also the CPU of the sender"));
        assertTrue(scheduling.warnings(ThreadingMode.SHARED).get(0).what().endsWith("runs on the thread of the sender"));
    }

    @Test
    void shouldReadListsOfCpusWithGaps()
    {
        assertEquals(List.of(2, 4, 5, 6, 110),
            IntStream.range(0, 200).filter((cpu) -> Scheduler.contains("2,4-6,110", cpu)).boxed().toList());
    }

    @Test
    void shouldNotPassItsCpuToTheThreadsThatItStarts() throws Exception
    {
        final CpuAffinity cpu = twoCpus().get(0);

        assertEquals(Integer.toString(cpu.cpu()), call(cpu, Scheduler::allowedCpus));
        assertEquals(Scheduler.allowedCpus(), call(cpu, () -> call(UnpinnedThread::new, Scheduler::allowedCpus)));
        Await.until("the helpers have exited",
            () -> Thread.getAllStackTraces().keySet().stream().noneMatch((each) -> "belay-starter".equals(each.getName())));
    }

    /** As with isolcpus, or systemd's CPUAffinity. */
    @Test
    void shouldUseAndCountACpuOutsideTheInheritedAffinity() throws Exception
    {
        final List<CpuAffinity> cpus = twoCpus();
        final String other = Integer.toString(cpus.get(1).cpu());
        final DriverScheduling scheduling =
            new DriverScheduling(DriverConfig.embedded().with("belay.cpu.driver.sender", other, "test"));

        assertEquals(0, scheduling.reservedCpuCount(ThreadingMode.DEDICATED));
        assertEquals(1, call(cpus.get(0), () -> scheduling.reservedCpuCount(ThreadingMode.DEDICATED)));
        assertEquals(other, call(cpus.get(0), () -> call(cpus.get(1), Scheduler::allowedCpus)));
    }

    private static List<CpuAffinity> twoCpus() throws IOException
    {
        final String[] ends = Scheduler.allowedCpus().split("\\D", -1);
        assumeTrue(ends.length > 1, "needs two CPUs");

        return List.of(CpuAffinity.parse(ends[0]), CpuAffinity.parse(ends[1]));
    }

    private static <T> T call(final ThreadFactory threads, final Callable<T> callable) throws Exception
    {
        final FutureTask<T> task = new FutureTask<>(callable);
        threads.newThread(task).start();

        return task.get();
    }
}
