package io.belay.cli.machine;

import io.belay.cli.common.ShellWords;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Gives the user of the systemd units access to a machine's files. The user's group has the same name. */
record ServiceUser(String name)
{
    static final ServiceUser BELAY = new ServiceUser("belay");

    /** The settings for files that clients and commands read too: the link secret and certificates. */
    private static final String SHARED_KEYS = "belay\\.(link\\.secret\\.file|.*\\.(ca\\.file|tls\\.cert))";
    private static final String PRIVATE_KEYS = "(?!" + SHARED_KEYS + "$)belay\\..*\\.(file|tls\\.key)";

    /**
     * Creates the data directory, and lets the services read the configuration and the files beside it that it names. The group
     * includes every user who runs a client, so it gets no access to credentials that only the services need.
     */
    void grantAccess(final ServicePlan plan, final Path configuration, final Consumer<String> log) throws IOException
    {
        final UserPrincipalLookupService users = configuration.getFileSystem().getUserPrincipalLookupService();
        try
        {
            final GroupPrincipal group = users.lookupPrincipalByGroupName(name);
            final UserPrincipal user = users.lookupPrincipalByName(name);
            // These come first, because one file may contain both a private key and its certificate.
            for (final Path file : unreadable(filesOf(plan, PRIVATE_KEYS), configuration.getParent()))
            {
                Files.setOwner(file, user);
                log.accept("the user " + name + " now owns " + file);
            }

            for (final Path file :
                unreadable(Stream.concat(Stream.of(configuration), filesOf(plan, SHARED_KEYS)), configuration.getParent()))
            {
                Files.getFileAttributeView(file, PosixFileAttributeView.class).setGroup(group);
                Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
                log.accept("the group " + name + " may now read " + file);
            }

            grantDirectory(plan.directory(), user, group);
        }
        catch (final UserPrincipalNotFoundException ex)
        {
            throw new IOException("the services' user or group is missing: run 'useradd --system --user-group " + name + "'", ex);
        }
    }

    /** Takes over a new or empty directory, such as a mount point. */
    private void grantDirectory(final Path path, final UserPrincipal user, final GroupPrincipal group) throws IOException
    {
        createDirectories(path);
        final PosixFileAttributeView directory = Files.getFileAttributeView(path, PosixFileAttributeView.class);
        if (user.equals(directory.getOwner()))
        {
            return;
        }

        if (!NewFiles.isUnused(path))
        {
            throw new IOException(path + " has files, and does not belong to the user " + name + ": choose another directory, " +
                "or if they are this machine's data, run: chown -R " + name + ": " + ShellWords.quoted(path.toString()));
        }

        directory.setOwner(user);
        directory.setGroup(group);
        directory.setPermissions(PosixFilePermissions.fromString("rwxr-x---"));
    }

    /** The user must be able to pass through the new directories, whatever root's umask is. */
    private static void createDirectories(final Path path) throws IOException
    {
        if (Files.notExists(path))
        {
            createDirectories(path.getParent());
            Files.setPosixFilePermissions(Files.createDirectory(path), PosixFilePermissions.fromString("rwxr-xr-x"));
        }
    }

    private static Stream<Path> filesOf(final ServicePlan plan, final String keyPattern)
    {
        return plan.settings().inEffect().values().stream().filter((setting) -> setting.key().matches(keyPattern))
            .map((setting) -> Path.of(setting.value()).normalize());
    }

    /** Returns those of the files that are regular files under a directory, and that the user cannot read. */
    private List<Path> unreadable(final Stream<Path> files, final Path directory) throws IOException
    {
        final List<Path> unreadable = new ArrayList<>();
        for (final Path file : files.toList())
        {
            if (file.startsWith(directory) && Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS) &&
                !canRead(Files.readAttributes(file, PosixFileAttributes.class)))
            {
                unreadable.add(file);
            }
        }

        return unreadable;
    }

    private boolean canRead(final PosixFileAttributes file)
    {
        return name.equals(file.owner().getName()) || file.permissions().contains(PosixFilePermission.OTHERS_READ) ||
            (name.equals(file.group().getName()) && file.permissions().contains(PosixFilePermission.GROUP_READ));
    }
}
