package io.belay.cli.service;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Collectors;

import io.aeron.CommonContext;
import io.belay.driver.AeronKeys;
import io.belay.driver.DriverConfig;
import io.belay.driver.DriverSetting;
import io.belay.driver.PropertyFile;
import io.belay.support.text.JsonLine;

/** Prints the effective configuration of a media driver, with the source of each value. */
final class ConfigListing
{
    /** The output format. */
    enum Format
    {
        text, json
    }

    private final DriverConfig config;

    ConfigListing(final DriverConfig config)
    {
        this.config = config;
    }

    void print(final PrintWriter out, final Format format)
    {
        switch (format)
        {
            case text -> PropertyFile.lines(effective()).forEach(out::println);
            case json -> printJson(out);
            default -> throw new IllegalArgumentException("unknown format " + format);
        }
    }

    /**
     * Returns the configured settings, plus Aeron's default for every other key. An empty default is one that Aeron computes at
     * run time.
     */
    List<DriverSetting> effective()
    {
        final TreeSet<String> keys = new TreeSet<>(AeronKeys.all());
        config.settings().forEach((setting) -> keys.add(setting.key()));
        final List<DriverSetting> effective = new ArrayList<>();
        for (final String key : keys)
        {
            final DriverSetting setting = config.setting(key);
            effective.add(setting != null ? setting : new DriverSetting(key, defaultOf(key), "default"));
        }

        return effective;
    }

    private String defaultOf(final String key)
    {
        return key.equals(CommonContext.AERON_DIR_PROP_NAME) ? config.directory() : AeronKeys.defaultOf(key);
    }

    /** Prints one JSON object, with each setting on a line of its own. */
    private void printJson(final PrintWriter out)
    {
        final JsonLine json = new JsonLine();
        json.text("profile", config.profile().profileName());
        json.text("dir", config.directory());
        final String settings = effective().stream().map(ConfigListing::json).collect(Collectors.joining(",\n"));
        json.nested("settings", "[\n" + settings + "\n]");
        out.println(json.take());
    }

    private static String json(final DriverSetting setting)
    {
        final JsonLine json = new JsonLine();
        json.text("key", setting.key());
        json.text("value", setting.value());
        json.text("origin", setting.origin());

        return json.take();
    }
}
