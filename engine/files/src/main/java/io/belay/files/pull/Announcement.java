package io.belay.files.pull;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.belay.files.peer.RequestedContent;
import io.belay.journal.HlcText;
import io.belay.journal.Sha256;
import io.belay.sbe.files.BooleanType;
import io.belay.sbe.files.FileAnnouncementDecoder;
import io.belay.sbe.files.FileAnnouncementEncoder;
import io.belay.sbe.files.MessageHeaderDecoder;
import io.belay.sbe.files.MessageHeaderEncoder;
import io.belay.sbe.files.PullKind;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.MessageGuard;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A record in the files market that publishes a file to all machines, or removes it from them. This is the decoded form of the
 * {@code FileAnnouncement} message.
 *
 * @param name      the path relative to the files directory, separated by slashes.
 * @param length    the length of the file in bytes.
 * @param sha256    the digest of the file's content.
 * @param origin    the name of the node on whose machine the file was added; may be empty.
 * @param isRemoved whether this announcement removes the file.
 * @param timeMs    Unix time in milliseconds of the announcement's frame; 0 until the frame has been appended.
 * @param mode      the permission bits, or {@link FileMode#DEFAULT}.
 */
public record Announcement(String name, long length, Sha256 sha256, String origin, boolean isRemoved, long timeMs, int mode)
{
    /** The subdirectory of the files directory that is reserved for Belay's own state. */
    public static final String STATE_DIRECTORY = ".belay";

    private static final int NAME_BYTES_MAX = 1_024;
    private static final int COMPONENT_BYTES_MAX = 255;
    /**
     * Earlier versions reject a message with an unknown field, so the mode is encoded as a suffix of the origin, which is only a
     * hint.
     */
    private static final Pattern ORIGIN_WITH_MODE = Pattern.compile("(.*);mode=([0-7]{3})");

    /** Creates an announcement with the default mode. */
    public Announcement(
        final String name,
        final long length,
        final Sha256 sha256,
        final String origin,
        final boolean isRemoved,
        final long timeMs)
    {
        this(name, length, sha256, origin, isRemoved, timeMs, FileMode.DEFAULT);
    }

    /** Returns an announcement that removes the named file. */
    public static Announcement removal(final String name, final String origin)
    {
        return new Announcement(name, 0, Sha256.OF_NOTHING, origin, true, 0);
    }

    /** Returns the reason why a file name is invalid, worded to follow the name in a sentence, or null if the name is valid. */
    public static String validateName(final String name)
    {
        final List<String> parts = List.of(name.split("/", -1));
        if (parts.stream().anyMatch((part) -> part.isEmpty() || ".".equals(part) || "..".equals(part)))
        {
            return "is not a relative path within the files directory: write it like rates/eur.csv, without a leading or " +
                "doubled /, . or ..";
        }

        if (name.chars().anyMatch((c) -> Character.isISOControl(c) || '\\' == c || '\uFFFD' == c))
        {
            return "contains a backslash, a control character or invalid UTF-8: use another name";
        }

        if (name.getBytes(UTF_8).length > NAME_BYTES_MAX ||
            parts.stream().anyMatch((part) -> part.getBytes(UTF_8).length > COMPONENT_BYTES_MAX))
        {
            return "is longer than " + NAME_BYTES_MAX + " bytes, or has a path component longer than " + COMPONENT_BYTES_MAX +
                " bytes: shorten it";
        }

        return STATE_DIRECTORY.equalsIgnoreCase(parts.get(0)) ? "is inside " + STATE_DIRECTORY + ", which is reserved for Belay" :
            null;
    }

    /**
     * Decodes the announcement in a complete entry. Returns null if the entry is not a frame with an announcement. The file name
     * is not validated.
     */
    public static Announcement of(final DirectBuffer entry)
    {
        final int offset = Entry.FRAME_BYTES_OFFSET;
        if (Entry.WAL_FRAME != Entry.templateId(entry, 0) ||
            Defect.NONE != MessageGuard.check(entry, offset, Entry.frameBytesLength(entry, 0)) ||
            FileAnnouncementDecoder.TEMPLATE_ID != Entry.templateId(entry, offset))
        {
            return null;
        }

        final FileAnnouncementDecoder in =
            new FileAnnouncementDecoder().wrapAndApplyHeader(entry, offset, new MessageHeaderDecoder());
        final byte[] sha256 = new byte[Sha256.LENGTH];
        in.getSha256(sha256, 0, Sha256.LENGTH);
        final String name = in.name();
        final String origin = in.origin();
        final Matcher parts = ORIGIN_WITH_MODE.matcher(origin);
        final boolean hasMode = parts.matches();

        return in.length() < 0 ? null : new Announcement(name, in.length(), Sha256.of(sha256),
            (hasMode ? parts.group(1) : origin).intern(), BooleanType.T == in.removed(),
            Entry.hlc(entry, 0) >>> HlcText.LOGICAL_BITS,
            hasMode ? FileMode.published(Integer.parseInt(parts.group(2), 8)) : FileMode.DEFAULT);
    }

    /** Encodes this announcement as the payload of a frame. */
    public DirectBuffer encode()
    {
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        final int end = new FileAnnouncementEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
            .length(length).putSha256(sha256.bytes(), 0, Sha256.LENGTH).removed(isRemoved ? BooleanType.T : BooleanType.F)
            .name(name).origin(FileMode.DEFAULT == mode ? origin : origin + ";mode=" + Integer.toOctalString(mode)).limit();

        return new UnsafeBuffer(buffer.byteArray(), 0, end);
    }

    /** Returns the identification with which this file is requested from a peer. */
    public RequestedContent requestedContent()
    {
        return new RequestedContent(PullKind.FILE, name, 0, length, sha256);
    }
}
