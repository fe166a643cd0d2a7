package io.belay.bench.build;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import io.belay.cli.Belay;
import io.belay.node.CoordinatorConfig;
import io.belay.node.NodeConfig;
import io.belay.node.Settings;
import io.belay.node.config.RedisKeys;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceSpec;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetSpec;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Static checks of the packaged manifests, which need no cluster. */
class KubernetesTest
{
    private static final List<String> ROLES = List.of("node", "coordinator");

    private static String yaml;
    private static Manifests manifests;

    @TempDir
    private Path folder;

    @BeforeAll
    static void read() throws IOException
    {
        final List<String> texts = new ArrayList<>();
        try (Stream<Path> files = Files.walk(Repository.root().resolve("scripts/package/kubernetes")))
        {
            for (final Path file : files.filter((each) -> each.toString().endsWith(".yaml")).toList())
            {
                texts.add(Files.readString(file));
            }
        }

        yaml = String.join("---\n", texts);
        manifests = Manifests.parse(yaml);
    }

    @Test
    void shouldRefuseAPlantedTypo()
    {
        for (final List<String> planted : List.of(
            List.of("publishNotReadyAddresses:", "publishNotReadyAdresses:", "publishNotReadyAdresses"),
            List.of("{medium:", "{medum:", "medum"),
            List.of("{storage: 1Gi}", "{storage: 1Gi}\n          limit: {}", "limit"),
            List.of("policy/v1", "policy/v2", "policy/v2"),
            List.of("replicas: 2", "replicas: \"2\"", "replicas"),
            List.of("value: /var/lib/belay/node", "value: 1", "value"),
            List.of("replicas: 2", "replicas: 2\n  replicas: 3", "replicas")))
        {
            final IOException refusal =
                assertThrows(IOException.class, () -> Manifests.parse(yaml.replace(planted.get(0), planted.get(1))));

            assertTrue(refusal.getMessage().contains(planted.get(2)), refusal::getMessage);
        }
    }

    @Test
    void shouldLetPodsFindEachOtherBeforeTheyAreReady()
    {
        for (final String role : ROLES)
        {
            final ServiceSpec service = manifests.named(Service.class, set(role).getServiceName()).getSpec();
            final Map<String, String> labels = set(role).getTemplate().getMetadata().getLabels();

            assertEquals(List.of("None", true, "Parallel"),
                List.of(service.getClusterIP(), service.getPublishNotReadyAddresses(), set(role).getPodManagementPolicy()));
            assertEquals(labels, service.getSelector());
            assertEquals(labels, set(role).getSelector().getMatchLabels());
            assertEquals(labels, manifests.named(PodDisruptionBudget.class, role).getSpec().getSelector().getMatchLabels());
            assertEquals(labels, pod(role).getAffinity().getPodAntiAffinity()
                .getRequiredDuringSchedulingIgnoredDuringExecution().get(0).getLabelSelector().getMatchLabels());
        }
    }

    @Test
    void shouldAdmitOtherPodsOnlyToTheClientAndMetricsPorts() throws IOException
    {
        final JsonNode all = manifests.policy("NetworkPolicy", "belay").get("spec");
        assertEquals("{\"matchLabels\":{\"app.kubernetes.io/name\":\"belay\"}}", all.get("podSelector").toString());
        assertEquals("[{\"from\":[{\"podSelector\":" + all.get("podSelector") + "}],\"ports\":[{\"protocol\":\"UDP\"}]}]",
            all.get("ingress").toString());

        final JsonNode nodes = manifests.policy("NetworkPolicy", "node").get("spec");
        final Map<String, String> selected = new HashMap<>();
        nodes.at("/podSelector/matchLabels").properties()
            .forEach((each) -> selected.put(each.getKey(), each.getValue().asText()));
        assertEquals(set("node").getTemplate().getMetadata().getLabels(), selected);

        final List<String> opened = new ArrayList<>();
        for (final JsonNode rule : nodes.get("ingress"))
        {
            assertTrue(!rule.path("from").isEmpty() && !rule.path("ports").isEmpty(), "an empty list admits everything");
            rule.get("ports").forEach((port) -> opened.add(port.get("protocol").asText() + " " + port.get("port")));
        }

        assertEquals(List.of("UDP " + settings("node", 0).text("belay.node.node-0.clients", null).replaceFirst(".*:", ""),
            "TCP " + pod("node").getContainers().get(1).getPorts().get(0).getContainerPort()), opened);
    }

    @Test
    void shouldUseExistingCommandsAndVolumes() throws IOException
    {
        for (final String role : ROLES)
        {
            assertRunnable(containers(role), pod(role), claims(role));
        }

        assertRunnable(gatewayPod().getInitContainers(), gatewayPod(), List.of());
        assertRunnable(gatewayPod().getContainers(), gatewayPod(), List.of());
    }

    private static void assertRunnable(final List<Container> containers, final PodSpec pod, final List<String> claims)
        throws IOException
    {
        final String pom = Files.readString(Repository.root().resolve("pom.xml"));
        final Map<String, String> media = new HashMap<>();
        claims.forEach((claim) -> media.put(claim, ""));
        pod.getVolumes().forEach((volume) ->
            media.put(volume.getName(), null == volume.getEmptyDir() ? "" : volume.getEmptyDir().getMedium()));
        for (final Container container : containers)
        {
            final String[] words = container.getArgs().toArray(String[]::new);
            Belay.commandLineFor(words).parseArgs(words);
            assertTrue(pom.contains(container.getImage().replace("belay:", "\n  <version>") + "<"), container.getImage());
            assertTrue(container.getVolumeMounts().stream().allMatch((mount) -> media.containsKey(mount.getName())));
            assertEquals(List.of("Memory"), container.getVolumeMounts().stream()
                .filter((mount) -> "/dev/shm".equals(mount.getMountPath())).map((mount) -> media.get(mount.getName()))
                .toList());
        }
    }

    @Test
    void shouldConfigureTheRedisGatewayForItsServiceItsSecretsAndTheNodes() throws IOException
    {
        final Path file = Files.writeString(folder.resolve("gateway.properties"),
            manifests.named(ConfigMap.class, "belay").getData().get("belay.properties")
                .replaceAll("(?m)^#(belay\\.(kv|node|redis)\\.)", "$1").replace("belay.markets=", "belay.markets=limits,"));
        final Container gateway = gatewayPod().getContainers().get(0);
        final Map<String, String> environment = new HashMap<>();
        gateway.getEnv().forEach((variable) -> environment.put(variable.getName(), variable.getValue()));
        final Settings settings = Settings.load(List.of(file), environment, new Properties());
        final RedisKeys keys = RedisKeys.from(settings);

        assertEquals(List.of(), settings.warnings());
        assertEquals(gateway.getEnv().subList(0, 1), gatewayPod().getContainers().get(1).getEnv());
        assertTrue(gateway.getVolumeMounts().stream().map((mount) -> Path.of(mount.getMountPath())).toList().containsAll(
            Stream.of(keys.passwordFile(), keys.certificateFile(), keys.keyFile()).map(Path::getParent).toList()));
        assertEquals(keys.servers(),
            settings.text("belay.node.node-0.serve", null) + "," + settings.text("belay.node.node-1.serve", null));
        assertEquals(Set.of("kv", "serve"), NodeConfig.from(
            Settings.load(List.of(file), Map.of("BELAY_NODE", "node-0", "BELAY_DIR", "/none"), new Properties())).services());
        assertEquals(pod("node").getContainers().get(0).getEnv().subList(0, 2), pod("node").getContainers().get(2).getEnv());

        final ServiceSpec service = manifests.named(Service.class, "redis").getSpec();
        final JsonNode policy = manifests.policy("NetworkPolicy", "redis").get("spec");
        assertEquals(manifests.named(Deployment.class, "redis").getSpec().getTemplate().getMetadata().getLabels(),
            service.getSelector());
        service.getSelector().forEach((key, value) ->
            assertEquals(value, policy.at("/podSelector/matchLabels").path(key).asText()));
        assertEquals(keys.listen().getPort(), service.getPorts().get(0).getPort());
        assertEquals(List.of(Integer.toString(keys.listen().getPort()), "9464"), policy.findValuesAsText("port"));
        policy.get("ingress").forEach((rule) -> assertFalse(rule.path("from").isEmpty(), "an empty list admits everything"));
    }

    @Test
    void shouldHaveAConfigurationThatEachPodAcceptsAndThatNamesItsHost() throws IOException
    {
        for (int i = 0; i < set("node").getReplicas(); i++)
        {
            final Settings settings = settings("node", i);

            assertEquals(host("node", i) + ":20123", NodeConfig.from(settings).self().endpoint());
            assertEquals(List.of(), settings.warnings());
        }

        for (int i = 0; i < set("coordinator").getReplicas(); i++)
        {
            final CoordinatorConfig config = CoordinatorConfig.from(settings("coordinator", i));

            assertEquals(host("coordinator", i), config.members().named(config.name()).host());
            assertEquals(set("coordinator").getReplicas(), config.members().all().size());
        }
    }

    @Test
    void shouldConfigureAThirdNodeAsAFollower() throws IOException
    {
        final Path file = Files.writeString(folder.resolve("three.properties"),
            manifests.named(ConfigMap.class, "belay").getData().get("belay.properties")
                .replaceAll("(?m)^#(belay\\.(node\\.node-2|market)\\.)", "$1"));
        final Settings settings =
            Settings.load(List.of(file), Map.of("BELAY_NODE", "node-2", "BELAY_DIR", "/none"), new Properties());
        final NodeConfig config = NodeConfig.from(settings);

        assertEquals(host("node", 2) + ":20123", config.self().endpoint());
        assertTrue(config.markets().stream().allMatch((market) -> market.hasFollowers() && 2 == market.wMin()));
        assertEquals(List.of(), settings.warnings());
    }

    /** Returns the settings of the role's container in that pod. */
    private Settings settings(final String role, final int index) throws IOException
    {
        final Path file = Files.writeString(folder.resolve("belay.properties"),
            manifests.named(ConfigMap.class, "belay").getData().get("belay.properties"));
        final Map<String, String> environment = new HashMap<>();
        containers(role).stream().filter((each) -> role.equals(each.getName())).flatMap((each) -> each.getEnv().stream())
            .forEach((variable) -> environment.put(variable.getName(), null != variable.getValue() ? variable.getValue() :
                variable.getValueFrom().getFieldRef().getFieldPath().replace("metadata.name", role + "-" + index)));

        return Settings.load(List.of(file), environment, new Properties());
    }

    private static String host(final String role, final int index)
    {
        return String.join(".", role + "-" + index, set(role).getServiceName(),
            manifests.named(StatefulSet.class, role).getMetadata().getNamespace(), "svc.cluster.local");
    }

    private static List<Container> containers(final String role)
    {
        return Stream.concat(pod(role).getInitContainers().stream(), pod(role).getContainers().stream()).toList();
    }

    private static PodSpec gatewayPod()
    {
        return manifests.named(Deployment.class, "redis").getSpec().getTemplate().getSpec();
    }

    private static List<String> claims(final String role)
    {
        return set(role).getVolumeClaimTemplates().stream().map((claim) -> claim.getMetadata().getName()).toList();
    }

    private static PodSpec pod(final String role)
    {
        return set(role).getTemplate().getSpec();
    }

    private static StatefulSetSpec set(final String role)
    {
        return manifests.named(StatefulSet.class, role).getSpec();
    }

    @Test
    void shouldRunEachServiceOnceWithThePatchForSeparateContainers() throws IOException
    {
        final String patch = Files.readString(Repository.root().resolve("scripts/package/kubernetes/redis/node-services.patch"));
        final List<Container> patched =
            Manifests.parse("apiVersion: apps/v1\nkind: StatefulSet\nmetadata: {name: node}\n" + patch)
            .named(StatefulSet.class, "node").getSpec().getTemplate().getSpec().getContainers();

        assertRunnable(patched, pod("node"), claims("node"));
        assertEquals(List.of("kv", "serve", pod("node").getContainers().get(2).getName()),
            patched.stream().map(Container::getName).toList());
        assertEquals(List.of("--only", "files,redis"), patched.get(2).getArgs().subList(2, 4));
    }
}
