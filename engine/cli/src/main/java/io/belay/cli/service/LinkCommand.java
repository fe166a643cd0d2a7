package io.belay.cli.service;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.concurrent.Callable;

import io.belay.cli.common.FilesAction;
import io.belay.cli.common.LinkOptions;
import io.belay.driver.LinkConfig;
import io.belay.driver.SecretFile;
import io.belay.driver.seal.Role;
import io.belay.node.cli.ExitCodes;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code belay link}: the parent of the commands that generate and check the secrets for link encryption. */
@Command(
    name = "link",
    header = "Makes and checks the secrets that links are sealed with.",
    hidden = true, // The list of commands fills a screen: its last line names this one.
    description = {
        "With belay.link.secret.file=FILE a media driver seals each datagram, and takes only what a line of " +
            "that file opens. All nodes and coordinators need the same file.",
        "A line is [ROLE [NAME]] SECRET. The role 'read' may read markets, files and stores; 'append' may also append; 'node', " +
            "or no role, may do everything. Give a client only its own line. To revoke it, remove that line on all servers.",
        "The first line seals, each line opens, and 'plain' may be a line. Drivers read the file again within two seconds " +
            "of a change. To replace a secret without a pause, make each change on all machines before the next: the new " +
            "one behind the old one, then before it, then alone."},
    subcommands = {LinkCommand.New.class, LinkCommand.Check.class},
    mixinStandardHelpOptions = true)
public final class LinkCommand implements Callable<Integer>
{
    @Spec
    private CommandSpec spec;

    @Override
    public Integer call()
    {
        throw new ParameterException(spec.commandLine(), "say what to do: new, or check");
    }

    /** {@code belay link new}: generates a secret. */
    @Command(
        name = "new",
        description = "Prints a new secret: 'belay link new > FILE', or '>> FILE' for one more. A file that gets it is closed " +
            "to other users first.",
        footer = {"Exit codes: 0 printed, 2 wrong command line, 6 the file stays open to others,",
            "74 it cannot be written."},
        mixinStandardHelpOptions = true)
    static final class New implements Callable<Integer>
    {
        private static final Path STANDARD_OUTPUT = Path.of("/dev/stdout");

        @Option(names = "--role", paramLabel = "ROLE", description = "node, append or read (default: none, which is like node).")
        private String role;

        @Option(names = "--name", paramLabel = "NAME", description = "The holder of the secret, for logs. Requires --role.")
        private String name;

        @Spec
        private CommandSpec spec;

        @Override
        public Integer call()
        {
            final String line = line();
            try
            {
                if (Files.isRegularFile(STANDARD_OUTPUT))
                {
                    closeToOthers(STANDARD_OUTPUT);
                    spec.commandLine().getOut().print(endsWithinALine(STANDARD_OUTPUT) ? "\n" : "");
                }
            }
            catch (final IOException ex)
            {
                throw new UncheckedIOException("the file that would get the secret is open to other users, and this one cannot " +
                    "change that: run 'chmod o=' on it first", ex);
            }

            spec.commandLine().getOut().println(line);
            spec.commandLine().getOut().flush();

            return ExitCodes.OK;
        }

        private String line()
        {
            if (null == role && null == name)
            {
                return SecretFile.newSecret();
            }

            if (null == Role.of(role))
            {
                throw new ParameterException(spec.commandLine(), "--role must be node, append or read");
            }

            try
            {
                return SecretFile.newLine(Role.of(role), null == name ? "" : name);
            }
            catch (final IllegalArgumentException ex)
            {
                throw new ParameterException(spec.commandLine(), "--name is not valid: " + ex.getMessage(), ex);
            }
        }

        /**
         * Returns whether the file's last line has no line feed. The secret would otherwise be appended to that line, which may
         * be a comment.
         */
        private static boolean endsWithinALine(final Path file) throws IOException
        {
            if (!Files.isReadable(file))
            {
                return false;
            }

            try (FileChannel channel = FileChannel.open(file))
            {
                final ByteBuffer last = ByteBuffer.allocate(1);

                return channel.size() > 0 && 1 == channel.read(last, channel.size() - 1) && '\n' != last.get(0);
            }
        }

        /**
         * Removes the permissions of other users. The shell creates the file according to its umask, which usually lets everyone
         * read it.
         */
        private static void closeToOthers(final Path file) throws IOException
        {
            final Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(file);
            if (permissions.removeAll(PosixFilePermissions.fromString("------rwx")))
            {
                Files.setPosixFilePermissions(file, permissions);
            }
        }
    }

    /** {@code belay link check}: validates a secret file, and prints which secrets a media driver would use. */
    @Command(
        name = "check",
        description = "Says what a driver would seal with and take, by ids that give no secret away. Equal ids on two " +
            "machines are equal secrets of the same cluster; 'belay status' shows the one in use.",
        footer = "Exit codes: 0 the file is good, 2 wrong command line, 6 a driver refuses it.",
        mixinStandardHelpOptions = true)
    static final class Check implements Callable<Integer>
    {
        @Parameters(arity = "0..1", paramLabel = "FILE", description = "As " + LinkOptions.FILE_OPTION + ".")
        private Path file;

        @Mixin
        private LinkOptions link;

        @Spec
        private CommandSpec spec;

        @Override
        public Integer call()
        {
            final LinkConfig told = link.config();
            final LinkConfig config = null == file ? told : new LinkConfig(told.mode(), file, told.cluster());
            if (null == config.secretFile())
            {
                throw new ParameterException(spec.commandLine(), "which file? Say 'belay link check FILE'");
            }

            final SecretFile secrets = new SecretFile(config);
            spec.commandLine().getOut().println(config.secretFile() + ": " + secrets.read());
            spec.commandLine().getOut().flush();
            secrets.warnings().forEach((warning) -> FilesAction.warn(spec.commandLine().getErr(), "WARNING " + warning));

            return ExitCodes.OK;
        }
    }
}
