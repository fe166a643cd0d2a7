package io.belay.bench.build;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.CoercionAction;
import com.fasterxml.jackson.databind.cfg.CoercionInputShape;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.fasterxml.jackson.databind.type.LogicalType;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;

/**
 * Kubernetes objects, parsed into the types that are generated from its schema. Unknown fields are rejected.
 *
 * @param objects the objects that have such a type.
 * @param policies the other objects. The API server in {@link KubernetesRolloutTest} validates them.
 */
record Manifests(List<HasMetadata> objects, List<JsonNode> policies)
{
    private static final List<String> POLICY_KINDS = List.of("networking.k8s.io/v1 NetworkPolicy",
        "admissionregistration.k8s.io/v1 ValidatingAdmissionPolicy",
        "admissionregistration.k8s.io/v1 ValidatingAdmissionPolicyBinding");
    private static final List<Class<? extends HasMetadata>> TYPES =
        List.of(ConfigMap.class, Service.class, StatefulSet.class, Deployment.class, PodDisruptionBudget.class);
    private static final ObjectMapper YAML = YAMLMapper.builder()
        .annotationIntrospector(new NoOtherFields())
        .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
        .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
        .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
        .withCoercionConfig(LogicalType.Textual, (text) -> text
            .setCoercion(CoercionInputShape.Integer, CoercionAction.Fail)
            .setCoercion(CoercionInputShape.Boolean, CoercionAction.Fail))
        .build();

    /** The types would keep unknown fields in a map. */
    private static final class NoOtherFields extends JacksonAnnotationIntrospector
    {
        private static final long serialVersionUID = 1;

        @Override
        public Boolean hasAnySetter(final Annotated member)
        {
            return false;
        }
    }

    static Manifests parse(final String yaml) throws IOException
    {
        final List<HasMetadata> objects = new ArrayList<>();
        final List<JsonNode> policies = new ArrayList<>();
        try (MappingIterator<JsonNode> documents = YAML.readerFor(JsonNode.class).readValues(yaml))
        {
            for (final JsonNode document : documents.readAll())
            {
                final String kind = document.path("apiVersion").asText() + " " + document.path("kind").asText();
                if (POLICY_KINDS.contains(kind))
                {
                    policies.add(document);
                    continue;
                }

                objects.add(YAML.treeToValue(document, TYPES.stream()
                    .filter((type) -> kind.equals(HasMetadata.getApiVersion(type) + " " + HasMetadata.getKind(type)))
                    .findAny().orElseThrow(() -> new IOException("no such kind: " + kind))));
            }
        }

        return new Manifests(objects, policies);
    }

    JsonNode policy(final String kind, final String name)
    {
        return policies.stream()
            .filter((each) -> kind.equals(each.path("kind").asText()) && name.equals(each.at("/metadata/name").asText()))
            .findAny().orElseThrow(() -> new AssertionError("no " + kind + " " + name));
    }

    <T extends HasMetadata> T named(final Class<T> type, final String name)
    {
        return objects.stream().filter((each) -> type.isInstance(each) && name.equals(each.getMetadata().getName()))
            .map(type::cast).findAny().orElseThrow(() -> new AssertionError("no " + type.getSimpleName() + " " + name));
    }
}
