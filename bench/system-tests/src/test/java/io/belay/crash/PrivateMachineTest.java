package io.belay.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PrivateMachineTest
{
    @TempDir
    private Path directory;

    @Test
    void shouldNotHoldTheDiskImageOfAnotherTest() throws Exception
    {
        assumeTrue(null == Site.whyNot(), Site::whyNot);
        final Path folder = Files.createDirectory(directory.resolve("machine"));
        try (Volume own = Volume.create(Volume.Kind.EXT4, folder, "own");
            Volume other = Volume.create(Volume.Kind.EXT4, directory, "other");
            PrivateMachine machine = PrivateMachine.start(folder, 1, List.of()))
        {
            final String mounts = Files.readString(Path.of("/proc", machine.pid(), "mounts"));
            assertTrue(mounts.contains(own.root().toString()), mounts);
            assertFalse(mounts.contains(other.root().toString()), mounts);

            Files.writeString(other.root().resolve("file"), "kept");
            other.powerUp();
            assertEquals("kept", Files.readString(other.root().resolve("file")));
        }
    }
}
