package io.belay.node;

import io.belay.driver.DriverSetting;
import io.belay.driver.PropertyFile;
import io.belay.support.text.InputText;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;

/** Recognises a configuration file that ends in the middle of a line, where 500g may have become 500. */
final class TruncatedFiles
{
    private TruncatedFiles()
    {
    }

    /**
     * Many editors write no final line break, so that is accepted if the last line is unchanged and no setting has disappeared.
     *
     * @throws ConfigException if a file may be incomplete.
     */
    static void check(final Map<String, DriverSetting> before, final Map<String, DriverSetting> after) throws IOException
    {
        for (final String origin : after.values().stream().map(DriverSetting::origin).distinct().toList())
        {
            if (InputText.fileExists(origin) && Files.isRegularFile(Path.of(origin)))
            {
                final String text = PropertyFile.decode(Files.readAllBytes(Path.of(origin))).replaceAll("\\R", "\n")
                    .replaceAll("\\\\\\h*(#.*)?\n", "");
                final String lastLine = InputText.stripped(text.substring(text.lastIndexOf('\n') + 1));
                final String key = lastLine.split("[\\s=:]", 2)[0];
                if (!lastLine.isEmpty() && (!after.keySet().containsAll(before.keySet()) ||
                    !Objects.equals(GivenSettings.valueOf(before, key), GivenSettings.valueOf(after, key))))
                {
                    throw new ConfigException(origin + " ends in the middle of a line, so it may be half-written: if it is " +
                        "complete, add a line break at its end");
                }
            }
        }
    }
}
