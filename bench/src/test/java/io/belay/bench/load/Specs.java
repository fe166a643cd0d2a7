package io.belay.bench.load;

import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import org.agrona.IoUtil;

/** Creates the {@link ChildSpec} of a system under load. */
public final class Specs
{
    private Specs()
    {
    }

    /** Also creates the subdirectories {@code data} and {@code shared}. */
    public static ChildSpec of(
        final Path folder, final String system, final String idle, final int bytes, final Map<String, String> options)
    {
        final File data = folder.resolve("data").toFile();
        final File shared = folder.resolve("shared").toFile();
        IoUtil.ensureDirectoryExists(data, "data");
        IoUtil.ensureDirectoryExists(shared, "shared");

        return new ChildSpec(system, 1, idle, bytes, data.toString(), shared.toString(), options, List.of());
    }
}
