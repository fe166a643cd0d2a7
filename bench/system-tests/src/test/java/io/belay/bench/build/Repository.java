package io.belay.bench.build;

import java.nio.file.Files;
import java.nio.file.Path;

/** Finds the root of the checkout from any working directory inside it. */
public final class Repository
{
    private Repository()
    {
    }

    public static Path root()
    {
        Path folder = Path.of("").toAbsolutePath();
        while (!Files.exists(folder.resolve("scripts/setup.sh")))
        {
            folder = folder.getParent();
            if (folder == null)
            {
                throw new IllegalStateException("not inside the project: " + Path.of("").toAbsolutePath());
            }
        }

        return folder;
    }

    /** Returns the directory of the manual, which the packages install as {@code manual}. */
    public static Path manual()
    {
        return root().resolve("engine/docs");
    }
}
