package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Cluster.BTC;
import static io.belay.fixture.Cluster.STORE;
import static io.belay.fixture.Commands.belay;
import static io.belay.fixture.Commands.expect;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import io.belay.fixture.Cluster;
import io.belay.fixture.StoreCalls;
import io.belay.kv.BelayStore;
import org.agrona.IoUtil;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The key-value store, cold tier, announced files and link secret of a released version work with this one. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
@ParameterizedClass
@EnumSource(value = Release.class, from = "THIRD")
class ReleasedServicesTest
{
    @Parameter
    private Release release;
    @TempDir
    private Path directory;

    private Cluster unpack() throws IOException
    {
        release.unpack(ReleaseServices.ARCHIVE, directory);

        return ReleaseServices.site(directory);
    }

    /** The owner's replica starts last, because it compacts the history once the record is a year old. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReadTheHistoryOfAStoreAndWriteToIt(final boolean isRestoredFromSnapshot) throws IOException
    {
        try (Cluster cluster = unpack())
        {
            if (isRestoredFromSnapshot)
            {
                IoUtil.delete(cluster.stores().directoryOf(BETA, STORE).toFile(), false);
            }

            cluster.startNodes();
            cluster.stores().serve(BETA);
            final BelayStore store = cluster.stores().connect(STORE);
            for (final String line : release.lines("store.txt"))
            {
                final String[] version = line.split(" ", 2);
                final String content = ReleaseServices.content(store.at(Long.parseLong(version[0])));
                if (release.isAtLeast(Release.FOURTH))
                {
                    ReleaseServices.assertSameContent(version[1], content);
                }
                else
                {
                    assertEquals(version[1], content);
                }
            }

            cluster.stores().serve(ALPHA);
            store.transaction((t) -> t.put("limit/anna", t.get("limit/ben").text()));
            assertEquals("103", store.get("limit/anna").text());
            StoreCalls.awaitEqual(store);
            assertEquals(isRestoredFromSnapshot, cluster.log().contains("snapshot"), cluster::log);
            List.of(ALPHA, BETA).forEach((node) ->
                assertFalse(Files.exists(cluster.stores().directoryOf(node, STORE + ".aside")), cluster::log));
        }
    }

    @Test
    void shouldRebuildFromAColdTierAndContinueItAndServeTheAnnouncedFiles() throws IOException
    {
        try (Cluster cluster = unpack())
        {
            final Path before = rebuild("before");
            assertEquals(release.lines("frames-cold.txt"), Release.frames(before));
            expect(0, "", belay("restore", before, "--market", BTC, "--out", directory.resolve("state")));
            assertEquals("as of " + ReleaseServices.SNAPSHOT_TXID, Files.readString(directory.resolve("state")));

            cluster.startNodes();
            cluster.files().start(ALPHA);
            ReleaseServices.awaitUploaded(directory, BTC, cluster.market(BTC).append(ALPHA, 100, 100));
            assertEquals(Release.frames(directory.resolve(ALPHA)), Release.frames(rebuild("after")));
            assertLostFilesAreDownloaded(cluster);
        }
    }

    private Path rebuild(final String name)
    {
        final Path target = directory.resolve(name);
        expect(0, "rebuilt " + STORE, belay("rebuild", target, "--from", directory.resolve(ReleaseServices.COLD)));
        expect(0, "", belay("verify", target));

        return target;
    }

    private void assertLostFilesAreDownloaded(final Cluster cluster) throws IOException
    {
        final Path lost = directory.resolve(BETA).resolve("files");
        IoUtil.delete(lost.toFile(), false);
        expect(0, "files=3 missing=0", cluster.files().command(ALPHA, "pull"));
        expect(0, "good=3", cluster.files().command(ALPHA, "verify"));
        expect(0, "files=3 missing=0", cluster.files().command(BETA, "pull"));
        for (final Map.Entry<String, String> file : ReleaseServices.FILES.entrySet())
        {
            assertEquals(file.getValue(), Files.readString(lost.resolve(file.getKey())));
        }

        assertFalse(Files.exists(lost.resolve(ReleaseServices.REMOVED_FILE)));
    }

    @Test
    void shouldDeriveTheSameIdFromALinkSecret() throws IOException
    {
        final List<String> link = release.lines("link.txt");
        final Path file = Release.privateFile(directory, link.subList(0, 1));
        expect(0, link.get(1), belay("link", "check", file));
    }
}
