// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.security;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.proto.xds.AggregatedDiscoveryServiceGrpc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Lists the request fields of the routes that accept anonymous clients. Before you add a field to a list, make sure that
 * it gives them no history, author or version for other clients; see {@link AnonymousReadsTest}.
 */
class AnonymousFieldsTest {

    private static final Path LISTS = Path.of("src/test/resources/anonymous-fields");
    private static final Path PROTOCOLS = Path.of("src/main/java/io/roster/server/protocol");

    /** Nacos and Eureka have no schema. Their decoders name a field in a case, or in one of these calls. */
    private static final Pattern READ = Pattern.compile(
            "(?:case |\\b(?:find|has|text|required|flag|number|header|addition|get|getOrDefault|path)\\(\\s*(?:\\w+, )?)\"([\\w-]+)\"");

    @Test
    void theFieldsOfTheNativeProtocolAndOfXdsAreListed() throws IOException {
        Map<String, List<String>> found = new TreeMap<>();
        for (MethodDescriptor<?, ?> method : List.of(
                ConfigGrpc.getGetMethod(),
                ConfigGrpc.getWatchMethod(),
                ConfigGrpc.getAcknowledgeMethod(),
                ConfigGrpc.getPublishMethod(),
                ConfigGrpc.getDeleteMethod(),
                RegistryGrpc.getConnectMethod(),
                RegistryGrpc.getRegisterInstanceMethod(),
                RegistryGrpc.getDeregisterInstanceMethod(),
                RegistryGrpc.getHeartbeatMethod(),
                RegistryGrpc.getGetServiceMethod(),
                RegistryGrpc.getListServicesMethod(),
                RegistryGrpc.getListInstancesMethod(),
                RegistryGrpc.getWatchMethod(),
                RegistryGrpc.getWatchServicesMethod(),
                AggregatedDiscoveryServiceGrpc.getStreamAggregatedResourcesMethod(),
                AggregatedDiscoveryServiceGrpc.getDeltaAggregatedResourcesMethod())) {
            if (method.getSchemaDescriptor() instanceof ProtoMethodDescriptorSupplier schema) {
                collect(schema.getMethodDescriptor().getInputType(), found);
            }
        }
        assertThat(found).isEqualTo(listed("messages.txt"));
    }

    @Test
    void theFieldsOfNacosAndEurekaAreListed() throws IOException {
        for (Map.Entry<String, List<String>> decoder : listed("decoders.txt").entrySet()) {
            String source = Files.readString(PROTOCOLS.resolve(decoder.getKey() + ".java"));
            assertThat(READ.matcher(source).results().map(match -> match.group(1)))
                    .as(decoder.getKey())
                    .isNotEmpty()
                    .isSubsetOf(decoder.getValue());
        }
    }

    /** The parameters, headers and JSON fields of Nacos. */
    static List<String> namedFields() throws IOException {
        return listed("decoders.txt").entrySet().stream()
                .filter(each -> each.getKey().startsWith("nacos"))
                .flatMap(each -> each.getValue().stream())
                .distinct()
                .toList();
    }

    private static void collect(Descriptor message, Map<String, List<String>> found) {
        List<String> names =
                message.getFields().stream().map(FieldDescriptor::getName).toList();
        if (found.put(message.getName(), names) == null) {
            message.getFields().stream()
                    .filter(field -> field.getType() == FieldDescriptor.Type.MESSAGE && !field.isMapField())
                    .forEach(field -> collect(field.getMessageType(), found));
        }
    }

    private static Map<String, List<String>> listed(String file) throws IOException {
        Map<String, List<String>> listed = new TreeMap<>();
        for (String line : Files.readAllLines(LISTS.resolve(file))) {
            List<String> words = List.of(line.split(":? |:$", 0));
            listed.put(words.get(0), words.subList(1, words.size()));
        }
        return listed;
    }
}
