package io.belay.crash;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;

import org.junit.jupiter.api.Test;

class CorruptedFileTest
{
    private static final Path JOURNAL = Path.of("/pair/alpha/journal");
    private static final Path FILE = JOURNAL.resolve("queue/20261221-094432B.cq4");
    private static final String REFUSAL = "belay: " + FILE + " has a wrong checksum at offset 7, where sequence 3 should be.";

    private final CorruptedFile damaged = new CorruptedFile();

    @Test
    void shouldNotExcuseAnExitWhileNoFileIsCorrupt()
    {
        damaged.onReader();

        assertFalse(damaged.explains(3, REFUSAL));
    }

    @Test
    void shouldExcuseOnlyAnExitThatReportsTheCorruptFile()
    {
        damaged.onReader();
        damaged.begin(JOURNAL, FILE);

        assertTrue(damaged.explains(3, REFUSAL));
        assertTrue(damaged.explains(3, REFUSAL.replace("queue", "cycles")), "the node has moved the file");
        assertFalse(damaged.explains(70, REFUSAL));
        assertFalse(damaged.explains(3, REFUSAL.replace("alpha", "beta")));
        assertFalse(damaged.explains(3, REFUSAL.replace(".cq4", ".cq4t")));
    }

    @Test
    void shouldExcuseAnExitAfterAnIoError()
    {
        damaged.onReader();

        assertTrue(damaged.explains(3, "belay: " + FILE + ": Input/output error"));
        assertFalse(damaged.explains(70, "belay: " + FILE + ": Input/output error"));
    }

    @Test
    void shouldNotExcuseAReaderThatStartedAfterTheRepair()
    {
        damaged.onReader();
        damaged.begin(JOURNAL, FILE);
        damaged.end();
        assertTrue(damaged.explains(3, REFUSAL), "the reader was running when the file was replaced");

        damaged.onReader();
        assertFalse(damaged.explains(3, REFUSAL));
    }
}
