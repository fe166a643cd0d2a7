package io.belay.bench.floor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import io.belay.bench.load.ChildSpec;
import io.belay.bench.load.InOrder;
import io.belay.bench.load.LoadPlan;
import io.belay.bench.load.Specs;
import io.belay.bench.result.BenchFile.Figure;
import io.belay.bench.result.FanoutGoals;
import io.belay.driver.BelayDriver;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
@Tag("slow")
class AeronRecordingTest
{
    private static final int COUNT = 2_000;

    @TempDir
    private Path directory;
    private final InOrder load = new InOrder();

    @Test
    @SuppressWarnings("try")
    void shouldRecordEachMessageForLiveAndLateReaders()
    {
        final ChildSpec spec = Specs.of(directory, FanoutGoals.ARCHIVE, "wait", 256, Map.of("profile", "frugal"));
        try (BelayDriver driver = SpecDriver.launch(spec);
            AeronRecording recording = new AeronRecording(spec, load::onCompleted))
        {
            recording.beginLoad(LoadPlan.closed(1, 256, 0, 1));
            assertEquals(List.of(), load.run(recording, COUNT, 1));

            final List<Figure> figures = recording.figures();

            assertEquals(List.of(FanoutGoals.ARCHIVE_TRIP), figures.stream().map(Figure::name).toList());
            assertTrue(figures.stream().allMatch((each) -> each.value() > 0), figures::toString);
            assertTrue(recording.readAll() > 0);
        }
    }
}
