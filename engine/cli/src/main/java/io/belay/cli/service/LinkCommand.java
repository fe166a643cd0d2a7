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
    header = "Generates and checks the secrets that encrypt network links.",
    description = {
        "Manages the shared secrets for link encryption. With belay.link.secret.file=FILE, a media driver encrypts every " +
            "datagram, and drops those that no secret in FILE authenticates. All nodes and coordinators need the same file.",
        "",
        "Each line has the form [ROLE [NAME]] SECRET. The role 'read' may read markets, files and stores; 'append' may also " +
            "append; 'node', or no role, may do everything. Give a client only its own line. To revoke its access, remove that " +
            "line on all servers. A line that begins with 'markets LIST' has its role only in those markets.",
        "",
        "The first line is used to encrypt, and every line is accepted for decryption. The line 'plain' stands for unencrypted " +
            "traffic. Drivers reload the file within two seconds of a change.",
        "",
        "To rotate a secret without downtime, complete each step on all machines before you start the next: add the new secret " +
            "after the old one, move it to the first line, then remove the old one."},
    subcommands = {LinkCommand.New.class, LinkCommand.Check.class},
    mixinStandardHelpOptions = true)
public final class LinkCommand implements Callable<Integer>
{
    @Spec
    private CommandSpec spec;

    @Override
    public Integer call()
    {
        throw new ParameterException(spec.commandLine(), "missing subcommand; use new or check");
    }

    /** {@code belay link new}: generates a secret. */
    @Command(
        name = "new",
        header = "Generates a secret.",
        description = "Prints a new random secret. Use 'belay link new > FILE' to create a secret file, or '>> FILE' to add a " +
            "secret to one. If the output is a file, its permissions for other users are removed first.",
        exitCodeListHeading = "%nExit status:%n",
        exitCodeList = {
            "0:the secret was printed",
            "2:invalid command line",
            "6:the file is accessible to other users, and that cannot be changed",
            "74:the output cannot be written"},
        mixinStandardHelpOptions = true)
    static final class New implements Callable<Integer>
    {
        private static final Path STANDARD_OUTPUT = Path.of("/dev/stdout");

        @Option(names = "--role", paramLabel = "ROLE",
            description = "Role that the secret grants: node, append or read (default: no role, which is equivalent to node).")
        private String role;

        @Option(names = "--name", paramLabel = "NAME",
            description = "Name of the secret's holder, which appears in logs. Requires --role.")
        private String name;

        @Option(names = "--markets", paramLabel = "LIST",
            description = "Limits the role read or append to these markets: names, and prefixes that end with *, separated by " +
                "commas, such as 'BTC-USD,fx/*' (default: all markets).")
        private String markets;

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
                    removeAccessForOthers(STANDARD_OUTPUT);
                    spec.commandLine().getOut().print(lacksFinalLineFeed(STANDARD_OUTPUT) ? "\n" : "");
                }
            }
            catch (final IOException ex)
            {
                throw new UncheckedIOException("the output file is accessible to other users, and this user cannot change its " +
                    "permissions: run 'chmod o=' on it first", ex);
            }

            spec.commandLine().getOut().println(line);
            spec.commandLine().getOut().flush();

            return ExitCodes.OK;
        }

        private String line()
        {
            if (null == role && null == name && null == markets)
            {
                return SecretFile.newSecret();
            }

            if (null == Role.of(role))
            {
                throw new ParameterException(spec.commandLine(), "--role must be node, append or read");
            }

            final String holder = null == name ? "" : name;
            try
            {
                return null == markets ? SecretFile.newLine(Role.of(role), holder) :
                    SecretFile.newLine(Role.of(role), holder, markets);
            }
            catch (final IllegalArgumentException ex)
            {
                throw new ParameterException(spec.commandLine(),
                    (null == markets ? "--name" : "--name or --markets") + " is not valid: " + ex.getMessage(), ex);
            }
        }

        /**
         * Returns whether the file's last line has no line feed. The secret would otherwise be appended to that line, which may
         * be a comment.
         */
        private static boolean lacksFinalLineFeed(final Path file) throws IOException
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
        private static void removeAccessForOthers(final Path file) throws IOException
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
        header = "Validates a secret file and prints the ids of its secrets.",
        description = "Validates a secret file, and prints which secret a media driver would encrypt with and which it would " +
            "accept. Secrets are identified by ids that do not reveal them. Equal ids on two machines mean the same secret and " +
            "the same cluster name. 'belay status' shows the id that is in use.",
        exitCodeListHeading = "%nExit status:%n",
        exitCodeList = {
            "0:the file is valid",
            "2:invalid command line",
            "6:a media driver would reject the file"},
        mixinStandardHelpOptions = true)
    static final class Check implements Callable<Integer>
    {
        @Parameters(arity = "0..1", paramLabel = "FILE",
            description = "Secret file to check (default: the value of " + LinkOptions.FILE_OPTION + ").")
        private Path file;

        @Mixin
        private LinkOptions link;

        @Spec
        private CommandSpec spec;

        @Override
        public Integer call()
        {
            final LinkConfig configured = link.config();
            final LinkConfig config = null == file ? configured : new LinkConfig(configured.mode(), file, configured.cluster());
            if (null == config.secretFile())
            {
                throw new ParameterException(spec.commandLine(), "no secret file is given or configured; use 'belay link check " +
                    "FILE'");
            }

            final SecretFile secrets = new SecretFile(config);
            spec.commandLine().getOut().println(config.secretFile() + ": " + secrets.read());
            spec.commandLine().getOut().flush();
            secrets.warnings().forEach((warning) -> FilesAction.warn(spec.commandLine().getErr(), "WARNING " + warning));

            return ExitCodes.OK;
        }
    }
}
