package io.belay.node.internal;

import java.util.List;
import java.util.Map;

import io.belay.driver.LinkConfig;

/** The level and the format of a service's log. */
public record LogSettings(Threshold level, Format format)
{
    public static final String LEVEL_KEY = "belay.log.level";
    public static final String FORMAT_KEY = "belay.log.format";
    public static final List<String> KEYS = List.of(LEVEL_KEY, FORMAT_KEY);
    public static final LogSettings DEFAULT = new LogSettings(Threshold.INFO, Format.TEXT);

    /** The lowest level that is logged. */
    public enum Threshold
    {
        DEBUG, INFO, WARNING, ERROR
    }

    /** The format of each line. */
    public enum Format
    {
        TEXT, JSON
    }

    /** Reads a setting that has one of an enum's values, and throws if it has another. */
    @FunctionalInterface
    public interface Source
    {
        <E extends Enum<E>> E choice(String key, Class<E> type, E fallback);
    }

    public static LogSettings from(final Source settings)
    {
        return new LogSettings(settings.choice(LEVEL_KEY, Threshold.class, DEFAULT.level),
            settings.choice(FORMAT_KEY, Format.class, DEFAULT.format));
    }

    public boolean isEnabled(final System.Logger.Level candidate)
    {
        return candidate.getSeverity() >= System.Logger.Level.valueOf(level.name()).getSeverity();
    }

    public boolean isJson()
    {
        return Format.JSON == format;
    }

    /** Returns the environment variables that give these settings to another process. */
    public Map<String, String> environment()
    {
        return Map.of(LinkConfig.variableOf(LEVEL_KEY), level.name(), LinkConfig.variableOf(FORMAT_KEY), format.name());
    }
}
