package io.belay.bench.build;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import com.fasterxml.jackson.databind.JsonNode;

/** The volumes of a pod, as directories of this machine. Instead of mounting them, it translates the paths that refer to them. */
final class PodFiles
{
    private final Map<String, Path> byMountPath = new HashMap<>();

    /**
     * @param disk   for the volumes that end with the pod.
     * @param memory for those of them that are in memory.
     * @param claims for the volumes that outlive the pod.
     */
    PodFiles(final ControlPlane plane, final JsonNode pod, final Path disk, final Path memory, final Path claims)
        throws IOException
    {
        final Map<String, Path> byName = new HashMap<>();
        for (final JsonNode volume : pod.at("/spec/volumes"))
        {
            final String name = volume.get("name").asText();
            final JsonNode claim = volume.at("/persistentVolumeClaim/claimName");
            final Path parent = "Memory".equals(volume.at("/emptyDir/medium").asText()) ? memory : disk;
            byName.put(name, Files.createDirectories(claim.isTextual() ? claims.resolve(claim.asText()) : parent.resolve(name)));
        }

        for (final JsonNode mounts : pod.get("spec").findValues("volumeMounts"))
        {
            mounts.forEach((mount) -> byMountPath.put(mount.get("mountPath").asText(), byName.get(mount.get("name").asText())));
        }

        for (final JsonNode volume : pod.at("/spec/volumes"))
        {
            fill(plane, volume, byName.get(volume.get("name").asText()));
        }
    }

    private void fill(final ControlPlane plane, final JsonNode volume, final Path directory) throws IOException
    {
        if (volume.has("configMap"))
        {
            final JsonNode map = plane.get(Kubelet.NAMESPACE + "/configmaps/" + volume.at("/configMap/name").asText());
            for (final Map.Entry<String, JsonNode> file : map.get("data").properties())
            {
                Files.writeString(directory.resolve(file.getKey()), translate(file.getValue().asText()));
            }
        }
        else if (volume.has("secret"))
        {
            final JsonNode secret = plane.get(Kubelet.NAMESPACE + "/secrets/" + volume.at("/secret/secretName").asText());
            for (final Map.Entry<String, JsonNode> file : secret.get("data").properties())
            {
                Files.setPosixFilePermissions(
                    Files.write(directory.resolve(file.getKey()), Base64.getDecoder().decode(file.getValue().asText())),
                    PosixFilePermissions.fromString("r--r-----"));
            }
        }
    }

    /** Replaces each mount path in the text with its directory. */
    String translate(final String text)
    {
        return Pattern.compile(byMountPath.keySet().stream().map(Pattern::quote).collect(Collectors.joining("|"))).matcher(text)
            .replaceAll((match) -> Matcher.quoteReplacement(byMountPath.get(match.group()).toString()));
    }
}
