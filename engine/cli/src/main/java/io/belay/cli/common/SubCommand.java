package io.belay.cli.common;

/**
 * A plug-in command that another module adds to {@code belay}. An implementation is a picocli command class, and is discovered
 * with {@link java.util.ServiceLoader}.
 */
public interface SubCommand
{
}
