package io.belay.node.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintStream;
import java.nio.file.Path;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;

import io.aeron.Aeron;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.exceptions.DriverTimeoutException;
import io.belay.node.NodeFailure;
import io.belay.node.status.NodeErrors;
import io.belay.transport.AeronStreams;
import io.belay.transport.TransportException;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How the errors of agents are classified as failures of the node. */
class NodeFailureHandlerTest
{
    @TempDir
    private Path directory;

    /** On a busy machine, Aeron's thread may not run for seconds. The closed stream must not count as a bug in the agent. */
    @Test
    void shouldTreatClosedStreamAsDriverLossBeforeAeronReportsIt() throws InterruptedException
    {
        final BlockingQueue<NodeFailure> reported = new ArrayBlockingQueue<>(1);
        final NodeFailureHandler failures = new NodeFailureHandler(null, directory.toString(), new NodeErrors(
            new UnsafeBuffer(new byte[4096]), SystemEpochClock.INSTANCE, new PrintStream(PrintStream.nullOutputStream())),
            reported::add);
        final MediaDriver driver = MediaDriver.launch(new MediaDriver.Context()
            .performStorageChecks(false) // In a plain chroot Java finds no file store.
            .aeronDirectoryName(directory.resolve("aeron").toString())
            .threadingMode(ThreadingMode.INVOKER)
            .dirDeleteOnShutdown(true));
        driver.sharedAgentInvoker().invoke();
        try (AeronStreams streams = AeronStreams.connect(new Aeron.Context()
            .aeronDirectoryName(driver.aeronDirectoryName())
            .useConductorAgentInvoker(true), failures::onAeronError, failures))
        {
            failures.watch(streams);
            driver.close();
            assertThrows(DriverTimeoutException.class, () -> streams.aeron().addCounter(7777, "any"));
            assertTrue(streams.isDriverAlive(), "the loss has not been detected yet");
            failures.onAgentError(new TransportException("the stream is closed"));
            assertEquals(NodeFailure.Kind.DRIVER_LOST, reported.poll(20, TimeUnit.SECONDS).kind());
        }
    }
}
