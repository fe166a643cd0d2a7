package io.belay.crash;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Simulates the loss of power on ext4 and XFS. */
public final class PowerCut
{
    private PowerCut()
    {
    }

    /** Shuts the file systems that contain the files down, without a flush. Data that has not reached the device is lost. */
    public static void of(final List<Path> files) throws IOException
    {
        final List<String> command = new ArrayList<>();
        try (InputStream script = PowerCut.class.getResourceAsStream("power-cut.pl"))
        {
            command.addAll(List.of("perl", "-e", new String(script.readAllBytes(), StandardCharsets.UTF_8)));
        }

        files.forEach((file) -> command.add(file.toString()));
        SystemProgram.run(command.toArray(new String[0]));
    }
}
