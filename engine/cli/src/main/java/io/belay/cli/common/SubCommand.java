package io.belay.cli.common;

/**
 * A plug-in command that another module adds to {@code belay}. An implementation is a picocli command class, and is discovered
 * with {@link java.util.ServiceLoader}.
 */
public interface SubCommand
{
    /**
     * Returns the group in which {@code belay --help} lists this command, unless the command is hidden. The first line of the
     * command's {@code header} is its description in {@code belay help}.
     *
     * @return the command's group.
     */
    default HelpGroup helpGroup()
    {
        return HelpGroup.OTHER;
    }
}
