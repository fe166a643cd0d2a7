package io.belay.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;

import io.belay.bench.network.Network;
import io.belay.fixture.Networks;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A power cut remounts a volume, which is impossible while the mount namespace of a concurrent test has a copy of the mount. */
class VolumeTest
{
    @TempDir
    private Path directory;

    @Test
    void shouldRemountWhileAnotherTestHasNamespaces() throws Exception
    {
        assumeTrue(null == Volume.whyNot(), Volume::whyNot);
        try (Network earlier = Networks.createOrSkip(directory, Network.Family.IPV4, "earlier"))
        {
            final Path disk = directory.resolve("own");
            Networks.mountDiskOrSkip(earlier.host("earlier"), disk); // Skips the test if mounts are refused.
            assertTrue(earlier.host("earlier").run("cat /proc/mounts").contains(disk.toString()));

            try (Volume volume = Volume.create(Volume.Kind.EXT4, directory, "other");
                Network later = Networks.createOrSkip(directory, Network.Family.IPV4, "later"))
            {
                final String mounts = later.host("later").run("cat /proc/mounts");
                assertFalse(mounts.contains(volume.root().toString()), mounts);

                Files.writeString(volume.root().resolve("file"), "kept");
                volume.powerUp();
                assertEquals("kept", Files.readString(volume.root().resolve("file")));
            }
        }
    }
}
