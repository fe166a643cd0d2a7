package io.belay.bench.load;

import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import org.agrona.IoUtil;

/** What a test tells a system that it loads. */
public final class Specs
{
    private Specs()
    {
    }

    /** With the directories {@code data} and {@code shared} in a folder. */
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
